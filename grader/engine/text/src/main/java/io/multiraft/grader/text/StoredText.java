// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.text;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A text that a file has beside its English words, so that it can later be shown in any language. If the file has only
 * the words, or a key that the catalogue lacks, the words are shown.
 */
public record StoredText(@JsonValue Text text) {

    /** A message that the catalogue no longer has becomes the empty text. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static StoredText fromJson(List<?> array) {
        try {
            return new StoredText(array.isEmpty() ? Text.EMPTY : Text.fromJson(array));
        } catch (IllegalArgumentException e) {
            return new StoredText(Text.EMPTY);
        }
    }

    /** Each of the {@code texts}. */
    public static List<StoredText> all(List<Text> texts) {
        return texts.stream().map(StoredText::new).toList();
    }

    /** The text that was stored beside {@code words}; the words themselves if {@code stored} is null or empty. */
    public static Text or(StoredText stored, String words) {
        return stored == null || stored.text.isEmpty() ? Text.verbatim(words) : stored.text;
    }

    /** The texts that were stored beside {@code words}; {@code stored} may be null. */
    public static List<Text> or(List<StoredText> stored, List<String> words) {
        return IntStream.range(0, words.size())
                .mapToObj(i -> or(stored != null && stored.size() == words.size() ? stored.get(i) : null, words.get(i)))
                .toList();
    }
}
