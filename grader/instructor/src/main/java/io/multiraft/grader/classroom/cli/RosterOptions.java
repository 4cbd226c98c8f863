// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.download.Intake;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.RosterReader;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.classroom.submission.HandIn;
import io.multiraft.grader.publish.Quantity;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** Who is in the class, and whose a file is. The results folder remembers these options. */
final class RosterOptions {
    @Option(names = "--roster", paramLabel = "FILE")
    private Path file;

    @Option(names = "--teams", paramLabel = "COLUMN")
    private String teams;

    @Option(names = "--assign", paramLabel = "FILE=WHO")
    private List<String> assignments = List.of();

    /** The roster of this grading, which is not stored yet. {@code out} receives what the instructor should check. */
    Optional<Roster> roster(ResultFolder results, Consumer<String> out) {
        Optional<Roster> stored = results.roster();
        Optional<Roster> roster = file == null
                ? stored
                : Optional.of(RosterReader.read(file, out))
                        .map(read -> stored.map(read::replacing).orElse(read));
        if (roster.isEmpty() && (teams != null || !assignments.isEmpty())) {
            throw new IllegalArgumentException("--teams and --assign need --roster");
        }
        roster = roster.map(each -> teams == null ? each : each.withTeams(teams));
        roster.ifPresent(each -> out.accept(describe(each)));
        if (stored.isPresent()) {
            Set<String> keys = roster.orElseThrow().byKey().keySet();
            stored.get().students().stream()
                    .filter(student -> !keys.contains(student.key()))
                    .forEach(student -> out.accept("  no longer in the roster: " + student));
        }
        return roster;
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
    void requireRealTeams(Roster roster, Intake intake, ResultFolder results) {
        boolean isGuess = teams == null
                && !roster.teamColumn().matches("(?i)|.*(team|小组|队).*")
                && results.roster()
                        .filter(stored -> stored.teamColumn().equals(roster.teamColumn()))
                        .isEmpty();
        List<HandIn> groups = intake.handIns().stream()
                .filter(handIn -> handIn.names().size() > 1)
                .toList();
        long workingAlone = groups.stream()
                .filter(group -> group.isRepeated()
                        && intake.uploads().get(group.names().get(0)).size()
                                >= group.names().size() - 1)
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
            if (!who.equals(Intake.NOBODY) && index.named(who).isEmpty()) {
                throw new IllegalArgumentException(
                        "--assign: " + who + " is not in the roster" + index.suggestion(who));
            }
            assigned.put(assignment.substring(0, separator).replace('\\', '/').replaceFirst("/$", ""), who);
        }
        return assigned;
    }
}
