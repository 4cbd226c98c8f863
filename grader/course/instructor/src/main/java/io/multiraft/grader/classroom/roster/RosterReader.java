// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import io.multiraft.grader.classroom.roster.Sheet.Row;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.submission.FileNames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the students in a class list, as a university, a learning platform or a spreadsheet has saved it. */
public final class RosterReader {
    /** A column "Group" with larger groups than this lists tutorials or sections, not teams. */
    private static final int MAX_GUESSED_TEAM_SIZE = 6;

    private static final Pattern FOOTER = Pattern.compile(
            "(?i)(total|sum|count|average|mean)\\b[^\\p{L}]*(students?)?|(合计|总计|小计|平均|共\\s*\\d|总?人数|备注|任课|制表|打印).*|.*[:：].*");
    private static final Pattern ROUNDED_NUMBER = Pattern.compile("\\d([.,]\\d+)?E\\+\\d+");

    private final Path file;
    private final Map<String, String> named;
    private final Consumer<String> notes;
    private final List<Student> students = new ArrayList<>();
    private final Map<String, Student> byKey = new HashMap<>();
    private final Set<String> usedKeys = new HashSet<>();
    private List<String> header;
    private List<Column> columns;
    private boolean isWorksheet;
    private List<String> pointsPossible = List.of();

    private RosterReader(Path file, Map<String, String> named, Consumer<String> notes) {
        this.named = named;
        this.file = file;
        this.notes = notes;
    }

    /**
     * Reads a CSV or xlsx file.
     *
     * @param named as in {@link Roster#namedColumns}
     * @param notes receives a line for each row or sheet that is left out
     * @throws IllegalArgumentException if the file cannot be read, or if it is not clear who the students are
     */
    public static Roster read(Path file, Map<String, String> named, Consumer<String> notes) {
        named.values().forEach(Column::labelled);
        RosterReader reader = new RosterReader(file, named, note -> notes.accept(UntrustedText.printable(note)));
        Sheet.in(file, named, hidden -> {}).forEach(reader::read);
        if (reader.header == null) {
            throw new IllegalArgumentException(file + " has no row with the titles of its columns; add one with titles"
                    + " such as ID, Login, Email, Name, Team, 学号 or 姓名, or name yours with --roster-column id=TITLE");
        } else if (reader.students.isEmpty()) {
            throw new IllegalArgumentException(file + " lists no students below the titles of its columns");
        }
        return reader.roster();
    }

    private void read(Sheet sheet) {
        Optional<Row> titles = sheet.header(named);
        if (titles.isEmpty()
                || (header != null
                        && !header.equals(withoutEmptyEnd(titles.get().cells())))) {
            if (!sheet.name().isEmpty() && !sheet.rows().isEmpty()) {
                notes.accept(file + ": the sheet " + sheet.name() + " is left out, because it has other columns");
            }
            return;
        }
        List<Row> rows = sheet.rows().stream()
                .filter(row -> row.number() > titles.get().number()
                        && !row.cells().equals(titles.get().cells()))
                .toList();
        if (header == null) {
            List<List<String>> cells = rows.stream().map(Row::cells).toList();
            header = withoutEmptyEnd(titles.get().cells());
            columns = columns(rows, Column.allOf(header, cells, named));
            isWorksheet = MoodleWorksheet.of(header, cells).isPresent();
        }
        for (Row row : rows) {
            if (sheet.name().isEmpty()
                    && withoutEmptyEnd(row.cells()).size()
                            > titles.get().cells().size()) {
                throw new IllegalArgumentException(at(row) + "this row has more cells than there are titles; put a name"
                        + " that contains a comma in quotation marks");
            }
            read(row);
        }
    }

    private static List<String> withoutEmptyEnd(List<String> cells) {
        int size = cells.size();
        while (size > 0 && cells.get(size - 1).isEmpty()) {
            size--;
        }
        return List.copyOf(cells.subList(0, size));
    }

    /** A column "ID" that only numbers the rows is not used if there is a real id. */
    private List<Column> columns(List<Row> rows, List<Column> kinds) {
        for (int i = 0; i < kinds.size(); i++) {
            int column = i;
            boolean numbersRows = IntStream.range(0, Math.min(3, rows.size()))
                    .allMatch(row -> rows.get(row).cell(column).equals(Integer.toString(row + 1)));
            if (numbersRows && kinds.get(i) == Column.ID && Collections.frequency(kinds, Column.ID) > 1) {
                kinds.set(i, Column.OTHER);
            }
        }
        return kinds;
    }

    private void read(Row row) {
        List<String> cells =
                IntStream.range(0, header.size()).mapToObj(row::cell).toList();
        List<String> names = names(cells);
        List<String> accounts = accounts(row, cells);
        if (row.cell(0).equals("Points Possible")) {
            pointsPossible = cells;
        } else if (isStudent(row, names, accounts)) {
            add(row, new Student(keyOf(names, accounts), names, accounts, cells));
        } else {
            notes.accept(at(row) + "this row is no student, and is left out: "
                    + String.join(" ", row.cells()).strip().replaceAll(" +", " "));
        }
    }

