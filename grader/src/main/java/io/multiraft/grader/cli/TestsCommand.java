// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.Course;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.MethodExcerpt;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.puzzle.PuzzleGrading;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.run.TestSources;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the graded tests, or prints their source. */
@Command(name = "tests")
final class TestsCommand extends Subcommand {
    private static final Pattern MESSAGE_KEY = Pattern.compile("Text\\.of\\(\\s*\"([\\w.-]+)\"");

    @Parameters(paramLabel = "TARGET", descriptionKey = "TARGET", defaultValue = "all")
    private List<String> targets;

    @Option(names = "--source")
    private boolean source;

    @Override
    public Integer call() {
        TestCatalogue catalogue = new TestCatalogue();
        List<TestCase> tests = catalogue.selectWithOptional(targets);
        if (source && !tests.isEmpty()) {
            printSources(tests);
        } else {
            list(tests, catalogue.course());
            for (Puzzle puzzle : PuzzleGrading.of(LabHome.path(), targets).selected()) {
                printLine(String.format(
                        "%s %3d  puzzle-%s",
                        PuzzleGrading.stepOf(puzzle.scoring().lab()), puzzle.points(), puzzle.name()));
                printLine("        " + puzzle.label().shown());
            }
        }
        return ExitCode.OK;
    }

    private void printSources(List<TestCase> tests) {
        if (tests.stream().allMatch(TestCase::hidden)) {
            throw new IllegalArgumentException(
                    Text.format("cli.source-hidden", tests.get(0).name()));
        }
        tests.stream().filter(test -> !test.hidden()).forEach(this::printSource);
    }

    private void printSource(TestCase test) {
        Path file = new TestSources(LabHome.path())
                .fileOf(test)
                .orElseThrow(() -> new IllegalArgumentException(
                        Text.format("cli.source-missing", test.name(), TestSources.FOLDER)));
        MethodExcerpt excerpt =
                MethodExcerpt.of(file, test.name()).orElseGet(() -> new MethodExcerpt(1, TextFile.read(file)));
        printLine("// " + FileAccess.relativePath(LabHome.path(), file) + ":" + excerpt.line());
        excerpt.text().lines().forEach(this::printLine);
        printLine("");
        // the code has only the keys of its messages
        MESSAGE_KEY
                .matcher(excerpt.text())
                .results()
                .map(key -> key.group(1))
                .distinct()
                .filter(key -> Catalogue.find(key).isPresent())
                .forEach(key -> printLine("// " + key + ": " + Catalogue.pattern(key, Language.current())));
    }

    /** Marks a test that is not required. */
    private static String suffix(TestCase test, Course course) {
        if (course.isBonus(test.step())) {
            return " " + Text.format("course.bonus");
        }
        boolean isOptional =
                course.goesLabByLab() ? test.optional() : test.isScenario() || !course.isRequired(test.step());
        return isOptional ? " " + Text.format("course.optional") : "";
    }

    private void list(List<TestCase> tests, Course course) {
        for (TestCase test : tests) {
            printLine(String.format("%s %3d  %s", test.step(), test.points(), test.name()) + suffix(test, course));
            printLine("        " + test.shownTitle());
        }
    }
}
