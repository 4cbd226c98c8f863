// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.collect.Iterables;
import io.multiraft.grader.classroom.AssignmentFacts;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.download.DownloadContents;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.RosterReader;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.text.Quantity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Who is in the class, and which student each file belongs to. The results folder remembers these options. */
final class RosterOptions {
    @Option(names = "--roster", paramLabel = "FILE")
    private Path file;

    @Option(names = "--roster-column", paramLabel = "KIND=TITLE")
    private List<String> columns = List.of();

    @Option(names = "--teams", paramLabel = "COLUMN")
    private String teams;

    @Option(names = "--assign", paramLabel = "FILE=WHO")
    private List<String> assignments = List.of();

    /** Whether the command line has one of these options. */
    boolean isUsed() {
        return file != null || teams != null || !columns.isEmpty() || !assignments.isEmpty();
    }

    Optional<Path> file() {
        return Optional.ofNullable(file);
    }

    /** The roster of this grading, which is not stored yet. {@code out} receives what the instructor should check. */
    Optional<Roster> roster(Semester semester, String lab, Consumer<String> out) {
        Optional<Roster> roster = file == null ? semester.rosterOf(lab) : Optional.of(read(semester, lab, out));
        if ((roster.isEmpty() && (teams != null || !assignments.isEmpty())) || (file == null && !columns.isEmpty())) {
            throw new IllegalArgumentException("--teams, --assign and --roster-column need --roster");
        }
        roster = roster.map(each -> teams == null ? keepingTeams(each, semester, lab, out) : each.withTeams(teams));
        roster.ifPresent(each -> {
            out.accept(describe(each));
            semester.roster()
                    .ifPresent(stored -> stored.without(
                                    today(semester, lab, each).byKey().keySet())
                            .students()
                            .forEach(student -> out.accept("  no longer in the roster: " + student)));
        });
        return roster;
    }

    private Roster read(Semester semester, String lab, Consumer<String> out) {
        Map<String, String> named =
                new TreeMap<>(semester.rosterOf(lab).map(Roster::namedColumns).orElse(Map.of()));
        List<String> titles = new ArrayList<>();
        for (String column : columns) {
            int separator = column.indexOf('=');
            titles.add(column.substring(separator + 1).strip());
            named.put(Iterables.getLast(titles), column.substring(0, Math.max(0, separator)));
        }
        Roster roster = RosterReader.read(file, named, out);
        titles.removeAll(roster.header());
        if (!titles.isEmpty()) {
            throw new IllegalArgumentException("--roster-column: " + file + " has no column " + titles.get(0)
                    + "; choose one of: " + String.join(", ", roster.header()));
        }
        return semester.recognised(roster, lab);
    }

    /** A lab keeps its teams if a new list has none, or if its teams are those of a later lab. */
    private static Roster keepingTeams(Roster roster, Semester semester, String lab, Consumer<String> out) {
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
        out.accept(lab + " keeps its teams; to replace them by those of this roster, add --teams "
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
                || ((file != null || teams != null)
                        && laterLabs(semester, lab).findAny().isEmpty())) {
            return file == null ? semester.roster().orElseThrow().withTeamsOf(roster) : roster;
        }
        return semester.roster()
                .get()
                .including(roster.without(
                        semester.rosterOf(lab).orElseThrow().byKey().keySet()));
    }

    /** {@code semester}, in which {@code lab} has {@code roster}. */
    Semester apply(Semester semester, GradedAssignment lab, Optional<Roster> roster) {
        return roster.map(each -> {
                    Roster today = today(semester, lab.name(), each);
                    Set<String> uploaders = lab.facts().attempts().stream()
                            .flatMap(attempt -> attempt.origin().owners().stream())
                            .collect(Collectors.toSet());
                    Roster own = each.withFormerMembers(lab.roster().orElse(each), uploaders)
                            .including(today);
                    return new Semester(Optional.of(today), semester.labs(), semester.order())
                            .with(lab.with(lab.facts()
                                    .with(own, file != null || lab.facts().ownsRoster())));
                })
                .orElseGet(() -> semester.with(lab));
    }

    private static String describe(Roster roster) {
        int teams = roster.teams().size();
        return "roster: " + Quantity.of(roster.students().size(), "student")
                + (teams == 0
                        ? ""
                        : " and " + Quantity.of(teams, "team") + " from the column " + roster.teamColumn()
                                + " (if they do not hand in together, add --teams none)");
    }

    /**
     * A column "Group" may also list small tutorials. If most groups have a file for each member, with different code,
     * the instructor has to decide.
     */
    void requireRealTeams(Roster roster, DownloadContents contents, Optional<Roster> earlier) {
        boolean isGuess = teams == null
                && !roster.teamColumn().matches("(?i)|.*(team|小组|队).*")
                && earlier.filter(stored -> stored.teamColumn().equals(roster.teamColumn()))
                        .isEmpty();
        List<DownloadContents.Group> groups = contents.groups().stream()
                .filter(group -> group.names().size() > 1)
                .toList();
        long workingAlone = groups.stream()
                .filter(group -> group.uploads().size() >= group.names().size() - 1)
                .filter(group -> group.attempts().stream()
                                .flatMap(attempt -> Stream.ofNullable(attempt.code()))
                                .map(code -> code.hash())
                                .distinct()
                                .count()
                        > 1)
                .count();
        if (isGuess && workingAlone > 0 && 2 * workingAlone >= groups.size()) {
            throw new IllegalArgumentException("students with the same " + roster.teamColumn()
                    + " have handed in different code;" + " add --teams none if they work alone, or --teams \""
                    + roster.teamColumn() + "\" if they are teams");
        }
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
