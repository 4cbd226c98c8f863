// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.generated;

import com.google.common.collect.Maps;
import io.multiraft.grader.mutants.PatchRunner;
import io.multiraft.grader.mutants.TaskEvaluation;
import io.multiraft.grader.mutants.generated.Classification.Status;
import io.multiraft.grader.options.Part;
import io.multiraft.grader.skeleton.Skeleton;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The generated mutants that a command names, lab by lab. */
public final class GeneratedMutants {

    /** A mutant in the report. {@code test} is the test that has killed it, or empty. */
    public record Entry(String id, String lab, String step, int line, String change, String status, String test) {}

    /** The results of a command. {@code total} counts the mutants that compile. */
    public record Report(List<Entry> mutants, long killed, long total, boolean needsAttention) {}

    private final Path home;
    private final Optional<Path> classifications;
    private final Map<String, List<Mutation>> selected = new LinkedHashMap<>();

    /**
     * Selects mutants of the repository {@code home}.
     *
     * @param classifications folder with a file {@code LAB.txt} for each lab; empty for the files of the labs
     * @param targets each is {@code all}, a lab, a class, a member or the id of a mutant
     */
    public GeneratedMutants(Path home, Optional<Path> classifications, List<String> targets, Part part) {
        this.home = home;
        this.classifications = classifications;
        List<String> unknown = new ArrayList<>(targets);
        List<Mutation> all = Mutations.of(home);
        for (String lab : Skeleton.labs(home)) {
            List<Mutation> named = new ArrayList<>();
            for (Mutation mutation :
                    all.stream().filter(each -> each.lab().equals(lab)).toList()) {
                List<String> names = targets.stream()
                        .filter(target -> target.equals("all") || target.equals(lab) || mutation.isNamedBy(target))
                        .toList();
                unknown.removeAll(names);
                if (!names.isEmpty()) {
                    named.add(mutation);
                }
            }
            if (!named.isEmpty()) {
                selected.put(lab, part.of(named));
            }
        }
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException("no generated mutant belongs to " + unknown.get(0)
                    + "; ./lab mutants --generated --list shows them all");
        }
    }

    /** Prints each selected mutant. */
    public void list(Consumer<String> output) {
        selected.forEach((lab, mutations) -> mutations.forEach(each -> output.accept(describe(lab, each))));
    }

    /**
     * Evaluates the mutants whose results are not stored yet, and prints those that need attention.
     *
     * @param options stands for the options of {@code runner} that can change a result
     */
    public Report evaluate(PatchRunner runner, String options, Consumer<String> output) {
        String version = ResultLog.hashOfSources(home) + "-" + options;
        Map<String, Classification> classes = new LinkedHashMap<>();
        selected.keySet().forEach(lab -> classes.put(lab, Classification.read(home, classifications, lab)));
        List<Entry> entries = new ArrayList<>();
        List<Status> statuses = new ArrayList<>();
        selected.forEach((lab, mutations) -> {
            ResultLog results = new ResultLog(home.resolve(".lab/generated"), lab + "-" + version);
            List<Status> ofLab = new ArrayList<>();
            Map<String, Mutation> byId = Maps.uniqueIndex(mutations, Mutation::id);
            try (MutationEvaluation evaluation = new MutationEvaluation(runner, home)) {
                runner.evaluateAll(
                        mutations,
                        (_, each) -> results.find(each.id()).orElseGet(() -> results.add(evaluation.evaluate(each))),
                        result -> {
                            Mutation mutation = byId.get(result.id());
                            Status status = classes.get(lab).statusOf(result);
                            ofLab.add(status);
                            entries.add(entryOf(lab, mutation, status, result.test()));
                            if (status.needsAttention()) {
                                output.accept(
                                        String.format("%-6s %s  %s", status, describe(lab, mutation), result.test())
                                                .strip());
                            }
                        });
            }
            output.accept(lab + ": " + summary(ofLab));
            statuses.addAll(ofLab);
        });
        return new Report(
                entries,
                count(statuses, Status.KILLED) + count(statuses, Status.BLAMED),
                statuses.size() - count(statuses, Status.NOT_COMPILED),
                statuses.stream().anyMatch(Status::needsAttention));
    }

    /** Runs on each selected mutant only the check of its task. */
    public List<TaskEvaluation.Result> evaluateTasks(PatchRunner runner, Consumer<TaskEvaluation.Result> onResult) {
        TaskEvaluation evaluation = new TaskEvaluation(home, runner);
        return runner.evaluateAll(
                selected.values().stream().flatMap(List::stream).toList(),
                (_, each) -> evaluation.evaluate(
                        each.id(),
                        each.lab(),
                        each.step(),
                        Map.of(home.resolve(each.file().path()), each.mutatedSource())),
                onResult);
    }

    private static Entry entryOf(String lab, Mutation mutation, Status status, String test) {
        return new Entry(
                mutation.id(), lab, mutation.step(), mutation.line(), mutation.description(), status.toString(), test);
    }

    private static String describe(String lab, Mutation mutation) {
        return String.format(
                "%s %s %-46s line %3d  %s",
                lab, mutation.step(), mutation.id(), mutation.line(), mutation.description());
    }

    private static String summary(List<Status> statuses) {
        return Stream.of(Status.values())
                .map(status -> status + " " + count(statuses, status))
                .collect(Collectors.joining(", "));
    }

    private static long count(List<Status> statuses, Status status) {
        return statuses.stream().filter(status::equals).count();
    }
}
