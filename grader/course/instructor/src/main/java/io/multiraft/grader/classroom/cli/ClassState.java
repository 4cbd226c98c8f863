// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.LabOptions;
import io.multiraft.grader.classroom.MeetingKeys;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.table.ConsentNotes;
import io.multiraft.grader.classroom.table.GradeRecord;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.classroom.table.GradingRules;
import io.multiraft.grader.classroom.table.Notes;
import io.multiraft.grader.classroom.table.OpenGrades;
import io.multiraft.grader.classroom.table.OutdatedWork;
import io.multiraft.grader.classroom.table.PlatformGrades;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.report.ShellWords;
import io.multiraft.grader.run.Sandbox;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The grades of a results folder, and the record of those that were returned. */
final class ClassState {
    private final ResultFolder results;
    private final Path rulesFile;
    private final GradingRules rules;
    private final GradeRecord record;
    private final Consumer<String> out;
    private final Consumer<String> notices;
    private final Course course = Course.of(LabHome.path());

    /** By whether the instructor allows to go on without a sandbox. */
    private final Map<Boolean, Sandbox.Mode> sandboxes = new ConcurrentHashMap<>();

    /** With the rules in the file {@code otherRules}, or with those of the folder if that is null. */
    ClassState(ResultFolder results, Path otherRules, Consumer<String> out, Consumer<String> notices) {
        this.out = out;
        this.results = results;
        this.notices = notices;
        rulesFile = Objects.requireNonNullElse(otherRules, results.rulesFile());
        rules = otherRules == null && !Files.exists(rulesFile)
                ? GradingRules.NONE
                : GradingRules.read(rulesFile, results.assignmentNames(course));
        String name = results.nameOf(rulesFile);
        record = name.equals(results.nameOf(results.rulesFile())) ? GradeRecord.USUAL : GradeRecord.forRules(name);
    }

    ResultFolder results() {
        return results;
    }

    GradingRules rules() {
        return rules;
    }

    Course course() {
        return course;
    }

    /**
     * The sandbox mode for all submissions. It is checked only once. If the sandbox works now, this mode requires it, so that it
     * cannot fail unnoticed later.
     *
     * @param command the command that stores the choice to go on without a sandbox; empty if it is the running one
     * @throws IllegalArgumentException if it does not work, and the instructor has not allowed this
     */
    Sandbox.Mode sandboxFor(LabOptions options, String command) {
        if (!options.isolated()) {
            return Sandbox.Mode.OFF;
        }
        return sandboxes.computeIfAbsent(options.allowsNoSandbox(), isOptional -> {
            String way = (command + " --no-require-sandbox").strip();
            Sandbox sandbox = Sandbox.create(isOptional ? Sandbox.Mode.AUTO : Sandbox.Mode.REQUIRE, way);
            return sandbox.warning().isEmpty() ? Sandbox.Mode.REQUIRE : Sandbox.Mode.OFF;
        });
    }

    /** Writes the files of a command that also reads {@code roster}, which may be null. */
    OutputFiles outputFiles(Path roster) {
        return new OutputFiles(results, rulesFile, roster);
    }

    /** The table for the commands that change facts. For these, the rules may name students who are not known yet. */
    GradeTable table(Semester semester) {
        return GradeTable.provisional(semester, rules, record, course);
    }

    /** The table to show or to return, with all notes. */
    GradeTable completeTable(Semester semester) {
        GradeTable table = GradeTable.of(semester, rules, record, course);
        Notes outdated = outdated(table).notes();
        return table.with(heldNotes(table), List.of()).with(outdated.decisions(), outdated.details());
    }

    /** The same for the stored facts. */
    GradeTable completeTable() {
        return completeTable(results.readGraded());
    }

    private OutdatedWork outdated(GradeTable table) {
        return new OutdatedWork(LabHome.path(), results, table);
    }

    private List<String> heldNotes(GradeTable table) {
        String words = record.equals(GradeRecord.USUAL)
                ? "table "
                : "table --rules " + ShellWords.quoted(rulesFile.toString()) + " ";
        return ConsentNotes.of(table, results.command(words + AcceptOption.NAME));
    }

