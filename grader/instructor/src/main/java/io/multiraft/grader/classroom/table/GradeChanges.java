// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.base.Predicates;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.JsonFiles;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Revision;
import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.sim.UntrustedText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * Tells whose grades a command has changed, from what to what, and why. Until a new grade has been reported, the old
 * one is kept in {@code lab1/unreported.json}, so that the command that finishes an interrupted grading can name it.
 */
public final class GradeChanges {
    /**
     * A grade and what it rests on. A part that does not exist is empty or null.
     *
     * @param file the attempt that counts
     * @param attempts the code of all attempts
     */
    record Basis(
            String grade,
            String file,
            String code,
            List<String> attempts,
            String team,
            Revision revision,
            List<String> remarks) {
        static Basis of(Row row, String lab) {
            LabGrade grade = row.grades().get(lab);
            Choice choice = row.choices().get(lab);
            if (choice == null) {
                return new Basis(grade.text(), "", "", List.of(), null, null, grade.remarks());
            }
            return new Basis(
                    grade.text(),
                    choice.arrival().file(),
                    Objects.toString(choice.attempt().code(), ""),
                    choice.attempts().stream()
                            .map(attempt -> Objects.toString(attempt.code(), ""))
                            .toList(),
                    choice.arrival().team(),
                    choice.attempt().graded().orElse(null),
                    grade.remarks());
        }
    }

    /**
     * The earlier grades of one lab, by the key of the row.
     *
     * @param reportedAsOpen the rows whose grade has been reported as open, so that only the new grade is left to report
     */
    record Unreported(SortedMap<String, Basis> grades, SortedSet<String> reportedAsOpen) {
        Unreported {
            reportedAsOpen = Objects.requireNonNullElseGet(reportedAsOpen, TreeSet::new); // not stored before 2.0.0
        }
    }

    private final ResultFolder folder;
    private final Map<String, Unreported> earlier = new TreeMap<>();

    /** Begins with the grades {@code before} a command. */
    public GradeChanges(ResultFolder folder, GradeTable before) {
        this.folder = folder;
        for (String lab : before.labs()) {
            SortedMap<String, Basis> grades = new TreeMap<>();
            before.rows().stream()
                    .filter(row -> !row.grades().get(lab).isOpen())
                    .forEach(row -> grades.put(row.name(), Basis.of(row, lab)));
            Optional<Unreported> stored = JsonFiles.read(file(lab), Unreported.class);
            stored.ifPresent(old -> grades.putAll(old.grades()));
            earlier.put(
                    lab,
                    new Unreported(
                            grades, stored.map(Unreported::reportedAsOpen).orElseGet(TreeSet::new)));
        }
    }

    /**
     * Stores the earlier grades that have changed by {@code now} or still may, in case the command does not end. A
     * missing result can also change the student's other labs, through the free days.
     */
    public void remember(GradeTable now) {
        store(
                now,
                (row, lab) -> !earlier.get(lab)
                                .grades()
                                .get(row.name())
                                .grade()
                                .equals(row.grades().get(lab).text())
                        || row.grades().entrySet().stream()
                                .anyMatch(grade -> now.semester().isBefore(grade.getKey(), lab)
                                        && grade.getValue().isOpen()));
    }

    /** Forgets the earlier grades, except where the new one is not known yet. */
    public void markAsReported(GradeTable now) {
        earlier.forEach((lab, old) -> now.rows().stream()
                .filter(row -> row.grades().get(lab).isOpen())
                .forEach(row -> old.reportedAsOpen().add(row.name())));
        store(now, (row, lab) -> row.grades().get(lab).isOpen());
    }

    private void store(GradeTable now, BiPredicate<Row, String> isKept) {
        earlier.forEach((lab, old) -> {
            SortedMap<String, Basis> grades = old.grades();
            SortedMap<String, Basis> kept = new TreeMap<>();
            now.rows().stream()
                    .filter(row -> grades.containsKey(row.name()) && isKept.test(row, lab))
                    .forEach(row -> kept.put(row.name(), grades.get(row.name())));
            if (kept.isEmpty()) {
                FileAccess.runUnchecked(() -> Files.deleteIfExists(file(lab)));
            } else {
                SortedSet<String> reported = Sets.filter(old.reportedAsOpen(), Predicates.in(kept.keySet()));
                JsonFiles.write(file(lab), new Unreported(kept, reported));
            }
        });
    }

