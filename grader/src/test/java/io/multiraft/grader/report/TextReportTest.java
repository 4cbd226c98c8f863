// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextReportTest {
    private static Text crash(int caller) {
        Text place = Text.of(
                "load.at-called-from", "io.multiraft.lab1.RaftLog.last(RaftLog.java:41)", "RaftNode.java:" + caller);
        return Text.of("run.node-error", "java.lang.NullPointerException", place);
    }

    private static GradeReport gradeOf(GradeReport.Step... steps) {
        return new GradeReport(
                0, 1, 1, Map.of(), List.of(), List.of(new GradeReport.Lab("lab1", 0, 1, Map.of(), List.of(steps))));
    }

    private static String reportOf(GradeReport.Step... steps) {
        return reportOf(TextReport.Extent.DETAILS, steps);
    }

    private static String reportOf(TextReport.Extent extent, GradeReport.Step... steps) {
        StringWriter text = new StringWriter();
        new TextReport(new PrintWriter(text), Path.of("").toAbsolutePath(), extent).print(gradeOf(steps), 1);
        return text.toString();
    }

    @Test
    void codeThatCannotBeLoadedGetsNeitherARuleNorAdviceAboutARun() {
        Text facts = Text.of("load.not-one-factory", "io.multiraft.lab3", "ConfigFactory", "One, Other");

        assertThat(reportOf(TextReport.Extent.SUMMARY, failedStep("3A", failed("first", "3A", Property.CRASH, facts))))
                .containsIgnoringWhitespaces("but contains One, Other")
                .doesNotContain("CRASH", "  rule", "  next");
    }

    private static GradeReport.Test test(String name, String step, Status status, GradeReport.Failure failure) {
        return new GradeReport.Test(
                name, name, 1, 0, status, 1, 1, 1, 1, Map.of(), "", failure, step, TestKind.RANDOMIZED, 0);
    }

    private static GradeReport.Test failed(String name, String step, Property property, Text facts) {
        GradeReport.Failure failure = GradeReport.Failure.of(
                new Finding(property, facts), "raft", GradeReport.Failure.Run.NONE, Text.verbatim("hint"), "handout");
        return test(name, step, Status.FAILED, failure);
    }

    private static GradeReport.Step failedStep(String name, GradeReport.Test... tests) {
        return new GradeReport.Step(name, 0, tests.length, Status.FAILED, List.of(tests));
    }

    @Test
    void failuresAtTheSamePlaceInTheCodeAreReportedOnce() {
        String text = reportOf(
                failedStep(
                        "1A",
                        failed("first", "1A", Property.CRASH, crash(7)),
                        failed("second", "1A", Property.CRASH, crash(8))),
                failedStep(
                        "1B",
                        failed("third", "1B", Property.CRASH, crash(9)),
                        failed("fourth", "1B", Property.CRASH, crash(10))));
        assertThat(text)
                .contains("all 2 tests failed for the same reason:")
                .contains("all 2 tests failed for the same reason as in step 1A");
        assertThat(text.substring(text.indexOf("1A  failed")).split("NullPointerException", -1))
                .hasSize(2);
    }

    @Test
    void testsThatWereNotRunAreCountedWithThoseThatFailedForTheSameReason() {
        Text reason = Text.verbatim("the code was not run: RaftLog.java:41 uses new Thread");
        String text = reportOf(failedStep(
                "1A",
                failed("skipped", "1A", Property.DETERMINISM, GradeReport.Failure.skipped(reason)),
                failed("failed", "1A", Property.DETERMINISM, reason)));
        assertThat(text)
                .contains(
                        "all 2 tests failed for the same reason:\n             DETERMINISM: the code was not run: RaftLog")
                .contains("test      failed\n");
    }

    @Test
    void anUnknownLayerIsNotPrinted() {
        Finding finding = new Finding(Property.LIVENESS, Text.verbatim("n1 did not reply."));
        Function<String, String> reportFor = layer -> reportOf(failedStep(
                "2A",
                test(
                        "first",
                        "2A",
                        Status.FAILED,
                        GradeReport.Failure.of(finding, layer, GradeReport.Failure.Run.NONE, null, null))));

        assertThat(reportFor.apply("raft")).contains("remains with your layer raft");
        assertThat(reportFor.apply(GradeReport.Failure.UNKNOWN_LAYER)).doesNotContain("layer");
    }

    @Test
    void onlyTheLastSimulationOfATestHasItsPrintedLinesInTheReport(@TempDir Path home) {
        FileAccess.write(home.resolve("trace"), """
                    0.100000       7 n1       prints           of the first simulation
                    0.000000       0 n1       handles          start
                    0.200000       9 n2       prints           of the second one
                """);
        GradeReport.Failure.Run run = new GradeReport.Failure.Run(0, 9, true, List.of(), null, "trace", null, null);

        assertThat(PrintedLines.of(
                        home, GradeReport.Failure.of(new Finding(Property.CRASH, crash(1)), null, run, null, null)))
                .containsExactly("n2: of the second one");
    }

    @Test
    void differentViolationsInOneStepAreListedSeparately() {
        String text = reportOf(failedStep(
                "1A",
                failed("first", "1A", Property.PROTOCOL, Text.verbatim("n1 did not reply.")),
                failed(
                        "second",
                        "1A",
                        Property.VOTE_ONCE,
                        Text.verbatim("n1 voted twice. " + "And so on. ".repeat(100)))));
        assertThat(text).contains("PROTOCOL: n1 did not reply.\n").contains("VOTE_ONCE: n1 voted twice. And so on.");
        assertThat(text.lines())
                .allMatch(line -> line.length() <= TextReport.WIDTH)
                .anyMatch(line -> line.endsWith("…"));
    }

    @Test
    void aStepThatIsNotStartedShowsItsUnwrittenMethodsAndNoFailures() {
        GradeReport.Test todo = test(
                "first",
                "1A",
                Status.NOT_STARTED,
                GradeReport.Failure.of(Text.of("run.to-do", "1A", "1A: reply to RequestVote")));
        GradeReport.Test failed = failed("second", "1A", Property.LIVENESS, Text.verbatim("There is no leader."));
        List<UnwrittenMethod> open = List.of(
                new UnwrittenMethod("1A", Path.of("RaftNode.java"), 117, "requestVote", "reply to RequestVote", true),
                new UnwrittenMethod("1A", Path.of("Quorum.java"), 9, "majority", "", false));
        String text =
                reportOf(new GradeReport.Step("1A", 0, 2, Status.NOT_STARTED, List.of(failed, todo), open, List.of()));
        assertThat(text)
                .contains("      to do in step 1A: reply to RequestVote\n")
                .contains("        RaftNode.java:117  requestVote  reply to RequestVote\n")
                .contains("        Quorum.java:9      majority\n")
                .doesNotContain("LIVENESS", "Fix this first");
    }
}
