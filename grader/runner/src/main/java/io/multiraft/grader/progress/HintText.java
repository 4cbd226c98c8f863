// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.progress;

import com.google.common.collect.Sets;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A hint as students see it, with a place in their own code.
 *
 * @param topic what the hint is about; its English words identify the hint
 * @param levels the levels in the reader's language, which students read one after the other
 * @param place where the student's code declares the method to look at, in the form {@code FILE:LINE}; empty if the
 *     hint names no method, or if the method was not found
 */
public record HintText(Text topic, List<String> levels, Optional<String> place) {
    /** A class with a member, or a class whose name is neither an ordinary word nor that of an RPC. */
    private static final Pattern NAME =
            Pattern.compile("(?:[Tt]he )?(?<![\\w.])(?:([A-Z]\\w+)\\.(\\w+)|(?!PreVote)((?:[A-Z][a-z]+){2,}))");

    /** The hint for a failed test. */
    public static HintText forFailure(Path home, Hint hint, Text title, Property property) {
        return of(home, Text.of("report.failure-topic", title, property), hint);
    }

    /** The hint that explains how to begin a step. */
    public static HintText forStep(Path home, String step) {
        return of(home, Text.of("report.step-topic", step), Hints.forStep(step));
    }

    private static HintText of(Path home, Text topic, Hint hint) {
        Optional<String> place = hint.method().flatMap(method -> SourceMethods.locate(home, method));
        Text method = hint.method()
                .map(name -> place.isEmpty()
                        ? Text.of("report.look-at", name)
                        : Text.of("report.look-at-place", name, place.get()))
                .orElse(Text.EMPTY);
        Set<String> declared = SourceMethods.typeNames(home);
        Set<String> deleted = declared.isEmpty() ? Set.of() : Sets.difference(Hints.namedClasses(), declared);
        return new HintText(
                topic,
                Stream.of(hint.question(), hint.ruleWithReferences(), Text.sentences(method, hint.check()))
                        .map(level -> without(deleted, level.shown()))
                        .toList(),
                place);
    }

    /** Replaces each deleted class by words about its job. */
    private static String without(Set<String> deleted, String words) {
        return NAME.matcher(words).replaceAll(name -> {
            boolean hasMember = name.group(1) != null;
            if (!deleted.contains(name.group(hasMember ? 1 : 3))) {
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
