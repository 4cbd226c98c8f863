// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.similarity;

import com.google.common.base.CharMatcher;
import io.multiraft.grader.load.JavaTokens;
import io.multiraft.grader.load.JavaTokens.Token;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.lang.model.SourceVersion;

/**
 * Fingerprints of the code of one submission: hashes of short sequences of tokens, selected by the winnowing algorithm
 * of Schleimer, Wilkerson and Aiken (SIGMOD 2003). If two submissions share a sequence of
 * {@link #GUARANTEED_MATCH_LENGTH} tokens, they also share a fingerprint.
 */
final class Fingerprints {
    /** Number of tokens in each sequence. Shorter sequences occur in unrelated programs, too. */
    private static final int TOKENS_PER_SEQUENCE = 25;

    /** Window size: each window of consecutive sequences contributes one fingerprint. */
    private static final int SEQUENCES_PER_WINDOW = 12;

    /** Copied passages of at least this many tokens are always found. */
    static final int GUARANTEED_MATCH_LENGTH = TOKENS_PER_SEQUENCE + SEQUENCES_PER_WINDOW - 1;

    /** Matches a Unicode escape (JLS 3.3). The compiler also accepts the digits of other scripts in it. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\u++(\\p{XDigit}{4})", Pattern.UNICODE_CHARACTER_CLASS);

    /** The compiler ignores these characters, but only in names. */
    private static final CharMatcher IGNORABLE = CharMatcher.forPredicate(Character::isIdentifierIgnorable);

    private final Map<Long, LineRange> places = new HashMap<>();

    /** Adds the fingerprints of {@code file}, except for {@code excluded} ones. */
    void add(String file, String source, Set<Long> excluded) {
        List<Token> tokens = normalizedTokens(source);
        long[] hashes = sequenceHashes(tokens);
        int lastSelected = -1;
        for (int window = 0; window + SEQUENCES_PER_WINDOW <= hashes.length; window++) {
            int selected = window;
            for (int i = window; i < window + SEQUENCES_PER_WINDOW; i++) {
                selected = hashes[i] <= hashes[selected] ? i : selected;
            }
            if (selected != lastSelected && !excluded.contains(hashes[selected])) {
                Token last = tokens.get(selected + TOKENS_PER_SEQUENCE - 1);
                places.putIfAbsent(
                        hashes[selected],
                        new LineRange(file, tokens.get(selected).line() + 1, last.line() + 1));
            }
            lastSelected = selected;
        }
    }

    /** The hashes of all sequences in {@code source}, not only of the selected ones. */
    static Set<Long> allHashes(String source) {
        return Arrays.stream(sequenceHashes(normalizedTokens(source))).boxed().collect(Collectors.toSet());
    }

    /** The tokens of {@code source}, changed so that names, literals, comments and imports make no difference. */
    private static List<Token> normalizedTokens(String source) {
        List<Token> normalized = new ArrayList<>();
        boolean isInImport = false;
        String previousText = "";
        for (Token token : JavaTokens.of(decoded(source))) {
            String text = token.isName() ? IGNORABLE.removeFrom(token.text()) : token.text();
            isInImport |= text.equals("import") || text.equals("package");
            boolean isIgnored = text.isEmpty() || text.startsWith("//") || text.startsWith("/*");
            if (!isInImport && !isIgnored && !text.equals("@") && !previousText.equals("@")) {
                normalized.add(token.withText(normalized(token.withText(text))));
            }
            isInImport &= !text.equals(";");
            previousText = text;
        }
        return normalized;
    }

    /**
     * Decodes Unicode escapes and normalizes line ends, as the compiler does. Otherwise, unusual line ends could make
     * all code look like one comment.
     */
    private static String decoded(String source) {
        if (!source.contains("\\u") && source.indexOf('\r') < 0) {
            return source;
        }
        StringBuilder text = new StringBuilder();
        Matcher escape = ESCAPE.matcher(source);
        boolean followsOddBackslash = false;
        boolean followsEscape = false;
        for (int i = 0; i < source.length(); ) {
            char next = source.charAt(i);
            followsEscape = next == '\\'
                    && (!followsOddBackslash || followsEscape)
                    && escape.region(i, source.length()).lookingAt();
            if (followsEscape) {
                next = (char) escape.group(1)
                        .codePoints()
                        .reduce(0, (value, digit) -> 16 * value + Character.digit(digit, 16));
            }
            text.append(next);
            followsOddBackslash = next == '\\' && !followsOddBackslash;
            i = followsEscape ? escape.end() : i + 1;
        }
        return text.toString().replaceAll("\r\n?", "\n");
    }

    private static String normalized(Token token) {
        String text = token.text();
        if (token.isName()) {
            return SourceVersion.isKeyword(text) ? text : "name";
        }
        char first = text.charAt(0);
        return (first >= '0' && first <= '9') || (text.length() > 1 && (first == '"' || first == '\''))
                ? "literal"
                : text;
    }

    private static long[] sequenceHashes(List<Token> tokens) {
        long[] hashes = new long[Math.max(0, tokens.size() - TOKENS_PER_SEQUENCE + 1)];
        int[] codes = tokens.stream().mapToInt(token -> token.text().hashCode()).toArray();
        for (int i = 0; i < hashes.length; i++) {
            long hash = 1125899906842597L;
            for (int j = i; j < i + TOKENS_PER_SEQUENCE; j++) {
                hash = 31 * hash + codes[j];
            }
            // similar sequences would otherwise have similar hashes
            hashes[i] = (hash ^ (hash >>> 32)) * 0x9E3779B97F4A7C15L;
        }
        return hashes;
    }

    /** The fingerprints and their places. */
    Map<Long, LineRange> places() {
        return places;
    }

    /** Only the fingerprints, which take much less memory. */
    long[] hashes() {
        return places.keySet().stream().mapToLong(Long::longValue).toArray();
    }
}
