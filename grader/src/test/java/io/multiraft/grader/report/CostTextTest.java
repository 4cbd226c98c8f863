// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Cost;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A line of costs compares the code with the same measurement of the reference. */
class CostTextTest {
    @Test
    void theLimitOfTheReferenceIsShownOnlyIfItDiffers() {
        List<Cost> costs = List.of(
                new Cost("2A.6", "lab2.cost.command-time", 12_000, 20_000, true),
                new Cost("2C.4", "lab2.cost.compactions", 3, 6, false),
                new Cost("2C.3", "lab2.cost.log", 1, 8_000, false));
        List<Cost> ofReference = List.of(
                new Cost("2A.6", "lab2.cost.command-requests", 2, 7, false),
                new Cost("2A.6", "lab2.cost.command-time", 2_500, 20_000, true),
                new Cost("2C.4", "lab2.cost.compactions", 30, 120, false));
        assertThat(CostText.lines(costs, ofReference).stream().skip(1))
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("  2A.6   12 ms of 20 ms   reference: 2.5 ms      "),
                        line -> assertThat(line).startsWith("  2C.4   3 of 6           reference: 30 of 120   "),
                        line -> assertThat(line).contains("1 of 8,000").doesNotContain("reference"));
    }
}
