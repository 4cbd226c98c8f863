// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class ComparisonTest {
    @Test
    void theTableShowsMediansRatiosTheirRangesAndTheFirstError() {
        Comparison comparison = new Comparison(
                "etcd",
                List.of(
                        new Comparison.Round(report(9_000, 2, null), report(1_000, 8, null)),
                        new Comparison.Round(report(3_000, 1, null), report(2_500, 90, "timeout")),
                        new Comparison.Round(report(100, 70, null), report(2_000, 4, null))));
        StringWriter text = new StringWriter();

        comparison.print(new PrintWriter(text));

        assertThat(text.toString().lines())
                .contains(
                        "median               labs       etcd    ratio   ratio in single rounds",
                        "operations/s        3,000      2,000     1.50   0.05 to 9.00",
                        "p99 ms               2.00       8.00     0.25   0.01 to 17.50",
                        "first error of etcd: timeout");
    }

    private static LoadReport report(int operations, double p99, String error) {
        return new LoadReport(
                "put",
                1,
                1,
                1,
                1,
                operations,
                operations,
                1,
                p99,
                p99,
                p99,
                List.of(),
                error == null ? 0 : 1,
                error,
                null,
                null,
                null);
    }
}
