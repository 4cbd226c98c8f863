// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.generated;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.mutants.EvaluationPlan;
import io.multiraft.grader.mutants.PartialCompiler;
import io.multiraft.grader.mutants.PatchRunner;
import io.multiraft.grader.mutants.generated.MutationResult.Outcome;
import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.Skeleton.ReferenceFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Runs the graded tests on mutations, each until a test fails. */
final class MutationEvaluation implements AutoCloseable {
    private final PatchRunner runner;
    private final Path home;
    private final PartialCompiler compiler = new PartialCompiler();
    private final TemporaryFolder folder = new TemporaryFolder("lab-generated");

    /** For each method, the runs that have killed one of its mutants. They are likely to kill the next one, too. */
    private final Map<String, Set<EvaluationPlan.Slice>> killers = new ConcurrentHashMap<>();

    /** Prepares the evaluation for the repository {@code home}. */
    MutationEvaluation(PatchRunner runner, Path home) {
        this.runner = runner;
        this.home = home;
    }

    /** Evaluates {@code mutation}. Several threads may call this at the same time. */
    MutationResult evaluate(Mutation mutation) {
        Path target = folder.path().resolve(mutation.id().replace(':', '-'));

        try {
            Optional<CompiledPackage> compiled = FileAccess.unchecked(() -> compile(mutation, target));
            return compiled.map(classes -> test(mutation, runner.original().with(classes)))
                    .orElseGet(() -> new MutationResult(mutation.id(), Outcome.NOT_COMPILED, ""));
        } finally {
            FileAccess.deleteFolder(target);
        }
    }

    /**
     * Writes the mutated package into the empty folder {@code target}; returns nothing if it does not compile. A mutation
     * changes no signature, so only its file is compiled again.
     */
    private Optional<CompiledPackage> compile(Mutation mutation, Path target) throws IOException {
        boolean isConstant = mutation.member().matches(".*\\.[A-Z0-9_]+");
        List<Path> units = new ArrayList<>();
        for (ReferenceFile source : Skeleton.referenceFiles(home, mutation.labOfPackage())) {
            boolean isMutated = source.path().equals(mutation.file().path());
            // the compiler copies constants into the classes that use them
            if (isMutated || (isConstant && source.source().contains(mutation.member()))) {
                Path unit = target.resolve(Path.of(source.path()).getFileName());
                FileAccess.write(unit, isMutated ? mutation.mutatedSource() : source.source());
                units.add(unit);
            }
        }
        CompiledPackage original = runner.original().layers().get(Layer.firstOf(mutation.labOfPackage()));
        Path classes = target.resolve("classes");
        return compiler.compile(original, units, classes)
                ? Optional.of(new CompiledPackage(classes.toString(), original.packageName()))
                : Optional.empty();
    }

    private MutationResult test(Mutation mutation, CompiledLayers classes) {
        Set<EvaluationPlan.Slice> likely =
                killers.computeIfAbsent(mutation.member(), _ -> ConcurrentHashMap.newKeySet());
        Set<EvaluationPlan.Slice> first = Set.copyOf(likely);
        List<EvaluationPlan.Slice> plan =
                new ArrayList<>(EvaluationPlan.of(runner.tests(mutation.lab(), mutation.step()), mutation.step()));
        plan.sort(Comparator.comparing(slice -> !first.contains(slice)));
        for (EvaluationPlan.Slice slice : plan) {
            RunOutcome outcome = runner.run(slice.test(), slice.firstRun(), slice.endRunExclusive(), classes);
            if (!outcome.hasPassed()) {
                likely.add(slice);
                return new MutationResult(
                        mutation.id(), Outcome.KILLED, slice.test().name());
            }
        }
        return new MutationResult(mutation.id(), Outcome.SURVIVED, "");
    }

    @Override
    public void close() {
        compiler.close();
        folder.close();
    }
}
