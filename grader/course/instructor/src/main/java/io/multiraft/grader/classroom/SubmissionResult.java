// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.submission.RemarkTrait;
import io.multiraft.grader.submission.UploadDetails;
import io.multiraft.grader.text.StoredText;
import io.multiraft.grader.text.Text;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The result of one submission, which is stored as JSON. Unless the grader fails or the time limit is reached, the
 * result depends only on the submission, the settings and the grader.
 *
 * @param submission name of the submission
 * @param reason why the submission was not graded, in one or more lines for the student; null if it was graded
 * @param code hash of the code that was graded; null if none was found
 * @param settings what else the result depends on
 * @param report points and failures; null if the grader has written none
 * @param regradeReason reason given to {@code ./lab class regrade}; null if {@code ./lab class grade} has created this
 *     result
 * @param earlier the results that {@code ./lab class regrade} has replaced, newest first; their own {@code earlier}
 *     lists are empty
 * @param arrival how the submission has arrived; may be null in the {@link OldLayout}
 * @param timeLimitMinutes the limit that was reached; null unless the status is {@link Status#TIMED_OUT}
 * @param reasonText the reason as a text; null if only its words are known
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SubmissionResult(
        String lab,
        String submission,
        Status status,
        String reason,
        long score,
        long max,
        String code,
        Settings settings,
        @JsonProperty("why") String regradeReason,
        GradeReport report,
        List<SubmissionResult> earlier,
        UploadDetails arrival,
        Integer timeLimitMinutes,
        StoredText reasonText) {
    /** The name under which code is graded. Equal code is graded once, so a report must name no student. */
    static final String ANYBODY = "submission";

    /** The reasons with which stored results blame a submission for a process that has failed, or for a slow machine. */
    private static final Pattern FAILURE_OF_MACHINE = Pattern.compile(
            "(?s)reading the archive takes too long|the code does not compile: "
                    + "(|Error: Could not create the Java.*|Exception in thread .*|(OpenJDK|Java HotSpot).*|#.*|Picked up \\w+: [^\\n]*)");

    /** Whether a submission was graded, or why not. */
    public enum Status {
        GRADED,
        /** The code does not compile. */
        DOES_NOT_COMPILE,
        /** The submission contains no code of the lab, or it does not compile because files are missing. */
        MISSING_FILES,
        /** Occurs only in stored results: the code was not tested, because the submission also changed given code. */
        CHANGED_GIVEN_CODE,
        /** The submission contains no source files. */
        EMPTY,
        /** The submission cannot be read, or it is not clear which of its files to grade. */
        UNREADABLE,
        /** The time limit was reached. The next grading tries again. */
        TIMED_OUT,
        /** The grader itself failed. The next grading tries again. */
        ERROR;

        /** The status in tables. */
        public Text description() {
            return Text.of("feedback.status-" + label());
        }

        /** Name of the status in JSON. */
        @JsonValue
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * What a result depends on, except for the code.
     *
     * @param seed number from which all random faults follow
     * @param isolated whether the code and the grader that judges it ran in separate processes
     * @param schedules total number of runs of the randomized and model-based tests
     * @param grader hash of the grader and its tests
     */
    public record Settings(long seed, boolean isolated, long schedules, String grader) {
        /** The same options with another version of the grader. */
        public Settings withGrader(String version) {
            return new Settings(seed, isolated, schedules, version);
        }

        /** Whether {@code other} differs at most in the version of the grader. */
        boolean hasOptionsOf(Settings other) {
            return seed == other.seed && isolated == other.isolated && schedules == other.schedules;
        }
    }

    /** The result of a submission for which the grader has written {@code report}. */
    static SubmissionResult graded(String lab, String code, Settings settings, GradeReport report) {
        return new SubmissionResult(
                lab,
                ANYBODY,
                report.hasErrors() ? Status.ERROR : Status.GRADED,
                report.hasErrors() ? Text.english("feedback.grader-failed-in-tests") : null,
                report.score(),
                report.max(),
                code,
                settings,
                null,
                report,
                List.of(),
                null,
                null,
                null);
    }

    /** A result without points and without a report, of nobody in particular. */
    static SubmissionResult withoutPoints(
            String lab, Status status, Text reason, long max, String code, Settings settings, Integer limitMinutes) {
        return new SubmissionResult(
                lab,
                ANYBODY,
                status,
                reason.toString(),
                0,
                max,
                code,
                settings,
                null,
                null,
                List.of(),
                null,
                limitMinutes,
                new StoredText(reason));
    }

    /** Whether this result says anything about the submission. If not, its score means nothing, and the grading is repeated. */
    @JsonIgnore
    public boolean isVerdict() {
        return !EnumSet.of(Status.ERROR, Status.TIMED_OUT, Status.CHANGED_GIVEN_CODE)
                        .contains(status)
                && (reason == null || !FAILURE_OF_MACHINE.matcher(reason).matches());
    }

    /** This outcome as the result of the submission {@code name}. */
    SubmissionResult of(
            String name, String newCode, String why, List<SubmissionResult> newEarlier, UploadDetails newArrival) {
        return new SubmissionResult(
                lab,
                name,
                status,
                reason,
                score,
                max,
                newCode,
                settings,
                why,
                report,
                newEarlier,
                newArrival,
                timeLimitMinutes,
                reasonText);
    }

    /** The outcome alone, as it is stored for everybody with this code. */
    SubmissionResult anonymous() {
        return of(ANYBODY, code, null, List.of(), null);
    }

    /** A text that is the same for all who have handed in this code together; empty for a single student. */
    public Optional<String> team() {
        return Optional.ofNullable(arrival).map(UploadDetails::team).map(team -> team + " " + code);
    }

    /** Whether the grader has run on code and has come to a verdict, which other settings could change. */
    public boolean dependsOnSettings() {
        return code != null && isVerdict() && status != Status.EMPTY && status != Status.UNREADABLE;
    }

    /** Whether this is a verdict for which the grader, the tests or their points were not those of {@code version}. */
    public boolean isOfAnotherGrader(String version) {
        return dependsOnSettings() && settings != null && !version.equals(settings.grader());
    }

    /** Whether this is a verdict that a grading with the settings {@code today} would replace. */
    public boolean wouldBeReplacedBy(Settings today) {
        return dependsOnSettings() && !today.equals(settings);
    }

    /** The reason, which can be shown in any language. */
    public Text translatableReason() {
        return StoredText.or(reasonText, reason);
    }

    /** The points in one line; if the submission was not graded, also the reason. */
    public String summary() {
        String points = isVerdict() ? score + "/" + max : Text.english("feedback.open");
        return status == Status.GRADED
                ? points
                : points + "  "
                        + UntrustedText.printable(reason.lines().findFirst().orElse(""));
    }

    /** The {@link #summary}, and whether some of the points were earned on the reference's lower layers. */
    public String summaryWithLayers() {
        return summary()
                + FallbackNotes.remarkOn(this).map(remark -> "  " + remark).orElse("");
    }

    /** The steps in the report; none if there is no report. */
    public Stream<GradeReport.Step> steps() {
        return report == null ? Stream.empty() : report.allSteps();
    }

    /** The tests of all {@link #steps}. */
    public Stream<GradeReport.Test> tests() {
        return steps().flatMap(step -> step.tests().stream());
    }

    /** The status in tables. An upload that cannot be read also has the reason, and a commit without work only that. */
    public Text describeStatus() {
        if (status == Status.EMPTY && translatableReason().is(RemarkTrait.WITHOUT_WORK)) {
            return translatableReason();
        }
        return status == Status.UNREADABLE
                ? Text.of("feedback.status-with-reason", status.description(), translatableReason())
                : status.description();
    }
}
