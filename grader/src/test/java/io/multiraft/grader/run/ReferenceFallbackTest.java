// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.run.Grading.Tally;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReferenceFallbackTest {
    private static final ImplementationChoice MINE = ImplementationChoice.all("mine");

    private final List<String> executed = new ArrayList<>();

    /** The name of each test begins with its step. {@code fails} gets this name and the layers of a run. */
    private List<ReferenceFallback.Result> grade(
            ImplementationChoice requested, BiPredicate<String, ImplementationChoice> fails, String... names) {
        LayerCompiler compiler = new LayerCompiler(LabHome.path());
        EarlierLabResults earlier = new EarlierLabResults(TestCatalogue::new, compiler, RunSeeds.from(1), false, null);
        TestPlanner planner = new TestPlanner(Course.of(LabHome.path()), requested, compiler, earlier);
        List<Tally> own = Stream.of(names)
                .map(name -> new PlannedTest(test(name), requested, new CompiledLayers(Map.of()), Optional.empty()))
                .map(planned -> run(planned, fails))
                .toList();
        executed.clear();
        return new ReferenceFallback(
                        planner,
                        tests -> tests.stream().map(each -> run(each, fails)).toList())
                .applyTo(own);
    }

    private static TestCase test(String name) {
        String type = name.endsWith("hidden") ? "io.multiraft.grader.tests.hidden.Tests" : "Tests";
        return new TestCase(
                "lab" + name.charAt(0), name.substring(0, 2), name, name, type, "", 1, 1, false, List.of(), 0, "");
    }

    private Tally run(PlannedTest planned, BiPredicate<String, ImplementationChoice> fails) {
        executed.add(planned.test().name());
        Tally tally = new Tally(planned);
        tally.add(
                0,
                fails.test(planned.test().name(), planned.choice())
                        ? new RunOutcome.FailedOutsideRun(Property.LIVENESS, Text.verbatim("too slow"))
                        : new RunOutcome.Passed(RunTotals.NONE));
        return tally;
    }

    private static BiPredicate<String, ImplementationChoice> failsOnOwn(Layer layer) {
        return (name, layers) -> layers.of(layer).equals("mine");
    }

    @Test
    void nothingRunsAgainWithoutAFailure() {
        assertThat(grade(MINE, (name, layers) -> false, "2A", "4A")).isEmpty();
        assertThat(executed).isEmpty();
    }

    @Test
    void aFailureThatStaysOnTheReferenceChangesNothing() {
        assertThat(grade(MINE, (name, layers) -> name.equals("2B"), "2A", "2B")).isEmpty();
        assertThat(executed).containsExactly("2B");
    }

    @Test
    void aRareBugGetsNoSecondChance() {
        BiPredicate<String, ImplementationChoice> rareBug =
                (name, layers) -> name.equals("2A") == layers.of(Layer.RAFT).equals("mine");

        assertThat(grade(MINE, rareBug, "2A", "2B", "2C").get(0).tallies())
                .extracting(Tally::status)
                .containsExactly(Status.PASSED, Status.FAILED, Status.FAILED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"RAFT", "KV", "CONFIG"})
    void theLayerThatMakesTheDifferenceIsNamed(Layer layer) {
        assertThat(grade(MINE, failsOnOwn(layer), "4A")
                        .get(0)
                        .notes(MINE, RunSeeds.from(7))
                        .toString())
                .contains("your " + layer.label() + " layer makes the difference", "too slow")
                .contains("./lab grade 4A --raft mine --kv mine --config mine --seed 7");
    }

    @Test
    void aChosenLayerAndAStepThatExtendsALayerStay() {
        assertThat(grade(MINE.with(Layer.RAFT, "mine"), failsOnOwn(Layer.RAFT), "2A", "4A"))
                .isEmpty();
        assertThat(grade(MINE, failsOnOwn(Layer.RAFT), "2A", "2D").get(0).tallies())
                .extracting(tally -> tally.test().step())
                .containsExactly("2A");
    }

    @Test
    void theNotesRevealNoHiddenTestAndNoSecretSeed() {
        RunSeeds secret = RunSeeds.from(1L << 60);

        assertThat(grade(MINE, failsOnOwn(Layer.RAFT), "2A-hidden")
                        .get(0)
                        .notes(MINE, secret)
                        .toString())
                .doesNotContain("2A-hidden", "too slow");
        assertThat(grade(MINE, failsOnOwn(Layer.RAFT), "2A-hidden", "2B")
                        .get(0)
                        .notes(MINE, secret)
                        .toString())
                .contains("./lab grade 2B --raft mine")
                .doesNotContain("--seed");
    }

    @Test
    void withoutAReferenceTheHintNamesTheEarlierLabs(@TempDir Path repository) {
        assertThat(EarlierLabHint.forStep("2A", new LayerCompiler(repository))
                        .orElseThrow()
                        .toString())
                .contains("(lab1)");
        assertThat(EarlierLabHint.forStep("1B", new LayerCompiler(repository))).isEmpty();
        assertThat(EarlierLabHint.forStep("2A", new LayerCompiler(LabHome.path())))
                .isEmpty();
    }
}
