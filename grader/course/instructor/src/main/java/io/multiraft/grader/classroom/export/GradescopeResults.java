// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.export;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.multiraft.grader.files.Json;
import java.math.BigDecimal;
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
        List<Test> tests = report.lines().stream().map(GradescopeResults::test).toList();
        return Json.toIndentedText(new GradescopeResults(
                        report.score(), String.join("\n", report.report().notes()), "text", "text", tests))
                + "\n";
    }

    private static Test test(StudentReport.Line line) {
        return new Test(
                line.earned(),
                line.test().points(),
                line.hasPassed() ? "passed" : "failed",
                line.title(),
                line.number(),
                line.output(),
                List.of(line.step()),
                "visible");
    }
}
