// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ComparisonTest {
    @Test
    void theTableShowsMediansRatiosTheirRangesAndTheFirstError() {
        Comparison comparison = new Comparison(
                "etcd",
                new WarmUp(75, 35, null),
                new WarmUp(180, null, null),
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
                        "labs: the rate was level after 35 s of a warm-up of 75 s",
                        "etcd: the rate was not level within the warm-up of 180 s, so the ratios may mislead; raise the"
                                + " limit with --warm-up",
                        "first error of etcd: timeout");
    }

    @Test
    void aWarmUpLastsUntilTheRateIsLevel() {
        assertThat(warmUp(180, second -> 1_000 + 200 * (second % 2))).isEqualTo(new WarmUp(40, 0, null));
        assertThat(warmUp(180, second -> 1_000 + 20 * Math.min(second, 70))).isEqualTo(new WarmUp(100, 60, null));
    }

    @Test
    void aWarmUpEndsAtItsLimitIfTheRateRisesFallsOrIsZero() {
        assertThat(warmUp(62, second -> 100L * second)).isEqualTo(new WarmUp(62, null, null));
        assertThat(warmUp(62, second -> 10_000 - 100 * second)).isEqualTo(new WarmUp(62, null, null));
        assertThat(warmUp(62, second -> 0)).isEqualTo(new WarmUp(62, null, null));
        assertThat(warmUp(0, second -> 1)).isEqualTo(new WarmUp(0, null, null));
    }

    @Test
    void anErrorInTheWarmUpFailsTheComparison() {
        WarmUp failed = WarmUp.run(Duration.ofMinutes(3), time -> report(0, 1, "timeout", List.of(0L)));
        Comparison.Round round = new Comparison.Round(report(1, 1, null), report(1, 1, null));

        assertThat(new Comparison("etcd", failed, new WarmUp(40, 0, null), List.of(round)).firstError())
                .contains("labs: timeout");
    }

    private static WarmUp warmUp(int limitSeconds, IntToLongFunction rateInSecond) {
        AtomicInteger second = new AtomicInteger();
        return WarmUp.run(
                Duration.ofSeconds(limitSeconds),
                time -> report(
                        1,
                        1,
                        null,
                        Stream.generate(() -> rateInSecond.applyAsLong(second.getAndIncrement()))
                                .limit(time.toSeconds())
                                .toList()));
    }

    private static LoadReport report(int operations, double p99, String error) {
        return report(operations, p99, error, List.of());
    }

    private static LoadReport report(int operations, double p99, String error, List<Long> perSecond) {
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
                perSecond,
                error == null ? 0 : 1,
                error,
                null,
                null,
                null);
    }
}