    /** {@code table} as people should see it: with what the platform has, where that differs. */
    GradeTable shown(GradeTable table) {
        return PlatformGrades.shownIn(table, rules);
    }

    /** Records the grades of {@code columns}, which are about to be written to a file. Use it within {@link ResultFolder#update}. */
    void recordAsReturned(GradeTable table, Collection<String> columns) {
        table.labs().stream().filter(columns::contains).forEach(lab -> record.add(table, lab, row -> true));
    }

    /**
     * Accepts the proposed changes of {@code labs}, as far as {@code option} says. A change beneath a correction that adds points is
     * accepted only by name. Use it within {@link ResultFolder#update}.
     */
    void accept(AcceptOption option, Semester semester, List<String> labs, Consumer<String> lines) {
        if (!option.isUsed()) {
            return;
        }
        GradeTable table = table(semester);
        labs.forEach(lab -> option.namedIn(table, lab)); // a wrong name must change nothing
        for (String lab : labs) {
            Predicate<Row> isAccepted = option.acceptedIn(table, lab)
                    .and(row -> row.standing(lab).proposal().isPresent())
                    .and(option.namedIn(table, lab).or(row -> !row.standing(lab).replacesCorrectedResult()));
            table.rows().stream().filter(isAccepted).forEach(row -> lines.accept("accepted: " + row.proposalIn(lab)));
            record.accept(table, lab, isAccepted);
        }
        GradeTable after = table(semester);
        labs.forEach(lab -> updateCopies(after, lab));
    }

    /**
     * The table of the stored {@code semester}. It first records the grades that must not change unnoticed: those with added
     * points, and those that an earlier release may have returned. It also remembers what the marks of {@code labs} belong to.
     */
    GradeTable beforeChange(Semester semester, Collection<String> labs) {
        GradeTable table = table(semester);
        semester.labs().forEach((name, lab) -> {
            boolean isOld = !lab.facts().separatesLateWork();
            record.add(
                    table,
                    name,
                    row -> (isOld && !row.standing(name).wasReturned())
                            || row.grade(name).hasAddedPoints());
            if (labs.contains(name) && Files.exists(lab.store().huntFolder())) {
                lab.marks().ifReadable(table.names()).ifPresent(marks -> remember(lab, marks, table));
            }
        });
        return table;
    }

    private static void remember(GradedAssignment lab, Map<String, MarkSheets.Marks> marks, GradeTable table) {
        MeetingKeys keys = new MeetingKeys(lab);
        for (Row row : table.rows()) {
            Map<String, Double> points =
                    marks.containsKey(row.name()) ? marks.get(row.name()).points() : Map.of();
            keys.remember(row.name(), points, row.choices().get(lab.name()));
        }
    }

    void printOutdated(GradeTable table) {
        outdated(table).notes().decisions().forEach(notices);
    }

    /**
     * Ends a command that has changed the facts of {@code labs}. It accepts changes of these and all later assignments, brings
     * the working copies up to date, and prints what has changed, and what is held, open or outdated.
     */
    GradeTable finish(Collection<String> labs, AcceptOption option) {
        return results.update(() -> {
            Semester semester = results.read();
            accept(option, semester, semester.from(labs), out);
            GradeTable table = table(semester);
            labs.forEach(lab -> updateCopies(table, lab));
            printChanges(table);
            table.labs().stream()
                    .filter(lab -> labs.contains(lab)
                            || table.holdsGradeIn(List.of(lab))
                            || !semester.lab(lab).repositories().isEmpty())
                    .forEach(lab -> OpenGrades.notes(lab, table.rows()).forEach(notices));
            heldNotes(table).forEach(notices);
            OutdatedWork outdated = outdated(table);
            outdated.notes().decisions().forEach(notices);
            outdated.uncheckedMeetings().forEach(notices);
            return table;
        });
    }

    /** Lists the grades that are no longer the returned ones. */
    void printChanges(GradeTable table) {
        List<String> changes = table.changes(standing -> !standing.isHeld());
        if (!changes.isEmpty()) {
            out.accept("changed grades, to be returned again: " + changes.size());
            changes.forEach(change -> out.accept("  " + change));
        }
    }

    void updateCopies(GradeTable table, String lab) {
        results.copies(lab).update(table.choices(lab));
    }
}
