// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.run.RunFixture;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProgressFileTest {
    private static final ImplementationChoice MINE = ImplementationChoice.all("mine");
    private static final List<TestCase> TESTS = new TestCatalogue().all();

    @TempDir
    private Path home;

    @BeforeEach
    void writeSomeCode() {
        writeCode("class RaftNode {}");
    }

    private void writeCode(String code) {
        FileAccess.write(home.resolve("lab1-raft/src/main/java/io/multiraft/lab1/RaftNode.java"), code);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "null",
                "{}",
                "{\"results\": {\"electionsUnderRandomFaults\": null}}",
                "{\"results\": {\"electionsUnderRandomFaults\": {}}}",
                "{\"results\": {}, \"failure\": {}}"
            })
    void aFileThatLacksValuesCountsAsEmpty(String content) {
        FileAccess.write(home.resolve(".lab/progress.json"), content);
        ProgressFile progress = new ProgressFile(home);

        assertThat(progress.steps(TESTS)).allMatch(step -> step.passed() == 0);
        assertThat(progress.lastFailure()).isEmpty();
    }

    private static List<TestCase> testsOf(String step) {
        return TESTS.stream().filter(test -> test.step().equals(step)).toList();
    }

    private static GradeReport.Test result(TestCase test, Status status) {
        GradeReport.Failure failure = status == Status.PASSED
                ? null
                : GradeReport.Failure.of(
                        new Finding(Property.CRASH, Text.of("run.out-of-memory")),
                        "raft",
                        GradeReport.Failure.Run.NONE,
                        Text.verbatim("hint"),
                        "handout");
        return RunFixture.result(test, status, failure);
    }

    private static GradeReport report(String implementation, List<GradeReport.Test> tests) {
        Status status =
                Status.worst(tests.stream().map(GradeReport.Test::status).toList());
        GradeReport.Step step = new GradeReport.Step(tests.get(0).step(), 0, 0, status, tests);
        Map<String, String> layers = Map.of("raft", implementation);
        return new GradeReport(
                0, 0, 1, layers, List.of(), List.of(new GradeReport.Lab("lab1", 0, 0, layers, List.of(step))));
    }

    private static GradeReport allPassed(String implementation, String step) {
        return report(
                implementation,
                testsOf(step).stream().map(test -> result(test, Status.PASSED)).toList());
    }

    private StepProgress progressOfStep(int index) {
        return new ProgressFile(home).steps(TESTS).get(1 + index); // after the warm-up
    }

    @Test
    void theFirstStepIsTheCurrentOneAtTheBeginning() {
        assertThat(currentStep()).isEqualTo("1A");
        assertThat(progressOfStep(0).status()).isEqualTo(Status.NOT_STARTED);
    }

    @Test
    void anUntouchedRepositoryLeadsToTheWarmUpUntilItIsDoneOrSkipped() {
        writeCode("class RaftNode {\n// TODO 0A\n// TODO 1A\n}");
        assertThat(currentStep()).isEqualTo("0A");
        new ProgressFile(home).recordResults(resultOfFirstTest("1A", Status.NOT_STARTED));
        assertThat(currentStep()).isEqualTo("1A");
        new ProgressFile(home).recordResults(resultOfFirstTest("0A", Status.PASSED));
        assertThat(currentStep()).isEqualTo("0A");
        new ProgressFile(home).recordResults(allPassed("mine", "0A"));
        assertThat(currentStep()).isEqualTo("1A");
    }

    private static GradeReport resultOfFirstTest(String step, Status status) {
        return report("mine", List.of(result(testsOf(step).get(0), status)));
    }

    private int currentTaskAfter(int task, Status status) {
        List<TestCase> check = RunFixture.CATALOGUE.select(List.of("1Atask" + task));
        new ProgressFile(home)
                .recordResults(report(
                        "mine", check.stream().map(test -> result(test, status)).toList()));
        return new ProgressFile(home).tasksOf("1A").current().orElseThrow().number();
    }

    @Test
    void aFailedCheckDecidesTheTaskUntilNewerCodePassesALaterOne() {
        assertThat(currentTaskAfter(1, Status.FAILED)).isEqualTo(1);
        assertThat(currentTaskAfter(2, Status.PASSED)).isEqualTo(1);
        writeCode("class RaftNode { int more; }");
        assertThat(currentTaskAfter(2, Status.PASSED)).isEqualTo(3);
        assertThat(currentTaskAfter(1, Status.FAILED)).isEqualTo(1);
    }

    private String currentStep() {
        return new ProgressFile(home).currentStep(TESTS).orElseThrow().step();
    }

    @Test
    void aCompleteStepIsFollowedByTheNextOne() {
        new ProgressFile(home).recordResults(allPassed("mine", "1A"));
        assertThat(progressOfStep(0).isComplete()).isTrue();
        assertThat(currentStep()).isEqualTo("1B");
    }

    @Test
    void aCodeChangeMakesResultsOutdatedUntilTheChangeIsUndone() {
        new ProgressFile(home).recordResults(allPassed("mine", "1A"));
        assertThat(progressOfStep(0).outdated()).isFalse();
        writeCode("class RaftNode { int changed; }");
        assertThat(progressOfStep(0).outdated()).isTrue();
        assertThat(progressOfStep(0).score()).isEqualTo(progressOfStep(0).max());
        writeCode("class RaftNode {}");
        assertThat(progressOfStep(0).outdated()).isFalse();
    }

    @Test
    void resultsOfTheReferenceAreNotStored() {
        new ProgressFile(home).recordResults(allPassed("reference", "1A"));
        assertThat(progressOfStep(0).score()).isZero();
    }

    @Test
    void aFailureIsKeptUntilItsTestPasses() {
        TestCase first = testsOf("1A").get(0);
        TestCase second = testsOf("1A").get(1);
        new ProgressFile(home).recordFailure(report("mine", List.of(result(first, Status.FAILED))), MINE);
        new ProgressFile(home).recordFailure(report("mine", List.of(result(second, Status.PASSED))), MINE);
        Optional<LastFailure> kept = new ProgressFile(home).lastFailure();
        assertThat(kept).map(LastFailure::test).contains(first.name());
        assertThat(kept).map(LastFailure::implementation).contains(MINE);
        new ProgressFile(home).recordFailure(report("mine", List.of(result(first, Status.PASSED))), MINE);
        assertThat(new ProgressFile(home).lastFailure()).isEmpty();
    }

    @Test
    void theHintOfAFailureIsRememberedUnlessALaterReleaseHasDroppedIt() throws IOException {
        TestCase test = testsOf("1A").get(0);
        new ProgressFile(home).recordResults(report("mine", List.of(result(test, Status.FAILED))));
        assertThat(new ProgressFile(home).hintFor(test).orElseThrow().paragraphs())
                .startsWith(Text.format("hints.out-of-memory.question"));

        Path file = home.resolve(".lab/progress.json");
        Files.writeString(file, Files.readString(file).replace("hints.out-of-memory", "hints.dropped"));
        assertThat(new ProgressFile(home).hintFor(test).orElseThrow().paragraphs())
                .startsWith(Text.format("hints.crash.question"));
    }

    @Test
    void eachCallShowsOneMoreLevelOfAHint() {
        assertThat(new ProgressFile(home).advanceHint("one", 3)).isEqualTo(1);
        assertThat(new ProgressFile(home).advanceHint("one", 3)).isEqualTo(2);
        assertThat(new ProgressFile(home).advanceHint("other", 3)).isEqualTo(1);
        assertThat(new ProgressFile(home).advanceHint("one", 1)).isEqualTo(1);
        assertThat(new ProgressFile(home).advanceHint("one", 1)).isEqualTo(1);
    }

    @Test
    void aDamagedFileIsReplaced() {
        FileAccess.write(home.resolve(".lab/progress.json"), "{\"results\": ");
        new ProgressFile(home).recordResults(allPassed("mine", "1A"));
        assertThat(progressOfStep(0).isComplete()).isTrue();
    }

    @Test
    void aTestThatTheSameCodeHasPassedWithAnotherGraderIsCountedUntilTheCodeChanges() {
        GradeReport failed = resultOfFirstTest("1A", Status.FAILED);
        new ProgressFile(home).recordResults(allPassed("mine", "1A"));
        assertThat(new ProgressFile(home).countPassedWithOtherGrader(failed)).isZero();

        Path file = home.resolve(".lab/progress.json");
        FileAccess.write(file, FileAccess.read(file).replaceAll("\"grader\" : \"\\w+\"", "\"grader\": \"another\""));
        for (int grading = 0; grading < 3; grading++) {
            assertThat(new ProgressFile(home).countPassedWithOtherGrader(failed))
                    .isOne();
            new ProgressFile(home).recordResults(failed);
        }
        GradeReport ofOtherCode = report("reference", failed.allTests().toList());
        assertThat(new ProgressFile(home).countPassedWithOtherGrader(ofOtherCode))
                .isZero();

        writeCode("class RaftNode { int changed; }");
        assertThat(new ProgressFile(home).countPassedWithOtherGrader(failed)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", \"grader\": \"another\""})
    void resultsOfAnotherGraderAreKeptButOutdated(String storedGrader) {
        new ProgressFile(home).recordResults(allPassed("mine", "1A"));
        Path file = home.resolve(".lab/progress.json");
        FileAccess.write(file, FileAccess.read(file).replaceAll(",\\s*\"grader\" : \"\\w+\"", storedGrader));
        assertThat(new ProgressFile(home).hasResultOfOtherGrader(TESTS)).isTrue();
        assertThat(progressOfStep(0).outdated()).isTrue();
        assertThat(progressOfStep(0).isComplete()).isTrue();
        new ProgressFile(home).recordResults(allPassed("mine", "1A"));
        assertThat(new ProgressFile(home).hasResultOfOtherGrader(TESTS)).isFalse();
        assertThat(progressOfStep(0).outdated()).isFalse();
    }
}
