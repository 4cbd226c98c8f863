// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.progress;

import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.CodeText;
import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.report.Paragraphs;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * A hint as students see it. They read its levels one after the other, and none repeats the report.
 *
 * @param id differs for different hints, and for different tests
 * @param topic what the hint is about
 * @param paragraphs the first levels, in the reader's language
 * @param lines the last level: a heading, and the student's lines that the wrong event has executed; empty without one
 */
public record HintText(String id, Text topic, List<String> paragraphs, List<String> lines) {
    private static final int MAX_LINES = 50;

    /**
     * The hint for a failure of {@code test} in {@code step}.
     *
     * @param reported the rules that the report has quoted
     * @param aboutBook what the book does differently, if its code can lead to such a failure
     * @param code that of the failed run, if it was recorded
     */
    public static HintText forFailure(
            Hint hint,
            List<String> reported,
            Optional<Hint> aboutBook,
            String step,
            String test,
            Optional<CodeSummary> code) {
        Text advice = Text.sentences(
                hint.explanation(reported),
                aboutBook
                        .filter(note -> !note.isExact()) // the report has the others
                        .map(note -> Text.of("tasks.if-from-book", note.note()))
                        .orElse(Text.EMPTY));
        return new HintText(
                test + " " + hint.id(),
                Text.of("report.failure-topic", step),
                List.of(hint.question().shown(), advice.shown()),
                code.map(HintText::executedLines).orElse(List.of()));
    }

    private static List<String> executedLines(CodeSummary code) {
        return code.mainEvent()
                .map(event -> new CodeText(code).ownLinesOf(event, MAX_LINES))
                .orElse(List.of());
    }

    /** The hint that explains how to begin a step. */
    public static HintText forStep(Path home, String step) {
        Hint hint = Hints.forStep(step);
        Text beginWith = hint.method()
                .filter(method -> SourceMethods.unwrittenMethods(home).stream()
                        .anyMatch(gap -> gap.name().equals(method) && gap.step().equals(step)))
                .flatMap(method -> SourceMethods.locate(home, method)
                        .map(place -> Text.of("code.method-at", method, place.replaceFirst(".*[/\\\\]", ""))))
                .map(method -> Text.of("report.begin-with", method))
                .orElse(Text.EMPTY);
        return new HintText(
                step,
                Text.of("report.step-topic", step),
                List.of(
                        hint.question().shown(),
                        Text.sentences(hint.reason(List.of()), hint.references(List.of()))
                                .shown(),
                        Text.sentences(hint.check(), beginWith).shown()),
                List.of());
    }

    /** The number of levels. */
    public int levels() {
        return paragraphs.size() + (lines.isEmpty() ? 0 : 1);
    }

    /** Prints the first {@code count} levels. {@code label} gets the number of each. */
    public void print(Paragraphs out, int count, IntFunction<String> label) {
        for (int level = 1; level <= Math.min(count, levels()); level++) {
            if (level <= paragraphs.size()) {
                out.print(label.apply(level), paragraphs.get(level - 1));
            } else {
                out.print(label.apply(level), lines.getFirst());
                lines.subList(1, lines.size()).forEach(line -> out.out().println("    " + line));
            }
        }
    }
}