    private Path file(String lab) {
        return folder.root().resolve(lab).resolve("unreported.json");
    }

    /** A line with {@code title}, and one for each grade that differs {@code now} from its last report; nothing if none does. */
    public List<String> lines(String title, GradeTable now) {
        List<String> lines = new ArrayList<>();
        Set<String> rows = now.rows().stream().map(Row::name).collect(Collectors.toSet());
        earlier.forEach((lab, unreported) -> {
            SortedMap<String, Basis> grades = unreported.grades();
            Map<String, Basis> byFile = new HashMap<>(); // a roster gives other names to the submissions before it
            Maps.filterKeys(grades, name -> !rows.contains(name)).values().stream()
                    .filter(old -> !old.file().isEmpty())
                    .forEach(old -> byFile.put(old.file(), old));
            for (Row row : now.rows()) {
                Basis basis = Basis.of(row, lab);
                Basis old = grades.getOrDefault(row.name(), byFile.get(basis.file()));
                boolean isStillOpen = row.grades().get(lab).isOpen()
                        && unreported.reportedAsOpen().contains(row.name());
                if (old != null && !old.grade().equals(basis.grade()) && !isStillOpen) {
                    lines.add(line(old, basis, row, lab));
                }
            }
        });
        if (!lines.isEmpty()) {
            lines.add(0, title + ": " + lines.size());
        }
        return lines;
    }

    /** The line about a grade that is {@code old} now, and would be that of {@code wanted}. */
    static String line(Row old, Row wanted, String lab) {
        return line(Basis.of(old, lab), Basis.of(wanted, lab), wanted, lab);
    }

    private static String line(Basis old, Basis now, Row row, String lab) {
        return UntrustedText.printable("  " + row.who() + ", " + lab + ": " + old.grade() + " -> "
                + (now.grade().isEmpty() ? "open" : now.grade()) + " (" + why(old, now) + ")");
    }

    private static String why(Basis old, Basis now) {
        List<String> reasons = new ArrayList<>();
        if (!Objects.equals(old.team(), now.team()) && !now.file().isEmpty()) {
            reasons.add(now.team() == null ? "no longer in the team " + old.team() : "in the team " + now.team());
        }
        if (!old.code().equals(now.code()) || old.file().isEmpty() != now.file().isEmpty()) {
            reasons.add(otherAttempt(old, now));
            if (old.grade().equals(now.grade())) {
                now.remarks().stream()
                        .filter(remark -> !old.remarks().contains(remark))
                        .forEach(reasons::add);
            }
        } else if (now.revision() != null && !now.revision().equals(old.revision())) {
            reasons.add(otherRevision(old.revision(), now.revision()));
        } else if (!old.remarks().equals(now.remarks())) {
            List<String> added = now.remarks().stream()
                    .filter(remark -> !old.remarks().contains(remark))
                    .toList();
            reasons.add(added.isEmpty() ? "before: " + String.join(", ", old.remarks()) : String.join(", ", added));
        }
        return reasons.isEmpty() ? "the same code was graded again" : String.join("; ", reasons);
    }

    private static String otherAttempt(Basis old, Basis now) {
        if (old.file().isEmpty()) {
            return now.file() + " was handed in";
        } else if (!now.attempts().contains(old.code())) {
            return old.file() + " no longer belongs to this student"
                    + (now.file().isEmpty() ? "" : ", and " + now.file() + " counts");
        }
        return now.file().equals(old.file())
                ? now.file() + " has other code"
                : now.file() + " counts instead of " + old.file();
    }

    private static String otherRevision(Revision old, Revision now) {
        if (now.why() != null
                && (old == null || !now.why().equals(old.why()) || !now.code().equals(old.code()))) {
            return "graded again: " + now.why();
        } else if (old == null) {
            return "the code is tested now";
        }
        return otherSettings(old.settings(), now.settings());
    }

    /** How the settings differ, without revealing a seed. */
    static String otherSettings(Settings old, Settings now) {
        List<String> differences = new ArrayList<>();
        if (old.seed() != now.seed()) {
            differences.add("another seed");
        }
        if (old.schedules() != now.schedules() || old.isolated() != now.isolated()) {
            differences.add("other options");
        }
        if (!old.grader().equals(now.grader())) {
            differences.add("other points, tests or version of the grader");
        }
        return differences.isEmpty() ? "the same settings" : String.join(" and ", differences);
    }
}
