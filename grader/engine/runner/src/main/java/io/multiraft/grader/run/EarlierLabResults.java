// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.text.Text;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides whether the student's code of an earlier lab, for example Raft, is correct enough to build on. To find out,
 * it grades that lab with fewer random runs than usual. The result is cached in a file next to the compiled classes.
 * The lab is graded again only if the sources, the seeds, the course or the option {@code --isolated} change.
 */
final class EarlierLabResults {
    /** Used instead of the name of a step if a problem concerns all steps of the lab. */
    private static final String ALL_STEPS = "all";

    /**
     * Result of grading an earlier lab.
     *
     * @param problems has an entry for each step that does not pass: the name of the step, and the reason. If the code
     *     is missing or does not compile, the only key is {@link #ALL_STEPS}
     * @param nextTask what the student should write next, taken from the first {@code TodoException}; empty if there is
     *     nothing to write, or if the student must fix a bug first
     */
    record LabResult(Map<String, Text> problems, Text nextTask) {

        /**
         * Describes the first problem that concerns the whole lab or one of the relevant steps; empty if there is none.
         */
        Optional<Text> firstProblem(Predicate<String> isRelevant) {
            return problems.entrySet().stream()
                    .filter(problem -> problem.getKey().equals(ALL_STEPS) || isRelevant.test(problem.getKey()))
                    .map(Map.Entry::getValue)
                    .findFirst();
        }
    }

    /**
     * Two views of one grading.
     *
     * @param all decides whether the reference replaces the code, which costs no points
     * @param counting has only the required tests with points, and none that has failed only because of wasted work.
     *     Nothing else may block a later step
     */
    record Results(LabResult all, LabResult counting) {
        Results {
            Objects.requireNonNull(all, "all");
            Objects.requireNonNull(counting, "counting");
        }
    }

    private final Supplier<TestCatalogue> catalogue;
    private final LayerCompiler compiler;
    private final String fileSuffix;
    private final BiFunction<String, ImplementationChoice, GradeReport> quickGrading;
    private final Map<CompiledPackage, Results> results = new HashMap<>();

    /**
     * Only stores its arguments. {@link #resultOf} reads the cache file or grades the lab on first use.
     *
     * @param seeds the seeds with which earlier labs are graded; needed here only to name the cache file
     * @param isIsolated whether earlier labs are graded with {@code --isolated}; also part of the name of the cache
     *     file
     * @param quickGrading a function that grades a lab with fewer random runs than usual
     */
    EarlierLabResults(
            Supplier<TestCatalogue> catalogue,
            LayerCompiler compiler,
            RunSeeds seeds,
            boolean isIsolated,
            BiFunction<String, ImplementationChoice, GradeReport> quickGrading) {
        this.catalogue = catalogue;
        this.compiler = compiler;
        // The base seed can be secret, so the file name contains a value derived from it instead of the seed itself.
        this.fileSuffix = "-" + seeds.of("earlier-labs", 0) + (isIsolated ? "-isolated" : "") + ".json";
        this.quickGrading = quickGrading;
    }

    /**
     * Whether this repository contains the reference solutions for {@code layer} and for all layers below it.
     */
    boolean hasReferenceSolutionsUpTo(Layer layer) {
        return LabDescription.named(layer.lab()).layers().stream().allMatch(compiler::hasReference);
    }

    /**
     * Grades the lab that {@code layer} belongs to, or returns the cached result. This layer is taken from
     * {@code implementation}; all other layers are taken from the reference solution.
     *
     * @param implementation a value of the option {@code --impl}, for example {@code mine}
     */
    Results resultOf(Layer layer, String implementation) {
        ImplementationChoice choice = ImplementationChoice.all("reference").with(layer, implementation);
        CompiledPackage classes;
        try {
            classes = compiler.compile(choice, layer);
        } catch (ImplementationException e) {
            Text problem = e.kind() == ImplementationException.Kind.CODE
                    ? e.withPlace(Text.of("run.earlier-lab-does-not-compile"))
                    : Text.of("run.earlier-lab-missing");
            LabResult result = new LabResult(Map.of(ALL_STEPS, problem), /* nextTask= */ Text.EMPTY);
            return new Results(result, result);
        }
        return results.computeIfAbsent(classes, key -> loadOrGrade(layer, choice, key));
    }

