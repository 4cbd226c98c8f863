// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.fasterxml.jackson.annotation.JsonValue;
import com.google.common.collect.Iterables;
import com.google.common.io.MoreFiles;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tests the checks of the tasks. It applies a change of the reference to the code as it is after the task that writes the
 * changed lines, and runs only the check of that task.
 */
public final class TaskEvaluation {

    /** What became of a mutant. All but the first two say why it does not apply. */
    public enum Status {
        KILLED,
        SURVIVED,
        SEVERAL_TASKS,
        GIVEN_CODE,
        OPTIONAL_STEP,
        NOT_COMPILED;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** The result of a mutant. Its {@code task}, and the {@code test} that has killed it, may be empty. */
    public record Result(String id, String lab, Status status, String task, String test, String message) {}

    /** The results of a command. {@code total} counts the mutants that apply. */
    public record Report(List<Result> mutants, long killed, long total) {
        public static Report of(List<Result> mutants) {
            long killed = count(mutants, Status.KILLED);
            return new Report(mutants, killed, killed + count(mutants, Status.SURVIVED));
        }

        private static long count(List<Result> mutants, Status status) {
            return mutants.stream().filter(mutant -> mutant.status() == status).count();
        }

        public Map<String, Report> byLab() {
            return mutants.stream()
                    .collect(Collectors.groupingBy(
                            Result::lab, TreeMap::new, Collectors.collectingAndThen(Collectors.toList(), Report::of)));
        }

        /** How many mutants have each status. */
        public String summary() {
            return Stream.of(Status.values())
                    .map(status -> status + " " + count(mutants, status))
                    .collect(Collectors.joining(", "));
        }
    }

    private final Path home;
    private final PatchRunner runner;
    private final PatchedReference reference;
    private final TestCatalogue catalogue = new TestCatalogue();
    private final Map<LabStep, TaskStages> stages = new ConcurrentHashMap<>();
    private final Map<LabTask, CompiledLayers> unchanged = new ConcurrentHashMap<>();

    /** Uses the reference of the repository {@code home}. Several threads may use this object. */
    public TaskEvaluation(Path home, PatchRunner runner) {
        this.home = home;
        this.runner = runner;
        this.reference = new PatchedReference(home);
    }

    /**
     * Evaluates the mutant in {@code entry}.
     *
     * @throws IllegalArgumentException if the patch is invalid
     */
    public Result evaluate(PatchRepository.Entry entry) {
        try {
            PatchFile patch = PatchFile.read(entry.file(), PatchFile.Kind.MUTANT);
            return evaluate(entry.id(), entry.lab(), patch.step(), reference.changedFiles(patch, entry.lab()));
        } catch (BadPatchException e) {
            throw new IllegalArgumentException(entry.file() + " " + e.getMessage(), e);
        }
    }

    /** Evaluates the mutant of {@code step} in which {@code changed} replaces files of the reference. */
    public Result evaluate(String id, String lab, String step, Map<Path, String> changed) {
        Set<Optional<LabTask>> tasks;
        try {
            tasks = LabStep.isOptional(step) ? Set.of() : tasksOf(changed, step);
        } catch (IllegalArgumentException e) { // the patch has damaged the markers of the steps
            return new Result(id, lab, Status.NOT_COMPILED, "", "", e.getMessage());
        }
        if (tasks.size() != 1 || tasks.contains(Optional.empty())) {
            Status why = tasks.contains(Optional.empty()) ? Status.GIVEN_CODE : Status.SEVERAL_TASKS;
            return new Result(id, lab, tasks.isEmpty() ? Status.OPTIONAL_STEP : why, "", "", "");
        }
        LabTask task = Iterables.getOnlyElement(tasks).orElseThrow();
        CompiledLayers stage = unchanged.computeIfAbsent(task, this::compileAndCheckReference);
        try {
            return runCheck(
                    id,
                    lab,
                    task,
                    compile(
                            task,
                            changed,
                            layer -> recompiling(changed, stage.layers().get(layer))));
        } catch (ImplementationException e) {
            return new Result(id, lab, Status.NOT_COMPILED, task.name(), "", e.getMessage());
        }
    }

