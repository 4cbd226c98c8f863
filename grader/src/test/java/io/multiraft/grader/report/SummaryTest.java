// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a grading prints unless the details are asked for. */
class SummaryTest {
    private static final List<GradeReport.Test> TESTS = List.of(
            test("passes", null),
            test("first", new Finding(Property.VOTE_ONCE, Text.of("raft.voted-twice", "n1", "n3", 3, "n2", 1))),
            test("second", new Finding(Property.LIVENESS, Text.verbatim("There is no leader."))));
    private static final GradeReport GRADE = new GradeReport(0, 0, 1, Map.of(), List.of(), List.of())
            .with("lab1", GradeReport.Step.of("1A", Status.FAILED, TESTS, List.of()));

    private static GradeReport.Test test(String name, Finding finding) {
        Status status = finding == null ? Status.PASSED : Status.FAILED;
        GradeReport.Failure failure = finding == null
                ? null
                : GradeReport.Failure.of(finding, "raft", GradeReport.Failure.Run.NONE, null, null);
        return new GradeReport.Test(
                name, name, 1, 0, status, 1, 1, 1, 1, Map.of(), "", failure, "1A", TestKind.RANDOMIZED, 0);
    }

    private static TextReport reportTo(StringWriter text) {
        return new TextReport(new PrintWriter(text), Path.of("").toAbsolutePath(), TextReport.Extent.SUMMARY);
    }

    private static String summary() {
        StringWriter text = new StringWriter();
        reportTo(text).print(GRADE, 1);
        return text.toString();
    }

    @Test
    void aSummarySpeaksOfOneFailureAndOfItsRuleAndTaskOnly() {
        assertThat(summary())
                .containsSubsequence(
                        "Fix this first: step 1A, task 2 of 3",
                        "what      n1 voted for",
                        "rule      1A.9 (safety)",
                        "next      Read docs/lab1-raft.md#1a-task-2-of-3",
                        "1A  failed: 1 of 3 tests passed",
                        "1 more test failed")
                .containsOnlyOnce("n1 voted for")
                .doesNotContain("VOTE_ONCE", "passes", "There is no leader", "virtual time");
    }

    @Test
    void whatWasPrintedWhileTheGradingRanIsNotPrintedAgain() {
        StringWriter text = new StringWriter();
        TextReport report = reportTo(text);

        report.printFirstFailure(GRADE.filterTests(test -> test.name().equals("first")));
        assertThat(text.toString()).contains("n1 voted for").doesNotContain("tests passed");
        report.printSteps(GRADE);
        report.print(GRADE, 1);

        assertThat(text.toString()).isEqualTo(summary());
    }
}
