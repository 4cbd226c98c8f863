// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.submission.Arrival;
import io.multiraft.grader.classroom.submission.HandIn;
import io.multiraft.grader.sim.UntrustedText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells the instructor what a download contains, before anything is graded. */
public final class IntakeReport {
    private static final int MAX_FILES = 3;

    private final List<String> lines = new ArrayList<>();
    private final Map<String, Student> students = new HashMap<>();

    private IntakeReport() {}

    /**
     * The lines of the report.
     *
     * @param withResults the submissions that have a result from another download
     */
    public static List<String> lines(Intake intake, Optional<Roster> roster, Set<String> withResults) {
        IntakeReport report = new IntakeReport();
        roster.ifPresent(each -> each.students().forEach(student -> report.students.put(student.key(), student)));
        report.add(intake, withResults);
        return report.lines.stream().map(UntrustedText::printable).toList();
    }

    private void add(Intake intake, Set<String> withResults) {
        List<HandIn> all = intake.handIns();
        section(
                students.isEmpty() ? "found" : "matched",
                all.stream().map(handIn -> who(handIn) + "  " + files(handIn, intake)));
        section(
                "missing, nothing handed in",
                intake.missing().stream()
                        .filter(student -> !withResults.contains(student.key()))
                        .map(Student::toString));
        section(
                "handed in more than once",
                all.stream().filter(HandIn::isRepeated).flatMap(this::remarks));
        section(
                "cannot be opened or graded",
                all.stream()
                        .filter(handIn -> handIn.code() == null)
                        .map(handIn -> who(handIn) + "  " + handIn.problem()));
        section(
                "warnings",
                Stream.concat(
                        all.stream().filter(handIn -> !handIn.isRepeated()).flatMap(this::remarks),
                        all.stream()
                                .filter(handIn -> handIn.code() != null
                                        && !handIn.code().changedGivenCode().isEmpty())
                                .map(handIn -> who(handIn) + "  changes given code: "
                                        + String.join(", ", handIn.code().changedGivenCode()))));
        section(
                "files that belong to nobody",
                intake.strays().stream().map(stray -> stray.name() + "  " + stray.reason()));
        if (!students.isEmpty() && intake.strays().stream().anyMatch(Intake.Stray::needsAttention)) {
            lines.add("To grade such a file, name its owner with --assign FILE=ID.");
        }
        lines.add("");
    }

    private void section(String title, Stream<String> entries) {
        List<String> all = entries.toList();
        if (!all.isEmpty()) {
            lines.add(title + ": " + all.size());
            all.forEach(entry -> lines.add("  " + entry));
        }
    }

    private String who(HandIn handIn) {
        return handIn.names().stream()
                .map(name -> students.containsKey(name) ? students.get(name).toString() : name)
                .collect(Collectors.joining(" + "));
    }

    private static String files(HandIn handIn, Intake intake) {
        Arrival arrival = handIn.arrival();
        List<String> files = intake.uploads().get(handIn.names().get(0));
        return String.join(", ", files.subList(0, Math.min(files.size(), MAX_FILES)))
                + (files.size() > MAX_FILES ? " and " + (files.size() - MAX_FILES) + " more" : "")
                + (arrival.time() == null ? "" : "  (" + arrival.time() + ")")
                + (arrival.markedLate() ? "  (late)" : "");
    }

    private Stream<String> remarks(HandIn handIn) {
        List<String> remarks = handIn.arrival().remarks();
        return remarks.isEmpty() ? Stream.empty() : Stream.of(who(handIn) + "  " + String.join("; ", remarks));
    }
}
