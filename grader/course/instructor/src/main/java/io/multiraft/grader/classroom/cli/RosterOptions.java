// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.AssignmentFacts;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.download.DownloadContents;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.RosterReader;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.text.Quantity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Who is in the class, and which student each file belongs to. The results folder remembers these options. */
final class RosterOptions extends CommandOutput {
    private static final String ALL_SECTIONS = "name the rosters of all sections, each with --roster";

    @Option(names = "--roster", paramLabel = "FILE")
    private List<Path> files = List.of();

    @Option(names = "--same-class")
    private boolean isSameClass;

    @Option(names = "--roster-column", paramLabel = "KIND=TITLE")
    private List<String> columns = List.of();

    @Option(names = "--teams", paramLabel = "COLUMN")
    private String teams;

    @Option(names = "--assign", paramLabel = "FILE=WHO")
    private List<String> assignments = List.of();

    /** Whether the command line has one of these options. */
    boolean isUsed() {
        return !files.isEmpty() || teams != null || !columns.isEmpty() || !assignments.isEmpty();
    }

    List<Path> files() {
        return files;
    }

    /**
     * The roster of this grading, which is not stored yet.
     *
     * @throws IllegalArgumentException if it seems to be that of another class, or if its teams are not clear
     */
    Optional<Roster> roster(Semester semester, String lab) {
        Optional<Roster> roster = files.stream()
                .map(file -> read(file, semester, lab))
                .reduce(RosterOptions::joined)
                .map(all -> semester.recognised(all, lab))
                .or(() -> semester.rosterOf(lab));
        if ((roster.isEmpty() && (teams != null || !assignments.isEmpty()))
                || (files.isEmpty() && !columns.isEmpty())) {
            throw new IllegalArgumentException("--teams, --assign and --roster-column need --roster");
        }
        roster = roster.map(each -> teams == null ? keepingTeams(each, semester, lab) : each.withTeams(teams));
        roster.ifPresent(each -> {
            requireSameClass(semester, each);
            requireClearTeams(semester, each);
            printLine(describe(each));
            Set<String> listed = today(semester, lab, each).byKey().keySet();
            semester.roster().ifPresent(old -> reportRemoved(semester, old.without(listed)));
        });
        return roster;
    }

    private static Roster joined(Roster first, Roster second) {
        Map<String, Student> known = first.byKey();
        for (Student student : second.students()) {
            if (!known.getOrDefault(student.key(), student).names().equals(student.names())) {
                throw new IllegalArgumentException("the rosters give the id of " + known.get(student.key())
                        + " also to " + student + "; correct one of them");
            }
        }
        return first.withSection(second);
    }

    /** A student who repeats the course would keep last year's attempts and marks, and all would get last year's rules. */
    private void requireSameClass(Semester semester, Roster given) {
        Set<String> known = semester.allRosters()
                .flatMap(old -> old.byKey().keySet().stream())
                .collect(Collectors.toSet());
        int newcomers = given.without(known).students().size();
        int others = given.students().size() - newcomers;
        boolean isAnother = newcomers > others || (newcomers == others && others < known.size());
        if (!known.isEmpty() && isAnother && !isSameClass) {
            throw new IllegalArgumentException("the roster has " + Quantity.of(newcomers, "new student") + " among "
                    + given.students().size()
                    + ", so nothing was graded; if it is another section, " + ALL_SECTIONS + "; "
                    + DownloadImport.NEW_CLASS
                    + "; if it replaces the list of this class, add --same-class");
        }
    }

    /** A column such as "Group" may also list tutorials, whose members must not share a grade. The folder keeps the answer. */
    private void requireClearTeams(Semester semester, Roster roster) {
        String title = roster.teamColumn();
        boolean isClear = teams != null
                || title.matches("(?i)|.*(team|小组|队).*")
                || roster.teams().values().stream().allMatch(members -> members.size() == 1)
                || semester.allRosters()
                        .anyMatch(old -> old.teamColumn().equals(title)
                                && old.teams().values().stream().anyMatch(members -> members.size() > 1));
        if (!isClear) {
            throw new IllegalArgumentException(
                    "the roster's column " + title + " may list teams or tutorials; add --teams \"" + title
                            + "\" if its groups hand in together, or --teams none if students work alone");
        }
    }

    private void reportRemoved(Semester semester, Roster removed) {
        removed.students().forEach(student -> printLine("  no longer in the roster: " + student));
        List<String> graded = removed.students().stream()
                .filter(student -> semester.labs().values().stream()
                        .anyMatch(lab -> lab.submissions().contains(student.key())))
                .map(Student::toString)
                .toList();
        if (!graded.isEmpty()) {
            printNotice("gradebooks now leave out " + String.join("; ", graded)
                    + ", whose grades stay in the table; if they are in another section, " + ALL_SECTIONS);
        }
    }

