// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.collect.Sets;
import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.download.DownloadContents;
import io.multiraft.grader.classroom.download.MisnamedUploads;
import io.multiraft.grader.classroom.download.Origin;
import io.multiraft.grader.classroom.download.Origin.Ownership;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.submission.UploadDetails;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells the instructor what a download contains, and which attempts count with it, before anything is graded. */
final class DownloadReport {
    private static final int MAX_FILES = 3;

    private final DownloadContents contents;
    private final MisnamedUploads misnamed;
    private final Map<String, Student> students;
    private final Map<String, Choice> choices;
    /** The submissions whose grades are open, so that another attempt may still count. */
    private final Set<String> undecided;

    private final List<String> lines = new ArrayList<>();

    /** {@code table} must already contain the download. */
    DownloadReport(DownloadContents contents, MisnamedUploads misnamed, GradeTable table, String lab) {
        this.contents = contents;
        this.misnamed = misnamed;
        students = table.semester().rosterOf(lab).map(Roster::byKey).orElse(Map.of());
        choices = table.computedChoices(lab);
        undecided = table.rowsWhere(lab, standing -> standing.computed().isOpen() && standing.choice() != null).stream()
                .map(row -> row.standing(lab).choice().submission())
                .collect(Collectors.toSet());
    }

    /** The remarks need no decision. The table has them too, so only a dry run lists them. */
    List<String> lines(boolean withRemarks) {
        section(students.isEmpty() ? "found" : "matched", DownloadReport::files);
        section(
                "missing, nothing handed in",
                contents.missing().stream()
                        .filter(student -> !choices.containsKey(student.key()))
                        .map(Student::toString));
        section("handed in more than once", (group, choice) -> choice.isRepeated() ? remarks(choice) : "");
        section(
                "an attempt from another download counts",
                (group, choice) -> isIn(group, choice) || undecided.contains(choice.submission())
                        ? ""
                        : choice.arrival().file());
        section(
                "cannot be opened or graded",
                (group, choice) -> choice.attempt().graded().isPresent()
                        ? ""
                        : choice.result().map(SubmissionResult::reason).orElse(""));
        section("remarks", (group, choice) -> choice.isRepeated() || !withRemarks ? "" : remarks(choice));
        section(
                "named for another assignment",
                (group, choice) -> misnamed.of(group).stream()
                        .map(handIn -> handIn.arrival().file() + "  ("
                                + handIn.namedFor().orElseThrow() + ")")
                        .collect(Collectors.joining(", ")));
        section("an equal file of another download stays assigned", equalFiles());
        section(
                "files that belong to nobody",
                contents.strays().stream().map(stray -> stray.name() + "  " + stray.reason()));
        if (!students.isEmpty() && contents.strays().stream().anyMatch(DownloadContents.UnownedFile::needsAttention)) {
            lines.add("To grade such a file, name its owner with --assign FILE=ID.");
        }
        lines.add("");
        return lines.stream().map(UntrustedText::printable).toList();
    }

    private Stream<String> equalFiles() {
        Set<Map.Entry<String, String>> files = contents.allFiles().entrySet();
        return Sets.difference(choices.keySet(), contents.names()).stream().flatMap(name -> {
            Attempt attempt = choices.get(name).attempt();
            Origin origin = attempt.origin();
            boolean isEqual = origin.ownership() == Ownership.INSTRUCTOR
                    && files.containsAll(origin.files().entrySet());
            return isEqual
                    ? Stream.of(who(List.of(name)) + "  " + origin.download() + "/" + attempt.file())
                    : Stream.empty();
        });
    }

    private void section(String title, BiFunction<DownloadContents.Group, Choice, String> entry) {
        section(title, contents.groups().stream().flatMap(group -> {
            String text = entry.apply(group, choices.get(group.names().get(0)));
            return text.isEmpty() ? Stream.empty() : Stream.of(who(group.names()) + "  " + text);
        }));
    }

    private void section(String title, Stream<String> entries) {
        List<String> all = entries.toList();
        if (!all.isEmpty()) {
            lines.add(title + ": " + all.size());
            all.forEach(entry -> lines.add("  " + entry));
        }
    }

    private String who(List<String> names) {
        return names.stream()
                .map(name -> Objects.toString(students.get(name), name))
                .collect(Collectors.joining(" + "));
    }

    private static boolean isIn(DownloadContents.Group group, Choice choice) {
        String code = choice.attempt().code();
        boolean isOfItsRepository = choice.lab().isFromRepository(choice.upload())
                && group.uploads().contains(choice.upload().file());
        return isOfItsRepository
                || group.attempts().stream()
                        .anyMatch(handIn -> Objects.equals(
                                code,
                                handIn.code() == null ? null : handIn.code().hash()));
    }

    private static String files(DownloadContents.Group group, Choice choice) {
        UploadDetails arrival = isIn(group, choice)
                ? choice.arrival()
                : group.attempts().getLast().arrival();
        List<String> files = group.uploads();
        return String.join(", ", files.subList(0, Math.min(files.size(), MAX_FILES)))
                + (files.size() > MAX_FILES ? " and " + (files.size() - MAX_FILES) + " more" : "")
                + (arrival.time() == null ? "" : "  (" + arrival.time() + ")")
                + (arrival.markedLate() ? "  (late)" : "");
    }

    private static String remarks(Choice choice) {
        return String.join("; ", choice.arrival().remarks());
    }
}
