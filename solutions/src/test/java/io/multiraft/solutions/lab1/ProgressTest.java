// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.node.Address;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class ProgressTest {
    private static final Address PEER = new Address("n2");

    // ---- probe: one request at a time ------------------------------------------------------------------------------

    @Test
    void aNewLeaderProbesAfterItsLastEntryAndPausesUntilTheReply() {
        Progress follower = new Progress(PEER, 10);
        assertThat(follower.matchIndex()).isZero();
        assertThat(follower.nextIndex()).isEqualTo(11);
        assertThat(follower.isPaused()).isFalse();

        follower.recordSent(2);
        assertThat(follower.isPaused()).isTrue();
        assertThat(follower.nextIndex()).isEqualTo(11);

        follower.recordMatch(12);
        assertThat(follower.isPaused()).isFalse();
        assertThat(follower.matchIndex()).isEqualTo(12);
        assertThat(follower.nextIndex()).isEqualTo(13);
    }

    @Test
    void aRejectionMovesTheProbeBack() {
        Progress follower = new Progress(PEER, 10);
        follower.recordSent(1);
        follower.recordRejection(10, 4);
        assertThat(follower.nextIndex()).isEqualTo(4);
        assertThat(follower.isPaused()).isFalse();
    }

    @Test
    void aRejectionOfAnEarlierProbeIsStale() {
        Progress follower = new Progress(PEER, 10);
        follower.recordRejection(10, 4);
        follower.recordSent(7);
        follower.recordRejection(10, 1);
        assertThat(follower.nextIndex()).isEqualTo(4);
        assertThat(follower.isPaused()).isTrue();
    }

    @Test
    void entriesInFlightAreNotSentAgainWhenAHeartbeatShowsThatTheLogsMatch() {
        Progress follower = new Progress(PEER, 10);
        follower.recordSent(2);
        follower.recordMatch(10);
        assertThat(follower.nextIndex()).isEqualTo(13);
    }

    // ---- replicate: several requests in flight ---------------------------------------------------------------------

    @Test
    void requestsArePipelinedUpToTheInFlightLimit() {
        Progress follower = followerWithRequestsInFlight(Inflights.MAX_REQUESTS);
        assertThat(follower.nextIndex()).isEqualTo(Inflights.MAX_REQUESTS + 1);
        assertThat(follower.isPaused()).isTrue();

        follower.recordMatch(1);
        assertThat(follower.isPaused()).isFalse();
        assertThat(follower.nextIndex()).isEqualTo(Inflights.MAX_REQUESTS + 1);
    }

    @Test
    void successOfALaterRequestCoversTheEarlierOnes() {
        Progress follower = followerWithRequestsInFlight(3);
        follower.recordMatch(3);
        follower.recordMatch(1);
        assertThat(follower.matchIndex()).isEqualTo(3);
        assertThat(follower.nextIndex()).isEqualTo(4);
    }

    @Test
    void onlyTheFirstRejectionAfterALossCounts() {
        Progress follower = followerWithRequestsInFlight(3); // the first one is lost
        follower.recordRejection(1, 1);
        assertThat(follower.nextIndex()).isEqualTo(1);
        follower.recordSent(3);
        follower.recordRejection(2, 1);
        assertThat(follower.isPaused()).isTrue();
        follower.recordMatch(3);
        assertThat(follower.nextIndex()).isEqualTo(4);
    }

    @Test
    void onlyLostEntriesAreSentAgain() {
        Progress follower = followerWithRequestsInFlight(3);
        // the last request is lost, so the follower rejects a heartbeat
        follower.recordRejection(3, 3);
        assertThat(follower.nextIndex()).isEqualTo(3);
        assertThat(follower.isPaused()).isFalse();
    }

    @Test
    void aRejectionAtOrBeforeMatchIndexIsStale() {
        Progress follower = followerWithRequestsInFlight(2);
        follower.recordMatch(2);
        follower.recordRejection(2, 1);
        follower.recordRejection(0, 0);
        assertThat(follower.nextIndex()).isEqualTo(3);
    }

    // ---- invariants ------------------------------------------------------------------------------------------------

    @Property(seed = "20261125")
    void nextIndexIsAlwaysGreaterThanMatchIndex(
            @ForAll @Size(max = 40) List<@IntRange(min = 0, max = 5999) Integer> encodedActions) {
        Progress follower = new Progress(PEER, 30);
        long previousMatchIndex = 0;
        for (int encodedAction : encodedActions) {
            long index = encodedAction / 10 % 20; // any index from 0 to 19, which may exceed nextIndex
            switch (encodedAction % 10) {
                case 0, 1, 2 -> follower.recordMatch(index);
                case 3, 4 -> follower.recordRejection(follower.nextIndex() - 1, encodedAction % 25);
                case 5 -> follower.recordRejection(index, encodedAction % 25);
                default -> {
                    if (!follower.isPaused() && follower.nextIndex() <= 30) {
                        long remaining = 31 - follower.nextIndex();
                        follower.recordSent((int) Math.min(1 + encodedAction / 10 % 20, remaining));
                    }
                }
            }
            assertThat(follower.matchIndex()).isGreaterThanOrEqualTo(previousMatchIndex);
            assertThat(follower.nextIndex())
                    .isGreaterThan(follower.matchIndex())
                    .isLessThanOrEqualTo(31);
            previousMatchIndex = follower.matchIndex();
        }
    }

    /** A follower whose log matches up to index 0, with the first {@code count} entries in flight, one per request. */
    private static Progress followerWithRequestsInFlight(int count) {
        Progress follower = new Progress(PEER, 0);
        follower.recordMatch(0);
        for (int request = 0; request < count; request++) {
            follower.recordSent(1);
        }
        return follower;
    }
}