    /**
     * The task of each changed member; an empty value stands for given code. If several steps write the member, the step
     * that the mutant names counts, or else the first that has the change.
     */
    private Set<Optional<LabTask>> tasksOf(Map<Path, String> changed, String namedStep) {
        if (!changed.keySet().stream().allMatch(file -> file.startsWith(home.resolve("solutions")))) {
            return Set.of(Optional.empty());
        }
        Map<String, Optional<LabTask>> taskOfMember = new HashMap<>();
        for (LabStep step : LabStep.REQUIRED) {
            if (changed.keySet().stream()
                    .anyMatch(
                            file -> step.changes(file.getParent().getFileName().toString()))) {
                stagesOf(step)
                        .changedMembers(changed)
                        .forEach((member, task) -> taskOfMember.merge(
                                member,
                                task,
                                (first, later) ->
                                        step.name().equals(namedStep) ? later.or(() -> first) : first.or(() -> later)));
            }
        }
        return Set.copyOf(taskOfMember.values());
    }

    private TaskStages stagesOf(LabStep step) {
        return stages.computeIfAbsent(step, key -> new TaskStages(home, step));
    }

    /** A check that rejects correct code would kill every mutant. */
    private CompiledLayers compileAndCheckReference(LabTask task) {
        CompiledLayers classes = compile(task, Map.of(), layer -> LayerCompiler::compileInThisProcess);
        Result result = runCheck("", "", task, classes);
        if (result.status() == Status.KILLED) {
            throw new IllegalStateException(
                    "the reference fails " + result.test() + " after " + task.name() + ": " + result.message());
        }
        return classes;
    }

    /** Compiles the changed files, and those into which the compiler copies one of their constants. */
    private LayerCompiler.Compilation recompiling(Map<Path, String> changed, CompiledPackage original) {
        List<String> types = changed.keySet().stream()
                .map(MoreFiles::getNameWithoutExtension)
                .toList();
        Pattern constant = Pattern.compile("\\b(" + String.join("|", types) + ")\\.[A-Z_]+\\b");
        return (tree, classPath, target) -> {
            List<Path> units = tree.files().stream()
                    .filter(file -> types.contains(MoreFiles.getNameWithoutExtension(file))
                            || constant.matcher(TextFile.read(file)).find())
                    .toList();
            if (!runner.partialCompiler().compile(original, units, target)) {
                LayerCompiler.compileInThisProcess(tree, classPath, target); // reports the errors
            }
        };
    }

    /** The {@code changed} reference as it is after {@code task}, on top of the complete earlier labs. */
    CompiledLayers compile(
            LabTask task, Map<Path, String> changed, Function<Layer, LayerCompiler.Compilation> compilation) {
        try (TemporaryFolder folder = new TemporaryFolder("lab-task")) {
            stagesOf(task.step()).write(task.number(), changed, folder.path());
            Map<Layer, CompiledPackage> layers = new HashMap<>(runner.original().layers());
            layers.replaceAll((layer, original) -> task.step().changes(layer.lab())
                    ? new LayerCompiler(home, compilation.apply(layer))
                            .compile(SourceTree.ofStudent(folder.path(), layer))
                    : original);
            return new CompiledLayers(layers);
        }
    }

    private Result runCheck(String id, String lab, LabTask task, CompiledLayers classes) {
        for (TestCase test : catalogue.checkOf(task)) {
            RunOutcome outcome = runner.run(test, 0, test.runs(), classes);
            if (!outcome.hasPassed()) {
                return new Result(id, lab, Status.KILLED, task.name(), test.name(), outcome.message());
            }
        }
        return new Result(id, lab, Status.SURVIVED, task.name(), "", "");
    }
}
