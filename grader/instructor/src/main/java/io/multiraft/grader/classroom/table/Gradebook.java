// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.Maps;
import io.multiraft.grader.classroom.roster.MoodleWorksheet;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.report.ShellWords;
import io.multiraft.grader.sim.UntrustedText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The CSV file that a learning platform imports. It has the columns by which the platform finds a student, and the
 * grades that were asked for. The import would set any other column back to the day of the roster.
 */
public final class Gradebook {
    static final String END_OF_BRIGHTSPACE = "End-of-Line Indicator";

    /** {@code pointsPossible} is the cell in the second row of Canvas's format. */
    private record Column(String title, String pointsPossible, Function<Student, String> cell) {}

    private final GradeTable table;
    private final GradebookRequest request;
    private final Consumer<String> notes;
    private final Consumer<String> out;
    private final List<String> labs;
    private final Roster roster;
    private final Optional<MoodleWorksheet> worksheet;
    private final boolean isCanvas;
    private final Map<String, Row> rows;

    private Gradebook(GradeTable table, GradebookRequest request, Consumer<String> out, Consumer<String> notes) {
        this.out = line -> out.accept(UntrustedText.printable(line));
        this.table = table;
        this.request = request;
        this.notes = note -> notes.accept(UntrustedText.printable(note));
        labs = new ArrayList<>(request.labs(table));
        roster = request.roster(table.semester(), labs);
        worksheet = roster.worksheet();
        if (worksheet.isEmpty() && MoodleWorksheet.hasEnglishTitles(roster.header())) {
            throw new IllegalArgumentException("the columns or identifiers of Moodle's worksheet were changed;"
                    + " download it again, and add --roster FILE");
        }
        isCanvas = roster.comesFromCanvas() || !roster.pointsPossible().isEmpty();
        rows = Maps.uniqueIndex(table.rows(), Row::name);
        for (String hunt : table.hunts()) {
            if (request.lab() == null && !labs.contains(hunt)) {
                this.out.accept("this gradebook holds one assignment; for the marks, write another with --lab " + hunt);
            }
            // Canvas needs complete rows, and a meeting that is still to come must not hold back the other grades
            if (isCanvas
                    && labs.size() > 1
                    && rows.values().stream()
                            .anyMatch(row -> row.grades().get(hunt).isOpen())) {
                labs.remove(hunt);
                this.out.accept("the gradebook leaves out " + hunt
                        + ", because some marks are missing; for the others, write a gradebook with --lab " + hunt);
            }
        }
    }

    /**
     * The text of the file.
     *
     * @param out receives what was chosen, what was left out, and what is replaced
     * @param notes receives what the instructor has to decide
     * @throws IllegalArgumentException if there is no roster, or if the request is not clear
     */
    public static String csv(GradeTable table, GradebookRequest request, Consumer<String> out, Consumer<String> notes) {
        return Csv.file(new Gradebook(table, request, out, notes).lines());
    }

    private List<List<String>> lines() {
        List<Column> columns = columns();
        List<List<String>> lines = new ArrayList<>();
        lines.add(columns.stream().map(Column::title).toList());
        if (isCanvas) {
            lines.add(Stream.concat(
                            Stream.of("    Points Possible"),
                            columns.stream().skip(1).map(Column::pointsPossible))
                    .toList());
        }
        students()
                .forEach(student -> lines.add(columns.stream()
                        .map(column -> column.cell().apply(student))
                        .toList()));
        return lines;
    }

    private List<Column> columns() {
        List<String> header = roster.header();
        boolean isBrightspace = header.contains(END_OF_BRIGHTSPACE);
        boolean isOwnList = !request.isExplicit()
                && !isCanvas
                && !isBrightspace
                && worksheet.isEmpty()
                && header.stream().noneMatch(roster::hasGradesIn);
        Set<Integer> kept = new HashSet<>(roster.identifyingColumns());
        worksheet.ifPresent(each -> kept.add(each.graded())); // Moodle refuses a file without it
        SortedMap<Integer, Column> byPlace = new TreeMap<>();
        IntStream.range(0, header.size())
                .filter(i -> isOwnList || kept.contains(i))
                .forEach(i -> byPlace.put(
                        i,
                        new Column(header.get(i), "", student -> student.cells().get(i))));
        for (String lab : labs) {
            GradeColumn target = request.columnOf(lab, roster, notes);
            byPlace.put(
                    target.exists() ? header.indexOf(target.title()) : header.size() + labs.indexOf(lab),
                    filled(lab, target));
        }
        List<Column> columns = new ArrayList<>(byPlace.values());
        if (isBrightspace) {
            columns.add(new Column(END_OF_BRIGHTSPACE, "", student -> "#"));
        } else if (isOwnList) {
            columns.add(
                    new Column("total", "", student -> rows.get(student.key()).totalText()));
        }
        return columns;
    }

    private List<Student> students() {
        List<Student> students = new ArrayList<>(roster.students());
        leaveOut(
                students,
                student -> !rows.containsKey(student.key())
                        || (request.export() == null
                                && rows.get(student.key()).student().isEmpty()),
                "they are not in today's roster",
                out);
        Set<String> listed = students.stream()
                .filter(student -> worksheet.isEmpty()
                        || !MoodleWorksheet.participant(student).isEmpty())
                .map(Student::key)
                .collect(Collectors.toSet());
        table.roster()
                .ifPresent(today ->
                        students.addAll(today.without(roster.byKey().keySet()).students()));
        leaveOut(
                students,
                student -> !listed.contains(student.key()),
                "the platform's list does not have them; name a newer one with --roster",
                notes);
        leaveOut(
                students,
                student -> isCanvas
                        && labs.stream()
                                .anyMatch(lab -> rows.get(student.key())
                                        .grades()
                                        .get(lab)
                                        .isOpen()),
                "their grades are open, and an empty cell would delete a grade in Canvas",
                out);
        return students;
    }

