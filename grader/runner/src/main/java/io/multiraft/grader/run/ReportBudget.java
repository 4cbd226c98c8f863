// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Mistake;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.shrink.Shrinker;
import io.multiraft.grader.timeline.OmittedEvents;
import java.util.Set;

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

    /** A run that violates one of these mostly repeats itself. In other runs, any event may matter. */
    private static final Set<Property> REPETITIVE =
            Set.of(Property.LIVENESS, Property.AVAILABILITY, Property.RPC_BUDGET, Property.SIZE_BUDGET);

    /** For each of {@code count} further failures. */
    static ReportBudget sharedBy(int count) {
        return new ReportBudget(Math.max(MIN_RECORDED_EVENTS, SHARED_RECORDED_EVENTS / count), SHORT_SHRINKING);
    }

    /** Once the event that matters is known, little else of the run is needed. */
    static OmittedEvents omittedAround(Mistake mistake, long events) {
        return OmittedEvents.leaving(MIN_RECORDED_EVENTS, events).except(mistake.event());
    }

    OmittedEvents omittedIn(RunOutcome.FailedInRun failed) {
        boolean repeats =
                REPETITIVE.contains(failed.property()) || failed.consequences().contains(Property.LIVENESS);
        return OmittedEvents.leaving(
                repeats ? recordedEvents : 2 * recordedEvents, failed.run().events());
    }
}