    private boolean isStudent(Row row, List<String> names, List<String> accounts) {
        List<String> filled =
                row.cells().stream().filter(cell -> !cell.isEmpty()).toList();
        boolean hasId = accounts.stream().anyMatch(account -> account.matches("[\\w.@+-]*\\d{3}[\\w.@+-]*"));
        boolean isHeading = filled.size() == 1
                && columns.stream().filter(Column::identifies).count() > 1
                && !hasId
                && (names.isEmpty()
                        ? !filled.get(0).matches("[\\w.@+-]+")
                        : filled.get(0).matches(".*\\d.*"));
        boolean isFooter = FOOTER.matcher(filled.get(0)).matches()
                && (!hasId || accounts.get(0).equals(filled.get(0)));
        boolean isTestStudentOfCanvas = !pointsPossible.isEmpty() && names.contains("Student, Test");
        return !(names.isEmpty() && accounts.isEmpty()) && !isHeading && !isFooter && !isTestStudentOfCanvas;
    }

    private List<String> names(List<String> cells) {
        List<String> names = new ArrayList<>(values(cells, Column.NAME).toList());
        String first = values(cells, Column.FIRST_NAME).findFirst().orElse("");
        String last = values(cells, Column.LAST_NAME).findFirst().orElse("");
        if (first.isEmpty()
                && !last.isEmpty()
                && !names.isEmpty()
                && !names.get(0).contains(last)) {
            first = names.remove(0); // the columns are "Name" and "Surname"
        } else if (last.isEmpty()
                && !first.isEmpty()
                && !names.isEmpty()
                && !names.get(0).contains(first)) {
            last = names.remove(0);
        }
        String joined = (last + first).matches("\\p{IsHan}+") ? last + first : (first + " " + last).strip();
        if (!joined.isEmpty()) {
            names.add(joined);
        }
        return List.copyOf(names);
    }

    /** The ids come first. Moodle's "Participant 7" comes last, because it changes with each assignment. */
    private List<String> accounts(Row row, List<String> cells) {
        List<String> accounts = Stream.of(Column.ID, Column.LOGIN, Column.EMAIL)
                .flatMap(kind -> values(cells, kind))
                .map(value -> isWorksheet && value.equals(cells.get(0))
                        ? value.replaceFirst("\\D+", MoodleWorksheet.PARTICIPANT)
                        : value)
                .map(value -> value.replaceFirst("^#", "").replaceFirst("^(\\d+)[.,]0+$", "$1"))
                .filter(value -> !Words.of(value).words().isEmpty() && !value.matches("(?i)n/a|null|无"))
                .sorted(Comparator.comparing(value -> value.matches("\\D+ \\d+")))
                .toList();
        for (String account : accounts) {
            if (ROUNDED_NUMBER.matcher(account).matches()) {
                throw new IllegalArgumentException(at(row) + "a spreadsheet has rounded this id to " + account
                        + "; use the original file, or format the column as text");
            }
        }
        return accounts;
    }

    private Stream<String> values(List<String> cells, Column kind) {
        return IntStream.range(0, cells.size())
                .filter(column -> columns.get(column) == kind)
                .mapToObj(cells::get)
                .filter(value -> !value.isEmpty());
    }

    private static String keyOf(List<String> names, List<String> accounts) {
        return FileNames.portable(accounts.isEmpty() ? names.get(0) : accounts.get(0))
                .replaceFirst("^\\.", "_");
    }

    private void add(Row row, Student student) {
        Student earlier = byKey.putIfAbsent(student.key(), student);
        if (earlier == null) {
            students.add(student.withKey(FileNames.unused(student.key(), usedKeys)));
        } else if (earlier.names().equals(student.names())
                && !student.accounts().isEmpty()) {
            notes.accept(at(row) + student + " is listed again; the first row counts");
        } else if (student.accounts().isEmpty()) {
            throw new IllegalArgumentException(
                    at(row) + "the name " + student + " occurs twice; give each of these students an id");
        } else {
            throw new IllegalArgumentException(
                    at(row) + student + " has the same id as " + earlier + "; correct one of them");
        }
    }

    private Roster roster() {
        for (int i = 0; i < header.size(); i++) {
            if (columns.get(i) == Column.TEAM) {
                Roster roster = new Roster(header, pointsPossible, header.get(i), students, named);
                if (Words.plain(header.get(i)).contains("team")
                        || roster.teams().values().stream().allMatch(team -> team.size() <= MAX_GUESSED_TEAM_SIZE)) {
                    return roster;
                }
                notes.accept(
                        file + ": the column " + header.get(i) + " has groups of more than " + MAX_GUESSED_TEAM_SIZE
                                + " students; if they hand in together, add --teams \"" + header.get(i) + "\"");
            }
        }
        return new Roster(header, pointsPossible, "", students, named);
    }

    private String at(Row row) {
        return file + ":" + row.number() + ": ";
    }
}
