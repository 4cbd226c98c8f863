// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import com.google.common.collect.Lists;
import io.multiraft.grader.check.ActionKind;
import io.multiraft.grader.check.FindingTrait;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.Place;
import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.spec.Folding;
import io.multiraft.grader.spec.Story;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Answers four questions about a failure, in this order: what has happened, which rule forbids it, where in the student's
 * code, and what to do next. The report and {@code ./lab watch} both print these answers.
 */
public final class FailureAnswers {
    private final Path home;
    private final String step;
    private final String test;
    private final GradeReport.Failure failure;
    private final List<UnwrittenMethod> gaps;
    private final Optional<CodeSummary> code;

    /** Empty in a hunt, where finding the place is the exercise, and the rule is revealed at its end. */
    private final Optional<FailureOrigin> origin;

    /** Describes the {@code failure} of a {@code test} of {@code step}, in code that still has these {@code gaps}. */
    public FailureAnswers(
            Path home, String step, String test, GradeReport.Failure failure, List<UnwrittenMethod> gaps) {
        this.home = home;
        this.step = step;
        this.test = test;
        this.failure = failure;
        this.gaps = gaps;
        code = Optional.ofNullable(failure.picture()).map(home::resolve).flatMap(CodeSummary::readBeside);
        origin = Optional.ofNullable(step)
                .flatMap(LabStep::find)
                .filter(any -> Purpose.of(home).namesPlaces() && failure.property() != null && hasRun())
                .map(found -> new FailureOrigin(found, test, Rule.findAll(failure.brokenRules())));
    }

    private boolean hasRun() {
        return !failure.finding().action().equals(Optional.of(ActionKind.DECLARATION));
    }

    /** The step and the task that state the broken rule, or else those of the test. */
    public Text subject() {
        return origin.map(FailureOrigin::subject).orElse(Text.of("tasks.step", step));
    }

    /** Prints the answers. The last one ends with the {@code commands}, which depend on who prints it. */
    public void print(Paragraphs paragraphs, List<Text> commands) {
        printWhat(paragraphs);
        if (hasRun()) {
            printRules(paragraphs);
            printWhere(paragraphs);
            printNext(paragraphs, commands);
        }
    }

    private void printWhat(Paragraphs paragraphs) {
        FailureText.print(paragraphs, failure.messageText(), failure.firstMistake(), code);
        // Only randomized tests have a schedule. For them, the story is the list of faults.
        boolean hasEvents = failure.schedule() == null;
        List<Text> story = hasEvents ? Story.shortened(failure.storyTexts(), Folding.MAX_EVENTS) : failure.storyTexts();
        paragraphs.printList(
                Text.format(hasEvents ? "report.label-events" : "report.label-faults"),
                story.stream()
                        .map(line -> UntrustedText.printable(line.shown()))
                        .toList());
        paragraphs.printAll(Text.format("report.label-printed"), PrintedLines.of(home, failure));
    }

    private void printRules(Paragraphs paragraphs) {
        List<Rule> rules = origin.map(FailureOrigin::rules).orElse(List.of());
        if (rules.isEmpty() && failure.property() != null) {
            paragraphs.print(
                    Text.format("report.label-rule"), failure.property().meaning());
        }
        for (Rule rule : rules) {
            boolean isFirst = rule.equals(rules.getFirst());
            paragraphs.print(Text.format(isFirst ? "report.label-rule" : "report.label-or-rule"), rule.quotation());
        }
        if (!rules.isEmpty() && failure.isOnlyCost()) {
            paragraphs.print("", Text.format("report.only-cost"));
        }
        origin.flatMap(each -> Hints.aboutBook(failure.finding(), each.step(), test))
                .filter(Hint::isExact)
                .ifPresent(note -> paragraphs.print(
                        Text.format("tasks.label-book"), note.note().shown()));
    }

