// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.collect.Sets;
import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.CodeGrader;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.Jobs;
import io.multiraft.grader.classroom.LabOptions;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Revision;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.download.DownloadContents;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.options.Part;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.text.Quantity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Grades the code that lacks a result, and prints the progress. Equal code is graded once. */
final class ClassGrading {
    private final ResultFolder results;
    private final GradeTable table;
    private final GradedAssignment lab;
    private final CodeGrader grader;
    private final Consumer<String> out;
    private final Map<String, Choice> stored;
    private final Map<Revision, List<Choice>> work = new LinkedHashMap<>();
    private final List<Choice> handled = new ArrayList<>();
    private int known;
    private int completed;
    private long startNanos;

    /** {@code stored} has what counts for each submission. Code is also graded if it may not count yet. */
    ClassGrading(
            ResultFolder results,
            GradeTable table,
            String name,
            Map<String, Choice> stored,
            CodeGrader grader,
            Consumer<String> out) {
        this.stored = stored;
        this.results = results;
        this.table = table;
        this.lab = table.semester().lab(name);
        this.grader = grader;
        this.out = out;
    }

    /**
     * Plans one {@code part} of the download and of the other stored code. The parts do not depend on which results exist,
     * so all machines agree on them.
     *
     * @param before the assignment without the download
     */
    void plan(DownloadContents contents, Part part, GradedAssignment before) {
        Map<String, Choice> choices = table.choices(lab.name());
        Set<Choice> givenUp = givenUp();
        for (DownloadContents.Group group : part.of(contents.groups())) {
            List<Choice> members = group.names().stream()
                    .map(choices::get)
                    .filter(member -> !givenUp.contains(member))
                    .toList();
            if (!members.isEmpty()) {
                Attempt attempt = members.get(0).attempt();
                boolean isNewlyRejected =
                        attempt.graded().isEmpty() && !before.facts().attempts().contains(attempt);
                handled.add(members.get(0));
                known += add(members) || isNewlyRejected ? 0 : 1;
            }
        }
        List<Choice> others = Sets.difference(choices.keySet(), contents.names()).stream()
                .map(choices::get)
                .toList();
        for (Choice other : part.of(others)) {
            if (!givenUp.contains(other) && add(List.of(other))) {
                handled.add(other);
            }
        }
    }

    /** The code whose grading has come to no verdict, and whose grade the instructor has set instead. It is not tried again. */
    private Set<Choice> givenUp() {
        return table.rows().stream()
                .filter(row -> row.grades().get(lab.name()).isSet())
                .flatMap(row -> Stream.ofNullable(row.choices().get(lab.name())))
                .filter(choice -> choice.result().isPresent() && choice.needsGrading())
                .collect(Collectors.toSet());
    }

    /** Whether a submission of this part still has no verdict. */
    boolean lacksVerdicts() {
        return handled.stream().anyMatch(Choice::needsGrading);
    }

    /** Plans to grade what {@code choices} need. Returns whether they need anything. */
    private boolean add(List<Choice> choices) {
        boolean isNeeded = false;
        for (Choice choice : choices) {
            for (Revision revision : choice.worthGrading()) {
                if (lab.needsGrading(revision)) {
                    work.computeIfAbsent(
                                    new Revision(revision.code(), revision.settings(), null, revision.result()),
                                    any -> new ArrayList<>())
                            .add(choice);
                    isNeeded = true;
                }
            }
        }
        return isNeeded;
    }

    void run(int jobs, Function<LabOptions, Sandbox.Mode> sandbox) {
        LabOptions options = lab.facts().options();
        out.accept("grading " + Quantity.of(work.size(), "submission")
                + (work.size() < 2 ? "" : ", " + Math.min(work.size(), jobs) + " at a time")
                + (options.hasSecretSeed() ? ", with a secret seed" : ", with a seed that students know")
                + (options.isolated() && sandbox.apply(options) == Sandbox.Mode.OFF ? ", without a sandbox" : ""));
        startNanos = System.nanoTime();
        Jobs.forEach(List.copyOf(work.keySet()), jobs, revision -> {
            SortedMap<String, byte[]> code = lab.store().code(revision.code());
            LabOptions own = options.with(revision.settings());
            if (code.isEmpty()) {
                report(revision, "the stored code was changed or deleted; grade its download again");
            } else {
                store(revision, grader.grade(code, own, sandbox.apply(own)));
            }
        });
        printCounts();
    }

    private void printCounts() {
        out.accept("");
        if (known > 0) {
            out.accept(known + " of " + handled.size() + " submissions already had a result.");
        }
        Map<Status, Long> byStatus = handled.stream()
                .collect(Collectors.groupingBy(
                        choice -> choice.result().map(SubmissionResult::status).orElse(Status.ERROR),
                        TreeMap::new,
                        Collectors.counting()));
        byStatus.forEach(
                (status, number) -> out.accept(String.format(Locale.ROOT, "%5d %s", number, status.description())));
    }

    private void store(Revision revision, SubmissionResult result) {
        report(revision, results.update(() -> {
            lab.store().add(revision, result);
            work.get(revision).stream()
                    .map(choice -> stored.get(choice.submission()))
                    .filter(Objects::nonNull)
                    .forEach(choice -> results.copies(lab.name()).update(choice, lab.store()));
            return result.summaryWithLayers();
        }));
    }

    private synchronized void report(Revision revision, String outcome) {
        completed++;
        String names = work.get(revision).stream()
                .map(choice -> choice.submission()
                        + (choice.attempt()
                                        .graded()
                                        .filter(own -> own.result().equals(revision.result()))
                                        .isPresent()
                                ? ""
                                : " (another attempt)"))
                .collect(Collectors.joining(", "));
        out.accept(completed + "/" + work.size() + "  " + names + "  " + outcome + remainingTime());
    }

    /** An estimate that assumes that the remaining submissions take as long as those graded so far. */
    private String remainingTime() {
        if (completed == work.size()) {
            return "";
        }
        Duration remaining = Duration.ofNanos((System.nanoTime() - startNanos) / completed * (work.size() - completed));
        return remaining.toMinutes() < 2
                ? "  (about " + Math.max(1, remaining.toSeconds()) + " s left)"
                : "  (about " + remaining.toMinutes() + " min left)";
    }
}
