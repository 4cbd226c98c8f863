// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import com.google.common.collect.Lists;
import io.multiraft.grader.course.Assignment;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.hunt.HuntFolder;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.progress.HintText;
import io.multiraft.grader.progress.LastFailure;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.progress.StepProgress;
import io.multiraft.grader.report.Paragraphs;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.run.CodeOfPage;
import io.multiraft.grader.run.EarlierLabHint;
import io.multiraft.grader.run.FailurePages;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Text;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Prints a hint. Each repetition of the command reveals one more level of the hint. */
@Command(name = "hint")
final class HintCommand extends Subcommand {

    @Parameters(paramLabel = "STEP | TEST", descriptionKey = "STEP", arity = "0..*")
    private List<String> targets = List.of();

    @Override
    public Integer call() {
        ProgressFile progress = new ProgressFile(LabHome.path());
        HintText hint = chooseHint(progress, new TestCatalogue());
        int shown = progress.advanceHint(hint.id(), hint.levels());
        printLine(Text.format("report.hint-for", hint.topic()));
        hint.print(
                new Paragraphs(out(), TextReport.WIDTH),
                shown,
                level -> Text.format("report.hint-level", level, hint.levels()));
        Optional<LastFailure> explained = progress.lastFailure()
                .filter(failure -> failure.property() != null
                        && progress.hintFor(failure).id().equals(hint.id()));
        explained
                .flatMap(failure -> EarlierLabHint.forStep(failure.step(), new LayerCompiler(LabHome.path())))
                .ifPresent(sentence -> TextReport.printParagraph(out(), "", sentence.shown()));
        explained
                .flatMap(failure -> FailurePages.of(LabHome.path()).latest(failure.test() + "-"))
                .flatMap(page -> CodeOfPage.noteOn(page, LabHome.path()))
                .ifPresent(note -> printLine(Text.format("report.note", note)));
        if (shown < hint.levels()) {
            printLine(Text.format("report.next-hint"));
        }
        return ExitCode.OK;
    }

    private HintText chooseHint(ProgressFile progress, TestCatalogue catalogue) {
        Optional<LastFailure> failure = progress.lastFailure().filter(last -> last.property() != null);
        if (targets.isEmpty()) {
            return failure.map(progress::hintFor)
                    .orElseGet(() -> HintText.forStep(LabHome.path(), currentStep(progress, catalogue)));
        }
        Optional<Assignment> assignment = catalogue.course().find(targets.get(0));
        List<TestCase> tests = catalogue.select(targets);
        String step = assignment.isPresent()
                ? stepOrCurrent(targets.get(0)).name()
                : tests.get(0).step();
        if (tests.size() > 1) {
            return failure.filter(last -> assignment
                            .map(Assignment::parts)
                            .orElse(List.of(step))
                            .contains(last.step()))
                    .map(progress::hintFor)
                    .orElseGet(() -> HintText.forStep(LabHome.path(), step));
        }
        TestCase test = tests.get(0);
        return failure.filter(last -> last.test().equals(test.name()))
                .map(progress::hintFor)
                .or(() -> progress.hintFor(test))
                .orElseGet(() -> HintText.forStep(LabHome.path(), step));
    }

    /** The step {@code name}, the first incomplete step of the assignment {@code name}, or for null the current step. */
    static LabStep stepOrCurrent(String name) {
        if (name != null && LabStep.find(name).isPresent()) {
            return LabStep.named(name);
        }
        ProgressFile progress = new ProgressFile(LabHome.path());
        TestCatalogue catalogue = new TestCatalogue();
        if (name == null
                || (name.matches("\\d.?") && catalogue.course().find(name).isEmpty())) {
            return LabStep.named(name == null ? currentStep(progress, catalogue) : name);
        }
        String target = LabDescription.find(name).isPresent()
                ? name
                : catalogue.course().named(name).name();
        return progress.steps(catalogue.select(List.of(target))).stream()
                .min(Comparator.comparing(StepProgress::isComplete).thenComparing(StepProgress::optional))
                .map(step -> LabStep.named(step.step()))
                .orElseThrow(() -> new IllegalArgumentException(Text.format("cli.only-puzzles", name)));
    }

    /** The step that the student is working on, or the last one if all are complete. */
    private static String currentStep(ProgressFile progress, TestCatalogue catalogue) {
        Optional<HuntFolder> hunt = HuntFolder.current();
        if (hunt.isPresent()) {
            return hunt.get().step().name();
        }
        Optional<StepProgress> current = progress.currentStep(catalogue.all());
        if (current.isPresent()) {
            return current.get().step();
        }
        for (StepProgress step : Lists.reverse(progress.steps(catalogue.all()))) {
            if (step.assignment() != null) {
                return step.step();
            }
        }
        throw new IllegalArgumentException(Text.format("cli.only-puzzles", Course.PATH));
    }
}
