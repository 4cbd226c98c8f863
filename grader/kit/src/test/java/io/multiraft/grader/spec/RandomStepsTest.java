// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Simulation;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RandomStepsTest {
    private int executions;

    @Test
    void aFailureCountsEvenIfTheSameStepsPassAfterwards() {
        RandomSteps<String> steps = new RandomSteps<>(List.of("step"), FailsOnce::new);
        assertThatThrownBy(() -> steps.execute(test -> {}, false))
                .isInstanceOf(Violation.class)
                .hasMessageContainingAll("passed in another one", "a wrong reply");
    }

    private final class FailsOnce extends ModelBasedTest<String> {
        @Override
        public void execute(List<String> steps) {
            Violation.unless(executions++ > 0, Property.PROTOCOL, () -> "a wrong reply");
        }

        @Override
        public Optional<Simulation> simulation() {
            return Optional.empty();
        }
    }
}
