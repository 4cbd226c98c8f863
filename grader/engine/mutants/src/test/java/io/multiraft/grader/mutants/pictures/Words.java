// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.pictures;

import io.multiraft.grader.text.Language;
import java.util.Locale;
import java.util.function.Supplier;

/** A label of a picture in both languages. It is not in the catalogue, because the grader never shows it. */
record Words(String english, String chinese) {
    /** Names and numbers that are the same in both languages. */
    static Words of(String text) {
        return new Words(text, text);
    }

    /** What the grader says in each language. */
    static Words shown(Supplier<String> words) {
        String english = words.get();
        try {
            Language.CHINESE.select();
            return new Words(english, words.get());
        } finally {
            Language.ENGLISH.select();
        }
    }

    Words with(Object... arguments) {
        return new Words(
                String.format(Locale.ROOT, english, arguments), String.format(Locale.ROOT, chinese, arguments));
    }

    String in(Language language) {
        return language == Language.CHINESE ? chinese : english;
    }
}
