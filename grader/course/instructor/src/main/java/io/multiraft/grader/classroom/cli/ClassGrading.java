// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultiset;
import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.CodeGrader;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.Jobs;
import io.multiraft.grader.classroom.LabOptions;
import io.multiraft.grader.classroom.Revision;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.download.DownloadContents;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.classroom.table.Standing;
import io.multiraft.grader.options.Part;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.text.Quantity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Grades the code that lacks a result, and prints the progress. Equal code is graded once. Each round grades the most promising
 * candidate of each student, so a candidate that cannot win any more is never graded.
 */
final class ClassGrading {
    private final ClassState state;
    private final String name;
    private final CodeGrader grader;
    private final Consumer<String> out;

    /** The results that this command has tried to compute. */
    private final Set<String> tried = new HashSet<>();

    /** The rows that wait for each grading of this round. */
    private final ListMultimap<Revision, Row> work = LinkedListMultimap.create();

    private int completed;
    private long startNanos;

    ClassGrading(ClassState state, String name, CodeGrader grader, Consumer<String> out) {
        this.state = state;
        this.name = name;
        this.grader = grader;
        this.out = out;
    }

    /**
     * Grades one {@code part} of the download and of the other stored code. The parts do not depend on which results exist, so
     * all machines agree on them. Returns whether each submission of this part has the verdicts that its grade needs.
     */
    boolean run(DownloadContents contents, Instant importTime, Part part, int jobs) {
        GradeTable table = state.table(state.results().read());
        List<List<String>> submissions =
                new ArrayList<>(Lists.transform(part.of(contents.groups()), DownloadContents.Group::names));
        part.of(List.copyOf(Sets.difference(table.computedChoices(name).keySet(), contents.names()))).stream()
                .filter(other -> lacksVerdict(table, List.of(other)))
                .forEach(other -> submissions.add(List.of(other)));
        submissions.removeIf(names -> rowsOf(table, names).allMatch(this::isGivenUp));
        long known = submissions.stream()
                .filter(names -> rowsOf(table, names).allMatch(row -> hadResult(row.standing(name), importTime)))
                .count();
        List<String> names = submissions.stream().flatMap(List::stream).toList();

        GradeTable last = table;
        plan(table, names);
        LabOptions options = table.semester().lab(name).options();
        boolean lacksSandbox = options.isolated() && state.sandboxFor(options, "") == Sandbox.Mode.OFF;
        int count = work.keySet().size();
        out.accept("grading " + Quantity.of(count, "submission")
                + (count < 2 ? "" : ", " + Math.min(count, jobs) + " at a time")
                + (options.hasSecretSeed() ? ", with a secret seed" : ", with a seed that students know")
                + (lacksSandbox ? ", without a sandbox" : ""));
        while (!work.isEmpty()) {
            gradeRound(last.semester().lab(name), jobs);
            last = state.table(state.results().read());
            plan(last, names);
            if (!work.isEmpty()) {
                out.accept("grading " + Quantity.of(work.keySet().size(), "other attempt")
                        + " that could earn more points");
            }
        }
        printCounts(last, submissions, known);
        return !lacksVerdict(last, names);
    }

    private Stream<Row> rowsOf(GradeTable table, List<String> submissions) {
        return table.rows().stream().filter(row -> row.standing(name).isOfAny(submissions));
    }

    private boolean lacksVerdict(GradeTable table, List<String> submissions) {
        return rowsOf(table, submissions).anyMatch(row -> row.standing(name).lacksVerdict());
    }

    private static boolean hadResult(Standing standing, Instant importTime) {
        Attempt attempt = standing.choice().attempt();
        return !standing.lacksVerdict()
                && (attempt.graded().isPresent() || attempt.origin().importedMillis() < importTime.toEpochMilli());
    }

    /** Whether the grading has come to no verdict, and the instructor has set the grade instead. It is not tried again. */
    private boolean isGivenUp(Row row) {
        Choice choice = row.standing(name).choice();
        return row.grade(name).isSet() && choice.result().isPresent() && choice.needsGrading();
    }

    private void plan(GradeTable table, List<String> submissions) {
        work.clear();
        for (Row row : rowsOf(table, submissions).toList()) {
            row.standing(name).toGrade().stream()
                    .flatMap(attempt -> attempt.graded().stream())
                    .filter(revision -> !tried.contains(revision.result()))
                    .findFirst()
                    .ifPresent(next -> work.put(new Revision(next.code(), next.settings(), null, next.result()), row));
        }
        work.keySet().forEach(revision -> tried.add(revision.result()));
    }

    private void gradeRound(GradedAssignment lab, int jobs) {
        completed = 0;
        startNanos = System.nanoTime();
        Jobs.forEach(List.copyOf(work.keySet()), jobs, revision -> {
            SortedMap<String, byte[]> code = lab.store().code(revision.code());
            LabOptions options = lab.options().with(revision.settings());
            if (code.isEmpty()) {
                report(revision, "the stored code was changed or deleted; grade its download again");
            } else {
                store(lab, revision, grader.grade(code, options, state.sandboxFor(options, "")));
            }
        });
    }

    private void printCounts(GradeTable table, List<List<String>> submissions, long known) {
        out.accept("");
        if (known > 0) {
            out.accept(known + " of " + submissions.size() + " submissions already had a result.");
        }
        Map<String, Choice> choices = table.computedChoices(name);
        Multiset<Status> statuses = TreeMultiset.create();
        submissions.forEach(
                names -> choices.get(names.get(0)).result().ifPresent(result -> statuses.add(result.status())));
        statuses.forEachEntry(
                (status, number) -> out.accept(String.format(Locale.ROOT, "%5d %s", number, status.description())));
    }

    private void store(GradedAssignment lab, Revision revision, SubmissionResult result) {
        state.results().change(() -> {
            lab.store().add(revision, result);
            work.get(revision).forEach(row -> row.choice(name).ifPresent(lab.copies()::update));
        });
        report(revision, result.summaryWithLayers());
    }

    private synchronized void report(Revision revision, String outcome) {
        completed++;
        String names = work.get(revision).stream()
                .map(row -> row.standing(name).choice().submission())
                .distinct()
                .collect(Collectors.joining(", "));
        out.accept(completed + "/" + work.keySet().size() + "  " + names + "  " + outcome + remainingTime());
    }

    /** An estimate that assumes that the remaining submissions take as long as those graded so far. */
    private String remainingTime() {
        int left = work.keySet().size() - completed;
        if (left == 0) {
            return "";
        }
        Duration remaining = Duration.ofNanos((System.nanoTime() - startNanos) / completed * left);
        return remaining.toMinutes() < 2
                ? "  (about " + Math.max(1, remaining.toSeconds()) + " s left)"
                : "  (about " + remaining.toMinutes() + " min left)";
    }
}
