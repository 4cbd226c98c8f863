// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.base.Suppliers;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.FallbackNotes;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.MeetingKeys;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Scoring;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.roster.MarkSheets.Marks;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.grading.GradedWork;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.submission.Scope;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Finds the results, prepared meetings and marks that were made from something that has changed since. */
public final class OutdatedWork {
    private final Path home;
    private final Course course;
    private final Supplier<TestCatalogue> catalogue;
    private final ResultFolder results;
    private final GradeTable table;
    private final Notes notes = new Notes();

    /** The students without marks, for each lab that has prepared meetings. */
    private final ListMultimap<String, String> unmarked = LinkedListMultimap.create();

    /** Examines {@code results}, which have the grades in {@code table}. {@code home} is the root of this repository. */
    public OutdatedWork(Path home, ResultFolder results, GradeTable table) {
        this.home = home;
        this.results = results;
        this.table = table;
        course = Course.of(home);
        catalogue = Suppliers.memoize(() -> new TestCatalogue(home));
        for (GradedAssignment lab : table.semester().labs().values()) {
            checkResults(lab);
            checkFallbacks(lab);
            checkMeetings(lab);
        }
        checkMarksWithoutResults();
    }

    /** What is outdated. */
    public Notes notes() {
        return notes;
    }

    /** Names the meetings without marks that another version of the grader has prepared. They change no table. */
    public List<String> uncheckedMeetings() {
        Notes unchecked = new Notes();
        for (String lab : unmarked.keySet()) {
            MeetingKeys keys = new MeetingKeys(table.semester().lab(lab));
            List<String> students = unmarked.get(lab).stream()
                    .filter(student -> !keys.unchecked(student).isEmpty())
                    .toList();
            if (!students.isEmpty()) {
                unchecked.toDecide(lab + MarkSheets.SUFFIX
                        + ": another version of the grader has prepared the meetings of " + Notes.some(students)
                        + "; to check that they can still be ended, run " + results.command("hunt " + lab));
            }
        }
        return unchecked.decisions();
    }

    private void checkResults(GradedAssignment lab) {
        List<String> order = table.semester().order();
        if (course.namesInFile().contains(lab.name()) || (order.isEmpty() && course.goesLabByLab())) {
            compareScorings(lab);
        } else if (course.hasFile() && (order.isEmpty() || order.contains(lab.name()))) {
            // from the next grading on, the table knows this by itself
            notes.toDecide(lab.name() + " is no longer in the course file, but has results; if they should not count,"
                    + " give it the weight 0 in " + results.rulesFile());
        }
    }

    private void compareScorings(GradedAssignment lab) {
        Set<Scoring> used = new LinkedHashSet<>();
        for (Choice choice : table.computedChoices(lab.name()).values()) {
            choice.result().map(lab.store()::scoringOf).ifPresent(used::add);
        }
        used.remove(Scoring.UNKNOWN);
        if (course.goesLabByLab() && used.stream().noneMatch(Scoring::hasDetails)) {
            return; // a report may divide its lab into other steps, which makes no result wrong
        }
        GradedWork work = GradedWork.of(home, catalogue.get(), List.of(lab.name()));
        Set<String> changes = new LinkedHashSet<>();
        for (Scoring scoring : used) {
            changes.addAll(scoring.changesTo(Scoring.of(work)));
        }
        long max = table.rows().stream()
                .mapToLong(row -> row.standing(lab.name()).computed().max())
                .max()
                .orElse(0);
        if (max > 0 && max != work.maxPoints()) {
            changes.add(lab.name() + " was graded out of " + max + " points, and has " + work.maxPoints() + " now");
        }
        if (!changes.isEmpty()) {
            notes.toDecide("results of " + lab.name() + " are outdated, because the course has changed ("
                    + String.join("; ", changes) + "); " + howToGradeAgain(lab));
        }
    }

    private String howToGradeAgain(GradedAssignment lab) {
        Scope scope = Scope.of(home, lab.name());
        return lab.lacksLastLabOf(scope)
                ? "the stored code lacks " + scope.lastLab() + ", so name the download of " + lab.name() + " in "
                        + results.command("grade " + lab.name() + " DOWNLOAD --change-settings")
                : "run " + lab.commandToGradeAgain();
    }

    private void checkFallbacks(GradedAssignment lab) {
        String fact = lab.name()
                + ": after a failed test, the code was graded on the reference's lower layers, which may hide a bug";
        for (Row row : table.rows()) {
            Choice choice = row.choices().get(lab.name());
            if (choice != null
                    && choice.result().filter(FallbackNotes::mayHideViolation).isPresent()) {
                String words = "regrade " + choice.submission() + " --lab " + lab.name() + " --why REASON";
                notes.toExplain(row.name(), fact + "; to check this, run " + results.command(words));
            }
        }
    }

    private void checkMeetings(GradedAssignment lab) {
        MeetingKeys keys = new MeetingKeys(lab);
        if (!Files.exists(keys.folder())) {
            return;
        }
        Map<String, Marks> marks = lab.marks().ifReadable(table.names()).orElse(Map.of());
        ListMultimap<String, String> prepared =
                MultimapBuilder.treeKeys().arrayListValues().build();
        String hunt = lab.name() + MarkSheets.SUFFIX;
        String command = results.command("hunt " + lab.name());
        for (Row row : table.rows()) {
            String student = row.name();
            Choice choice = row.choices().get(lab.name());
            if (marks.containsKey(student)) {
                keys.changeSinceMarks(student, marks.get(student).points(), choice)
                        .map(change ->
                                hunt + ": the marks of " + student + " still count, but may be outdated, because "
                                        + change + "; to repeat a meeting, empty its cells, and run " + command)
                        .ifPresent(detail -> notes.toExplain(student, detail));
            } else {
                unmarked.put(lab.name(), student);
                keys.changeSincePreparation(student, choice).ifPresent(change -> prepared.put(change, student));
            }
        }
        for (String change : prepared.keySet()) {
            notes.toDecide(hunt + ": the prepared meetings of " + Notes.some(prepared.get(change))
                    + " are outdated, because " + change + "; run " + command);
        }
    }

    private void checkMarksWithoutResults() {
        for (Path folder : FileAccess.list(results.root())) {
            String name = folder.getFileName().toString();
            MarkSheets sheets = new MarkSheets(Semester.isHunt(name) ? folder : folder.resolve("hunt"));
            if (!table.labs().contains(name) && !sheets.files().isEmpty()) {
                notes.toDecide("the files in " + sheets.folder()
                        + " are not read; marks count only in the folder hunt of an assignment that has results");
            }
        }
    }
}
