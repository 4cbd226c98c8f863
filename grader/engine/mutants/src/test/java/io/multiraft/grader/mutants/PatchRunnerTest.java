// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.testing.PatchFixture;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PatchRunnerTest {
    @Test
    void anErrorOfTheGraderIsNoVerdictAndDoesNotStopTheOtherEntries() {
        try (PatchRunner runner = new PatchRunner(PatchFixture.home(), 1, 0, 1)) {
            TestCase intact = runner.tests("lab1", "1A").getFirst();
            List<TestCase> entries = List.of(inMissingClass(intact), intact);
            List<RunOutcome> outcomes = new ArrayList<>();

            assertThatIllegalStateException()
                    .isThrownBy(() -> runner.evaluateAll(
                            entries, (same, test) -> same.run(test, 0, 1, same.original()), outcomes::add))
                    .withMessageContaining(intact.name() + " has no verdict");

            assertThat(outcomes).singleElement().matches(RunOutcome::hasPassed);
        }
    }

    private static TestCase inMissingClass(TestCase test) {
        return new TestCase(
                test.lab(),
                test.step(),
                test.name(),
                test.title(),
                test.className() + "Missing",
                test.trialClass(),
                test.points(),
                test.runs(),
                test.hasRandomRuns(),
                test.requiredCoverage(),
                test.order(),
                test.scenarioClasses());
    }
}
