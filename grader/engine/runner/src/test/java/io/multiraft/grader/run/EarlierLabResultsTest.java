// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.run.EarlierLabResults.LabResult;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks when the stored result of an earlier lab is used again, and what it reveals. */
class EarlierLabResultsTest {
    @TempDir
    private Path home;

    @BeforeEach
    void gradeWithoutOptions() {
        FileAccess.write(home.resolve("lab1-raft/src/main/java/io/multiraft/lab1/Quorum.java"), "");
        assertThat(triggersGrading(1, false)).isTrue();
    }

    /** Asks for the result of lab 1. Returns true if the lab had to be graded, false if a stored result was used. */
    private boolean triggersGrading(long seed, boolean isIsolated) {
        AtomicBoolean isGraded = new AtomicBoolean();
        LayerCompiler compiler = new LayerCompiler(home, (tree, classPath, target) -> {});
        RunSeeds seeds = GradingRequest.of(
                        Path.of(""), Purpose.PRACTICE, ImplementationChoice.all("mine"), Selection.of(List.of()))
                .with(RunSeeds.from(seed))
                .earlierLabSeeds();
        EarlierLabResults results =
                new EarlierLabResults(TestCatalogue::new, compiler, seeds, isIsolated, (lab, choice) -> {
                    isGraded.set(true);
                    return new GradeReport(0, 0, 0, Map.of(), List.of(), List.of());
                });
        results.resultOf(Layer.RAFT, "mine");
        return isGraded.get();
    }

    @Test
    void allSeedsThatAreNotSecretShareOneResult() {
        assertThat(triggersGrading(2, false)).isFalse();
    }

    @Test
    void anIsolatedGradingUsesOnlyResultsOfIsolatedGradings() {
        assertThat(triggersGrading(1, true)).isTrue();
        assertThat(triggersGrading(1, true)).isFalse();
    }

    @Test
    void eachSecretHasItsOwnResult() {
        assertThat(triggersGrading(1L << 60, false)).isTrue();
        assertThat(triggersGrading(1L << 61, false)).isTrue();
        assertThat(triggersGrading(1L << 60, false)).isFalse();
    }

    @Test
    void theNextTaskIsTakenFromAPublicTest() {
        LabResult result = summarize(notStarted("hidden", "nine servers"), notStarted("public", "1B: propose"));
        assertThat(result.nextTask()).hasToString("1B: propose");
    }

    @Test
    void aHiddenTestThatIsNotStartedIsAProblemWithoutItsMessage() {
        assertThat(summarize(notStarted("hidden", "nine servers")))
                .isEqualTo(new LabResult(Map.of("1B", Text.of("run.step-not-started", "1B")), Text.EMPTY));
    }

    @Test
    void aHiddenTestThatDoesNotPassIsNotNamed() {
        assertThat(summarize(test("hidden", Status.INCONCLUSIVE, "")).problems())
                .containsEntry("1B", Text.of("run.step-fails-hidden-test", "1B"));
    }

    private static LabResult summarize(GradeReport.Test... tests) {
        GradeReport.Step step = new GradeReport.Step("1B", 0, 0, tests[0].status(), List.of(tests));
        GradeReport.Lab lab = new GradeReport.Lab("lab1", 0, 0, Map.of(), List.of(step));
        return EarlierLabResults.summarize(
                new GradeReport(0, 0, 0, Map.of(), List.of(), List.of(lab)), Set.of("hidden"));
    }

    private static GradeReport.Test notStarted(String name, String message) {
        return test(name, Status.NOT_STARTED, message);
    }

    private static GradeReport.Test test(String name, Status status, String message) {
        GradeReport.Failure failure = GradeReport.Failure.of(Text.verbatim(message));
        return new GradeReport.Test(name, name, 0, 0, status, 0, 0, 0, 0, Map.of(), null, failure, "1B", null, 0);
    }
}
