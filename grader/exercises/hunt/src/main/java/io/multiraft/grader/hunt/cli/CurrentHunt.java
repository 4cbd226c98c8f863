// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt.cli;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Lists;
import io.multiraft.grader.hunt.HuntFolder;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.run.Grading;
import io.multiraft.grader.run.GradingRequest;
import io.multiraft.grader.run.ProgressLine;
import io.multiraft.grader.run.Selection;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What the usual commands do in addition if they are entered in the folder of a hunt. */
public record CurrentHunt(HuntFolder hunt) {
    /** The commands that make sense in the folder of a hunt. Above all, nobody should hand in the copy. */
    private static final List<String> COMMANDS =
            List.of("grade", "watch", "show", "explore", "replay", "hint", "tests", "progress", "hunt");

    /** These commands show the last failure. */
    private static final Set<String> NEED_FAILURE = Set.of("show", "hint", "replay", "explore");

    /** Empty unless this command was entered in the folder of a hunt. */
    public static Optional<CurrentHunt> find() {
        return HuntFolder.current().map(CurrentHunt::new);
    }

    /** The name of the step that the bug breaks. */
    public String step() {
        return hunt.step().name();
    }

    /** Why {@code command}, the first argument of the launcher, is refused here; empty if it is not. */
    public Optional<Text> objectionTo(String command) {
        if (COMMANDS.contains(command) || command.equals("help") || command.startsWith("-")) {
            return Optional.empty();
        }
        return Optional.of(Text.of("hunt.not-here", Text.list(COMMANDS)));
    }

    /** Prepares the folder for a command. If that needs a failure, and no test has run yet, runs those of the step. */
    public void prepareFor(List<String> arguments, PrintWriter err) {
        try {
            hunt.updateProject();
            if (COMMANDS.contains(arguments.get(0)) && !arguments.contains("--help") && !hunt.fitsThisGrader()) {
                new HuntUpdate(hunt, err).run();
            }
            boolean needsFailure = NEED_FAILURE.contains(arguments.get(0)) && !arguments.contains("--help");
            if (needsFailure && new ProgressFile(hunt.path()).lastFailure().isEmpty() && !hasPassedStep()) {
                err.println(Text.format("hunt.first-run", step()));
                err.flush();
                grade(hunt.testsOfStep(new TestCatalogue()), err);
            }
        } catch (ImplementationException e) {
            err.println(e.text().shown());
        } catch (IllegalArgumentException | UncheckedIOException e) {
            err.println("lab: " + e.getMessage());
        }
        err.flush();
    }

    /** Those of the {@code selected} tests that count for the hunt, with its runs; all of them if none counts. */
    public List<TestCase> limit(List<TestCase> selected, TestCatalogue catalogue) {
        List<String> names = Lists.transform(selected, TestCase::name);
        List<TestCase> counting = hunt.tests(catalogue).stream()
                .filter(test -> names.contains(test.name()))
                .toList();
        if (counting.isEmpty()) {
            return selected;
        }
        return Stream.concat(counting.stream(), selected.stream().filter(TestCase::isScenario))
                .toList();
    }

    private boolean hasPassedStep() {
        String step = step();
        return hunt.openTests().stream().noneMatch(test -> test.step().equals(step));
    }

    /**
     * Ends the hunt if the copy is the original again, although a test has not passed. The original can fail here if the
     * grader or the published reference is not the one with which the hunt was prepared.
     *
     * @return whether the hunt has ended
     */
    public boolean endIfRestored(PrintWriter out) {
        if (!hunt.hasOriginalCode()) {
            return false;
        }
        HuntCommand.printRestored(hunt, out);
        return true;
    }

    /**
     * If the step passes again, runs the other tests of the lab, and ends the hunt if they pass, too.
     *
     * @return false if one of these other tests has failed
     */
    public boolean finish(PrintWriter out, PrintWriter err) {
        if (!hasPassedStep()) {
            endIfRestored(out);
            return true;
        }
        List<TestCase> open = hunt.openTests();
        if (!open.isEmpty()) {
            out.println(Text.format("hunt.checking-repair", step()));
            out.flush();
            Stopwatch time = Stopwatch.createStarted();
            GradeReport report = grade(open, err);
            if (!hunt.isSolved()) {
                if (endIfRestored(out)) {
                    return true;
                }
                new TextReport(out, hunt.path(), TextReport.Extent.SUMMARY)
                        .print(report, time.elapsed().toMillis() / 1e3);
                out.println(Text.format("hunt.unsafe-repair"));
                return false;
            }
        }
        HuntCommand.printEnd(hunt, out);
        return true;
    }

    private GradeReport grade(List<TestCase> tests, PrintWriter err) {
        ProgressFile progress = new ProgressFile(hunt.path());
        ProgressLine line = new ProgressLine(err);
        GradingRequest request =
                GradingRequest.of(hunt.path(), Purpose.HUNT, HuntCommand.OWN_CODE, Selection.of(tests));
        GradeReport report =
                Grading.execute(request.with(GradingRequest.Detail.FULL), line).report();
        line.clear();
        progress.recordFailure(report, HuntCommand.OWN_CODE);
        progress.recordResults(report);
        return report;
    }
}
