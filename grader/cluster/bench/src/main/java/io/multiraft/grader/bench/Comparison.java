// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import com.google.common.math.Quantiles;
import java.io.PrintWriter;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * The results of this project and of another system under the same load. The systems take turns, so that changes in
 * the speed of the machine affect both.
 *
 * @param against name of the other system
 */
public record Comparison(String against, WarmUp labsWarmUp, WarmUp otherWarmUp, List<Round> rounds) {
    /** One measurement of each system. */
    public record Round(LoadReport labs, LoadReport other) {}

    /** The first error of any command, with the name of its system. */
    Optional<String> firstError() {
        return firstError("labs", labsWarmUp, Round::labs).or(() -> firstError(against, otherWarmUp, Round::other));
    }

    private Optional<String> firstError(String name, WarmUp warmUp, Function<Round, LoadReport> system) {
        return Stream.concat(
                        Stream.of(warmUp.firstError()),
                        rounds.stream().map(system).map(LoadReport::firstError))
                .filter(Objects::nonNull)
                .map(error -> name + ": " + error)
                .findFirst();
    }

    /** Prints the medians of all rounds, their ratios, and the lowest and highest ratio of a single round. */
    void print(PrintWriter out) {
        out.printf("%-14s %10s %10s %8s   %s%n", "median", "labs", against, "ratio", "ratio in single rounds");
        printRow(out, "operations/s", "%,10.0f", LoadReport::operationsPerSecond);
        printRow(out, "p50 ms", "%10.2f", LoadReport::p50);
        printRow(out, "p99 ms", "%10.2f", LoadReport::p99);
        printRow(out, "p99.9 ms", "%10.2f", LoadReport::p999);
        out.println(labsWarmUp.describe("labs"));
        out.println(otherWarmUp.describe(against));
        firstError().ifPresent(error -> out.println("first error of " + error));
    }

    private void printRow(PrintWriter out, String name, String format, ToDoubleFunction<LoadReport> figure) {
        double labs = median(Round::labs, figure);
        double other = median(Round::other, figure);
        out.printf(Locale.ROOT, "%-14s " + format + " " + format + " %8.2f", name, labs, other, labs / other);
        DoubleSummaryStatistics ratios = rounds.stream()
                .mapToDouble(round -> figure.applyAsDouble(round.labs()) / figure.applyAsDouble(round.other()))
                .summaryStatistics();
        out.printf(Locale.ROOT, "   %.2f to %.2f%n", ratios.getMin(), ratios.getMax());
    }

    private double median(Function<Round, LoadReport> system, ToDoubleFunction<LoadReport> figure) {
        return Quantiles.median()
                .compute(rounds.stream().map(system).mapToDouble(figure).toArray());
    }
}
