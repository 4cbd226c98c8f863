// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Collects the outcomes of the slices of one test, which may arrive in any order. */
final class Tally {
    private final PlannedTest planned;
    private final NavigableMap<Long, RunOutcome> outcomes = new TreeMap<>();
    private long firstFailedSlice = Long.MAX_VALUE; // the number of its first run; MAX_VALUE if none has failed

    Tally(PlannedTest planned) {
        this.planned = planned;
    }

    PlannedTest planned() {
        return planned;
    }

    TestCase test() {
        return planned.test();
    }

    /**
     * Whether the slice beginning at {@code firstRun} still has to be run. Slices after a failure are skipped;
     * earlier ones are run, so that the reported failure does not depend on timing.
     */
    boolean isNeeded(long firstRun) {
        return firstRun < firstFailedSlice;
    }

    void add(long firstRun, RunOutcome outcome) {
        outcomes.put(firstRun, outcome);
        if (!outcome.hasPassed()) {
            firstFailedSlice = Math.min(firstFailedSlice, firstRun);
        }
    }

    /** The outcome of the slice that begins with {@code firstRun}; empty until it has run. */
    Optional<RunOutcome> outcomeOf(long firstRun) {
        return Optional.ofNullable(outcomes.get(firstRun));
    }

    /** The number of the first run of the earliest slice that has not passed; empty if there is none. */
    OptionalLong failedSlice() {
        return firstFailedSlice == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(firstFailedSlice);
    }

    /** Whether a run has violated a property. */
    boolean hasFailed() {
        return outcomes.get(firstFailedSlice) instanceof RunOutcome.Failure;
    }

    /** A tally with the same outcomes, which can change independently. */
    Tally copy() {
        Tally copy = new Tally(planned);
        outcomes.forEach(copy::add);
        return copy;
    }

    /** Replaces the outcome that has not passed. */
    void replaceLast(RunOutcome outcome) {
        add(firstFailedSlice, outcome);
    }

    /** The outcome that decides the test. */
    RunOutcome lastOutcome() {
        return outcomes.floorEntry(firstFailedSlice).getValue();
    }

    Map<String, Long> coverage() {
        Map<String, Long> coverage = new TreeMap<>();
        for (RunOutcome outcome : outcomes()) {
            outcome.totals().coverage().forEach((counter, times) -> coverage.merge(counter, times, Long::sum));
        }
        return coverage;
    }

    long runs() {
        return outcomes().stream().mapToLong(outcome -> outcome.totals().runs()).sum();
    }

    /** Why the test is inconclusive although all runs have passed; empty in all other cases. */
    Optional<Text> shortfall() {
        return lastOutcome().hasPassed() ? test().missingCoverage(coverage(), runs()) : Optional.empty();
    }

    GradeReport.Status status() {
        return shortfall().isPresent()
                ? GradeReport.Status.INCONCLUSIVE
                : lastOutcome().status();
    }

    /** Outcomes in the order of the runs, up to and including the first failed slice. */
    List<RunOutcome> outcomes() {
        return List.copyOf(outcomes.headMap(firstFailedSlice, true).values());
    }
}
