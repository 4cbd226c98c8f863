// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static io.multiraft.grader.report.GradeReport.Failure.MAX_MESSAGE_LENGTH;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Mistake;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.spec.ShrinkPath;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.OmittedEvents;
import java.util.List;
import java.util.Optional;

/** The reply to a {@link RunRequest}. The runs end at the first one that does not pass. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
@JsonSubTypes({
    @JsonSubTypes.Type(RunOutcome.Passed.class),
    @JsonSubTypes.Type(RunOutcome.FailedInRun.class),
    @JsonSubTypes.Type(RunOutcome.FailedOutsideRun.class),
    @JsonSubTypes.Type(RunOutcome.NotStarted.class),
    @JsonSubTypes.Type(RunOutcome.NotRun.class),
    @JsonSubTypes.Type(RunOutcome.GraderError.class)
})
public sealed interface RunOutcome {

    /** Totals over all runs, including the one that did not pass. */
    RunTotals totals();

    /** What the report says about the test. */
    default GradeReport.Status status() {
        return switch (this) {
            case Passed _ -> GradeReport.Status.PASSED;
            case Failure _ -> GradeReport.Status.FAILED;
            case NotStarted _ -> GradeReport.Status.NOT_STARTED;
            case NotRun _ -> GradeReport.Status.INCONCLUSIVE;
            case GraderError _ -> GradeReport.Status.ERROR;
        };
    }

    /** Why the runs did not pass; empty if they did. */
    Text facts();

    /** The words of the {@link #facts}, in one line. */
    default String message() {
        return GradeReport.Failure.singleLine(facts());
    }

    /** The last run, which did not pass; empty if all runs passed or no single run shows the problem. */
    default Optional<LastRun> lastRun() {
        return switch (this) {
            case FailedInRun failed -> Optional.of(failed.run());
            case NotStarted notStarted -> Optional.ofNullable(notStarted.run());
            default -> Optional.empty();
        };
    }

    /** The property that was violated; null if none was. */
    default Property property() {
        return null;
    }

    /** The property and the facts as data. */
    default Finding finding() {
        return new Finding(property(), facts());
    }

    /** The first wrong action, if the {@link #finding} is only its consequence. */
    default Optional<Mistake> firstMistake() {
        return lastRun().map(LastRun::mistake);
    }

    /** What the student has to fix: the first wrong action, or else the {@link #finding}. */
    default Finding cause() {
        return finding().cause(firstMistake());
    }

    /** Whether all runs passed. */
    default boolean hasPassed() {
        return status() == GradeReport.Status.PASSED;
    }

    /**
     * The run that did not pass, after which no others were started.
     *
     * @param micros virtual time at its end
     * @param events number of events until its end
     * @param endedByEvent whether the last event caused the failure; otherwise the test has noticed it afterwards
     * @param transcript what happened in the run, a sentence for each event; empty if the test does not describe its
     *     runs. The middle of a long transcript is omitted
     * @param shrinkPath how a model-based test has found the input of the transcript; null for other tests
     * @param mistake the first wrong action; null if the run was not analysed, or none was found
     * @param evidence the events that the finding is about, which a recording must not leave out
     */
    record LastRun(
            RunInput input,
            long micros,
            long events,
            boolean endedByEvent,
            List<Text> transcript,
            ShrinkPath shrinkPath,
            Mistake mistake,
            List<OmittedEvents.Span> evidence) {

        /** A run whose finding names no event. */
        LastRun(
                RunInput input,
                long micros,
                long events,
                boolean endedByEvent,
                List<Text> transcript,
                ShrinkPath shrinkPath,
                Mistake mistake) {
            this(input, micros, events, endedByEvent, transcript, shrinkPath, mistake, List.of());
        }

        LastRun with(Mistake first) {
            return new LastRun(input, micros, events, endedByEvent, transcript, shrinkPath, first, evidence);
        }

        LastRun with(List<Text> story, List<OmittedEvents.Span> spans) {
            return new LastRun(input, micros, events, endedByEvent, story, shrinkPath, mistake, spans);
        }

        /** The fault schedule of the run; empty if it had none. */
        Optional<Schedule> schedule() {
            return input instanceof RunInput.WithSchedule scheduled
                    ? Optional.of(scheduled.schedule())
                    : Optional.empty();
        }
    }

    /** All runs passed. */
    record Passed(RunTotals totals) implements RunOutcome {

        @Override
        public Text facts() {
            return Text.EMPTY;
        }
    }

    /** A property was violated. */
    sealed interface Failure extends RunOutcome {}

    /**
     * A run violated a property. This run can be repeated.
     *
     * @param consequences properties that were violated as a consequence of the first violation
     */
    record FailedInRun(RunTotals totals, Property property, List<Property> consequences, Text facts, LastRun run)
            implements Failure {
        /** Limits {@code facts}, parts of which may come from code under test. */
        public FailedInRun {
            facts = facts.limitedTo(MAX_MESSAGE_LENGTH);
        }

        FailedInRun with(Optional<Mistake> mistake) {
            return with(run.with(mistake.orElse(null)));
        }

        FailedInRun with(LastRun other) {
            return new FailedInRun(totals, property, consequences, facts, other);
        }
    }

    /**
     * A failure that no finished run shows: the process ended, for example, or two equal runs differed.
     *
     * @param endlessRun the run in which a handler has not returned; otherwise null
     */
    record FailedOutsideRun(RunTotals totals, Property property, Text facts, RunInput endlessRun) implements Failure {
        /** Limits {@code facts}, parts of which may come from code under test. */
        public FailedOutsideRun {
            facts = facts.limitedTo(MAX_MESSAGE_LENGTH);
        }

        public FailedOutsideRun(RunTotals totals, Property property, Text facts) {
            this(totals, property, facts, null);
        }

        FailedOutsideRun(Property property, Text facts) {
            this(RunTotals.NONE, property, facts);
        }
    }

    /**
     * A run reached code that is still to be written; {@code facts} say what this code must do. {@code run} is null
     * if the test was not run, because the tests of an earlier lab have reached such code.
     */
    record NotStarted(RunTotals totals, Text facts, LastRun run) implements RunOutcome {

        /** Limits {@code facts}, parts of which may come from code under test. */
        public NotStarted {
            facts = facts.limitedTo(MAX_MESSAGE_LENGTH);
        }
    }

    /** The test was not run, for example because an earlier lab does not work yet. */
    record NotRun(Text facts) implements RunOutcome {

        @Override
        public RunTotals totals() {
            return RunTotals.NONE;
        }
    }

    /** The grader itself failed. */
    record GraderError(RunTotals totals, Text facts) implements RunOutcome {

        /** Limits {@code facts}, parts of which may come from code under test. */
        public GraderError {
            facts = facts.limitedTo(MAX_MESSAGE_LENGTH);
        }
    }
}
