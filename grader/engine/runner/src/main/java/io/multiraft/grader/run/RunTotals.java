// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Cost;
import java.util.List;
import java.util.Map;

/**
 * Totals over several runs of a test.
 *
 * @param runs number of runs, including a failed one
 * @param events number of simulated events
 * @param virtualMicros virtual time of all runs together
 * @param traceHash hash over the traces of all runs
 * @param coverage how often the runs reached certain situations (leader elections, faults, snapshots, ...)
 * @param costs how close the runs came to the limits of the handout
 */
public record RunTotals(
        long runs, long events, long virtualMicros, long traceHash, Map<String, Long> coverage, List<Cost> costs) {

    /** The totals if there was no run. */
    static final RunTotals NONE = new RunTotals(0, 0, 0, 0, Map.of(), List.of());
}
