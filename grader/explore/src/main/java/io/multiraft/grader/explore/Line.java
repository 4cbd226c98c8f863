// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Names;
import io.multiraft.grader.text.Text;
import java.text.Normalizer;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * A line of a {@link RunFile} that is neither blank nor a comment.
 *
 * @param number counted from 1
 * @param text the words as they were written
 * @param arguments the words after the verb, in lower case
 */
public record Line(
        int number,
        String text,
        @JsonIgnore Verb verb,
        @JsonIgnore List<String> arguments) {
    private static final Splitter WORDS = Splitter.on(CharMatcher.whitespace()).omitEmptyStrings();

    /**
     * Reads a line; empty if it has no words.
     *
     * @throws InvalidRunException if the verb is unknown or has the wrong arguments
     */
    static Optional<Line> parse(int number, String line) {
        // NFKC turns the full-width letters and digits of Chinese input methods into ASCII
        List<String> written = WORDS.splitToList(
                Normalizer.normalize(line, Normalizer.Form.NFKC).split("#", 2)[0]);
        if (written.isEmpty()) {
            return Optional.empty();
        }
        List<String> words =
                written.stream().map(word -> word.toLowerCase(Locale.ROOT)).toList();
        Verb verb = choose(number, words.get(0), List.of(Verb.values()), Verb::word);
        List<String> arguments = words.subList(1, words.size());
        if (!verb.accepts(arguments)) {
            throw new InvalidRunException(number, Text.of("explore.usage", verb.usage()));
        }
        return Optional.of(new Line(number, UntrustedText.printable(String.join(" ", written)), verb, arguments));
    }

    /**
     * The one of {@code choices} that {@code word} in line {@code number} names.
     *
     * @throws InvalidRunException if there is none
     */
    public static <T> T choose(int number, String word, Collection<T> choices, Function<T, String> name) {
        return choices.stream()
                .filter(choice -> name.apply(choice).equalsIgnoreCase(word))
                .findFirst()
                .orElseThrow(() -> new InvalidRunException(
                        number, unknown(word, choices.stream().map(name).toList())));
    }

    private static Text unknown(String word, List<String> names) {
        String shown = UntrustedText.printable(Ascii.truncate(word, 40, "…"));
        return Text.of("explore.unknown-word", shown, Names.didYouMean(shown, names.stream()), Text.list(names));
    }

    String argument(int position) {
        return arguments.get(position);
    }

    /** The argument at this position, if the line is long enough. */
    Optional<String> optional(int position) {
        return arguments.stream().skip(position).findFirst();
    }
}
