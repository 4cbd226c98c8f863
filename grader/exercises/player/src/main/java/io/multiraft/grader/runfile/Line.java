// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.runfile;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.common.base.Ascii;
import io.multiraft.grader.harness.TxnWords;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Names;
import io.multiraft.grader.text.Text;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A line of a {@link RunFile} that is neither blank nor a comment.
 *
 * @param number counted from 1
 * @param text the words as they were written
 * @param arguments the words after the verb, in their plain form
 */
public record Line(int number, String text, Verb verb, List<String> arguments) {
    private static final int MAX_HASHES = 100;

    /**
     * Reads a line; empty if it has no words.
     *
     * @throws InvalidRunException if the verb is unknown or has the wrong arguments
     */
    public static Optional<Line> parse(int number, String line) {
        List<LineWords.Word> words = LineWords.of(line, /* wordsMayHaveHash= */ false);
        if (words.isEmpty()) {
            return Optional.empty();
        }
        Verb verb = choose(number, words.get(0).meaning(), List.of(Verb.values()), Verb::word);
        // "put c1 k order#1" has a value with a #, but "put c1 k v# my first write" can only have a comment
        if (verb.hasValues()) {
            words = longestCompleteAction(verb, line).orElse(words);
        }
        List<String> arguments = LineWords.arguments(verb, words);
        if (LineWords.hasOpenQuote(words)) {
            throw new InvalidRunException(number, Text.of("explore.open-quote"));
        } else if (!verb.accepts(arguments)) {
            throw new InvalidRunException(number, verb.advice());
        }
        String text = words.stream().map(LineWords.Word::written).collect(Collectors.joining(" "));
        if (text.indexOf('\uFFFD') >= 0) { // different keys or values would become the same
            throw new InvalidRunException(number, Text.of("explore.not-utf-8"));
        }
        return Optional.of(new Line(number, UntrustedText.printable(text), verb, arguments));
    }

    /** Tries the whole line, and then each # from the last one on as the beginning of a comment. */
    private static Optional<List<LineWords.Word>> longestCompleteAction(Verb verb, String line) {
        int end = line.length();
        for (int tried = 0; end > 0 && tried < MAX_HASHES; tried++) {
            List<LineWords.Word> words = LineWords.of(line.substring(0, end), /* wordsMayHaveHash= */ true);
            if (isComplete(verb, words) && !LineWords.hasOpenQuote(words)) {
                return Optional.of(words);
            }
            end = line.replace('＃', '#').lastIndexOf('#', end - 1);
        }
        return Optional.empty();
    }

    private static boolean isComplete(Verb verb, List<LineWords.Word> words) {
        List<String> arguments = LineWords.arguments(verb, words);
        if (!verb.accepts(arguments)) {
            return false;
        }
        return verb != Verb.TXN || isTransaction(arguments.subList(1, arguments.size()));
    }

    private static boolean isTransaction(List<String> words) {
        try {
            return !TxnWords.parse(words).operations().isEmpty();
        } catch (IllegalArgumentException e) {
            return false;
        }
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

    /** The action in the reader's language. */
    @JsonProperty
    String description() {
        return ActionText.of(this);
    }

    public String argument(int position) {
        return arguments.get(position);
    }

    /** The argument at this position, if the line is long enough. */
    public Optional<String> optional(int position) {
        return arguments.stream().skip(position).findFirst();
    }
}
