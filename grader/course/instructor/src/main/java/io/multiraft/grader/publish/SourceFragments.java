// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import com.google.common.math.LongMath;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * A set of source code fragments that can be recognised in any text: in a renamed file, in a patch, in a JSON string or
 * in a page of documentation. A fragment consists of {@value #LENGTH} tokens in a row. White space does not matter.
 */
final class SourceFragments {
    /** Long enough that independent code does not contain the same fragment by chance. */
    static final int LENGTH = 24;

    private static final long HASH_FACTOR = 1_000_003;
    private static final long DROPPED_TOKEN_FACTOR = LongMath.pow(HASH_FACTOR, LENGTH);

    /** For the hash of each fragment, the file and line that it comes from. */
    private final Map<Long, String> origins = new HashMap<>();

    /** Receives the hash of each fragment of a text, and the number of its first line, from 1. */
    private interface FragmentVisitor {
        void visit(long hash, int firstLine);
    }

    /**
     * Adds the fragments of {@code source}, which come from the file {@code name}.
     *
     * @param isIncluded whether a line, counted from 1, may be part of a fragment
     */
    void add(String name, String source, IntPredicate isIncluded) {
        visitFragments(source, isIncluded, (hash, firstLine) -> origins.putIfAbsent(hash, name + ":" + firstLine));
    }

    /** Removes the fragments that also occur in the included lines of {@code source}. */
    void remove(String source, IntPredicate isIncluded) {
        visitFragments(source, isIncluded, (hash, firstLine) -> origins.remove(hash));
    }

    /**
     * Says where {@code text} first contains a fragment and where that fragment comes from; empty if it contains none.
     */
    Optional<String> find(String text) {
        String[] found = new String[1];
        visitFragments(text, line -> true, (hash, firstLine) -> {
            if (found[0] == null && origins.containsKey(hash)) {
                found[0] = "line " + firstLine + " is the same as " + origins.get(hash);
            }
        });
        return Optional.ofNullable(found[0]);
    }

    private static void visitFragments(String text, IntPredicate isIncluded, FragmentVisitor visitor) {
        long[] tokenHashes = new long[LENGTH]; // ring buffer with the last tokens
        int[] tokenLines = new int[LENGTH]; // the lines of these tokens
        long hash = 0;
        int tokenCount = 0;
        int lineNumber = 0;
        for (String line : (Iterable<String>) plain(text).lines()::iterator) {
            lineNumber++;
            if (!isIncluded.test(lineNumber)) {
                tokenCount = 0;
                hash = 0;
                continue;
            }
            int position = startOfCode(line);
            while (position < line.length()) {
                int end = endOfToken(line, position);
                if (!Character.isWhitespace(line.charAt(position))) {
                    long tokenHash = line.substring(position, end).hashCode() + 1L;
                    int slot = tokenCount % LENGTH;
                    hash = hash * HASH_FACTOR
                            + tokenHash
                            - (tokenCount < LENGTH ? 0 : tokenHashes[slot] * DROPPED_TOKEN_FACTOR);
                    tokenHashes[slot] = tokenHash;
                    tokenLines[slot] = lineNumber;
                    tokenCount++;
                    if (tokenCount >= LENGTH) {
                        visitor.visit(hash, tokenLines[tokenCount % LENGTH]);
                    }
                }
                position = end;
            }
        }
    }

    /** Replaces the usual escapes, so that code in JSON and HTML looks like in a source file. */
    private static String plain(String text) {
        return text.replace("\\n", "\n")
                .replace("\\\"", "\"")
                .replace("&lt;", "<")
                .replace("&gt;", ">")
                .replace("&quot;", "\"")
                .replace("&amp;", "&");
    }

    /**
     * Where the code of a line begins: after the sign that marks a line of a patch. Returns the end of the line for
     * imports and package declarations, because many files have them in common.
     */
    private static int startOfCode(String line) {
        int start = line.startsWith("+") || line.startsWith("-") ? 1 : 0;
        return line.startsWith("import ", start) || line.startsWith("package ", start) ? line.length() : start;
    }

    /** The end of the token that begins at {@code start}: a name, an integer, or a run of the same character. */
    private static int endOfToken(String line, int start) {
        char first = line.charAt(start);
        boolean isWord = Character.isJavaIdentifierPart(first);
        int end = start + 1;
        while (end < line.length()
                && (isWord ? Character.isJavaIdentifierPart(line.charAt(end)) : line.charAt(end) == first)) {
            end++;
        }
        return end;
    }
}
