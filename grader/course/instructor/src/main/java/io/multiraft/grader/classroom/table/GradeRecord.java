// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.JsonFiles;
import io.multiraft.grader.classroom.download.Origin;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The grades that commands have written to files, and that students may therefore have seen. No computed grade depends on it,
 * except through the free days of a held one, and through the late commits that the instructor has accepted.
 *
 * @param fileName the file of this record in the folder of each assignment
 */
public record GradeRecord(String fileName) {
    /** The record of the grades that follow from {@code class.toml}. */
    public static final GradeRecord USUAL = new GradeRecord("grades.json");

    /** The grades of one assignment, by the key of the row. */
    record Entries(SortedMap<String, ReturnedGrade> grades) {
        /** Sets the {@code computed} grade of the row {@code key} beside its entry. {@code rows} are the keys of all rows. */
        Standing beside(String key, Standing computed, Set<String> rows) {
            Attempt attempt =
                    computed.choice() == null ? null : computed.choice().attempt();
            ReturnedGrade returned =
                    attempt == null || grades.containsKey(key) ? grades.get(key) : ofSameFile(attempt, rows);
            boolean isNewWork = attempt == null
                    || grades.values().stream()
                            .noneMatch(old ->
                                    old.attempt() != null && old.attempt().isSameAs(attempt));
            return computed.beside(returned, isNewWork && computed.isNewWork());
        }

        /** Whether the returned grade of the row {@code key} is that of the code of {@code attempt}, and that code has earned it. */
        boolean hasCode(String key, Attempt attempt) {
            ReturnedGrade entry = grades.get(key);
            return entry != null
                    && entry.points() > 0
                    && attempt.code() != null
                    && attempt.code().equals(entry.code());
        }

        /** A roster gives other names to the submissions before it, so these are found by their files. Null if there is none. */
        private ReturnedGrade ofSameFile(Attempt attempt, Set<String> rows) {
            return Maps.filterKeys(grades, name -> !rows.contains(name)).values().stream()
                    .filter(old ->
                            old.attempt() != null && old.attempt().origin().ownership() == Origin.Ownership.NAME)
                    .filter(old -> old.attempt().file().equals(attempt.file()))
                    .findFirst()
                    .orElse(null);
        }
    }

    /** Other rules give other grades, so each file of rules has a record of its own. */
    public static GradeRecord forRules(String name) {
        return new GradeRecord("grades-" + checksum(name) + ".json");
    }

    static String checksum(String text) {
        return Hashing.crc32().hashString(text, StandardCharsets.UTF_8).toString();
    }

    private Path fileOf(GradedAssignment lab) {
        return lab.store().recordFolder().resolve(fileName);
    }

    /** Whether it has any grades of {@code lab}. */
    public boolean has(GradedAssignment lab) {
        return Files.exists(fileOf(lab));
    }

    Entries read(GradedAssignment lab) {
        return JsonFiles.read(fileOf(lab), Entries.class).orElseGet(() -> new Entries(new TreeMap<>()));
    }

    /** Records the {@code selected} grades of {@code lab}, as {@code table} shows them. An open grade leaves its entry alone. */
    public void add(GradeTable table, String lab, Predicate<Row> selected) {
        Predicate<Row> isShown =
                row -> !row.standing(lab).isHeld() && !row.grade(lab).isOpen();
        write(table, lab, selected.and(isShown), Standing::entry);
    }

    /** Replaces the entries of these rows by their proposed grades. Where that grade is open, the row has no entry any more. */
    public void accept(GradeTable table, String lab, Predicate<Row> selected) {
        write(
                table,
                lab,
                selected,
                standing -> standing.proposal().orElseThrow().entry());
    }

    private void write(
            GradeTable table, String lab, Predicate<Row> selected, Function<Standing, ReturnedGrade> entryOf) {
        GradedAssignment assignment = table.semester().lab(lab);
        SortedMap<String, ReturnedGrade> grades = read(assignment).grades();
        List<Row> rows = table.rows().stream().filter(selected).toList();
        Set<String> names = table.names();
        for (Row row : rows) {
            Standing standing = row.standing(lab);
            // a roster gives other names to the submissions before it
            grades.entrySet()
                    .removeIf(old ->
                            !names.contains(old.getKey()) && old.getValue().equals(standing.returned()));
            grades.compute(row.name(), (key, old) -> entryOf.apply(standing));
        }
        if (!rows.isEmpty()) {
            JsonFiles.write(fileOf(assignment), new Entries(grades));
        }
    }
}
