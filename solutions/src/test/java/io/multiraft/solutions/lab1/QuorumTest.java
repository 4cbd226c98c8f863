// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.GenerationMode;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;

class QuorumTest {
    @Property(seed = "20261125", generation = GenerationMode.EXHAUSTIVE)
    void twoMajoritiesAlwaysShareAMember(@ForAll @IntRange(min = 1, max = 1000) int members) {
        assertThat(2 * Quorum.majority(members)).isGreaterThan(members);
        assertThat(2 * (Quorum.majority(members) - 1)).isLessThanOrEqualTo(members);
    }

    @Property(seed = "20261125")
    void reachedByMajorityReturnsTheHighestIndexThatAMajorityHasReached(
            @ForAll @Size(min = 1, max = 9) List<@LongRange(min = 0, max = 12) Long> reachedIndices) {
        long[] indices = reachedIndices.stream().mapToLong(Long::longValue).toArray();
        long reached = Quorum.reachedByMajority(indices);
        assertThat(countAtLeast(indices, reached)).isGreaterThanOrEqualTo(Quorum.majority(indices.length));
        assertThat(countAtLeast(indices, reached + 1)).isLessThan(Quorum.majority(indices.length));
    }

    @Property(seed = "20261125")
    void reachedByMajorityDoesNotModifyItsArgument(@ForAll @Size(min = 1, max = 9) long[] indices) {
        long[] before = indices.clone();
        Quorum.reachedByMajority(indices);
        assertThat(indices).isEqualTo(before);
    }

    private static long countAtLeast(long[] indices, long index) {
        return Arrays.stream(indices).filter(each -> each >= index).count();
    }
}
