// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.hunt.Rubric;
import io.multiraft.grader.text.Names;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The marks of the bug hunts for one assignment. Several assistants can each have a copy of the sheet, so each CSV
 * or xlsx file in {@code folder} counts that has the right columns. All else that somebody has put there causes a note.
 */
public record MarkSheets(Path folder) {

    /** Added to the name of an assignment, this is the name of its hunt in tables and rules. */
    public static final String SUFFIX = "-hunt";

    /** The file in the folder that has all pages for the assistants. */
    public static final String ALL_KEYS = "keys.html";

    private static final String STUDENT = "student";
    private static final String REMARK = "remark";
    private static final String NAME = "name";
    private static final List<String> TITLES = ImmutableList.<String>builder()
            .add(STUDENT, NAME)
            .addAll(Rubric.PARTS)
            .add(REMARK)
            .build();

    /** Files of operating systems, and the locks of spreadsheet programs. */
    private static final Pattern SYSTEM_FILE = Pattern.compile("(?i)(\\.|~\\$).*|thumbs\\.db|desktop\\.ini");

    private static final Pattern SPREADSHEET = Pattern.compile("(?i).*\\.(csv|tsv|xlsx?|ods|numbers|et)");
    private static final Pattern READABLE = Pattern.compile("(?i).*\\.(csv|tsv|xlsx)");
    private static final Pattern USUAL_NAME = Pattern.compile("(?i)marks.*\\.(csv|xlsx)");
    private static final Pattern KEY = Pattern.compile(".*-(first|spare|marked)(-tests)?\\.(json|html)");

    /**
     * A row of a sheet.
     *
     * @param place file and line
     * @param points by part, without those whose cells are empty
     * @param hasUsualName whether the name of the file begins with {@code marks}; another file may be an old copy
     */
    public record Marks(String place, String student, Map<String, Double> points, String remark, boolean hasUsualName) {
        /** Whether each part of the rubric has a mark. */
        public boolean areComplete() {
            return points.size() == Rubric.PARTS.size();
        }

        /** Which of {@code keys} the row means. Excel drops leading zeros, and may keep the apostrophe before a formula. */
        public Optional<String> keyAmong(Set<String> keys) {
            List<String> meant = keys.contains(student)
                    ? List.of(student)
                    : keys.stream()
                            .filter(key -> plain(key).equals(plain(student)))
                            .toList();
            return meant.size() == 1 ? Optional.of(meant.get(0)) : Optional.empty();
        }

        private static String plain(String key) {
            return Normalizer.normalize(key, Normalizer.Form.NFC).replaceAll("^0+|['\\s\\p{Z}]", "");
        }
    }

    /** The sheet that {@code ./lab class hunt} writes first. */
    public Path first() {
        return folder.resolve("marks.csv");
    }

    /** The first of {@code marks.csv}, {@code marks-2.csv} and so on that does not exist. People's sheets are never rewritten. */
    public Path unused() {
        Path file = first();
        for (int number = 2; Files.exists(file); number++) {
            file = folder.resolve("marks-" + number + ".csv");
        }
        return file;
    }

    /** All files that people have put into the folder, and the {@link #first} sheet. Usual names come first. */
    public List<Path> files() {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        // the folder itself may be a link to a shared drive
        return FileAccess.list(folder).stream()
                .flatMap(entry -> FileAccess.filesIn(entry).stream())
                .filter(this::isEntered)
                .sorted(Comparator.comparing(file -> !isNamed(file, USUAL_NAME)))
                .toList();
    }

    private boolean isEntered(Path file) {
        if (isNamed(file, SYSTEM_FILE)) {
            return false;
        }
        String top = folder.relativize(file).getName(0).toString();
        return switch (top) {
            case ALL_KEYS -> false;
            case "keys" -> !isNamed(file, KEY);
            case "first", "spare", "replaced" -> isNamed(file, SPREADSHEET);
            default -> !SYSTEM_FILE.matcher(top).matches();
        };
    }