    private Roster read(Path file, Semester semester, String lab) {
        Map<String, String> named =
                new TreeMap<>(semester.rosterOf(lab).map(Roster::namedColumns).orElse(Map.of()));
        List<String> titles = new ArrayList<>();
        for (String column : columns) {
            int separator = column.indexOf('=');
            titles.add(column.substring(separator + 1).strip());
            named.put(titles.getLast(), column.substring(0, Math.max(0, separator)));
        }
        Roster roster = RosterReader.read(file, named, this::printLine);
        titles.removeAll(roster.header());
        if (!titles.isEmpty()) {
            throw new IllegalArgumentException("--roster-column: " + file + " has no column " + titles.get(0)
                    + "; choose one of: " + String.join(", ", roster.header()));
        }
        return roster;
    }

    /** A lab keeps its teams if a new list has none, or if its teams are those of a later lab. */
    private Roster keepingTeams(Roster roster, Semester semester, String lab) {
        if (!semester.labs().containsKey(lab) || semester.roster().isEmpty()) {
            return roster;
        }
        Roster kept = roster.withTeamsOf(semester.rosterOf(lab).orElseThrow());
        boolean areOfLaterLab = semester.lab(lab).roster().isPresent()
                && laterLabs(semester, lab)
                        .anyMatch(later -> later.roster().teamsByKey().equals(roster.teamsByKey()));
        if (kept.teamsByKey().equals(roster.teamsByKey())
                || !(roster.teamColumn().isEmpty() || areOfLaterLab)) {
            return roster;
        }
        printLine(lab + " keeps its teams; to replace them by those of this roster, add --teams "
                + (roster.teamColumn().isEmpty() ? "none" : '"' + roster.teamColumn() + '"'));
        return kept;
    }

    private static Stream<AssignmentFacts> laterLabs(Semester semester, String lab) {
        return semester.labs().values().stream()
                .filter(other -> semester.isBefore(lab, other.name()))
                .map(GradedAssignment::facts)
                .filter(AssignmentFacts::ownsRoster);
    }

    /** The list of an earlier lab can add students to the class, but it takes nobody out and brings nobody back. */
    private Roster today(Semester semester, String lab, Roster roster) {
        if (semester.roster().isEmpty()
                || ((!files.isEmpty() || teams != null)
                        && laterLabs(semester, lab).findAny().isEmpty())) {
            return files.isEmpty() ? semester.roster().orElseThrow().withTeamsOf(roster) : roster;
        }
        Set<String> known = semester.rosterOf(lab).orElseThrow().byKey().keySet();
        return semester.roster().get().including(roster.without(known));
    }

    /** {@code semester}, in which {@code lab} has {@code roster}. */
    Semester apply(Semester semester, GradedAssignment lab, Roster roster) {
        Roster today = today(semester, lab.name(), roster);
        Set<String> uploaders = lab.facts().attempts().stream()
                .flatMap(attempt -> attempt.origin().owners().stream())
                .collect(Collectors.toSet());
        Roster own =
                roster.withFormerMembers(lab.roster().orElse(roster), uploaders).including(today);
        AssignmentFacts facts =
                lab.facts().with(own, !files.isEmpty() || lab.facts().ownsRoster());
        return new Semester(Optional.of(today), semester.labs(), semester.order(), semester.repositories())
                .with(lab.with(facts));
    }

    private static String describe(Roster roster) {
        int teams = roster.teams().size();
        return "roster: " + Quantity.of(roster.students().size(), "student")
                + (teams == 0
                        ? ""
                        : " and " + Quantity.of(teams, "team") + " from the column " + roster.teamColumn()
                                + " (if they do not hand in together, add --teams none)");
    }

    /** The owners that {@code --assign} names, by file. */
    Map<String, String> assigned(StudentIndex index) {
        Map<String, String> assigned = new TreeMap<>();
        for (String assignment : assignments) {
            int separator = assignment.lastIndexOf('=');
            if (separator < 1) {
                throw new IllegalArgumentException("--assign must have the form FILE=WHO, for example final.zip=1001");
            }
            String who = assignment.substring(separator + 1);
            if (!who.equals(DownloadContents.NOBODY) && index.named(who).isEmpty()) {
                throw new IllegalArgumentException(
                        "--assign: " + who + " is not in the roster" + index.suggestion(who));
            }
            assigned.put(assignment.substring(0, separator).replace('\\', '/').replaceFirst("/$", ""), who);
        }
        return assigned;
    }
}
