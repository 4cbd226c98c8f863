// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt.cli;

import com.google.common.base.Stopwatch;
import io.multiraft.grader.hunt.HuntFolder;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.run.ProgressLine;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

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

    /** The {@code selected} tests. If they are those of the hunt's step, only the ones that the original has passed. */
    public List<TestCase> limit(List<TestCase> selected, TestCatalogue catalogue) {
        boolean isStep = selected.equals(catalogue.select(List.of(step())));
        return isStep ? hunt.testsOfStep(catalogue) : selected;
    }

    private boolean hasPassedStep() {
        String step = step();
        return hunt.openTests().stream().noneMatch(test -> test.step().equals(step));
    }

    /**
     * If the step passes again, runs the other tests of the lab, and ends the hunt if they pass, too.
     *
     * @return false if one of these other tests has failed
     */
    public boolean finish(PrintWriter out, PrintWriter err) {
        if (!hasPassedStep()) {
            return true;
        }
        List<TestCase> open = hunt.openTests();
        if (!open.isEmpty()) {
            out.println(Text.format("hunt.checking-repair", step()));
            out.flush();
            Stopwatch time = Stopwatch.createStarted();
            GradeReport report = grade(open, err);
            if (!hunt.isSolved()) {
                new TextReport(out, hunt.path(), false)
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
        GradeReport report = HuntCommand.gradingOf(hunt.path(), line).grade(tests, 0, /* brief= */ false);
        line.clear();
        progress.recordFailure(report, HuntCommand.OWN_CODE);
        progress.recordResults(report);
        return report;
    }
}
