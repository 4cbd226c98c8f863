// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.base.Suppliers;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The first stage of a {@link Grading}: decides which implementation of each layer a test runs on. Layers of the test's own lab come from the requested
 * implementation. Layers of earlier labs also come from it, if they pass the steps that the test depends on. Otherwise
 * the reference replaces them, so that students can work on a later lab although an earlier one still has bugs.
 */
final class TestPlanner {
    private static final String REFERENCE = "reference";

    /** Total number of random runs that decide whether a student's earlier lab is correct enough to build on. */
    private static final long EARLIER_LAB_RUNS = 300;

    private record Sources(ImplementationChoice choice, List<Layer> layers) {}

    private final GradingRequest request;
    private final GradingProgress progress;
    private final Course course;
    private final ImplementationChoice requested;
    private final LayerCompiler compiler;
    private final Supplier<TestCatalogue> catalogue;
    private final EarlierLabResults earlierLabs;
    private final HuntLayers huntLayers;

    /** Checks give no points, and a student runs them after each edit. So they wait for no grading of an earlier lab. */
    private final boolean isForChecks;

    private final Set<Text> notes = new LinkedHashSet<>();
    private final Set<String> replacedLabs = new TreeSet<>();
    private final List<ImplementationException> brokenLabs = new ArrayList<>();

    /** Even for cached classes, the compiler reads all sources. */
    private final Map<Sources, CompiledLayers> compiled = new HashMap<>();

    private final Map<Sources, RunOutcome> broken = new HashMap<>();

    TestPlanner(GradingRequest request, GradingProgress progress) {
        this.request = request;
        this.progress = progress;
        course = Course.of(request.home());
        requested = request.code();
        compiler = request.newCompiler();
        catalogue = Suppliers.memoize(() -> new TestCatalogue(request.home()));
        earlierLabs = new EarlierLabResults(
                catalogue,
                compiler,
                request.earlierLabSeeds(),
                request.isolation().isPresent(),
                this::gradeEarlierLab);
        huntLayers = HuntLayers.of(request.home());
        isForChecks = request.purpose().runsChecks() && request.selection().hasOnlyChecks();
    }

    private GradeReport gradeEarlierLab(String lab, ImplementationChoice choice) {
        progress.gradingEarlierLab(lab);
        List<TestCase> tests = TestCase.withRandomRuns(catalogue().ofLab(lab, ""), EARLIER_LAB_RUNS);
        return Grading.execute(request.forEarlierLab(choice, tests), GradingProgress.NONE)
                .report();
    }

    LayerCompiler compiler() {
        return compiler;
    }

    TestCatalogue catalogue() {
        return catalogue.get();
    }

    /** The tasks whose failures are reported even if stubs remain. */
    List<LabTask> namedTasks() {
        return request.purpose().runsChecks() ? request.selection().namedTasks() : List.of();
    }

    /** Why labs were skipped, in the order of their tests. */
    List<ImplementationException> brokenLabs() {
        return List.copyOf(brokenLabs);
    }

    /** Decisions that users may not expect, one sentence each. */
    List<Text> notes() {
        return isForChecks && !replacedLabs.isEmpty()
                ? List.of(Text.of("run.checked-with-reference", Text.list(replacedLabs)))
                : List.copyOf(notes);
    }

    private void noteReference(TestCase test, Layer layer, Text reason) {
        replacedLabs.add(layer.lab());
        notes.add(Text.of("run.graded-with-reference", test.lab(), layer.label(), reason));
    }

    List<PlannedTest> plan(List<TestCase> tests) {
        return tests.stream().map(this::plan).toList();
    }

    /**
     * Returns {@code test} with the implementation that it runs on. May grade earlier labs first.
     *
     * @throws ImplementationException if the requested implementation is missing or does not compile
     */
    PlannedTest plan(TestCase test) {
        ImplementationChoice choice = ImplementationChoice.all(requested.defaultImplementation());
        for (Layer layer : test.layers()) {
            choice = choice.with(
                    layer, layer.belongsTo(test.lab()) ? requested.of(layer) : implementationOfLowerLayer(layer, test));
        }
        choice = withExtendedLayers(choice, test);
        Sources sources = new Sources(choice, test.layers());
        if (!broken.containsKey(sources)) {
            try {
                return plan(test, choice);
            } catch (ImplementationException e) {
                if (!request.skipsBrokenLabs()) {
                    throw e;
                }
                brokenLabs.add(e);
                broken.put(
                        sources,
                        new RunOutcome.NotRun(
                                e.kind() == ImplementationException.Kind.CODE
                                        ? Text.of("run.lab-does-not-compile", test.lab(), e.text())
                                        : Text.of("run.lab-missing", test.lab())));
            }
        }
        return new PlannedTest(test, choice, new CompiledLayers(Map.of()), Optional.of(broken.get(sources)));
    }

    private PlannedTest plan(TestCase test, ImplementationChoice choice) {
        Optional<RunOutcome> outcomeWithoutRun = outcomeWithoutRun(test, choice);
        CompiledLayers classes = outcomeWithoutRun.isPresent()
                ? new CompiledLayers(Map.of())
                : compiled.computeIfAbsent(
                        new Sources(choice, test.layers()), key -> compiler.compile(key.choice(), key.layers()));
        return new PlannedTest(test, choice, classes, outcomeWithoutRun);
    }

