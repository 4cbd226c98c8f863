// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.export;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.text.Text;
import java.math.BigDecimal;
import java.util.List;

/**
 * The results of one submission in the format of PrairieLearn's external graders.
 *
 * @param gradable false if the attempt does not count, for example because the code does not compile
 * @param score share of all points, from 0 to 1; null if the submission is not gradable
 * @param formatErrors why the submission is not gradable
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record PrairieLearnResults(
        boolean gradable,
        Double score,
        String message,
        @JsonProperty("format_errors") List<String> formatErrors,
        List<Test> tests) {

    /** The result of a test. */
    record Test(
            String name,
            String description,
            BigDecimal points,
            @JsonProperty("max_points") long maxPoints,
            String message,
            String output) {}

    static String text(StudentReport report) {
        GradeReport grades = report.report();
        if (!report.gradable()) {
            String reason = report.lines().getFirst().test().failure().message();
            return Json.toIndentedText(new PrairieLearnResults(
                            false, null, Text.english("feedback.not-graded"), List.of(reason), null))
                    + "\n";
        }
        List<Test> tests =
                report.lines().stream().map(PrairieLearnResults::test).toList();
        boolean isOnlyBonus = grades.max() == 0 && report.outOf() > 0;
        String message = Text.english(
                isOnlyBonus ? "feedback.bonus-points" : "feedback.points",
                report.score().toPlainString(),
                report.outOf());
        return Json.toIndentedText(new PrairieLearnResults(
                        true,
                        Math.min(1, report.score().doubleValue() / Math.max(1, report.outOf())),
                        message,
                        null,
                        tests))
                + "\n";
    }

    private static Test test(StudentReport.Line line) {
        GradeReport.Test test = line.test();
        return new Test(
                line.step() + " " + test.name(),
                test.title(),
                line.earned(),
                test.points(),
                test.status().label(),
                line.output());
    }
}
