// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab2;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.service.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PendingRequestsTest {
    private static final ByteString A = ByteString.copyFromUtf8("a");
    private static final ByteString B = ByteString.copyFromUtf8("b");
    private static final Outcome DONE = new Outcome.Replied(ByteString.copyFromUtf8("done"));
    private static final Outcome NOT_LEADER = new Outcome.NotLeader(Optional.empty());

    private final PendingRequests pending = new PendingRequests();
    private final List<Outcome> outcomes = new ArrayList<>();

    @Test
    void aRequestCompletesWhenItsEntryIsApplied() {
        propose(5, A, 100);
        pending.entryApplied(4, B, NOT_LEADER);
        assertThat(outcomes).isEmpty();
        pending.entryApplied(5, A, DONE);
        assertThat(outcomes).containsExactly(DONE);
    }

    @Test
    void aDifferentEntryAtTheSameIndexFailsTheRequest() {
        propose(5, A, 100);
        pending.entryApplied(5, B, DONE);
        assertThat(outcomes).containsExactly(NOT_LEADER);
    }

    @Test
    void anEntryMayBeAppliedBeforeProposeReturns() {
        pending.beginProposal();
        pending.entryApplied(5, A, DONE);
        pending.waitForEntry(5, A, pending.add(outcomes::add, 100));
        pending.endProposal();
        assertThat(outcomes).containsExactly(DONE);
        assertThat(pending.expire(1_000)).isEmpty();
        assertThat(outcomes).hasSize(1);
    }

    @Test
    void nestedProposalsAreKeptApart() {
        pending.beginProposal();
        pending.entryApplied(5, A, DONE);
        propose(6, B, 100);
        pending.waitForEntry(5, A, pending.add(outcomes::add, 100));
        pending.endProposal();
        assertThat(outcomes).containsExactly(DONE);
        pending.entryApplied(6, B, DONE);
        assertThat(outcomes).containsExactly(DONE, DONE);
    }

    @Test
    void requestsTimeOutAtTheirDeadlines() {
        propose(5, A, 100);
        propose(6, B, 150);
        assertThat(pending.expire(99)).hasValue(100);
        assertThat(pending.expire(100)).hasValue(150);
        assertThat(outcomes).containsExactly(new Outcome.TimedOut());
        pending.entryApplied(5, A, DONE);
        pending.entryApplied(6, B, DONE);
        assertThat(outcomes).containsExactly(new Outcome.TimedOut(), DONE);
        assertThat(pending.expire(100)).isEmpty();
    }

    @Test
    void lostLeadershipCompletesEachRequestOnce() {
        propose(5, A, 100);
        propose(6, B, 100);
        Outcome notLeaderWithHint = new Outcome.NotLeader(Optional.of(new Address("n3")));
        pending.leadershipLost(Optional.of(new Address("n3")));
        assertThat(outcomes).containsExactly(notLeaderWithHint, notLeaderWithHint);
        pending.entryApplied(5, A, DONE);
        pending.expire(1_000);
        assertThat(outcomes).hasSize(2);
    }

    @Test
    void aSnapshotCompletesRequestsWhoseEntriesItReplaces() {
        propose(5, A, 100);
        propose(7, B, 100);
        pending.snapshotInstalled(6);
        assertThat(outcomes).containsExactly(NOT_LEADER);
        pending.entryApplied(7, B, DONE);
        assertThat(outcomes).containsExactly(NOT_LEADER, DONE);
    }

    @Test
    void readsRunWhenTheirIndexIsApplied() {
        List<String> finished = new ArrayList<>();
        pending.addRead(5, () -> finished.add("first"));
        pending.addRead(7, () -> finished.add("third"));
        pending.addRead(5, () -> finished.add("second"));
        pending.runReads(4);
        assertThat(finished).isEmpty();
        pending.runReads(6);
        assertThat(finished).containsExactly("first", "second");
        pending.runReads(7);
        pending.runReads(8);
        assertThat(finished).containsExactly("first", "second", "third");
    }

    private void propose(long index, ByteString entry, long deadlineMicros) {
        pending.beginProposal();
        pending.waitForEntry(index, entry, pending.add(outcomes::add, deadlineMicros));
        pending.endProposal();
    }
}