    private void printWhere(Paragraphs paragraphs) {
        String label = Text.format("report.label-where");
        for (Place place :
                code.filter(any -> origin.isPresent()).map(CodeSummary::places).orElse(List.of())) {
            paragraphs.print(label, UntrustedText.printable(place.sentence()));
            paragraphs.printCode(
                    place.statement().stream().map(UntrustedText::printable).toList());
            if (!place.callers().isEmpty()) {
                Text callers = Text.list(Lists.transform(place.callers(), Place::sentence));
                paragraphs.print("", UntrustedText.printable(Text.format("place.called-from", callers)));
            }
            label = "";
        }
        List<String> others = Stream.concat(
                        origin.flatMap(each -> each.describeGap(failure.finding(), code, gaps)).stream(),
                        earlierLayer()
                                .map(layer -> Text.of("report.fails-in-layer", layer))
                                .or(this::possibleEarlierLabs)
                                .stream())
                .map(Text::shown)
                .toList();
        paragraphs.printAll(label, others);
    }

    /** Without this sentence, a student would search only in the task that the report names. */
    private Optional<Text> possibleEarlierLabs() {
        return Optional.ofNullable(failure.texts().hint())
                .flatMap(hint ->
                        hint.text().partsWith(FindingTrait.CAUSE_MAY_BE_EARLIER).findFirst());
    }

    /** The faulty layer, unless the lab of the test adds it. */
    private Optional<String> earlierLayer() {
        Stream<Layer> own = Optional.ofNullable(step).flatMap(LabStep::find).stream()
                .flatMap(found -> LabDescription.named(found.lab()).layers().stream()
                        .filter(layer -> layer.belongsTo(found.lab())));
        return failure.faultyLayer().filter(faulty -> own.map(Layer::label).noneMatch(faulty::equals));
    }

    private void printNext(Paragraphs paragraphs, List<Text> commands) {
        Optional<Text> read = origin.flatMap(FailureOrigin::handout)
                .or(() -> Optional.ofNullable(failure.handout()))
                .map(section -> Text.of("report.read", Text.page(section)));
        paragraphs.printAll(
                Text.format("report.label-next"),
                Stream.concat(read.stream(), commands.stream()).map(Text::shown).toList());
    }

    /** Prints what only some readers need: the {@code title} of the test, the property, the time and the files. */
    void printDetails(Paragraphs paragraphs, String title, boolean withHint) {
        paragraphs.print(Text.format("report.label-hint"), withHint ? failure.shownHint() : null);
        paragraphs.print(Text.format("report.label-test"), title);
        paragraphs.print(
                Text.format("report.label-violated"),
                failure.property() == null ? null : failure.property().name());
        if (failure.replay() != null) {
            paragraphs.printAll(Text.format("report.label-time"), times());
        }
        paragraphs.printCommand(Text.format("report.label-replay"), failure.replay());
        paragraphs.print(Text.format("report.label-trace"), failure.trace());
        if (failure.picture() != null) {
            paragraphs.print(
                    Text.format("report.label-picture"),
                    home.resolve(failure.picture()).toUri().toString());
        }
    }

    /** A test without a network has calls instead of events, which only its recording counts. */
    private List<String> times() {
        boolean countsCalls = code.filter(CodeSummary::countsCalls).isPresent();
        List<String> times = new ArrayList<>();
        if (countsCalls) {
            times.add(Text.format("report.at-call", code.get().lastEvent()));
        } else if (failure.atEvent() > 0
                || code.filter(summary -> !summary.events().isEmpty()).isPresent()) {
            String seconds = String.format(Locale.ROOT, "%.3f", failure.atSeconds());
            times.add(Text.format("report.at", seconds, failure.atEvent()));
        }
        failure.firstMistake()
                .filter(first -> first.event() > 0) // all steps before the first message or timer have the number 0
                .ifPresent(first -> times.add(Text.format(
                        countsCalls ? "report.mistake-in-call" : "report.mistake-in-event", first.event())));
        return times;
    }
}
