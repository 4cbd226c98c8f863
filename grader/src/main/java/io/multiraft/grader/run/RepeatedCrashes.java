// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.report.GradeReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Collects tests that crashed or blocked their process. If this happens repeatedly in a step for the same reason, the
 * remaining tests of the step are skipped: each would cost many seconds and reveal nothing new.
 */
final class RepeatedCrashes {
    private static final int MAX_CRASHES = 2;

    private final Map<String, Map<String, List<RunOutcome.FailedOutsideRun>>> crashesByStep = new HashMap<>();

    /** Adds {@code outcome}, the outcome of a test of {@code step}, if the test crashed or blocked its process. */
    synchronized void add(String step, RunOutcome outcome) {
        if (outcome instanceof RunOutcome.FailedOutsideRun crash
                && crash.totals().runs() == 0
                && outcomeIfSkipped(step).isEmpty()) {
            crashesByStep
                    .computeIfAbsent(step, key -> new TreeMap<>())
                    .computeIfAbsent(crash.message(), key -> new ArrayList<>())
                    .add(crash);
        }
    }

    /** The outcome of the remaining tests of {@code step}, which are skipped; empty if they are run. */
    synchronized Optional<RunOutcome> outcomeIfSkipped(String step) {
        return crashesByStep.getOrDefault(step, Map.of()).values().stream()
                .filter(crashes -> crashes.size() >= MAX_CRASHES)
                .map(crashes -> crashes.get(0))
                .<RunOutcome>map(crash -> new RunOutcome.FailedOutsideRun(
                        crash.property(), GradeReport.Failure.SKIPPED + crash.message()))
                .findFirst();
    }
}