    private Results loadOrGrade(Layer layer, ImplementationChoice choice, CompiledPackage classes) {
        List<String> counting = catalogue.get().ofLab(layer.lab(), "").stream()
                .filter(test -> test.points() > 0 && catalogue.get().course().isRequired(test.step()))
                .map(TestCase::name)
                .toList();
        int course = Objects.hash(
                counting,
                Stream.of(Layer.values())
                        .takeWhile(lower -> lower != layer)
                        .map(compiler::withheldSteps)
                        .toList());
        Path file = Path.of(classes.folder())
                .resolve("results-" + layer.label() + "-" + Integer.toHexString(course) + fileSuffix);
        try {
            return Json.read(file, Results.class);
        } catch (UncheckedIOException e) { // there is no such file yet, or another release has written it
            GradeReport report = quickGrading.apply(layer.lab(), choice);
            // a failure of the grader says nothing about this lab, so it must neither hold back a step nor be cached
            report.allTests()
                    .filter(test -> test.status() == Status.ERROR)
                    .findFirst()
                    .ifPresent(test -> {
                        throw new IllegalStateException(test.failure().message());
                    });
            Set<String> hidden = catalogue.get().hiddenNames();
            Results result = new Results(
                    summarize(report, hidden),
                    summarize(report.filterTests(test -> counting.contains(test.name()) && !onlyWastes(test)), hidden));
            Json.writeDurably(file, result);
            return result;
        }
    }

    private static boolean onlyWastes(GradeReport.Test test) {
        return test.status() == Status.FAILED && test.failure().isOnlyCost();
    }

    /** The problems and the next task in {@code report}; {@code hiddenTests} contains the names of hidden tests. */
    static LabResult summarize(GradeReport report, Set<String> hiddenTests) {
        Map<String, Text> problems = new TreeMap<>();
        report.allSteps()
                .forEach(step ->
                        whyStepDoesNotPass(step, hiddenTests).ifPresent(reason -> problems.put(step.step(), reason)));
        boolean hasFailedStep = report.allSteps()
                .anyMatch(step -> step.status() != Status.PASSED && step.status() != Status.NOT_STARTED);
        return new LabResult(problems, hasFailedStep ? Text.EMPTY : firstTask(report, hiddenTests));
    }

    /** Ignores hidden tests, because a submission could describe them in a {@code TodoException}. */
    private static Text firstTask(GradeReport report, Set<String> hiddenTests) {
        return report.allTests()
                .filter(test -> test.status() == Status.NOT_STARTED && !hiddenTests.contains(test.name()))
                .findFirst()
                .map(test -> test.failure().facts())
                .orElse(Text.EMPTY);
    }

    /**
     * Returns why a step does not pass. The first test that does not pass determines the
     * reason. Empty if all tests pass. The reason of a hidden test is left out, because a submission can choose it.
     */
    private static Optional<Text> whyStepDoesNotPass(GradeReport.Step step, Set<String> hiddenTests) {
        if (step.status() == Status.NOT_STARTED) {
            return Optional.of(Text.of("run.step-not-started", step.step()));
        }
        return step.tests().stream()
                .filter(test -> test.status() != Status.PASSED)
                .findFirst()
                .map(test -> hiddenTests.contains(test.name())
                        ? Text.of("run.step-fails-hidden-test", step.step())
                        : describeFailure(step, test));
    }

    private static Text describeFailure(GradeReport.Step step, GradeReport.Test test) {
        // Only started steps get here, so a NOT_STARTED test means that the step is partly written.
        if (test.status() == Status.NOT_STARTED) {
            return Text.of("load.problem-at", Text.of("run.step-not-finished", step.step()), test.name());
        }
        return test.failure().property() == null
                ? Text.of("run.step-inconclusive", step.step(), test.name())
                : Text.of(
                        "run.step-fails",
                        step.step(),
                        test.name(),
                        test.failure().property());
    }
}
