// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import org.junit.jupiter.api.Test;

class DemandTest {
    @Test
    void anExceptionKeepsItsTypeAndBreaksTheInnermostDemand() {
        Runnable inner = () -> Demand.by("3B.11").run(() -> Integer.parseInt("no number"));

        Throwable thrown = catchThrowable(() -> Demand.by("3C.4").run(inner));

        assertThat(thrown).isInstanceOf(NumberFormatException.class);
        assertThat(Demand.rulesBrokenBy(thrown)).containsExactly("3B.11");
    }

    @Test
    void anExceptionAfterADemandWasMetBreaksNoRule() {
        Throwable thrown =
                catchThrowable(() -> Integer.parseInt(Demand.by("3B.11").get(() -> "no number")));

        assertThat(Demand.rulesBrokenBy(thrown)).isEmpty();
    }
}
