// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.progress;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.load.UnusedClasses;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A hint as students see it, with a place in their own code.
 *
 * @param topic what the hint is about; its English words identify the hint
 * @param levels the levels in the reader's language, which students read one after the other
 * @param place the method that belongs to the broken rule or begins the step, in the form {@code FILE:LINE}; empty if
 *     none is known
 */
public record HintText(Text topic, List<String> levels, Optional<String> place) {
    /**
     * The hint for a failed test.
     * @param code the repository that has the tested code; usually {@code home}
     * @param aboutBook what the book does differently, if its code can lead to such a failure
     */
    public static HintText forFailure(
            Path home, Path code, Hint hint, Optional<Text> aboutBook, String test, Text title, Property property) {
        Text rule = Text.sentences(
                Text.verbatim(hint.rulesWithReferences()),
                aboutBook.map(note -> Text.of("tasks.if-from-book", note)).orElse(Text.EMPTY));
        UnusedClasses unused = new UnusedClasses(home, code);
        List<String> methods = hint.methodsFor(test).stream()
                .filter(method -> !unused.contains(method.substring(0, method.indexOf('.'))))
                .toList();
        return new HintText(
                Text.of("report.failure-topic", title, property),
                levels(hint, rule, pointer("report.look-at", code, methods)),
                hint.methodOfRule(test)
                        .filter(methods::contains)
                        .flatMap(method -> SourceMethods.locate(code, method)));
    }

    /** The hint that explains how to begin a step. */
    public static HintText forStep(Path home, String step) {
        Hint hint = Hints.forStep(step);
        Optional<String> unwritten = hint.method()
                .filter(method -> SourceMethods.unwrittenMethods(home).stream()
                        .anyMatch(gap -> gap.name().equals(method) && gap.step().equals(step)));
        Text beginWith = pointer("report.begin-with", home, unwritten.stream().toList());
        return new HintText(
                Text.of("report.step-topic", step),
                levels(hint, Text.verbatim(hint.rulesWithReferences()), beginWith),
                unwritten.flatMap(method -> SourceMethods.locate(home, method)));
    }

    private static List<String> levels(Hint hint, Text rule, Text pointer) {
        return Stream.of(hint.question(), rule, Text.sentences(hint.check(), pointer))
                .map(Text::shown)
                .toList();
    }

    /** The sentence {@code key} about those of the {@code methods} that the student has; empty if there are none. */
    private static Text pointer(String key, Path home, List<String> methods) {
        List<Text> found = methods.stream()
                .flatMap(method -> SourceMethods.locate(home, method).stream()
                        .map(place -> Text.of("code.method-at", method, place.replaceFirst(".*[/\\\\]", ""))))
                .toList();
        return found.isEmpty() ? Text.EMPTY : Text.of(key, Text.list(found));
    }
}
