// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.progress;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.load.UnusedClasses;
import io.multiraft.grader.progress.CodeOfFailure.Place;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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

    private static final int MAX_METHODS = 3;

    /**
     * The hint for a failed test. Its last level ends with methods that the page of the failure shows.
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
                new CodeOfFailure(home, test).mainMethods(),
                new UnusedClasses(home)::contains);
    }

    /** The hint that explains how to begin a step. */
    public static HintText forStep(Path home, String step) {
        Hint hint = Hints.forStep(step);
        // the step may begin to use a class
        return of(home, Text.of("report.step-topic", step), hint, hint.ruleWithReferences(), List.of(), type -> false);
    }

    private static HintText of(
            Path home, Text topic, Hint hint, Text rule, List<Place> ran, Predicate<String> isUnused) {
        Optional<Place> ofHint = hint.method()
                .filter(method -> !isUnused.test(method.substring(0, method.indexOf('.'))))
                .flatMap(method -> SourceMethods.locate(home, method).map(line -> new Place(method, line)));
        List<Place> places = ran.isEmpty() ? ofHint.stream().toList() : ran;
        Set<String> declared = SourceMethods.typeNames(home);
        Set<String> ofSkeleton = declared.isEmpty() ? Set.of() : Hints.namedClasses();
        BiPredicate<String, String> isMissing = (type, member) ->
                ofSkeleton.contains(type) && (!declares(home, declared, type, member) || isUnused.test(type));
        return new HintText(
                topic,
                Stream.of(hint.question(), rule, Text.sentences(hint.check(), lookAt(hint, places)))
                        .map(level -> without(isMissing, level.shown()))
                        .toList(),
                places.stream().findFirst().map(Place::line));
    }

    /** Names as many of the {@code places} as the advice leaves room for. */
    private static Text lookAt(Hint hint, List<Place> places) {
        long inAdvice = NAME.matcher(hint.check().toString())
                .results()
                .filter(name -> name.group(1) != null)
                .map(name -> name.group(2))
                .distinct()
                .count();
        Map<String, Text> methods = new LinkedHashMap<>();
        places.forEach(place -> methods.putIfAbsent(
                place.method(),
                Text.of("code.method-at", place.method(), place.line().replaceFirst(".*[/\\\\]", ""))));
        hint.method().filter(any -> places.isEmpty()).ifPresent(name -> methods.put(name, Text.verbatim(name)));
        List<Text> named = methods.values().stream()
                .limit(Math.max(0, MAX_METHODS - inAdvice))
                .toList();
        return named.isEmpty() ? Text.EMPTY : Text.of("report.look-at", Text.list(named));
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
