// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.dhatim.fastexcel.Workbook;
import org.dhatim.fastexcel.Worksheet;

/** The roster with the grades, for a learning platform or a spreadsheet. */
public final class Gradebook {
    private static final String END_OF_BRIGHTSPACE = "End-of-Line Indicator";

    /** Blackboard, Brightspace and Moodle mark the columns with grades in their titles. */
    private static final Pattern GRADE_TITLE = Pattern.compile(
            ".*(\\[Total Pts|Points Grade|Grade (Symbol|Numerator|Denominator)|\\((Real|Percentage|Letter)\\)).*");

    private static final Pattern MAX_IN_TITLE = Pattern.compile("(?:Total Pts: |MaxPoints:)(\\d+(?:\\.\\d+)?)");

    /**
     * A column.
     *
     * @param pointsPossible its cell in the second row of Canvas's format
     * @param cell a text, a number, or null if the cell is empty
     */
    private record Column(String title, String pointsPossible, Function<Row, Object> cell) {}

    private Gradebook() {}

    /**
     * A CSV file that a platform imports. A column of the roster that is named like a lab gets the points of that lab.
     * Other columns with grades are left out, because the import would set them back to the day of the roster.
     *
     * @param notes receives what the instructor should know
     * @throws IllegalArgumentException if there is no roster
     */
    public static String csv(GradeTable table, Consumer<String> notes) {
        Roster roster = table.roster()
                .orElseThrow(() -> new IllegalArgumentException(
                        "a gradebook needs a roster; enter ./lab class grade again with --roster FILE"));
        boolean isBrightspace = roster.header().contains(END_OF_BRIGHTSPACE);
        boolean isCanvas = roster.comesFromCanvas() || !roster.pointsPossible().isEmpty();
        List<Column> columns = new ArrayList<>();
        List<String> remaining = new ArrayList<>(table.labs());
        for (int i = 0; i < roster.header().size(); i++) {
            String title = roster.header().get(i);
            String possible = roster.pointsPossible().isEmpty() || i == 0
                    ? ""
                    : roster.pointsPossible().get(i);
            Optional<String> lab = remaining.stream()
                    .filter(each -> isColumnOf(each, title, table))
                    .findFirst();
            if (lab.isPresent()) {
                remaining.remove(lab.get());
                columns.add(filled(table, lab.get(), title, maxOfColumn(roster, title, possible), notes));
            } else if (possible.isEmpty()
                    && !GRADE_TITLE.matcher(title).matches()
                    && !title.equals(END_OF_BRIGHTSPACE)) {
                columns.add(ofRoster(title, i));
            }
        }
        remaining.forEach(
                lab -> columns.add(filled(table, lab, isBrightspace ? lab + " Points Grade" : lab, "", notes)));
        if (isBrightspace) {
            columns.add(new Column(END_OF_BRIGHTSPACE, "", row -> "#"));
        } else if (!isCanvas) { // Canvas would take it for another assignment
            columns.add(new Column("total", "", Gradebook::total));
        }
        List<List<String>> lines = new ArrayList<>();
        lines.add(columns.stream().map(Column::title).toList());
        if (isCanvas) {
            lines.add(Stream.concat(
                            Stream.of("    Points Possible"),
                            columns.stream().skip(1).map(Column::pointsPossible))
                    .toList());
        }
        table.rows().stream()
                .filter(row -> row.student().isPresent())
                .forEach(row -> lines.add(columns.stream()
                        .map(column -> text(column.cell().apply(row)))
                        .toList()));
        return Csv.file(lines);
    }

