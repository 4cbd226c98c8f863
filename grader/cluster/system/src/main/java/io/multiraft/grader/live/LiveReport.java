// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The result of a run.
 *
 * @param lab name of the lab whose system was tested
 * @param seed seed of the run
 * @param seconds requested length
 * @param layers the implementation of each layer
 * @param wallSeconds actual length
 * @param operations number of commands that clients have sent, by kind
 * @param answered number of commands with a result
 * @param gaveUp number of commands that a client has given up, so that their effect is unknown
 * @param faults number of injected faults, by kind
 * @param changes number of configuration changes by kind, and number of buckets that were moved; null if the system has
 *     no configuration
 * @param bank number of transfers by outcome, and number of audits; null if the system has no transactions
 * @param longestUnavailabilitySeconds the longest time during which no client got a result
 * @param unavailableFromSeconds when that time began, on the clock of the event log
 * @param verdict whether the run has passed
 * @param failure why the run has not passed; null if it has
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record LiveReport(
        String lab,
        long seed,
        int seconds,
        Map<String, String> layers,
        double wallSeconds,
        Map<String, Long> operations,
        long answered,
        long gaveUp,
        Map<String, Long> faults,
        Map<String, Long> changes,
        Map<String, Long> bank,
        double longestUnavailabilitySeconds,
        double unavailableFromSeconds,
        Outcome verdict,
        Failure failure) {

    /** Verdict on a run. */
    public enum Outcome {
        /** No property was violated. */
        PASSED,
        /** A property was violated. */
        VIOLATED,
        /** Inconclusive: the checker could not decide, or a server did not start in time. This is not a pass. */
        UNDECIDED;

        /** The name in reports and in JSON. */
        @JsonValue
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Why a run has not passed.
     *
     * @param property the violated property; null if the run was inconclusive
     * @param message what was observed
     * @param folder folder with everything that was recorded
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Failure(String property, String message, String folder) {}

    /** Prints the report as text. */
    public void print(PrintWriter out) {
        long total = operations.values().stream().mapToLong(each -> each).sum();
        out.println();
        out.println("operations   " + total + ": " + formatCounts(operations) + "; " + answered + " with a result, "
                + gaveUp + " given up");
        out.println("faults       " + formatCounts(faults));
        if (changes != null) {
            out.println("changes      " + formatCounts(changes));
        }
        if (bank != null) {
            out.println("bank         " + formatCounts(bank));
        }
        out.println("unavailable  "
                + String.format(
                        Locale.ROOT,
                        "at most %.2f s without a result, from %.2f s on",
                        longestUnavailabilitySeconds,
                        unavailableFromSeconds));
        out.println("verdict      " + verdict.label()
                + (failure == null
                        ? ": the history is linearizable; no acknowledged write was lost or executed twice"
                        : failure.property() == null ? "" : ", " + failure.property()));
        if (failure != null) {
            out.println();
            out.println(failure.message());
            out.println("The schedule, logs, history and data directories are in " + failure.folder());
        }
        out.flush();
    }

    private static String formatCounts(Map<String, Long> counts) {
        return counts.entrySet().stream()
                .map(each -> each.getKey() + " " + each.getValue())
                .collect(Collectors.joining(", "));
    }
}
