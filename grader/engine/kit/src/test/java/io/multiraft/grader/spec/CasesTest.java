// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.tests.GradingSession;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CasesTest {
    @Test
    void theRunsOfATestExecuteEachCaseOnceWithAnySeed() {
        for (int count : List.of(0, 5, 64, 150)) {
            List<Integer> cases = IntStream.range(0, count).boxed().toList();
            for (long seed : List.of(1L, 2L, -7L)) {
                Stream<Integer> executed = IntStream.range(0, 64)
                        .boxed()
                        .flatMap(run -> Cases.ofRun(cases, 64, GradingSession.seedOf(seed, "test", run)));
                assertThat(executed).containsExactlyInAnyOrderElementsOf(cases);
            }
        }
    }

    @Test
    void theRunsOfAGradingShareAllInputsWhateverTheirNumber() {
        int inputs = 5_000;
        for (int runs : List.of(1, 3, 100, 200, 256, 3_000)) {
            for (long gradingSeed = 1; gradingSeed <= 3; gradingSeed++) {
                Set<Integer> positions = new HashSet<>();
                for (int run = 0; run < runs; run++) {
                    positions.addAll(
                            Cases.positionsOfRun(inputs, runs, GradingSession.seedOf(gradingSeed, "test", run)));
                }
                assertThat(positions.size()).as("inputs in %d runs", runs).isEqualTo(inputs);
            }
        }
    }
}
