// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.node.Address;
import io.multiraft.raft.ReadIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PendingReadsTest {
    private static final Address N2 = new Address("n2");
    private static final Address N3 = new Address("n3");
    private static final Address N4 = new Address("n4");

    private final PendingReads reads = new PendingReads(List.of(N2, N3));
    private final List<ReadIndex> results = new ArrayList<>();

    @Test
    void aReadGetsTheCommitIndexFromTheStartOfItsRound() {
        reads.add(results::add);
        assertThat(reads.beginRound(7)).isTrue();
        assertThat(results).isEmpty();
        reads.confirm(N2, 1);
        assertThat(results).containsExactly(new ReadIndex.Ready(7));
    }

    @Test
    void repliesToRequestsSentBeforeTheRoundDoNotCount() {
        long earlierRound = reads.round();
        reads.add(results::add);
        reads.beginRound(7);
        reads.confirm(N2, earlierRound);
        reads.confirm(N3, earlierRound);
        assertThat(results).isEmpty();
    }

    @Test
    void allWaitingReadsShareARound() {
        reads.add(results::add);
        reads.add(results::add);
        assertThat(reads.beginRound(7)).isTrue();
        reads.confirm(N3, reads.round());
        assertThat(results).hasSize(2);
        assertThat(reads.beginRound(7)).isFalse();
    }

    @Test
    void aReadThatArrivesDuringARoundWaitsForTheNextOne() {
        reads.add(results::add);
        reads.beginRound(7);
        reads.add(results::add);
        assertThat(reads.beginRound(8)).isFalse();
        reads.confirm(N2, 1);
        assertThat(results).hasSize(1);
        assertThat(reads.beginRound(9)).isTrue();
        reads.confirm(N2, 1);
        assertThat(results).hasSize(1);
        reads.confirm(N3, 2);
        assertThat(results).containsExactly(new ReadIndex.Ready(7), new ReadIndex.Ready(9));
    }

    @Test
    void aFollowerIsCountedOnce() {
        PendingReads ofFive = new PendingReads(List.of(N2, N3, N4, new Address("n5")));
        ofFive.add(results::add);
        ofFive.beginRound(1);
        ofFive.confirm(N2, 1);
        ofFive.confirm(N2, 1);
        assertThat(results).isEmpty();
        ofFive.confirm(N3, 1);
        assertThat(results).hasSize(1);
    }

    @Test
    void halfOfAnEvenGroupIsNoMajority() {
        PendingReads ofFour = new PendingReads(List.of(N2, N3, N4));
        ofFour.add(results::add);
        ofFour.beginRound(1);
        ofFour.confirm(N4, 1);
        assertThat(results).isEmpty();
        ofFour.confirm(N2, 1);
        assertThat(results).hasSize(1);
    }

    @Test
    void aSingleServerNeedsNoConfirmation() {
        PendingReads alone = new PendingReads(List.of());
        alone.add(results::add);
        assertThat(alone.beginRound(3)).isTrue();
        assertThat(results).containsExactly(new ReadIndex.Ready(3));
    }

    @Test
    void aReadMayStartAnotherOneFromItsCallback() {
        PendingReads alone = new PendingReads(List.of());
        alone.add(result -> {
            results.add(result);
            alone.add(results::add);
            alone.beginRound(4);
        });
        alone.beginRound(3);
        assertThat(results).containsExactly(new ReadIndex.Ready(3), new ReadIndex.Ready(4));
    }

    @Test
    void pendingReadsFailWhenLeadershipIsLost() {
        reads.add(results::add);
        reads.beginRound(7);
        reads.add(results::add);
        reads.failAll(Optional.of(N3));
        reads.confirm(N2, 1);
        assertThat(results)
                .containsExactly(new ReadIndex.NotLeader(Optional.of(N3)), new ReadIndex.NotLeader(Optional.of(N3)));
    }
}
