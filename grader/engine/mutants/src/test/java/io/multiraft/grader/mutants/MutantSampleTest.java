// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.testing.PatchFixture;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Well-known bugs of each lab die of their property. {@code .ci/release} runs all mutants. */
class MutantSampleTest {
    @AutoClose
    private static final PatchRunner RUNNER = new PatchRunner(PatchFixture.home(), 1, 0, 1);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "re-01-vote-ignores-votedfor",
                "lt-04-commands-accepted",
                "cl-01-new-sequence-per-retry",
                "cl-20-timeout-means-not-executed",
                "cs-02-round-robin-reassign",
                "cs-09-duplicate-op-new-config",
                "sb-01-wrong-group-replies-ok",
                "sb-07-wrong-group-recorded"
            })
    void theMutantIsKilled(String id) {
        PatchRepository mutants = PatchRepository.mutants(PatchFixture.home());

        assertThat(MutantEvaluation.evaluate(RUNNER, mutants.select(List.of(id)).get(0))
                        .status())
                .isEqualTo(MutantReport.Status.KILLED);
    }
}
