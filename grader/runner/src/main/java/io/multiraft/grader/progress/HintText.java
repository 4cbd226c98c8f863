// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.progress;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.load.UnusedClasses;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.ArrayList;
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
 * @param place a method of the student to look at, in the form {@code FILE:LINE}; empty if none is known. If the
 *     failed run was recorded, it is one that ran
 */
public record HintText(Text topic, List<String> levels, Optional<String> place) {
    /** A class with a member, or a class whose name is neither an ordinary word nor that of an RPC. */
    private static final Pattern NAME =
            Pattern.compile("(?:[Tt]he )?(?<![\\w.])(?:([A-Z]\\w+)\\.(\\w+)|(?!PreVote)((?:[A-Z][a-z]+){2,}))");

    /** The hint for a failed test. Its last level names the methods that ran. */
    public static HintText forFailure(Path home, Hint hint, String test, Text title, Property property) {
        HintText general =
                of(home, Text.of("report.failure-topic", title, property), hint, new UnusedClasses(home)::contains);
        CodeOfFailure code = new CodeOfFailure(home, test);
        List<String> levels = new ArrayList<>(general.levels);
        levels.set(
                Hint.LEVELS - 1,
                Text.sentences(code.sentences(), Text.verbatim(levels.get(Hint.LEVELS - 1)))
                        .shown());
        boolean fitsRun = general.place.isPresent() && code.hasRun(hint.method().orElseThrow());
        return new HintText(
                general.topic, levels, fitsRun ? general.place : code.place().or(general::place));
    }

    /** The hint that explains how to begin a step. */
    public static HintText forStep(Path home, String step) {
        return of(
                home,
                Text.of("report.step-topic", step),
                Hints.forStep(step),
                type -> false); // the step may begin to use a class
    }

    private static HintText of(Path home, Text topic, Hint hint, Predicate<String> isUnused) {
        Optional<String> place = hint.method()
                .filter(method -> !isUnused.test(method.substring(0, method.indexOf('.'))))
                .flatMap(method -> SourceMethods.locate(home, method));
        Text method = hint.method()
                .map(name -> place.isEmpty()
                        ? Text.of("report.look-at", name)
                        : Text.of("report.look-at-place", name, place.get()))
                .orElse(Text.EMPTY);
        Set<String> declared = SourceMethods.typeNames(home);
        Set<String> ofSkeleton = declared.isEmpty() ? Set.of() : Hints.namedClasses();
        BiPredicate<String, String> isMissing = (type, member) ->
                ofSkeleton.contains(type) && (!declares(home, declared, type, member) || isUnused.test(type));
        return new HintText(
                topic,
                Stream.of(hint.question(), hint.ruleWithReferences(), Text.sentences(method, hint.check()))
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
