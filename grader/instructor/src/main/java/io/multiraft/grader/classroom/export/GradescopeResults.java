// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.export;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

/**
 * The results of one submission in the format of Gradescope.
 *
 * @param output notes about the submission as a whole
 * @param outputFormat format of {@code output}
 * @param testOutputFormat format of the {@link Test#output} of all tests
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
record GradescopeResults(
        BigDecimal score,
        String output,
        @JsonProperty("output_format") String outputFormat,
        @JsonProperty("test_output_format") String testOutputFormat,
        List<Test> tests) {

    /**
     * The result of a test.
     *
     * @param status {@code passed} or {@code failed}
     * @param number position in the report, for example {@code 2.1} for the first test of the second step
     * @param tags the step
     */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    record Test(
            BigDecimal score,
            @JsonProperty("max_score") long maxScore,
            String status,
            String name,
            String number,
            String output,
            List<String> tags,
            String visibility) {}

    static String text(StudentReport report) {
        List<Test> tests = new ArrayList<>();
        for (int i = 0; i < report.steps().size(); i++) {
            GradeReport.Step step = report.steps().get(i);
            for (int j = 0; j < step.tests().size(); j++) {
                tests.add(test(
                        report,
                        step.step(),
                        (i + 1) + "." + (j + 1),
                        step.tests().get(j)));
            }
        }
        return Json.toIndentedText(new GradescopeResults(
                        report.score(), String.join("\n", report.report().notes()), "text", "text", tests))
                + "\n";
    }

    private static Test test(StudentReport report, String step, String number, GradeReport.Test test) {
        return new Test(
                report.earned(test),
                test.points(),
                test.status() == Status.PASSED ? "passed" : "failed",
                step + " " + test.title(),
                number,
                StudentReport.describe(test),
                List.of(step),
                "visible");
    }
}
