// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static io.multiraft.grader.cli.LabCommand.outputOf;
import static io.multiraft.grader.cli.LabCommand.report;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.run.RunFixture;
import io.multiraft.grader.testing.SampleFiles;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Exit codes and reports of the command line. */
@Tag("ci")
class LabTest {
    private static final String FACTORY_HEAD = "package io.multiraft.lab1; import io.multiraft.raft.*;"
            + " public final class MyRaft implements RaftFactory {"
            + " public Raft create(RaftConfig c, StateMachine s, RoleListener r) {";

    @TempDir
    private Path folder;

    private JsonNode grade(int exitCode, String... arguments) {
        return report(exitCode, folder, "grade --no-isolated", arguments);
    }

    private String studentRepository(String bodyOfCreate) {
        FileAccess.write(
                folder.resolve("repo/" + SampleFiles.LAB1 + "MyRaft.java"), FACTORY_HEAD + bodyOfCreate + " } }");
        return folder.resolve("repo").toString();
    }

    @Test
    void theReferenceGetsFullMarks() {
        JsonNode report = grade(0, "1A", "--impl", "reference", "--schedules", "20");
        assertThat(report.get("score").asLong()).isEqualTo(20);
        assertThat(report.get("max").asLong()).isEqualTo(20);
        assertThat(report.get("layers").get("raft").asString()).isEqualTo("reference");
        JsonNode test = report.at("/labs/0/steps/0/tests/0");
        assertThat(test.get("status").asString()).isEqualTo("passed");
        assertThat(test.get("traceHash").asString()).hasSize(16);
    }

    @Test
    @Tag("release")
    void theTraceHashDependsOnTheSeedAndNotOnTheNumberOfJobs() {
        String test = "replicationUnderRandomFaults";
        // enough schedules for several slices
        String withOneJob = hash(grade(0, test, "--impl", "reference", "--schedules", "56", "--jobs", "1"));
        String withTwoJobs = hash(grade(0, test, "--impl", "reference", "--schedules", "56", "--jobs", "2"));
        String withOtherSeed = hash(grade(0, test, "--impl", "reference", "--schedules", "56", "--seed", "2"));
        assertThat(withOneJob).isEqualTo(withTwoJobs).isNotEqualTo(withOtherSeed);
    }

    private static String hash(JsonNode report) {
        return report.at("/labs/0/steps/0/tests/0/traceHash").asString();
    }

    @Test
    void codeThatDoesNotCompileExitsWith1() {
        assertThat(grade(1, "1A", "--impl", studentRepository("return nothing;")))
                .isNull();
    }

    @Test
    void unwrittenCodeIsReportedAsNotStarted() {
        String repository = studentRepository("throw new io.multiraft.node.TodoException(\"1A\", \"write it\");");
        JsonNode report = grade(1, "1A", "--impl", repository, "--schedules", "5");
        assertThat(report.get("score").asLong()).isZero();
        assertThat(report.at("/labs/0/steps/0/status").asString()).isEqualTo("not-started");
    }

    @Test
    void codeThatExitsTheProcessFailsItsTestsButNotTheGrader() {
        String repository = studentRepository("Runtime.getRuntime().halt(0); return null;");
        JsonNode report = grade(1, "electionsUnderRandomFaults", "--schedules", "1", "--impl", repository)
                .at("/labs/0/steps/0/tests/0");
        assertThat(report.get("status").asString()).isEqualTo("failed");
        assertThat(report.at("/failure/property").asString()).isEqualTo("CRASH");
    }

    @Test
    void briefGradingSaysHowToReplayAFailureButDoesNotShrinkItsSchedule() {
        String repository = studentRepository("throw new IllegalStateException(\"it does not work\");");
        String[] withBrief = {"electionsUnderRandomFaults", "--schedules", "1", "--impl", repository, "--brief"};
        String[] withoutBrief = Arrays.copyOf(withBrief, withBrief.length - 1);
        JsonNode brief = grade(1, withBrief).at("/labs/0/steps/0/tests/0");
        JsonNode full = grade(1, withoutBrief).at("/labs/0/steps/0/tests/0");
        assertThat(brief.get("earned").asLong()).isZero();
        assertThat(brief.at("/failure/message").asString()).contains("it does not work");
        assertThat(brief.at("/failure/replay").asString())
                .contains("./lab replay --test electionsUnderRandomFaults --seed " + brief.get("seed"));
        assertThat(brief.get("failure").has("schedule")).isFalse();
        assertThat(full.at("/failure/schedule").asString()).endsWith(".schedule.json");
        assertThat(full.at("/failure/layer").asString()).isEqualTo("raft");
        assertThat(LabHome.path().resolve(full.at("/failure/picture").asString()))
                .content()
                .contains("it does not work");
    }

