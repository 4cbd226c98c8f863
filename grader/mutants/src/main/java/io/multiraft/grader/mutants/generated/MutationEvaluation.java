// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.generated;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.mutants.EvaluationPlan;
import io.multiraft.grader.mutants.PatchRunner;
import io.multiraft.grader.mutants.generated.MutationResult.Outcome;
import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.skeleton.Skeleton;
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
    private final Map<String, MutationCompiler> compilers = new ConcurrentHashMap<>();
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
        MutationCompiler compiler = compilers.computeIfAbsent(
                mutation.labOfPackage(),
                lab -> new MutationCompiler(
                        runner.original().layers().get(Layer.firstOf(lab)), Skeleton.referenceFiles(home, lab)));
        try {
            Optional<CompiledPackage> compiled = FileAccess.unchecked(() -> compiler.compile(mutation, target));
            return compiled.map(classes -> test(mutation, runner.original().with(classes)))
                    .orElseGet(() -> new MutationResult(mutation.id(), Outcome.NOT_COMPILED, ""));
        } finally {
            FileAccess.deleteFolder(target);
        }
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
            if (outcome instanceof RunOutcome.GraderError || outcome instanceof RunOutcome.NotRun) {
                throw new IllegalStateException(
                        slice.test().name() + " could not judge " + mutation.id() + ": " + outcome.message());
            } else if (!outcome.hasPassed()) {
                likely.add(slice);
                return new MutationResult(
                        mutation.id(), Outcome.KILLED, slice.test().name());
            }
        }
        return new MutationResult(mutation.id(), Outcome.SURVIVED, "");
    }

    @Override
    public void close() {
        compilers.values().forEach(MutationCompiler::close);
        folder.close();
    }
}