    private static boolean isNamed(Path file, Pattern name) {
        return name.matcher(file.getFileName().toString()).matches();
    }

    /**
     * The marks of those {@code students} who have any.
     *
     * @param notes receives a line for all that was entered and does not count
     * @throws IllegalArgumentException if a column is missing, a cell has no valid mark, or two rows disagree
     */
    public Map<String, Marks> byStudent(Set<String> students, Consumer<String> notes) {
        Map<String, Marks> byStudent = new HashMap<>();
        for (Marks marks : read(notes)) {
            Optional<String> key = marks.keyAmong(students);
            if (!marks.areComplete() && !marks.remark().isEmpty()) {
                notes.accept(marks.place() + ": marks are missing beside the remark \"" + marks.remark() + "\"");
            }
            if (marks.points().isEmpty()) {
                continue;
            }
            if (key.isPresent()) {
                byStudent.merge(key.get(), marks, (first, second) -> united(first, second, notes));
            } else {
                notes.accept(marks.place() + ": these marks do not count, because there is no student \""
                        + marks.student() + "\"" + Names.suggestion(marks.student(), students.stream()));
            }
        }
        return byStudent;
    }

    /** Like {@link #byStudent}, for the commands that a mistake in a sheet must not stop; empty if there is one. */
    public Optional<Map<String, Marks>> ifReadable(Set<String> students) {
        try {
            return Optional.of(byStudent(students, note -> {}));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // ./lab class table names the mistake
        }
    }

    private static Marks united(Marks first, Marks second, Consumer<String> notes) {
        if (first.points().equals(second.points())) {
            String remark = first.remark().contains(second.remark())
                    ? first.remark()
                    : (first.remark() + " " + second.remark()).strip();
            return new Marks(first.place(), first.student(), first.points(), remark, first.hasUsualName());
        }
        String conflict = first.place() + " and " + second.place() + " have different marks for " + first.student();
        if (first.hasUsualName() == second.hasUsualName()) {
            throw new IllegalArgumentException(conflict + "; keep one of them");
        }
        notes.accept(conflict + ", whose grade is therefore open; keep one of them");
        return new Marks(first.place(), first.student(), Map.of(), "", first.hasUsualName());
    }

    private List<Marks> read(Consumer<String> notes) {
        List<Marks> all = new ArrayList<>();
        for (Path file : files()) {
            if (!file.getParent().equals(folder) || !isNamed(file, READABLE)) {
                notes.accept(file + " is not read; if it has marks, save it as CSV or xlsx directly in " + folder);
                continue;
            }
            try {
                all.addAll(read(file, notes));
            } catch (IllegalArgumentException e) {
                if (isNamed(file, USUAL_NAME)) {
                    throw e;
                }
                notes.accept("nothing in " + file.getFileName() + " counts: " + e.getMessage());
            }
        }
        return all;
    }

    private static List<Marks> read(Path file, Consumer<String> notes) {
        List<Sheet> tabs = new ArrayList<>(Sheet.in(
                file,
                Map.of(),
                hidden -> notes.accept(file + ": the tab " + hidden + " is not read, because it is hidden")));
        tabs.removeIf(tab -> tab.rows().isEmpty());
        String needed = "each of the columns student, " + String.join(", ", Rubric.PARTS) + " once";
        if (!tabs.isEmpty() && tabs.stream().allMatch(tab -> header(tab).isEmpty())) {
            throw new IllegalArgumentException(file + " must have " + needed + "; restore their titles");
        }
        List<Marks> all = new ArrayList<>();
        for (Sheet tab : tabs) {
            String place = tabs.size() == 1 ? file.toString() : file + ", tab " + tab.name();
            if (header(tab).isPresent()) {
                all.addAll(read(tab, place, isNamed(file, USUAL_NAME), notes));
            } else {
                notes.accept(file + ": the tab " + tab.name() + " is not read, because it does not have " + needed);
            }
        }
        return all;
    }