    @Test
    void wrongUsageExitsWith2() {
        assertThat(grade(2, "lab9")).isNull();
        assertThat(grade(2, "1A", "--impl", folder.resolve("nowhere").toString()))
                .isNull();
        assertThat(Lab.run("grade", "1A", "--schedules", "0")).isEqualTo(2);
        assertThat(Lab.run("replay", folder.resolve("nothing.json").toString())).isEqualTo(2);
        assertThat(Lab.run("unknown")).isEqualTo(2);
        assertThat(Lab.run()).isEqualTo(2);
    }

    @Test
    void aOneScreenOverviewIsPrintedIfNoCommandIsGiven() {
        LabCommand lab = LabCommand.run();
        assertThat(lab.exitCode()).isEqualTo(ExitCode.CANNOT_START);
        assertThat(lab.err()).isEmpty();
        assertThat(lab.out().lines()).hasSizeLessThanOrEqualTo(40).allMatch(line -> line.length() <= 100);
        assertThat(lab.out()).contains("./lab watch", "./lab --help also lists");

        String help = LabCommand.run("--help").out();
        assertThat(help.lines()).hasSizeLessThanOrEqualTo(40).allMatch(line -> line.length() <= 100);
        assertThat(help).contains(Lab.commandLine().getSubcommands().keySet());
    }

    @Test
    void aCorrectionIsSuggestedForMisspeltNames() {
        assertThat(LabCommand.run("grde", "1A").err()).contains("did you mean grade?");
        assertThat(LabCommand.run("grade", "1A", "--schedule", "3").err()).contains("did you mean --schedules?");
        assertThat(LabCommand.run("grade", "1A", "--shard", "refrence").err()).contains("did you mean reference?");
        assertThat(LabCommand.run("grade", "1X").err()).contains("did you mean 1A?");
        assertThat(LabCommand.run("tests", "a server votes for at most one candidate in one term")
                        .err())
                .contains("did you mean a server votes for at most one candidate in a term?");
    }

    @Test
    void testsCanBeNamedByTheirTitles() {
        String title = "a server votes for at most one candidate in a term";
        assertThat(LabCommand.run("tests", title).out()).contains("aServerVotesForAtMostOneCandidateInATerm");
        assertThat(LabCommand.run(("tests " + title).split(" ")).out()).hasLineCount(2);
    }

    @Test
    void helpWorksWithAndWithoutACommand() {
        assertThat(LabCommand.run("help").out())
                .isEqualTo(LabCommand.run("--help").out());
        assertThat(LabCommand.run("help", "grade").out())
                .isEqualTo(LabCommand.run("grade", "--help").out());
    }

    @Test
    void theLastFailureCanBeReplayedWithoutArguments() {
        String repository = studentRepository("throw new IllegalStateException(\"it does not work\");");
        grade(1, "electionsUnderRandomFaults", "--schedules", "1", "--impl", repository);
        LabCommand replay = LabCommand.run("replay");
        assertThat(replay.exitCode()).isEqualTo(ExitCode.FAILURE);
        assertThat(replay.out()).contains("# test electionsUnderRandomFaults", "it does not work");
        assertThat(LabCommand.run("hint", "electionsUnderRandomFaults").out()).contains("exception", "1 of 3");
        assertThat(LabCommand.run("show", "--print").out()).contains("electionsUnderRandomFaults");
        String title = RunFixture.test("electionsUnderRandomFaults").title();
        assertThat(LabCommand.run("show", "--print", title).out()).contains("electionsUnderRandomFaults");
    }

    @Test
    void unwrittenMethodsAndProgressAreListed() {
        assertThat(LabCommand.run("todo", "1A").out())
                .contains("RaftNode.requestVote", "lab1-raft/src/main/java/io/multiraft/lab1/RaftNode.java:");
        JsonNode progress = Json.parse(lab("progress --json").out(), JsonNode.class);
        assertThat(progress).hasSize(15);
        assertThat(progress.at("/0/step").asString()).isEqualTo("1A");
        assertThat(progress.at("/0/max").asLong()).isEqualTo(20);
    }

    @Test
    void theTestsOfAnUnknownStepCannotBeListed() {
        assertThat(Lab.run("tests", "1A")).isZero();
        assertThat(Lab.run("tests", "1Z")).isEqualTo(2);
    }

    @Test
    @Tag("release")
    void aRunCanBeReplayedAndShown() {
        Path page = folder.resolve("new/page.html");
        String replay = "replay --test electionsUnderRandomFaults --seed 12345 --impl reference";
        lab(replay).expect(ExitCode.OK);
        assertThat(outputOf(replay, "--html=" + page)).contains("# page " + page.toUri());
        assertThat(page).content().startsWith("<!DOCTYPE html>").contains("becomes leader of term 1");
    }
}
