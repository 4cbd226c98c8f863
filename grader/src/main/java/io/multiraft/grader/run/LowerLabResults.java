// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.report.GradeReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Decides whether a layer of a lower lab is correct enough to build on, by grading its lab with few runs. The results
 * are stored in the folder of the compiled classes, so a layer is graded again only if its sources, the seeds or the
 * use of isolation change.
 */
final class LowerLabResults {
    /** Used instead of the name of a step if a problem concerns all steps of the lab. */
    private static final String ALL_STEPS = "";

    /**
     * Result of grading a lower lab.
     *
     * @param problems for each step, why it does not pass; an empty text if it passes. If there are no compiled
     *     classes, the only entry says why, and its key is empty
     * @param nextTask the first task that is still to be done, if each step either passes or is not started; otherwise
     *     an empty text
     */
    record LabResult(
            @JsonProperty("steps") Map<String, String> problems,
            @JsonProperty("task") String nextTask) {

        /**
         * The first step that does not pass, and why; empty if there is none. Only the steps in {@code requiredSteps}
         * count; null means all steps.
         */
        Optional<String> firstProblem(Set<String> requiredSteps) {
            return problems.entrySet().stream()
                    .filter(step -> requiredSteps == null
                            || step.getKey().equals(ALL_STEPS)
                            || requiredSteps.contains(step.getKey()))
                    .filter(step -> !step.getValue().isEmpty())
                    .map(step ->
                            step.getKey().equals(ALL_STEPS) ? step.getValue() : step.getKey() + " " + step.getValue())
                    .findFirst();
        }
    }

    private final LayerCompiler compiler;
    private final String fileSuffix;
    private final BiFunction<String, ImplementationChoice, GradeReport> quickGrading;
    private final Map<CompiledPackage, LabResult> results = new HashMap<>();

    /**
     * Creates an object that has not graded any lab yet.
     *
     * @param quickGrading a function that grades a lab with few runs, in the way that {@code seeds} and {@code
     *     isIsolated} specify
     */
    LowerLabResults(
            LayerCompiler compiler,
            RunSeeds seeds,
            boolean isIsolated,
            BiFunction<String, ImplementationChoice, GradeReport> quickGrading) {
        this.compiler = compiler;
        // the seed of a test that does not exist identifies the seeds without revealing them
        this.fileSuffix = "-" + seeds.of("lower labs", 0) + (isIsolated ? "-isolated" : "") + ".json";
        this.quickGrading = quickGrading;
    }

    /**
     * Whether this repository has the references that are needed to judge {@code layer} and to replace it: those of its
     * lab and of all lower labs.
     */
    boolean hasReference(Layer layer) {
        return Layer.usedBy(layer.lab()).stream().allMatch(compiler::hasReference);
    }

    /**
     * The result of the lab of {@code layer}, with {@code implementation} for this layer and the reference for all
     * others. Grades the lab if its result is not stored yet.
     */
    LabResult resultOf(Layer layer, String implementation) {
        ImplementationChoice choice = ImplementationChoice.all("reference").with(layer, implementation);
        CompiledPackage classes;
        try {
            classes = compiler.compile(choice, layer);
        } catch (ImplementationException e) {
            String what =
                    e.kind() == ImplementationException.Kind.CODE ? "your code does not compile" : "it does not exist";
            return new LabResult(Map.of(ALL_STEPS, what), /* nextTask= */ "");
        }
        return results.computeIfAbsent(classes, key -> loadOrGrade(layer, choice, key));
    }

    private LabResult loadOrGrade(Layer layer, ImplementationChoice choice, CompiledPackage classes) {
        Path file = Path.of(classes.folder()).resolve("result-" + layer.label() + fileSuffix);
        if (Files.exists(file)) {
            return Json.read(file, LabResult.class);
        }
        LabResult result = of(quickGrading.apply(layer.lab(), choice));
        Json.write(file, result);
        return result;
    }

    private static LabResult of(GradeReport report) {
        Map<String, String> problems = new TreeMap<>();
        boolean hasFailedStep = false;
        for (GradeReport.Lab lab : report.labs()) {
            for (GradeReport.Step step : lab.steps()) {
                problems.put(
                        step.step(),
                        step.status() == GradeReport.Status.NOT_STARTED
                                ? "is not started"
                                : firstProblem(step.tests()));
                if (step.status() != GradeReport.Status.PASSED && step.status() != GradeReport.Status.NOT_STARTED) {
                    hasFailedStep = true;
                }
            }
        }
        return new LabResult(problems, hasFailedStep ? "" : firstTask(report));
    }

    private static String firstTask(GradeReport report) {
        return report.labs().stream()
                .flatMap(lab -> lab.steps().stream())
                .flatMap(step -> step.tests().stream())
                .filter(test -> test.status() == GradeReport.Status.NOT_STARTED)
                .findFirst()
                .map(test -> test.failure().message())
                .orElse("");
    }

    private static String firstProblem(List<GradeReport.Test> tests) {
        return tests.stream()
                .filter(test -> test.status() != GradeReport.Status.PASSED)
                .findFirst()
                .map(test -> test.status() == GradeReport.Status.NOT_STARTED
                        ? "is not finished"
                        : test.failure().property() == null
                                ? "is inconclusive (" + test.name() + ")"
                                : "fails (" + test.name() + ": "
                                        + test.failure().property() + ")")
                .orElse("");
    }
}
