// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.text;

import java.util.Comparator;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Suggests names for misspelt ones. */
public final class Names {
    private Names() {}

    /**
     * Suggests the element of {@code names} that is most similar to {@code given}, in the form
     * {@code " (did you mean NAME?)"}. Returns an empty text if more than half of the letters differ.
     */
    public static Text didYouMean(String given, Stream<String> names) {
        return names.distinct()
                .min(Comparator.comparing(name -> editDistance(given, name)))
                .filter(name -> editDistance(given, name) <= Math.max(given.length(), name.length()) / 2)
                .map(name -> Text.of("names.suggestion", name))
                .orElse(Text.EMPTY);
    }

    /** The words of {@link #didYouMean}. */
    public static String suggestion(String given, Stream<String> names) {
        return didYouMean(given, names).shown();
    }

    /** Levenshtein distance, ignoring case. */
    private static int editDistance(String one, String other) {
        String left = one.toLowerCase(Locale.ROOT);
        String right = other.toLowerCase(Locale.ROOT);
        int[] row = IntStream.rangeClosed(0, right.length()).toArray();
        for (int i = 1; i <= left.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= right.length(); j++) {
                int changed = diagonal + (left.charAt(i - 1) == right.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(changed, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[right.length()];
    }
}
