// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.spec.RandomSteps;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TrialTest {
    /** Tests create their fixed inputs on demand, so each access to such a list gives a new object. */
    private static final List<RandomSteps<?>> INPUTS = Lists.transform(
            List.of("right", "right", "wrong", "also wrong"),
            step -> new RandomSteps<>(List.of(step), AcceptsOnlyRight::new));

    private static final class AcceptsOnlyRight extends ModelBasedTest<String> {
        @Override
        public void execute(List<String> steps) {
            steps.forEach(step -> Violation.unless(step.equals("right"), Property.PROTOCOL, () -> step));
        }

        @Override
        public Optional<Simulation> simulation() {
            return Optional.empty();
        }
    }

    private static void executeInputs(RunMetrics metrics) {
        new Trial(new Trial.Context(null, "4B", 1, metrics, null, Optional.empty())) {}.executeAll(INPUTS);
    }

    @Test
    void theRepetitionForThePageExecutesTheFixedInputThatHasFailed() {
        RunMetrics grading = new RunMetrics();
        assertThatThrownBy(() -> executeInputs(grading)).hasMessage("wrong.");

        RunMetrics repetition = new RunMetrics();
        repetition.setGivenPath(grading.shrinkPath().orElseThrow());

        assertThatThrownBy(() -> executeInputs(repetition)).hasMessage("wrong.");
    }
}
