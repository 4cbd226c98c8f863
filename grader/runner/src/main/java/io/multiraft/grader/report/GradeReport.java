// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The result of a grading. Other programs read its JSON form, so the names of its components must not change.
 *
 * @param score points that were earned
 * @param max points that could be earned
 * @param seed base from which the seed of each run was derived; 0 if it is secret
 * @param layers implementation of each layer, by its label
 * @param notes remarks about the choice of layers, one sentence each
 */
public record GradeReport(
        long score, long max, long seed, Map<String, String> layers, List<String> notes, List<Lab> labs) {

    /**
     * The result of a lab.
     *
     * @param layers implementation of each layer, by its label
     */
    public record Lab(String lab, long score, long max, Map<String, String> layers, List<Step> steps) {}

    /**
     * The result of a step.
     *
     * @param unwrittenMethods methods that are still to be written; empty if the step has passed
     */
    public record Step(
            String step,
            long score,
            long max,
            Status status,
            List<Test> tests,
            @JsonIgnore List<UnwrittenMethod> unwrittenMethods) {

        /** The result of a step without unwritten methods. */
        public Step(String step, long score, long max, Status status, List<Test> tests) {
            this(step, score, max, status, tests, List.of());
        }
    }

    /**
     * The result of a test.
     *
     * @param points points that the test is worth
     * @param earned {@code points} if it passed, otherwise 0
     * @param runs number of runs
     * @param seed seed of the run that did not pass; the {@code seed} of the whole grading if the test passed or its
     *     failure does not belong to one run
     * @param coverage how often the runs reached certain situations
     * @param traceHash hash of all events of all runs
     * @param failure why the test did not pass; null if it passed
     * @param step step that the test belongs to
     * @param kind how the test exercises the code
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Test(
            String name,
            String title,
            long points,
            long earned,
            Status status,
            @JsonProperty("schedules") long runs,
            long events,
            double virtualSeconds,
            long seed,
            Map<String, Long> coverage,
            String traceHash,
            Failure failure,
            @JsonIgnore String step,
            @JsonIgnore TestKind kind) {}

    /**
     * Why a test did not pass. Components that are not known are null or 0.
     *
     * @param property violated property
     * @param layer label of the faulty layer
     * @param message facts about the failure
     * @param schedule file with the fault schedule of the failed run
     * @param trace file with the trace of the failed run
     * @param picture HTML page that shows the failed run as a diagram
     * @param replay command that repeats the failed run
     * @param atSeconds virtual time of the failure
     * @param atEvent number of events before the failure
     * @param story description of the failed run, one line per fault or event
     * @param hint a question that leads to the usual cause of such a violation
     * @param handout section of the handout about this step
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Failure(
            Property property,
            String layer,
            String message,
            String schedule,
            String trace,
            String picture,
            String replay,
            double atSeconds,
            long atEvent,
            List<String> story,
            String hint,
            String handout) {

        /** Begins the message of a skipped test; the reason follows. */
        public static final String SKIPPED =
                "not run, because other tests of this step have failed for the same reason: ";

        /** Whether the test was skipped, because other tests of its step had already failed for the same reason. */
        boolean wasSkipped() {
            return message.startsWith(SKIPPED);
        }

        /** The message without {@link #SKIPPED}. */
        String reason() {
            return wasSkipped() ? message.substring(SKIPPED.length()) : message;
        }

        /** A failure about which only {@code message} is known. */
        public static Failure ofMessage(String message) {
            return new Failure(null, null, message, null, null, null, null, 0, 0, List.of(), null, null);
        }
    }

    /** Result of a test or of a step. */
    public enum Status {
        /** All runs passed. */
        PASSED,
        /** A run violated a property. */
        FAILED,
        /** A run reached code that is still to be written. */
        NOT_STARTED,
        /** The result is inconclusive: coverage was too low, or the test could not be run. */
        INCONCLUSIVE,
        /** The grader itself failed. */
        ERROR;

        /** The most serious of {@code statuses}. */
        public static Status worst(List<Status> statuses) {
            return Stream.of(ERROR, FAILED, INCONCLUSIVE, NOT_STARTED)
                    .filter(statuses::contains)
                    .findFirst()
                    .orElse(PASSED);
        }

        /** Name of the status in JSON reports. */
        @JsonValue
        public String label() {
            return this == INCONCLUSIVE
                    ? "did-not-test"
                    : name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Whether all points were earned. */
    @JsonIgnore
    public boolean hasFullMarks() {
        return score == max;
    }

    /** Whether the grader itself failed in any test. */
    @JsonIgnore
    public boolean hasErrors() {
        return labs.stream().flatMap(lab -> lab.steps().stream()).anyMatch(step -> step.status() == Status.ERROR);
    }
}
