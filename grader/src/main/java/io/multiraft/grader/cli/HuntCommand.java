// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.classroom.JsonFiles;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.hunt.HuntFolder;
import io.multiraft.grader.hunt.PlantedBug;
import io.multiraft.grader.hunt.Rule;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.mutants.hunt.BugSearch;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.run.Grading;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Plants a bug in a copy of the student's code. The key of each hunt is a file beside its folder. */
@Command(name = "hunt")
final class HuntCommand extends Subcommand {
    /** The commands that make sense in the folder of a hunt. Above all, nobody should hand in the copy. */
    static final List<String> IN_HUNT =
            List.of("grade", "watch", "show", "explore", "replay", "hint", "tests", "progress", "hunt");

    @Parameters(paramLabel = "STEP", descriptionKey = "STEP", arity = "0..1")
    private String stepName;

    @Option(names = "--seed", paramLabel = "N")
    private Long seed;

    @Option(names = "--reveal")
    private boolean reveals;

    @Option(names = "--time-limit", paramLabel = "MINUTES")
    private int minutes = 5;

    private final Path home = LabHome.repositoryOf(LabHome.path());
    private final Path hunts = home.resolve(".lab/hunts");

    @Override
    public Integer call() {
        if (minutes < 1) {
            throw new IllegalArgumentException(Text.format("usage.not-positive", "--time-limit"));
        } else if (stepName != null && !reveals) {
            return plant(LabStep.named(stepName));
        }
        HuntFolder hunt = HuntFolder.current()
                .filter(any -> stepName == null)
                .or(() -> earlierHunts()
                        .filter(each ->
                                seed == null || each.path().endsWith(each.step().name() + "-" + seed))
                        .max(Comparator.comparing(each -> keyOf(each).toFile().lastModified())))
                .orElseThrow(() -> new IllegalArgumentException(Text.format("hunt.none")));
        if (hunt.isSolved()) {
            printEnd(hunt, out());
        } else if (reveals) {
            printKey(hunt, out());
        } else {
            printInstructions(hunt);
        }
        return ExitCode.OK;
    }

    private Stream<HuntFolder> earlierHunts() {
        return Stream.of(hunts)
                .filter(Files::isDirectory)
                .flatMap(folder -> FileAccess.list(folder).stream())
                .filter(LabHome::isHunt)
                .map(HuntFolder::new)
                .filter(hunt -> stepName == null || hunt.step().equals(LabStep.named(stepName)));
    }

    private static Path keyOf(HuntFolder hunt) {
        return hunt.path().resolveSibling(hunt.path().getFileName() + ".json");
    }

    private int plant(LabStep step) {
        if (!passes(step)) {
            printNotice(Text.format("hunt.not-passed", step.name()));
            return ExitCode.FAILURE;
        }
        printLine(Text.format("hunt.searching", step.name(), minutes));
        SortedMap<String, byte[]> code = HuntFolder.codeIn(home);
        LongFunction<HuntFolder> folder = each -> new HuntFolder(hunts.resolve(step.name() + "-" + each));
        long number = seed != null
                ? seed
                : LongStream.iterate(1, each -> each + 1)
                        .filter(each -> !Files.exists(folder.apply(each).path()))
                        .findFirst()
                        .orElseThrow();
        HuntFolder hunt = folder.apply(number);
        Set<String> known = earlierHunts()
                .filter(other -> !other.equals(hunt))
                .flatMap(other -> JsonFiles.read(keyOf(other), PlantedBug.class).stream())
                .map(PlantedBug::id)
                .collect(Collectors.toSet());
        try (BugSearch search = new BugSearch(
                home, home, new PlantedBug.Request(step.name(), number, known, Set.of(), minutes, null))) {
            Optional<PlantedBug> bug = search.find();
            if (bug.isEmpty()) {
                printNotice(
                        search.isOver()
                                ? Text.format("hunt.out-of-time", step.name(), minutes)
                                : Text.format("hunt.no-bug", step.name()));
                return ExitCode.FAILURE;
            }
            Json.writeDurably(keyOf(hunt), bug.get());
            hunt.write(code, bug.get());
        }
        printInstructions(hunt);
        printLine(Text.format("hunt.repeat", step.name(), Long.toString(number)));
        return ExitCode.OK;
    }

    /** Grades the step, unless the progress shows that the present code passes it. The progress stays as it is. */
    private boolean passes(LabStep step) {
        List<TestCase> tests = new TestCatalogue().select(List.of(step.name()));
        if (new ProgressFile(home).hasCompleted(step, tests)) {
            return true;
        }
        printLine(Text.format("hunt.checking", step.name()));
        GradeReport report = new Grading(
                        home,
                        ImplementationChoice.all("mine"),
                        1,
                        Runtime.getRuntime().availableProcessors(),
                        (completed, total, events) -> {})
                .grade(tests, 0, true);
        return report.max() > 0 ? report.hasFullMarks() : report.allTests().allMatch(test -> test.failure() == null);
    }

    private void printInstructions(HuntFolder hunt) {
        printLine(Text.format("hunt.planted", hunt.step().name()));
        if (!hunt.path().equals(LabHome.path())) {
            printLine("    cd " + LabHome.path().relativize(hunt.path()));
        }
        printLine(Text.format("hunt.commands"));
        if (Files.exists(keyOf(hunt))) {
            printLine(Text.format("hunt.give-up"));
        }
    }

    /** Ends the output of a command that may have solved the current hunt. */
    static void printEndIfSolved(PrintWriter out) {
        HuntFolder.current().filter(HuntFolder::isSolved).ifPresent(hunt -> printEnd(hunt, out));
    }

    private static void printEnd(HuntFolder hunt, PrintWriter out) {
        out.println(Text.format("hunt.solved", hunt.step().name()));
        printKey(hunt, out);
    }

    private static void printKey(HuntFolder hunt, PrintWriter out) {
        PlantedBug bug = JsonFiles.read(keyOf(hunt), PlantedBug.class).orElse(null);
        if (bug == null) {
            out.println(Text.format("hunt.no-key"));
            return;
        }
        out.println(bug.place() + "\n");
        bug.change().forEach(out::println);
        out.println();
        TextReport.printParagraph(
                out, Text.format("hunt.label-failure"), bug.failureLines().get(0));
        for (Rule rule : bug.brokenRules()) {
            TextReport.printParagraph(
                    out, Text.format("hunt.label-rule"), rule.wording(LabHome.repositoryOf(hunt.path())));
            TextReport.printParagraph(out, Text.format("hunt.label-why"), rule.reason());
        }
    }
}
