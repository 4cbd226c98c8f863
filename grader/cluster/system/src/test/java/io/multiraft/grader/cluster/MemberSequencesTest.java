// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.cluster.MemberSequence.Step;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@link MemberSequence}s. To repeat one, add {@code -Dsequence.seed=N}. */
class MemberSequencesTest {
    private static final int BATCH = 250;

    @Test
    void aFewSequencesLoseNothingAndLeaveNothingBehind() {
        runSequences(0, 10);
    }

    @Test
    void aSequenceFollowsFromItsSeed() {
        long seed = Long.getLong("sequence.seed", 1);
        List<MemberSequence> twins = List.of(new MemberSequence(seed), new MemberSequence(seed));
        twins.forEach(MemberSequence::run);
        assertThat(twins.get(0).traceHash()).isEqualTo(twins.get(1).traceHash());
    }

    static IntStream firstSeeds() {
        return IntStream.range(0, 10_000 / BATCH).map(batch -> batch * BATCH);
    }

    @Tag("release")
    @ParameterizedTest
    @MethodSource("firstSeeds")
    void tenThousandSequencesLoseNothingAndLeaveNothingBehind(int firstSeed) {
        assertThat(runSequences(firstSeed, BATCH)).containsOnly(Step.values());
    }

    private static Set<Step> runSequences(int firstSeed, int count) {
        Set<Step> performed = EnumSet.noneOf(Step.class);
        IntStream.range(firstSeed, firstSeed + count).forEach(seed -> performed.addAll(new MemberSequence(seed).run()));
        return performed;
    }
}
