// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.similarity.SimilarPair;
import io.multiraft.grader.classroom.similarity.SimilarityReport;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists submissions that share code. */
@Command(name = "similar", mixinStandardHelpOptions = true, sortOptions = false)
final class ClassSimilarCommand implements Callable<Integer> {
    private static final int MAX_PLACES = 3;

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "LAB", descriptionKey = "LAB")
    private String lab;

    @Option(names = "--top", paramLabel = "N", defaultValue = "10")
    private int top;

    @Mixin
    private ClassOptions options;

    @Override
    public Integer call() {
        ClassOptions.testsOf(lab); // rejects an unknown lab
        ResultFolder results = options.results();
        if (!results.labs().contains(lab)) {
            throw new IllegalArgumentException("there are no results for " + lab + " in the folder " + results.root());
        }
        SimilarityReport report = SimilarityReport.of(results, lab, LabHome.path(), top);
        PrintWriter out = spec.commandLine().getOut();
        Map<String, String> students = new HashMap<>();
        results.roster()
                .ifPresent(roster ->
                        roster.students().forEach(student -> students.put(student.key(), student.toString())));
        report.pairs().forEach(pair -> print(out, pair, students));
        out.println(String.format(
                Locale.ROOT,
                "Compared pairs: %d. Median similarity: %.0f%%.",
                report.comparedPairs(),
                100 * report.median()));
        if (!report.tooShort().isEmpty()) {
            out.println("Not compared, because there is too little code: " + String.join(", ", report.tooShort()));
        }
        return ExitCode.OK;
    }

    private static void print(PrintWriter out, SimilarPair pair, Map<String, String> students) {
        String behaviour = pair.comparedTraces() == 0
                ? ""
                : "  (same behaviour in " + pair.sameTraces() + " of " + pair.comparedTraces() + " tests)";
        out.println(String.format(
                Locale.ROOT,
                "%3.0f%%  %s  and  %s%s",
                100 * pair.similarity(),
                students.getOrDefault(pair.first(), pair.first()),
                students.getOrDefault(pair.second(), pair.second()),
                behaviour));
        pair.places().stream()
                .limit(MAX_PLACES)
                .forEach(place -> out.println("      " + place.first() + "  =  " + place.second()));
    }
}