    private String implementationOfLowerLayer(Layer layer, TestCase test) {
        String implementation = requested.of(layer);
        Optional<LabStep> step = LabStep.find(test.step());
        List<Layer> replacedInHunt = huntLayers.referenceLayers().get(test.step());
        if (step.flatMap(LabStep::extendsLayer).equals(Optional.of(layer))) {
            return implementation.equals(REFERENCE) ? requested.defaultImplementation() : implementation;
        } else if (requested.overrides().containsKey(layer) || implementation.equals(REFERENCE)) {
            return implementation;
        } else if (replacedInHunt != null && hasReferenceFor(layer, test)) {
            return replacedInHunt.contains(layer) ? REFERENCE : implementation;
        } else if (course.gives(layer.lab())) {
            return REFERENCE;
        } else if (!hasReferenceFor(layer, test)) {
            return implementation;
        } else if (isForChecks) {
            replacedLabs.add(layer.lab());
            return REFERENCE;
        }
        Optional<Text> problem = earlierLabs
                .resultOf(layer, implementation)
                .all()
                .firstProblem(
                        earlier -> step.map(each -> mustPass(earlier, each)).orElse(true));
        problem.ifPresent(each -> noteReference(test, layer, each));
        return problem.isPresent() ? REFERENCE : implementation;
    }

    private boolean hasReferenceFor(Layer layer, TestCase test) {
        List<LabStep> needed =
                LabStep.find(test.step()).map(LabStep::prerequisites).orElse(List.of());
        return earlierLabs.hasReferenceSolutionsUpTo(layer)
                && Collections.disjoint(compiler.withheldSteps(layer), LabStep.namesOf(needed));
    }

    /** The student's lower layers for which the reference may stand in after a failure, lowest first. */
    List<Layer> replaceableLayers(PlannedTest planned) {
        TestCase test = planned.test();
        if (planned.outcomeWithoutRun().isPresent()
                || test.isScenario()
                || LabStep.find(test.step()).flatMap(LabStep::extendsLayer).isPresent()) {
            return List.of();
        }
        return test.layers().stream()
                .filter(layer -> !layer.belongsTo(test.lab()))
                .filter(layer -> !planned.choice().of(layer).equals(REFERENCE))
                .filter(layer -> !requested.overrides().containsKey(layer) && hasReferenceFor(layer, test))
                .toList();
    }

    /** The same test, with the reference in place of {@code layers}. */
    PlannedTest withReferenceFor(List<Layer> layers, PlannedTest planned) {
        return plan(planned.test(), planned.choice().withReferenceFor(layers));
    }

    /** Whether a student's code must pass the step {@code earlier} to be used for {@code step}. */
    private boolean mustPass(String earlier, LabStep step) {
        if (!step.needs().isEmpty()) {
            return step.needs().contains(earlier);
        }
        return course.expectsBefore(earlier, step);
    }

    /** A lab that has step 2D calls what this step adds to Raft. So the reference replaces a Raft without that part. */
    private ImplementationChoice withExtendedLayers(ImplementationChoice choice, TestCase test) {
        ImplementationChoice complete = choice;
        for (LabStep step : LabStep.ALL) {
            Layer lower = step.extendsLayer().orElse(null);
            if (lower != null
                    && step.lab().compareTo(test.lab()) < 0
                    && !requested.overrides().containsKey(lower)
                    && compiler.hasReference(lower)
                    && !compiler.withheldSteps(lower).contains(step.name())
                    && !isWritten(step, lower, choice)
                    && isWritten(step, Layer.firstOf(step.lab()), choice)) {
                complete = complete.with(lower, REFERENCE);
                noteReference(test, lower, compiler.describeGap(choice, lower, step.name()));
            }
        }
        return complete;
    }

    private boolean isWritten(LabStep step, Layer layer, ImplementationChoice choice) {
        return !compiler.unfinishedSteps(choice, layer).contains(step.name());
    }

    /**
     * The outcome of a test that cannot be run; empty if it can. A step that extends a layer is graded only if this
     * layer passes all that counts in its own lab. A step that is not started does not pass, because any code can throw a
     * {@code TodoException}.
     */
    private Optional<RunOutcome> outcomeWithoutRun(TestCase test, ImplementationChoice choice) {
        if (LabStep.find(test.step()).filter(LabStep::isWarmUp).isPresent() && !compiler.hasWarmUp(choice)) {
            Text task = Text.of(
                    "run.no-warm-up",
                    test.step(),
                    SourceTree.WARM_UP_FILE,
                    LabStep.REQUIRED.get(0).name());
            return Optional.of(new RunOutcome.NotStarted(RunTotals.NONE, task, /* run= */ null));
        }
        Layer layer = LabStep.find(test.step()).flatMap(LabStep::extendsLayer).orElse(null);
        if (layer == null || isForChecks || choice.of(layer).equals(REFERENCE)) {
            return Optional.empty();
        }
        EarlierLabResults.LabResult result =
                earlierLabs.resultOf(layer, choice.of(layer)).counting();
        if (!result.nextTask().isEmpty()) {
            return Optional.of(new RunOutcome.NotStarted(RunTotals.NONE, result.nextTask(), /* run= */ null));
        }
        return result.firstProblem(step -> true)
                .map(problem -> new RunOutcome.NotRun(Text.of(
                        "run.needs-earlier-lab",
                        test.step(),
                        Text.verbatim(layer.label()).capitalized(),
                        layer.lab().replaceAll("\\D", ""),
                        problem)));
    }
}
