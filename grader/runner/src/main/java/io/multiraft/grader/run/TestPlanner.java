// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which implementation of each layer a test runs on. Layers of the test's own lab come from the requested
 * implementation. Layers of earlier labs also come from it, if they pass the steps that the test depends on. Otherwise
 * the reference replaces them, so that students can work on a later lab although an earlier one still has bugs.
 */
final class TestPlanner {
    private static final String REFERENCE = "reference";

    /** In this step students extend their own Raft with ReadIndex, so the reference's Raft cannot replace it. */
    private static final String READ_INDEX_STEP = "2D";

    /** Steps of earlier labs that a step depends on; steps that are not listed depend on all steps of earlier labs. */
    private static final Map<String, Set<String>> REQUIRED_EARLIER_STEPS =
            Map.of("2A", Set.of("1A", "1B"), "2B", Set.of("1A", "1B"));

    private final ImplementationChoice requested;
    private final LayerCompiler compiler;
    private final EarlierLabResults earlierLabs;
    private final Set<String> notes = new LinkedHashSet<>();

    /**
     * Creates a planner.
     *
     * @param requested the user's choice; layers that it names individually are never replaced
     */
    TestPlanner(ImplementationChoice requested, LayerCompiler compiler, EarlierLabResults earlierLabs) {
        this.requested = requested;
        this.compiler = compiler;
        this.earlierLabs = earlierLabs;
    }

    /** Decisions that users may not expect, one sentence each. */
    List<String> notes() {
        return List.copyOf(notes);
    }

    /**
     * Returns {@code test} with the implementation that it runs on. May grade earlier labs first.
     *
     * @throws ImplementationException if the requested implementation is missing or does not compile
     */
    PlannedTest plan(TestCase test) {
        ImplementationChoice choice = ImplementationChoice.all(requested.defaultImplementation());
        List<Layer> layers = LabDescription.named(test.lab()).layers();
        for (Layer layer : layers) {
            choice = choice.with(
                    layer, layer.belongsTo(test.lab()) ? requested.of(layer) : implementationOfLowerLayer(layer, test));
        }
        Optional<RunOutcome> outcomeWithoutRun = outcomeWithoutRun(test, choice);
        CompiledLayers classes =
                outcomeWithoutRun.isPresent() ? new CompiledLayers(Map.of()) : compiler.compile(choice, layers);
        return new PlannedTest(test, choice, classes, outcomeWithoutRun);
    }

    private String implementationOfLowerLayer(Layer layer, TestCase test) {
        if (layer == Layer.RAFT && test.step().equals(READ_INDEX_STEP)) {
            return studentRaft();
        }
        String requestedImplementation = requested.of(layer);
        if (requested.overrides().containsKey(layer)
                || requestedImplementation.equals(REFERENCE)
                || !earlierLabs.hasReferenceSolutionsUpTo(layer)) {
            return requestedImplementation;
        }
        Optional<String> problem = problemWith(layer, requestedImplementation, test);
        problem.ifPresent(each ->
                notes.add(test.lab() + " is graded with the reference's " + layer.label() + " layer, because " + each));
        return problem.isPresent() ? REFERENCE : requestedImplementation;
    }

    private Optional<String> problemWith(Layer layer, String implementation, TestCase test) {
        return earlierLabs.resultOf(layer, implementation).firstProblem(REQUIRED_EARLIER_STEPS.get(test.step()));
    }

    private String studentRaft() {
        String raft = requested.of(Layer.RAFT);
        return raft.equals(REFERENCE) ? requested.defaultImplementation() : raft;
    }

    /**
     * The outcome of a test that cannot be run; empty if it can. Reads are tested only on a Raft that passes all steps
     * of lab 1. A step that is not started does not pass, because any code can throw a {@code TodoException}.
     */
    private Optional<RunOutcome> outcomeWithoutRun(TestCase test, ImplementationChoice choice) {
        String raft = choice.of(Layer.RAFT);
        if (!test.step().equals(READ_INDEX_STEP) || raft.equals(REFERENCE)) {
            return Optional.empty();
        }
        EarlierLabResults.LabResult result = earlierLabs.resultOf(Layer.RAFT, raft);
        if (!result.nextTask().isEmpty()) {
            return Optional.of(new RunOutcome.NotStarted(RunTotals.NONE, result.nextTask(), /* run= */ null));
        }
        return result.firstProblem(/* requiredSteps= */ null)
                .map(problem -> new RunOutcome.NotRun(
                        READ_INDEX_STEP + " needs your own Raft to pass lab 1 first, but " + problem));
    }
}