    private static void leaveOut(
            List<Student> students, Predicate<Student> isLeftOut, String reason, Consumer<String> lines) {
        List<String> keys =
                students.stream().filter(isLeftOut).map(Student::key).toList();
        if (students.removeIf(isLeftOut)) {
            lines.accept("the gradebook leaves out " + Lateness.some(keys) + ", because " + reason);
        }
    }

    /** Canvas would take a number in the row "Points Possible" as the new maximum of an existing assignment. */
    private Column filled(String lab, GradeColumn target) {
        long ownMax = table.rows().stream()
                .mapToLong(row -> row.grades().get(lab).outOf())
                .max()
                .orElse(0);
        double max = target.max() == 0 ? (double) ownMax : target.max();
        if (!target.title().equals(lab)
                || max != ownMax
                || roster.header().stream().anyMatch(roster::hasGradesIn)) {
            out.accept("the gradebook has " + lab + " in the " + (target.exists() ? "" : "new ") + "column "
                    + target.title() + (max == ownMax ? ", out of " : ", scaled from " + ownMax + " to ")
                    + Numbers.exact(max) + " points");
        }
        Set<String> excused = new HashSet<>(target.excusedIn(roster));
        table.roster()
                .filter(today -> request.export() == null)
                .ifPresent(today -> excused.addAll(target.excusedIn(today)));
        String maxInMoodle = worksheet
                .map(each -> GradeColumn.writtenMax(each.grade(), roster))
                .orElse("");
        double limit = worksheet
                .flatMap(each -> GradeColumn.ofLab(lab, roster))
                .map(GradeColumn::max)
                .filter(each -> each > 0)
                .orElse(max);
        if (limit < max) {
            throw new IllegalArgumentException("--out-of is above the worksheet's maximum of " + maxInMoodle
                    + "; change it in Moodle, and add --roster with a new worksheet");
        }
        // in Canvas, extra credit is an assignment with no possible points
        String possible = table.max(lab) == 0 && target.max() == 0 ? "0" : Numbers.exact(max);
        ExistingGrades existing = new ExistingGrades(table.semester(), lab, target, roster, request.export() != null);
        return new Column(target.title(), target.exists() ? "" : possible, student -> {
            LabGrade grade = rows.get(student.key()).grades().get(lab);
            if (excused.contains(student.key()) && grade.state() != LabGrade.State.EXCUSED) {
                notes.accept(student + " stays excused from " + lab
                        + " on the platform; for the total in this table, add the student to [excused." + lab + "]");
                return LabGrade.EXCUSED;
            }
            char decimalSign = maxInMoodle.matches(".*,\\d+") ? ',' : '.';
            String computed = grade.state() == LabGrade.State.EXCUSED
                    ? excused(student, lab)
                    : points(student, grade, max, limit).replace('.', decimalSign);
            return existing.otherThan(computed, student)
                    .map(other -> choose(student, lab, other, computed, max))
                    .orElse(computed);
        });
    }

    /** The cell of a student whose grade on the platform is not the computed one. An empty cell could delete that grade. */
    private String choose(Student student, String lab, String existing, String computed, double max) {
        Row row = rows.get(student.key());
        if (computed.isEmpty()) {
            out.accept(student + " has no grade for " + lab + " here, so the gradebook keeps " + existing);
            return existing;
        } else if (request.acceptsChange().test(row)) {
            out.accept("the gradebook changes " + lab + " of " + student + " from " + existing + " to " + computed);
            return computed;
        }
        OptionalDouble number = GradeColumn.numberIn(existing);
        String adoption = "";
        if (number.isPresent() && max > 0) {
            double fraction = number.getAsDouble() / max;
            long outOf = row.grades().get(lab).outOf();
            adoption = "; to count " + existing + " in the table as " + Numbers.exact(fraction * outOf) + " of " + outOf
                    + " points, enter a correction with percent = " + Numbers.exact(100 * fraction);
        }
        notes.accept("the gradebook keeps the platform's grade " + existing + " of " + student + " in " + lab
                + ", instead of " + computed + "; to replace it, add --accept-changes="
                + ShellWords.quoted(student.key()) + adoption);
        return existing;
    }

    private String excused(Student student, String lab) {
        if (!isCanvas) {
            out.accept(student + " is excused from " + lab + ", which a gradebook can say only for Canvas");
            return "";
        }
        return LabGrade.EXCUSED;
    }

    private String points(Student student, LabGrade grade, double max, double limitOfMoodle) {
        double scaled = grade.fractionOfMax() * max;
        if (grade.isOpen()) {
            return "";
        } else if (worksheet.isPresent() && scaled > limitOfMoodle) {
            out.accept(student + " gets " + Numbers.exact(limitOfMoodle) + " instead of " + Numbers.exact(scaled)
                    + " points, because Moodle skips a grade above the maximum");
            return Numbers.exact(limitOfMoodle);
        }
        return max == grade.outOf() ? grade.text() : Numbers.exact(scaled);
    }
}
