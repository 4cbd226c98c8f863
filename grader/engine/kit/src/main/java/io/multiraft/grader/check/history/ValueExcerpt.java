// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Shortens a value of a client, and keeps what tells it from other values. An ellipsis stands for each gap. */
public final class ValueExcerpt {
    /** Tests make a value long by repeating one character. A gap may interrupt the repetition. */
    private static final Pattern PADDING = Pattern.compile("(.)\\1{7,}+(?:…\\1*+)?", Pattern.DOTALL);

    /** What one append has added. */
    private static final Pattern TOKEN = Pattern.compile("[^;]++;?");

    private ValueExcerpt() {}

    /**
     * The {@code value}, or about {@code limit} of its characters. These are its end, which was appended last, and the
     * tokens that matter: those that are {@code named}, and the first one that occurs twice. If no token matters, the
     * beginning takes their place.
     *
     * @param named tokens, each with its semicolon
     */
    public static String of(String value, int limit, String... named) {
        String text = value.length() <= limit ? value : withoutPadding(value);
        if (text.length() <= limit) {
            return text;
        }
        BitSet kept = tokensThatMatter(text, List.of(named), limit / 2);
        if (kept.isEmpty()) {
            kept.set(0, limit / 3);
        }
        int end = text.length() - Math.max(limit / 3, limit - kept.cardinality());
        int nextToken = text.indexOf(';', end - 1) + 1;
        kept.set(nextToken > 0 && nextToken < text.length() ? nextToken : end, text.length());
        return withGaps(text, kept);
    }

    /** The {@code text} with one character and an ellipsis in place of each long repetition of this character. */
    public static String withoutPadding(String text) {
        return PADDING.matcher(text).replaceAll("$1…");
    }

    private static BitSet tokensThatMatter(String text, List<String> named, int maxLength) {
        BitSet kept = new BitSet();
        Map<String, Integer> firstStarts = new HashMap<>();
        boolean hasRepetition = false;
        for (Matcher token = TOKEN.matcher(text); token.find(); ) {
            int length = Math.min(token.group().length(), maxLength);
            Integer first = firstStarts.putIfAbsent(token.group(), token.start());
            if (first == null && named.contains(token.group())) {
                kept.set(token.start(), token.start() + length);
            } else if (first != null && !hasRepetition) {
                hasRepetition = true;
                kept.set(first, first + length);
                kept.set(token.start(), token.start() + length);
            }
        }
        return kept;
    }

    private static String withGaps(String text, BitSet kept) {
        StringBuilder excerpt = new StringBuilder();
        boolean isInGap = false;
        for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
            if (kept.get(at)) {
                excerpt.appendCodePoint(text.codePointAt(at));
            } else if (!isInGap) {
                excerpt.append('…');
            }
            isInGap = !kept.get(at);
        }
        return excerpt.toString();
    }
}
