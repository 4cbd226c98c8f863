// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.multiraft.grader.files.FileAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The marks of the bug hunts for one assignment. Several assistants can each have a copy of the sheet, so all files
 * {@code marks*.csv} and {@code marks*.xlsx} in {@code folder} count.
 */
public record MarkSheets(Path folder) {
    /** The parts of the rubric, which are also the titles of their columns. */
    public static final List<String> PARTS = List.of("finds", "explains", "repairs");

    public static final int POINTS_PER_PART = 2;

    /** Added to the name of an assignment, this is the name of its hunt in tables and rules. */
    public static final String SUFFIX = "-hunt";

    private static final String STUDENT = "student";
    private static final String REMARK = "remark";

    /**
     * A row of a sheet.
     *
     * @param place file and line
     * @param points by part, without those whose cells are empty
     */
    public record Marks(String place, String student, Map<String, Double> points, String remark) {
        /** Which of {@code keys} the row means. Excel drops leading zeros, and may keep the apostrophe before a formula. */
        public Optional<String> keyAmong(Set<String> keys) {
            List<String> meant = keys.contains(student)
                    ? List.of(student)
                    : keys.stream()
                            .filter(key -> plain(key).equals(plain(student)))
                            .toList();
            return meant.stream().filter(any -> meant.size() == 1).findFirst();
        }

        private static String plain(String key) {
            return Normalizer.normalize(key, Normalizer.Form.NFC).replaceAll("^0+|['\\s\\p{Z}]", "");
        }
    }

    /** The sheet that {@code ./lab class hunt} writes. */
    public Path first() {
        return folder.resolve("marks.csv");
    }

    public List<Path> files() {
        return Stream.of(folder)
                .filter(Files::isDirectory)
                .flatMap(each -> FileAccess.list(each).stream())
                .filter(file -> file.getFileName().toString().matches("(?i)marks.*\\.(csv|xlsx)"))
                .toList();
    }

    /**
     * The rows of all sheets.
     *
     * @throws IllegalArgumentException if a column is missing, or if a cell has no valid mark
     */
    public List<Marks> read() {
        List<Marks> all = new ArrayList<>();
        for (Path file : files()) {
            for (Sheet sheet : Sheet.in(file, Map.of())) {
                if (!sheet.rows().isEmpty()) {
                    Sheet.Row header = header(file, sheet);
                    sheet.rows().stream()
                            .filter(row -> row.number() > header.number()
                                    && !row.cells().equals(header.cells()))
                            .forEach(row -> all.add(marks(file + ":" + row.number(), titles(header), row)));
                }
            }
        }
        return all;
    }

    private static Sheet.Row header(Path file, Sheet sheet) {
        return sheet.rows().stream()
                .filter(row -> Stream.concat(Stream.of(STUDENT), PARTS.stream())
                        .allMatch(title -> Collections.frequency(titles(row), title) == 1))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(file + " must have each of the columns student, "
                        + String.join(", ", PARTS) + " once; restore their titles"));
    }

    private static List<String> titles(Sheet.Row header) {
        return Lists.transform(header.cells(), Ascii::toLowerCase);
    }

    private static Marks marks(String place, List<String> titles, Sheet.Row row) {
        if (row.cells().size() > titles.size() && row.cell(titles.size() - 1).matches("\\d+")) {
            throw new IllegalArgumentException(
                    place + ": the row has more cells than titles; write 1.5 instead of 1,5");
        }
        Map<String, Double> points = new LinkedHashMap<>();
        for (String part : PARTS) {
            String cell = Normalizer.normalize(row.cell(titles.indexOf(part)), Normalizer.Form.NFKC)
                    .replace(',', '.');
            if (cell.matches("\\d*\\.?\\d+") && Double.parseDouble(cell) <= POINTS_PER_PART) {
                points.put(part, Double.valueOf(cell));
            } else if (!cell.isEmpty()) {
                throw new IllegalArgumentException(place + ": " + part + " is \"" + Ascii.truncate(cell, 20, "…")
                        + "\"; enter a number from 0 to " + POINTS_PER_PART + ", or leave the cell empty");
            }
        }
        return new Marks(
                place,
                row.cell(titles.indexOf(STUDENT)),
                points,
                titles.contains(REMARK) ? row.cell(titles.indexOf(REMARK)) : "");
    }

    /** The cells of the {@link #first} sheet, with a row for each student whom no sheet has; empty if nobody is missing. */
    public Optional<List<List<String>>> completed(Map<String, String> namesByKey) {
        Map<String, String> missing = new LinkedHashMap<>(namesByKey);
        read().forEach(marks -> marks.keyAmong(namesByKey.keySet()).ifPresent(missing::remove));
        List<String> usual = Lists.newArrayList(Iterables.concat(List.of(STUDENT, "name"), PARTS, List.of(REMARK)));
        Sheet sheet = first().toFile().length() > 0
                ? Sheet.in(first(), Map.of()).get(0)
                : new Sheet("", List.of(new Sheet.Row(1, usual)));
        List<String> titles = titles(header(first(), sheet));
        List<List<String>> rows = new ArrayList<>(Lists.transform(sheet.rows(), Sheet.Row::cells));
        missing.forEach((key, name) -> rows.add(Lists.transform(
                titles, title -> Map.of(STUDENT, key, "name", name).getOrDefault(title, ""))));
        return missing.isEmpty() ? Optional.empty() : Optional.of(rows);
    }
}
