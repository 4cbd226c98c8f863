// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.node.Address;
import io.multiraft.shard.group.PeerRequests.Attempt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests attempts, retries and limits of requests to other groups. */
class PeerRequestsTest {
    private static final List<Address> MEMBERS = List.of(new Address("a"), new Address("b"));

    private final PeerRequests<Integer> requests = new PeerRequests<>(Duration.ofMillis(10));

    private Optional<Attempt> startAttempt(int key, long nowMicros) {
        return requests.startAttempt(key, 1, MEMBERS, nowMicros);
    }

    @Test
    void aRequestHasOneAttemptAtATime() {
        Attempt attempt = startAttempt(7, 0).orElseThrow();
        assertThat(startAttempt(7, 0)).isEmpty();
        assertThat(requests.isCurrent(7, attempt)).isTrue();
        requests.complete(7, attempt);
        assertThat(requests.isCurrent(7, attempt)).isFalse();
        assertThat(startAttempt(7, 0)).isPresent();
    }

    @Test
    void concurrentRequestsAreLimitedPerGroup() {
        for (int key = 0; key < 4; key++) {
            assertThat(requests.isAtLimit(1)).isFalse();
            startAttempt(key, 0);
        }
        assertThat(requests.isAtLimit(1)).isTrue();
        assertThat(requests.isAtLimit(2)).isFalse();
    }

    @Test
    void aFailedRequestIsRetriedAtTheNextMember() {
        Attempt attempt = startAttempt(7, 0).orElseThrow();
        requests.fail(7, attempt, "NOT_YET");
        assertThat(startAttempt(7, 0)).isEmpty();
        assertThat(requests.lastFailure(7)).isEqualTo("a returned NOT_YET");
        requests.expireAttempts(0);
        assertThat(startAttempt(7, 0).orElseThrow().server()).isEqualTo(new Address("b"));
    }

    @Test
    void concurrentFailuresAdvanceToTheNextMemberOnlyOnce() {
        Attempt first = startAttempt(1, 0).orElseThrow();
        Attempt second = startAttempt(2, 0).orElseThrow();
        requests.fail(1, first, "NOT_LEADER");
        requests.fail(2, second, "NOT_LEADER");
        requests.expireAttempts(0);
        assertThat(startAttempt(7, 0).orElseThrow().server()).isEqualTo(new Address("b"));
    }

    @Test
    void anAttemptThatTimesOutIsRetriedAtTheNextMember() {
        Attempt attempt = startAttempt(7, 0).orElseThrow();
        requests.expireAttempts(9_999);
        assertThat(requests.isCurrent(7, attempt)).isTrue();
        requests.expireAttempts(10_000);
        assertThat(requests.isCurrent(7, attempt)).isFalse();
        assertThat(requests.lastFailure(7)).isEqualTo("a of group 1 took too long");
        assertThat(startAttempt(7, 10_000).orElseThrow().server()).isEqualTo(new Address("b"));
    }

    @Test
    void aRequestReachesALiveServerWhileAnotherRequestKeepsFailing() {
        List<Address> members = List.of(new Address("dead"), new Address("b"), new Address("c"));
        for (int firstPoll = 0; firstPoll < 30; firstPoll++) {
            PeerRequests<String> both = new PeerRequests<>(Duration.ofMillis(10));
            List<Address> asked = new ArrayList<>();
            for (int poll = 0; asked.size() < members.size(); poll++) {
                long nowMicros = poll * 1_000L;
                both.expireAttempts(nowMicros);
                Optional<Attempt> early = both.startAttempt("early", 1, members, nowMicros);
                if (early.isPresent() && !early.get().server().equals(members.get(0))) {
                    both.fail("early", early.get(), "NOT_YET");
                }
                if (poll >= firstPoll) {
                    both.startAttempt("ready", 1, members, nowMicros).ifPresent(attempt -> asked.add(attempt.server()));
                }
            }
            assertThat(asked).as("first sent at poll %d", firstPoll).hasSameElementsAs(members);
        }
    }

    @Test
    void requestsThatHaveFailedComeLast() {
        Attempt first = startAttempt(1, 0).orElseThrow();
        Attempt second = startAttempt(2, 0).orElseThrow();
        requests.fail(2, second, "NOT_YET");
        requests.fail(1, first, "NOT_YET");
        assertThat(requests.inRoundRobinOrder(List.of(1, 2, 3, 4))).containsExactly(3, 4, 2, 1);
        requests.expireAttempts(0);
        requests.complete(2, startAttempt(2, 0).orElseThrow());
        assertThat(requests.inRoundRobinOrder(List.of(1, 2, 3, 4))).containsExactly(2, 3, 4, 1);
    }

    @Test
    void aLateReplyIsIgnored() {
        Attempt late = startAttempt(7, 0).orElseThrow();
        requests.expireAttempts(10_000);
        Attempt current = startAttempt(7, 10_000).orElseThrow();
        requests.fail(7, late, "GONE");
        requests.complete(7, late);
        assertThat(requests.isCurrent(7, current)).isTrue();
    }
}