    private static List<Marks> read(Sheet tab, String place, boolean hasUsualName, Consumer<String> notes) {
        Sheet.Row header = header(tab).orElseThrow();
        List<String> titles = titles(header);
        List<Marks> all = new ArrayList<>();
        Set<String> otherColumns = new LinkedHashSet<>();
        for (Sheet.Row row : tab.rows()) {
            if (row.number() < header.number()) {
                // a heading is usual there, but sorting can also move marks above the titles
                if (Rubric.PARTS.stream()
                        .anyMatch(part -> !row.cell(titles.indexOf(part)).isEmpty())) {
                    notes.accept(place + ":" + row.number() + ": this row is not read, because it is above the titles");
                }
            } else if (!row.cells().equals(header.cells())) {
                all.add(marks(place + ":" + row.number(), titles, row, hasUsualName));
                otherColumns.addAll(otherColumns(header, row));
            }
        }
        if (!otherColumns.isEmpty()) {
            notes.accept(place + ": these columns are not read: " + String.join(", ", otherColumns));
        }
        return all;
    }

    /** The columns without a meaning in which {@code row} has something. */
    private static List<String> otherColumns(Sheet.Row header, Sheet.Row row) {
        List<String> columns = new ArrayList<>();
        for (int i = 0; i < row.cells().size(); i++) {
            if (!row.cell(i).isEmpty() && !TITLES.contains(Ascii.toLowerCase(header.cell(i)))) {
                columns.add(header.cell(i).isEmpty() ? "number " + (i + 1) : header.cell(i));
            }
        }
        return columns;
    }

    private static Optional<Sheet.Row> header(Sheet sheet) {
        return sheet.rows().stream()
                .filter(row -> Stream.concat(Stream.of(STUDENT), Rubric.PARTS.stream())
                        .allMatch(title -> Collections.frequency(titles(row), title) == 1))
                .findFirst();
    }

    private static List<String> titles(Sheet.Row header) {
        return Lists.transform(header.cells(), Ascii::toLowerCase);
    }

    private static Marks marks(String place, List<String> titles, Sheet.Row row, boolean hasUsualName) {
        if (row.cells().size() > titles.size() && row.cell(titles.size() - 1).matches("\\d+")) {
            throw new IllegalArgumentException(
                    place + ": the row has more cells than titles; write 1.5 instead of 1,5");
        }
        Map<String, Double> points = new LinkedHashMap<>();
        for (String part : Rubric.PARTS) {
            String cell = Normalizer.normalize(row.cell(titles.indexOf(part)), Normalizer.Form.NFKC)
                    .replace(',', '.');
            if (cell.matches("\\d*\\.?\\d+") && Double.parseDouble(cell) <= Rubric.POINTS_PER_PART) {
                points.put(part, Double.valueOf(cell));
            } else if (!cell.isEmpty()) {
                throw new IllegalArgumentException(place + ": " + part + " is \"" + Ascii.truncate(cell, 20, "…")
                        + "\"; enter a number from 0 to " + Rubric.POINTS_PER_PART + ", or leave the cell empty");
            }
        }
        String remark = titles.contains(REMARK) ? row.cell(titles.indexOf(REMARK)) : "";
        return new Marks(place, row.cell(titles.indexOf(STUDENT)), points, remark, hasUsualName);
    }

    /** The cells of a new sheet, with a row for each student whom no sheet has; empty if nobody is missing. */
    public Optional<List<List<String>>> forMissing(Map<String, String> namesByKey) {
        Map<String, String> missing = new LinkedHashMap<>(namesByKey);
        read(note -> {}).forEach(marks -> marks.keyAmong(namesByKey.keySet()).ifPresent(missing::remove));

        List<List<String>> rows = new ArrayList<>(List.of(TITLES));
        missing.forEach((key, name) -> rows.add(Lists.transform(
                TITLES, title -> Map.of(STUDENT, key, NAME, name).getOrDefault(title, ""))));
        return missing.isEmpty() ? Optional.empty() : Optional.of(rows);
    }
}