    /** Titles such as {@code Lab 1 (4711)} and {@code Lab 1: Raft}, and the column of Moodle's grading worksheet. */
    private static boolean isColumnOf(String lab, String title, GradeTable table) {
        Pattern named = Pattern.compile(
                "(?i)(Assignment: )?(lab|实验) ?0?" + lab.substring("lab".length()) + "(?![\\d.\\p{Alpha}]).*");
        List<String> header = table.roster().orElseThrow().header();
        List<String> candidates =
                header.stream().filter(each -> named.matcher(each).matches()).toList();
        if (candidates.size() > 1) { // for example, "Lab 1 report" is there, too
            candidates = candidates.stream()
                    .filter(each -> each.matches("[^\\d]*\\d+( [(\\[].*| Points Grade.*)?"))
                    .toList();
        }
        return (candidates.equals(List.of(title)) && !title.matches("(?i).*(report|quiz|team|group|报告).*"))
                || (title.equals("Grade")
                        && header.contains("Maximum Grade")
                        && table.labs().size() == 1);
    }

    private static String maxOfColumn(Roster roster, String title, String pointsPossible) {
        Matcher inTitle = MAX_IN_TITLE.matcher(title);
        if (title.equals("Grade")) {
            return roster.students().get(0).cells().get(roster.header().indexOf("Maximum Grade"));
        }
        return inTitle.find() ? inTitle.group(1) : pointsPossible;
    }

    /** If the platform's column has another maximum than the lab, the points are scaled. */
    private static Column filled(GradeTable table, String lab, String title, String possible, Consumer<String> notes) {
        long ownMax = table.max(lab);
        double max =
                possible.matches("0*[1-9]\\d*([.,]\\d+)?") ? Double.parseDouble(possible.replace(',', '.')) : ownMax;
        if (!title.equals(lab)) {
            notes.accept("the gradebook has " + lab + " in the column " + title
                    + (max == ownMax ? "" : ", scaled from " + ownMax + " to " + Numbers.exact(max) + " points"));
        }
        return new Column(title, Numbers.exact(max), row -> {
            LabGrade grade = row.grades().get(lab);
            String points =
                    max == grade.max() ? Numbers.text(grade.points()) : Numbers.exact(grade.fractionOfMax() * max);
            return grade.isFinal() ? new BigDecimal(points) : null;
        });
    }

    private static Column ofRoster(String title, int index) {
        return new Column(
                title,
                "",
                row -> row.student().map(student -> student.cells().get(index)).orElse(index == 0 ? row.name() : ""));
    }

    private static Object total(Row row) {
        return row.grades().values().stream().allMatch(LabGrade::isFinal)
                ? new BigDecimal(Numbers.text(row.total()))
                : null;
    }

    private static String text(Object cell) {
        return cell instanceof BigDecimal number ? number.toPlainString() : Objects.toString(cell, "");
    }

    /** An xlsx file with the roster's columns, the grades and the remarks. All cells but the grades are text. */
    public static byte[] xlsx(GradeTable table) {
        List<String> header = table.roster().map(Roster::header).orElse(List.of("submission"));
        List<Column> columns = new ArrayList<>();
        IntStream.range(0, header.size())
                .filter(i ->
                        !table.labs().contains(header.get(i)) && !header.get(i).matches("total|remarks"))
                .forEach(i -> columns.add(ofRoster(header.get(i), i)));
        table.labs().forEach(lab -> columns.add(filled(table, lab, lab, "", note -> {})));
        columns.add(new Column("total", "", Gradebook::total));
        columns.add(new Column("remarks", "", TextTable::remarks));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (Workbook workbook = new Workbook(bytes, "Multi-Raft labs", "1.0")) {
            Worksheet sheet = workbook.newWorksheet("Grades");
            sheet.freezePane(0, 1);
            for (int column = 0; column < columns.size(); column++) {
                sheet.value(0, column, columns.get(column).title());
                sheet.style(0, column).bold().set();
                for (int row = 0; row < table.rows().size(); row++) {
                    Object cell = columns.get(column).cell().apply(table.rows().get(row));
                    if (cell instanceof BigDecimal number) {
                        sheet.value(row + 1, column, number);
                    } else if (cell != null) {
                        sheet.value(row + 1, column, cell.toString());
                        sheet.style(row + 1, column).format("@").set();
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
