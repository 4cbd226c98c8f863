// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.similarity.SimilarPair;
import io.multiraft.grader.classroom.similarity.SimilarityReport;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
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
        semester.lab(lab); // refuses an assignment without results
        List<String> packages =
                LabDescription.find(lab).isPresent() && !semester.order().contains(lab)
                        ? List.of(lab)
                        : Course.of(LabHome.path()).named(lab).labs();
        if (packages.isEmpty()) {
            throw new IllegalArgumentException(lab + " has only puzzles, whose answers are too short to be compared");
        }
        Collection<Choice> choices =
                options.state().table(semester).choices(lab).values();
        Map<String, Student> students =
                semester.rosterOf(lab).map(Roster::byKey).orElse(Map.of());
        UnaryOperator<String> who = name -> Objects.toString(students.get(name), name);
        SimilarityReport report = SimilarityReport.of(choices, packages, LabHome.path(), top);
        report.mostSimilar().forEach(pair -> print(pair, who));
        printLine("Compared pairs: " + report.comparedPairs() + ". Median similarity: "
                + Math.round(100 * report.median()) + "%.");
        if (!report.tooShort().isEmpty()) {
            printLine("Not compared, because there is too little code: " + String.join(", ", report.tooShort()));
        }
        return ExitCode.OK;
    }

    private void print(SimilarPair pair, UnaryOperator<String> who) {
        String behaviour = pair.comparedTraces() == 0
                ? ""
                : "  (same behaviour in " + pair.sameTraces() + " of " + pair.comparedTraces() + " tests)";
        printLine(String.format(Locale.ROOT, "%3.0f%%  ", 100 * pair.similarity()) + who.apply(pair.first()) + "  and  "
                + who.apply(pair.second()) + behaviour);
        pair.places().stream()
                .limit(MAX_PLACES)
                .forEach(code -> printLine("      " + code.first() + "  =  " + code.second()));
    }
}
