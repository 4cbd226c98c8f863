// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.host.rpc.GroupChangeReply.Result;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.node.Address;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderHandoverTest {
    private static final long COMMIT_INDEX = 10;

    private final ScriptedContext context = new ScriptedContext();
    private final List<String> targets = new ArrayList<>();
    private Role role = Role.LEADER;
    private int completions;

    private void start(Result result) {
        new LeaderHandover(
                        context,
                        () -> new RaftStatus(role, 1, Optional.empty(), COMMIT_INDEX, COMMIT_INDEX, 1, COMMIT_INDEX),
                        target -> {
                            targets.add(target.text());
                            return result;
                        },
                        () -> completions++)
                .start(Stream.of("dead", "lagging", "current").map(Address::new).toList());
    }

    @BeforeEach
    void startFollowers() {
        context.views.put(
                "lagging",
                GroupView.newBuilder().setLastApplied(COMMIT_INDEX - 1).build());
        context.views.put(
                "current", GroupView.newBuilder().setLastApplied(COMMIT_INDEX).build());
    }

    @Test
    void theLeaderHandsOverToAnUpToDateFollowerAndThenRedirectsClientsForAWhile() {
        start(Result.ACCEPTED);
        context.run(Duration.ofMillis(10));
        assertThat(targets).containsExactly("current");

        role = Role.FOLLOWER;
        context.run(Duration.ofMillis(200));
        assertThat(completions).isZero();
        context.run(Duration.ofMillis(200));
        assertThat(completions).isEqualTo(1);
    }

    private void setApplied(String voter, long index) {
        context.views.put(
                voter,
                GroupView.newBuilder()
                        .setLastIndex(COMMIT_INDEX)
                        .setCommitIndex(COMMIT_INDEX)
                        .setLastApplied(index)
                        .build());
    }

    @Test
    void theLeaderWaitsForAFollowerThatHasAppliedItsLog() {
        setApplied("lagging", 0);
        setApplied("current", COMMIT_INDEX - 1);
        start(Result.ACCEPTED);
        context.run(Duration.ofSeconds(1));
        assertThat(targets).isEmpty();

        setApplied("current", COMMIT_INDEX);
        context.run(Duration.ofMillis(50));
        assertThat(targets).containsOnly("current");
    }

    @Test
    void ifNoFollowerCatchesUpTheLeaderChoosesTheOneThatHasAppliedMost() {
        setApplied("lagging", 2);
        setApplied("current", 7);
        start(Result.ACCEPTED);
        context.run(Duration.ofMillis(1_900));
        assertThat(targets).containsOnly("current");
    }

    @Test
    void aLeaderWhoseTransfersFailStopsAfterTwoSeconds() {
        start(Result.ACCEPTED);
        context.run(Duration.ofMillis(1_900));
        assertThat(completions).isZero();
        context.run(Duration.ofMillis(200));
        assertThat(completions).isEqualTo(1);
    }

    @Test
    void aLeaderWithoutTheOptionalStepDoesNotWait() {
        start(Result.NOT_IMPLEMENTED);
        context.run(Duration.ofMillis(20));
        assertThat(completions).isEqualTo(1);
    }

    @Test
    void aFollowerStopsImmediately() {
        role = Role.FOLLOWER;
        start(Result.ACCEPTED);
        assertThat(completions).isEqualTo(1);
        assertThat(context.asked).isEmpty();
    }
}
