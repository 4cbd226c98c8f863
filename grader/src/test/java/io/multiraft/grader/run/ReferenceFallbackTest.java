// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.docs.GraderSources;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReferenceFallbackTest {
    private static final ImplementationChoice MINE = ImplementationChoice.all("mine");

    private static final RunOutcome PASSED = new RunOutcome.Passed(RunTotals.NONE);
    private static final RunOutcome TOO_SLOW = failure(Property.LIVENESS, Text.verbatim("too slow"));
    private static final RunOutcome LOST_WRITE = failure(Property.LINEARIZABILITY, Text.verbatim("a write is lost"));

    /** One execution of a test, whose {@code name} begins with its step. */
    private record Run(String name, ImplementationChoice layers, long seed) {
        boolean isOnOwn(Layer layer) {
            return layers.of(layer).equals("mine");
        }
    }

    private final List<Run> repetitions = new ArrayList<>();
    private ImplementationChoice requested = MINE;
    private RunSeeds seeds = RunSeeds.from(7);
    private TestPlanner planner;
    private String notes;

    private List<ReferenceFallback.Result> grade(Function<Run, RunOutcome> code, String... names) {
        if (planner == null) {
            planner = new TestPlanner(
                    GradingRequest.of(LabHome.path(), Purpose.PRACTICE, requested, Selection.of(List.of()))
                            .with(seeds),
                    GradingProgress.NONE);
        }
        List<Tally> own = Stream.of(names)
                .map(name -> new PlannedTest(test(name), requested, new CompiledLayers(Map.of()), Optional.empty()))
                .map(planned -> run(planned, seeds, code))
                .toList();
        repetitions.clear();
        ReferenceFallback fallback = new ReferenceFallback(
                planner,
                seeds,
                (tests, runSeeds) ->
                        tests.stream().map(each -> run(each, runSeeds, code)).toList());
        fallback.prepare(own);
        List<ReferenceFallback.Result> results = own.stream()
                .flatMap(tally -> fallback.applyTo(tally, own).stream())
                .toList();
        notes = fallback.notes(results, MINE).toString();
        return results;
    }

    /** The names of the failed tests that earn their points nevertheless. */
    private List<String> forgiven(Function<Run, RunOutcome> code, String... names) {
        return grade(code, names).stream()
                .map(ReferenceFallback.Result::counting)
                .filter(tally -> tally.status() == Status.PASSED)
                .map(tally -> tally.test().name())
                .toList();
    }

    private static TestCase test(String name) {
        String type = name.endsWith("hidden") ? "io.multiraft.grader.tests.hidden.Tests" : "Tests";
        return new TestCase(
                "lab" + name.charAt(0), name.substring(0, 2), name, name, type, "", 1, 1, false, List.of(), 0, "");
    }

    private Tally run(PlannedTest planned, RunSeeds runSeeds, Function<Run, RunOutcome> code) {
        String name = planned.test().name();
        Run run = new Run(name, planned.choice(), runSeeds.of(name, 0));
        repetitions.add(run);
        Tally tally = new Tally(planned);
        tally.add(0, code.apply(run));
        return tally;
    }

    private boolean hasFirstSeed(Run run) {
        return run.seed() == seeds.of(run.name(), 0);
    }

    private static RunOutcome failure(Property property, Text facts, Property... consequences) {
        RunOutcome.LastRun run = new RunOutcome.LastRun(new RunInput.Seed(1), 0, 0, false, List.of(), null, null);
        return new RunOutcome.FailedInRun(RunTotals.NONE, property, List.of(consequences), facts, run);
    }

    private static Function<Run, RunOutcome> onOwn(Layer layer, RunOutcome failure) {
        return run -> run.isOnOwn(layer) ? failure : PASSED;
    }

    @Test
    void nothingRunsAgainWithoutAFailure() {
        assertThat(grade(run -> PASSED, "2A", "4A")).isEmpty();
        assertThat(repetitions).isEmpty();
    }

    @Test
    void aFailureThatStaysOnTheReferenceChangesNothing() {
        assertThat(grade(run -> run.name().equals("2B") ? TOO_SLOW : PASSED, "2A", "2B"))
                .isEmpty();
        assertThat(repetitions).extracting(Run::name).containsExactly("2B");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "LINEARIZABILITY",
                "EXACTLY_ONCE",
                "HANDOVER",
                "SINGLE_OWNER",
                "DURABILITY",
                "DETERMINISM",
                "PROTOCOL",
                "CRASH"
            })
    void aViolationStandsEvenIfItNeverShowsOnTheReference(Property property) {
        assertThat(grade(onOwn(Layer.RAFT, failure(property, Text.verbatim("wrong"))), "2A", "4A"))
                .isEmpty();
        assertThat(repetitions).isEmpty();
    }

    @Test
    void aViolationThatComesWithALackOfProgressStands() {
        assertThat(grade(onOwn(Layer.RAFT, failure(Property.LIVENESS, Text.verbatim("lost"), Property.HANDOVER)), "4A"))
                .isEmpty();
    }

    @Test
    void aBugThatShowsInASingleRunGetsNoSecondChanceBesideASlowRaft() {
        for (RunOutcome rare : List.of(LOST_WRITE, TOO_SLOW)) {
            Function<Run, RunOutcome> code = run -> {
                if (run.name().equals("2A")) {
                    return onOwn(Layer.RAFT, TOO_SLOW).apply(run);
                }
                return run.isOnOwn(Layer.RAFT) && hasFirstSeed(run) ? rare : PASSED;
            };
            assertThat(forgiven(code, "2A", "2B")).containsExactly("2A");
            assertThat(notes).doesNotContain("2B");
        }
    }

    @Test
    void aFailureThatAlsoShowsOnTheReferenceWithAnotherSeedStands() {
        assertThat(grade(run -> run.isOnOwn(Layer.RAFT) || !hasFirstSeed(run) ? TOO_SLOW : PASSED, "2A"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"FFF, true", "FPPFF, true", "FPFPP, false", "FPPP, false"})
    void aTestMustFailWithThreeOfFiveSeeds(String onOwnLayers, boolean isForgiven) {
        Iterator<Character> next = Lists.charactersOf(onOwnLayers).iterator();
        assertThat(forgiven(run -> run.isOnOwn(Layer.RAFT) && next.next() == 'F' ? TOO_SLOW : PASSED, "2A"))
                .hasSize(isForgiven ? 1 : 0);
        assertThat(next).isExhausted();
        assertThat(repetitions).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aViolationThatOnlyARepetitionFindsIsReported(boolean showsOnOwnRaft) {
        Function<Run, RunOutcome> code = run -> !hasFirstSeed(run) && run.isOnOwn(Layer.RAFT) == showsOnOwnRaft
                ? LOST_WRITE
                : onOwn(Layer.RAFT, TOO_SLOW).apply(run);
        assertThat(grade(code, "4A"))
                .extracting(result -> result.counting().lastOutcome())
                .containsExactly(LOST_WRITE);
        assertThat(notes).doesNotContain("layer");
    }

    @Test
    void aRareFaultThatAnOracleFindsInRaftCostsNoPointsOfALaterLab() {
        RunOutcome twoVotes = failure(Property.VOTE_ONCE, Text.verbatim("two votes"));
        assertThat(forgiven(run -> run.isOnOwn(Layer.RAFT) && hasFirstSeed(run) ? twoVotes : PASSED, "1A", "2A", "4A"))
                .containsExactly("2A", "4A");
        assertThat(notes).contains("found a bug in your raft layer", "two votes");
    }

    @Test
    void aFindingThatTheTestsOwnLabCanCauseStands() {
        RunOutcome gap = failure(Property.APPLY_ORDER, Text.of("raft.applied-out-of-order", "n1", 3, 2));
        assertThat(forgiven(onOwn(Layer.RAFT, gap), "2A", "4A")).containsExactly("4A");
        assertThat(notes).contains("your raft or kv layer");
        RunOutcome changedConfig = failure(Property.CONFIG_HISTORY, Text.verbatim("changed"));
        assertThat(forgiven(onOwn(Layer.KV, changedConfig), "3B", "4A")).containsExactly("4A");
    }

    @Test
    void eachLayerThatAFindingDeclaresExists() {
        assertThat(GraderSources.catalogue().values().stream().flatMap(entry -> entry.layers().stream()))
                .isNotEmpty()
                .allSatisfy(label -> assertThat(
                                Layer.valueOf(label.toUpperCase(Locale.ROOT)).label())
                        .isEqualTo(label));
    }

    @ParameterizedTest
    @ValueSource(strings = {"RAFT", "KV", "CONFIG"})
    void theLayerThatMakesTheDifferenceIsNamed(Layer layer) {
        assertThat(forgiven(onOwn(layer, TOO_SLOW), "4A")).containsExactly("4A");
        assertThat(notes)
                .contains("your " + layer.label() + " layer makes the difference", "too slow")
                .contains("./lab grade 4A --raft mine --kv mine --config mine --seed 7");
    }

    @Test
    void aChosenLayerStays() {
        requested = MINE.with(Layer.RAFT, "mine");
        assertThat(grade(onOwn(Layer.RAFT, TOO_SLOW), "2A", "4A")).isEmpty();
    }

    @Test
    void aLayerThatTheStepExtendsStays() {
        assertThat(forgiven(onOwn(Layer.RAFT, TOO_SLOW), "2A", "2D")).containsExactly("2A");
    }

    @Test
    void theNotesRevealNoHiddenTestAndNoSecretSeed() {
        seeds = RunSeeds.from(1L << 60);
        grade(onOwn(Layer.RAFT, TOO_SLOW), "2A-hidden");
        assertThat(notes).contains("a hidden test").doesNotContain("2A-hidden", "too slow");
        grade(onOwn(Layer.RAFT, TOO_SLOW), "2A-hidden", "2B");
        assertThat(notes).contains("./lab grade 2B --raft mine").doesNotContain("--seed");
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
