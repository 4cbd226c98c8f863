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
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A hint as students see it, with a place in their own code.
 *
 * @param topic what the hint is about; its English words identify the hint
 * @param levels the levels in the reader's language, which students read one after the other
 * @param place the method that the last level names, in the form {@code FILE:LINE}; empty if it names none
 */
public record HintText(Text topic, List<String> levels, Optional<String> place) {
    /** A class with a member, or a class whose name is neither an ordinary word nor that of an RPC. */
    private static final Pattern NAME =
            Pattern.compile("(?:[Tt]he )?(?<![\\w.])(?:([A-Z]\\w+)\\.(\\w+)|(?!PreVote)((?:[A-Z][a-z]+){2,}))");

    /**
     * The hint for a failed test.
     *
     * @param aboutBook what the book does differently, if its code can lead to such a failure
     */
    public static HintText forFailure(
            Path home, Hint hint, Optional<Text> aboutBook, String test, Text title, Property property) {
        Text rule = Text.sentences(
                hint.ruleWithReferences(),
                aboutBook.map(note -> Text.of("tasks.if-from-book", note)).orElse(Text.EMPTY));
        return of(
                home,
                Text.of("report.failure-topic", title, property),
                hint,
                rule,
                hint.methodOfRule(test),
                "report.look-at",
                new UnusedClasses(home)::contains);
    }

    /** The hint that explains how to begin a step. */
    public static HintText forStep(Path home, String step) {
        Hint hint = Hints.forStep(step);
        Optional<String> unwritten = hint.method()
                .filter(method -> SourceMethods.unwrittenMethods(home).stream()
                        .anyMatch(gap -> gap.name().equals(method) && gap.step().equals(step)));
        // the step may begin to use a class
        return of(
                home,
                Text.of("report.step-topic", step),
                hint,
                hint.ruleWithReferences(),
                unwritten,
                "report.begin-with",
                type -> false);
    }

    /** {@code pointer} is the key of the sentence that names the {@code method}, if the student's code has it. */
    private static HintText of(
            Path home,
            Text topic,
            Hint hint,
            Text rule,
            Optional<String> method,
            String pointer,
            Predicate<String> isUnused) {
        Optional<String> place = method.filter(name -> !isUnused.test(name.substring(0, name.indexOf('.'))))
                .flatMap(name -> SourceMethods.locate(home, name));
        Text lookAt = place.map(line -> Text.of(
                        pointer, Text.of("code.method-at", method.orElseThrow(), line.replaceFirst(".*[/\\\\]", ""))))
                .orElse(Text.EMPTY);
        Set<String> declared = SourceMethods.typeNames(home);
        Set<String> ofSkeleton = declared.isEmpty() ? Set.of() : Hints.namedClasses();
        BiPredicate<String, String> isMissing = (type, member) ->
                ofSkeleton.contains(type) && (!declares(home, declared, type, member) || isUnused.test(type));
        return new HintText(
                topic,
                Stream.of(hint.question(), rule, Text.sentences(hint.check(), lookAt))
                        .map(level -> without(isMissing, level.shown()))
                        .toList(),
                place);
    }

    private static boolean declares(Path home, Set<String> types, String type, String member) {
        boolean isMethod = member != null && !member.equals("java") && Character.isLowerCase(member.charAt(0));
        return isMethod ? SourceMethods.locate(home, type + "." + member).isPresent() : types.contains(type);
    }

    /** Replaces each class or method that the student does not have by words about its job. */
    private static String without(BiPredicate<String, String> isMissing, String words) {
        return NAME.matcher(words).replaceAll(name -> {
            boolean hasMember = name.group(1) != null;
            if (!isMissing.test(name.group(hasMember ? 1 : 3), name.group(2))) {
                return "$0";
            }
            String job = name.group(hasMember ? 2 : 3)
                    .replaceAll("(?<=.)(?=[A-Z])", " ")
                    .toLowerCase(Locale.ROOT);
            Text own = Text.of("report.own-code", job);
            return (name.start() == 0 || words.startsWith(". ", name.start() - 2) ? own.capitalized() : own).shown();
        });
    }
}
