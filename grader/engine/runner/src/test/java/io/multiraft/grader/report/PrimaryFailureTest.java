// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PrimaryFailureTest {
    private static final TestKind SINGLE_RULE = TestKind.SINGLE_RULE;

    @Test
    void aDurabilityViolationComesBeforeALivenessViolation() {
        assertThat(primaryFailure(
                        failedTest("consequence", "1B", SINGLE_RULE, Property.LIVENESS),
                        failedTest("cause", "1B", SINGLE_RULE, Property.DURABILITY),
                        failedTest("later", "1B", SINGLE_RULE, Property.PROTOCOL)))
                .isEqualTo("cause");
    }

    @Test
    void earlierStepsComeFirstAndRuleTestsComeBeforeRandomizedTests() {
        assertThat(primaryFailure(
                        failedTest("randomized", "1B", TestKind.RANDOMIZED, Property.VOTE_ONCE),
                        failedTest("single rule", "1B", SINGLE_RULE, Property.LIVENESS),
                        failedTest("next step", "1C", SINGLE_RULE, Property.DURABILITY)))
                .isEqualTo("single rule");
    }

    @Test
    void lostDataComesBeforeRepeatedCommands() {
        assertThat(primaryFailure(
                        failedTest("consequence", "1B", SINGLE_RULE, Property.EXACTLY_ONCE),
                        failedTest("cause", "1B", SINGLE_RULE, Property.HANDOVER)))
                .isEqualTo("cause");
    }

    @Test
    void aShortExplanationComesBeforeALongOneOrOneWithLargeNumbers() {
        GradeReport.Test brief = explained("brief", TestKind.SCENARIO, "two words");
        for (String facts : List.of("a ".repeat(201), "term 4611686018427387902")) {
            GradeReport.Test unclear = explained("unclear", TestKind.MODEL_BASED, facts);
            assertThat(primaryFailure(unclear, brief)).isEqualTo("brief");
            assertThat(PrimaryFailure.canReplace("brief", TestKind.SCENARIO, unclear))
                    .isTrue();
        }
        assertThat(primaryFailure(explained("longer", TestKind.SCENARIO, "just three words"), brief))
                .isEqualTo("brief");
    }

    @Test
    void theEarliestTaskComesFirstWhateverItsLength() {
        assertThat(primaryFailure(
                        explained("first", TestKind.TASK, "a ".repeat(201)),
                        explained("second", TestKind.TASK, "word")))
                .isEqualTo("first");
    }

    @Test
    void aBrokenRuleComesBeforeTheCallOfAnUnwrittenMethod() {
        Text call = Text.of("tasks.own-gap", "Replicator.onRejection", "1B", "go back");
        GradeReport.Test gap = failedTest("gap", "1B", TestKind.TASK, new Finding(Property.CRASH, call));

        assertThat(primaryFailure(gap, failedTest("cause", "1B", TestKind.MODEL_BASED, Property.LOG_MATCHING)))
                .isEqualTo("cause");
        assertThat(PrimaryFailure.canReplace("cause", TestKind.MODEL_BASED, gap))
                .isTrue();
    }

    @Test
    void storedResultsWithoutKindsAreComparedBySize() {
        assertThat(primaryFailure(explained("longer", null, "two words"), explained("brief", null, "word")))
                .isEqualTo("brief");
    }

    private static GradeReport.Test explained(String name, TestKind kind, String facts) {
        GradeReport.Failure failure = GradeReport.Failure.of(Text.verbatim(facts));
        return new GradeReport.Test(name, name, 1, 0, Status.FAILED, 1, 1, 1, 1, Map.of(), "", failure, "1B", kind, 0);
    }

    @Test
    void passedTestsAreNotFailures() {
        GradeReport report = report(passedTest());
        assertThat(PrimaryFailure.of(report)).isEmpty();
        assertThat(PrimaryFailure.failedTests(report)).isEmpty();
    }

    private static String primaryFailure(GradeReport.Test... tests) {
        return PrimaryFailure.of(report(tests)).orElseThrow().name();
    }

    private static GradeReport report(GradeReport.Test... tests) {
        List<GradeReport.Step> steps = List.of(new GradeReport.Step("1B", 0, 1, Status.FAILED, List.of(tests)));
        return new GradeReport(
                0, 1, 1, Map.of(), List.of(), List.of(new GradeReport.Lab("lab1", 0, 1, Map.of(), steps)));
    }

    private static GradeReport.Test passedTest() {
        return new GradeReport.Test(
                "ok", "ok", 1, 1, Status.PASSED, 1, 1, 1, 1, Map.of(), "", null, "1A", SINGLE_RULE, 0);
    }

    private static GradeReport.Test failedTest(String name, String step, TestKind kind, Property property) {
        return failedTest(name, step, kind, new Finding(property, Text.verbatim("facts")));
    }

    private static GradeReport.Test failedTest(String name, String step, TestKind kind, Finding finding) {
        GradeReport.Failure failure =
                GradeReport.Failure.of(finding, "raft", GradeReport.Failure.Run.NONE, Text.verbatim("hint"), "handout");
        return new GradeReport.Test(name, name, 1, 0, Status.FAILED, 1, 1, 1, 1, Map.of(), "", failure, step, kind, 0);
    }
}
