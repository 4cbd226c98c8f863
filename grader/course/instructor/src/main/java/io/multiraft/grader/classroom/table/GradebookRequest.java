// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.sim.UntrustedText;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What an instructor wants to return: this lab, into this column, out of so many points. Each part may be null. It is
 * then taken from the rosters, if they allow exactly one reading.
 *
 * @param export a list from the platform, in place of the stored rosters
 * @param isNamed whether the instructor has named a row, so that its grade may replace a foreign one on the platform
 */
public record GradebookRequest(String lab, String column, Double outOf, Roster export, Predicate<Row> isNamed) {
    public GradebookRequest {
        if (outOf != null && !(outOf > 0 && Double.isFinite(outOf))) {
            throw new IllegalArgumentException("--out-of must be a positive number");
        }
    }

    /** The labs to return. A worksheet of Moodle, a column and a maximum each belong to one lab. */
    List<String> labs(GradeTable table) {
        Semester semester = table.semester();
        Roster newest = Optional.ofNullable(export)
                .or(semester::roster)
                .orElseThrow(() -> new IllegalArgumentException(
                        "a gradebook needs a roster; grade the download of this assignment again with --roster FILE"));
        List<String> all = table.labs();
        if (lab != null) {
            return List.of(table.column(lab));
        } else if (!isExplicit() && newest.worksheet().isEmpty()) {
            return table.columns();
        } else if (all.size() == 1) {
            return all;
        }
        List<String> owners = all.stream()
                .filter(each -> newest.equals(semester.lab(each).facts().roster()))
                .toList();
        if (isExplicit() || export != null || owners.size() != 1) {
            throw new IllegalArgumentException(
                    "this gradebook holds one lab; choose it with --lab " + String.join(" or --lab ", all));
        }
        return owners;
    }

    boolean isExplicit() {
        return lab != null || column != null || outOf != null;
    }

    /** The list in whose form the grades are returned: that of the lab, unless only today's has a column for it. */
    Roster roster(Semester semester, List<String> labs) {
        boolean isHunt = Semester.isHunt(labs.get(0));
        if (isHunt
                && export == null
                && semester.roster().orElseThrow().worksheet().isPresent()) {
            throw new IllegalArgumentException("Moodle needs an assignment of its own for " + lab
                    + "; download its worksheet, and add --roster FILE");
        } else if (labs.size() > 1 || isHunt) {
            return export == null ? semester.roster().orElseThrow() : export;
        }
        GradedAssignment record = semester.lab(labs.get(0));
        Roster roster = export == null ? semester.rosterOf(record.name()).orElseThrow() : export;
        if (roster.worksheet().isPresent()) {
            if (!record.fitsWorksheet(roster)
                    .orElse(export != null || record.facts().ownsRoster())) {
                throw new IllegalArgumentException(
                        "Moodle has a worksheet for each assignment, and the roster is not that of " + record.name()
                                + "; download the right one, and add --roster FILE");
            }
        } else if (export == null && existing(semester, record.name(), roster).isEmpty()) {
            return semester.roster()
                    .filter(today -> today.worksheet().isEmpty()
                            && existing(semester, record.name(), today).isPresent())
                    .orElse(roster);
        }
        return roster;
    }

    private Optional<GradeColumn> existing(Semester semester, String each, Roster roster) {
        return column == null ? usualColumn(semester, each, roster) : GradeColumn.named(column, roster);
    }

    /** The column that the last gradebook has filled, with its maximum unless the roster has one; or else that with the name of {@code lab}. */
    static Optional<GradeColumn> usualColumn(Semester semester, String lab, Roster roster) {
        return WrittenColumn.read(semester, lab)
                .flatMap(last -> GradeColumn.named(last.title(), roster)
                        .map(found -> found.max() == 0 ? new GradeColumn(found.title(), last.max(), true) : found))
                .or(() -> GradeColumn.ofLab(lab, roster));
    }

    /** The column of the lab {@code each}. No column of the platform is overwritten on a guess. */
    GradeColumn columnOf(Semester semester, String each, Roster roster, Notes notes) {
        Optional<GradeColumn> existing = existing(semester, each, roster);
        List<String> graded = roster.worksheet()
                .map(worksheet -> List.of(roster.header().get(worksheet.grade())))
                .orElseGet(() ->
                        roster.header().stream().filter(roster::hasGradesIn).toList());
        String choices = "; name it with --column: " + UntrustedText.printable(String.join(", ", graded));
        if (existing.isPresent()) {
            return checked(existing.get(), roster, graded);
        } else if (roster.worksheet().isPresent()) {
            throw new IllegalArgumentException(
                    "Moodle reads grades only from the column " + graded.get(0) + "; leave --column out");
        } else if (!graded.isEmpty() && isExplicit() && (column == null || outOf == null)) {
            throw new IllegalArgumentException("it is not clear which column is that of " + each + choices
                    + "; for a new one, give both --column and --out-of");
        } else if (!graded.isEmpty() && column == null) {
            notes.toDecide("no column is certainly that of " + each + "; to fill one, add --lab " + each
                    + choices.replace("; name", " and name"));
        }
        if (column == null && graded.isEmpty()) {
            for (String score : GradeColumn.scoreTitles(roster)) {
                notes.toDecide(each + " is in a new column, and the roster's column " + score
                        + " is not filled; if the platform reads that one, add --lab " + each + " --column \"" + score
                        + "\"");
            }
        }
        String title = Objects.requireNonNullElse(column, each);
        boolean needsSuffix =
                roster.header().contains(Gradebook.END_OF_BRIGHTSPACE) && !title.endsWith(" Points Grade");
        return new GradeColumn(
                needsSuffix ? title + " Points Grade" : title, Objects.requireNonNullElse(outOf, 0.0), false);
    }

    private GradeColumn checked(GradeColumn found, Roster roster, List<String> graded) {
        int index = roster.header().indexOf(found.title());
        boolean lacksMaximum =
                GradeColumn.numberIn(GradeColumn.writtenMax(index, roster)).isEmpty();
        boolean isOfAssignment =
                !roster.identifyingColumns().contains(index) && (graded.isEmpty() || graded.contains(found.title()));
        if (column != null && !isOfAssignment) {
            throw new IllegalArgumentException(
                    "--column: " + found.title() + " is not the column of an assignment; choose another one");
        } else if (outOf == null && found.max() == 0 && graded.contains(found.title()) && lacksMaximum) {
            throw new IllegalArgumentException("the roster has no maximum for the column " + found.title()
                    + "; if the assignment uses points, add --out-of POINTS");
        }
        return outOf == null ? found : new GradeColumn(found.title(), outOf, true);
    }
}
