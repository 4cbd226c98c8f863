// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.shrink.Shrinker;
import io.multiraft.grader.timeline.OmittedEvents;
import java.util.Optional;

/**
 * How much work the report of one failure may take. It is counted in events, so that a report is the same on every
 * machine. Recording an event takes many times as long as simulating it.
 */
record ReportBudget(long recordedEvents, Shrinker.Limits shrinking) {
    /** For the failure that should be fixed first. */
    static final ReportBudget PRIMARY = new ReportBudget(20_000, Shrinker.Limits.DEFAULT);

    private static final long SHARED_RECORDED_EVENTS = 16_000;
    private static final long MIN_RECORDED_EVENTS = 2_000;
    private static final Shrinker.Limits SHORT_SHRINKING = new Shrinker.Limits(200, 100_000);

    /** For each of {@code count} further failures. */
    static ReportBudget sharedBy(int count) {
        return new ReportBudget(Math.max(MIN_RECORDED_EVENTS, SHARED_RECORDED_EVENTS / count), SHORT_SHRINKING);
    }

    /**
     * What to omit in a second recording; empty unless the first one has {@code omitted} some of the evidence that it
     * has found. Once the events that matter are known, little else of the run is needed.
     */
    static Optional<OmittedEvents> omittedAfter(RunOutcome recorded, OmittedEvents omitted) {
        return recorded.lastRun()
                .filter(run -> run.evidence().stream().anyMatch(span -> omitted.contains(span.first())))
                .map(run ->
                        OmittedEvents.leaving(MIN_RECORDED_EVENTS, run.events()).except(run.evidence()));
    }

    OmittedEvents omittedIn(RunOutcome.FailedInRun failed) {
        // a run that lacks progress or exceeds a budget mostly repeats itself; in other runs, any event may matter
        boolean repeats = FailureEvidence.PROGRESS_AND_BUDGETS.contains(failed.property())
                || failed.consequences().contains(Property.LIVENESS);
        return OmittedEvents.leaving(
                        repeats ? recordedEvents : 2 * recordedEvents,
                        failed.run().events())
                .except(failed.run().evidence());
    }
}
