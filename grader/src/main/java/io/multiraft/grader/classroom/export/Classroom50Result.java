// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.export;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.run.Json;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/**
 * The result of one submission in the format of Classroom 50, the successor of GitHub Classroom. The platform describes
 * the submission in environment variables. If a variable is missing, its field is empty or gets a default value.
 *
 * @param tests results of the tests that the student may see
 */
record Classroom50Result(
        String schema,
        String classroom,
        String assignment,
        @JsonProperty("assignment_type") String assignmentType,
        String owner,
        String submission,
        String commit,
        String release,
        String review,
        String datetime,
        @JsonProperty("graded_at") String gradedAt,
        long score,
        @JsonProperty("max-score") long maxScore,
        List<Test> tests) {

    /**
     * The result of a test.
     *
     * @param output what the student should know about the result; the platform does not define this field, but
     *     preserves it
     */
    record Test(
            @JsonProperty("test-name") String name,
            boolean passed,
            long score,
            @JsonProperty("max-score") long maxScore,
            String output) {}

    static String text(StudentReport report, String lab, ExportFormat.Context context) {
        Map<String, String> environment = context.environment();
        String now = context.now().truncatedTo(ChronoUnit.SECONDS).toString();
        String commit = environment.getOrDefault("COMMIT_URL", "");
        List<Test> tests = report.steps().stream()
                .flatMap(step -> step.tests().stream()
                        .map(test -> new Test(
                                step.step() + " " + test.title(),
                                test.status() == Status.PASSED,
                                test.earned(),
                                test.points(),
                                StudentReport.describe(test))))
                .toList();
        return Json.toIndentedText(new Classroom50Result(
                        "classroom50/result/v1",
                        environment.getOrDefault("CLASSROOM", ""),
                        environment.getOrDefault("ASSIGNMENT", lab),
                        "individual",
                        environment.getOrDefault("USERNAME", report.submission()),
                        environment.getOrDefault("SUBMISSION_TAG", ""),
                        commit,
                        environment.getOrDefault("RELEASE_URL", ""),
                        environment.getOrDefault("REVIEW_URL", commit),
                        now,
                        now,
                        report.report().score(),
                        report.report().max(),
                        tests))
                + "\n";
    }
}
