// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.similarity.SimilarPair;
import io.multiraft.grader.classroom.similarity.SimilarityReport;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists submissions that share code. */
@Command(name = "similar")
final class ClassSimilarCommand extends Subcommand {
    private static final int MAX_PLACES = 3;

    @Parameters(paramLabel = "ASSIGNMENT", descriptionKey = "LAB")
    private String lab;

    @Option(names = "--top", paramLabel = "N", defaultValue = "10")
    private int top;

    @Mixin
    private ClassOptions options;

    @Override
    public Integer call() {
        Semester semester = options.results().readGraded();
        GradedAssignment record = semester.lab(lab);
        List<String> packages =
                LabDescription.find(lab).isPresent() && !semester.order().contains(lab)
                        ? List.of(lab)
                        : Course.of(LabHome.path()).named(lab).labs();
        if (packages.isEmpty()) {
            throw new IllegalArgumentException(lab + " has only puzzles, whose answers are too short to be compared");
        }
        GradeTable table = new ClassState(options.results(), this::printNotice).table(semester);
        SimilarityReport report = SimilarityReport.of(record, packages, table.choices(lab), LabHome.path(), top);
        Map<String, Student> students =
                semester.rosterOf(lab).map(Roster::byKey).orElse(Map.of());
        report.pairs().forEach(pair -> print(pair, students));
        printLine(String.format(
                Locale.ROOT,
                "Compared pairs: %d. Median similarity: %.0f%%.",
                report.comparedPairs(),
                100 * report.median()));
        if (!report.tooShort().isEmpty()) {
            printLine("Not compared, because there is too little code: " + String.join(", ", report.tooShort()));
        }
        return ExitCode.OK;
    }

    private void print(SimilarPair pair, Map<String, Student> students) {
        String behaviour = pair.comparedTraces() == 0
                ? ""
                : "  (same behaviour in " + pair.sameTraces() + " of " + pair.comparedTraces() + " tests)";
        printLine(String.format(
                Locale.ROOT,
                "%3.0f%%  %s  and  %s%s",
                100 * pair.similarity(),
                Objects.toString(students.get(pair.first()), pair.first()),
                Objects.toString(students.get(pair.second()), pair.second()),
                behaviour));
        pair.places().stream()
                .limit(MAX_PLACES)
                .forEach(place -> printLine("      " + place.first() + "  =  " + place.second()));
    }
}
