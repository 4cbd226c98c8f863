// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Collects tests that crashed or blocked their process. If this happens repeatedly in a step for the same reason, the
 * remaining tests of the step are skipped: each would cost many seconds and reveal nothing new.
 */
final class RepeatedCrashes {
    private static final int MAX_CRASHES = 2;

    /**
     * Hidden tests are kept apart, because the message of a crash could describe them in the failure of a public test. So are
     * tests without points, which must not cost the points of others.
     */
    private record Scope(String step, boolean hidden, boolean hasPoints) {
        static Scope of(TestCase test) {
            return new Scope(test.step(), test.hidden(), test.points() > 0);
        }
    }

    private final Map<Scope, Map<Text, List<RunOutcome.FailedOutsideRun>>> crashesByScope = new HashMap<>();

    /** Adds {@code outcome}, the outcome of {@code test}, if the test crashed or blocked its process. */
    synchronized void add(TestCase test, RunOutcome outcome) {
        if (outcome instanceof RunOutcome.FailedOutsideRun crash
                && crash.totals().runs() == 0
                && outcomeIfSkipped(test).isEmpty()) {
            crashesByScope
                    .computeIfAbsent(Scope.of(test), key -> new LinkedHashMap<>())
                    .computeIfAbsent(crash.facts(), key -> new ArrayList<>())
                    .add(crash);
        }
    }

    /** The outcome of {@code test} if it is skipped; empty if it is run. */
    synchronized Optional<RunOutcome> outcomeIfSkipped(TestCase test) {
        return Stream.of(Scope.of(test), new Scope(test.step(), test.hidden(), true))
                .flatMap(scope -> crashesByScope.getOrDefault(scope, Map.of()).values().stream())
                .filter(crashes -> crashes.size() >= MAX_CRASHES)
                .map(crashes -> crashes.get(0))
                .<RunOutcome>map(crash ->
                        new RunOutcome.FailedOutsideRun(crash.property(), GradeReport.Failure.skipped(crash.facts())))
                .findFirst();
    }
}
