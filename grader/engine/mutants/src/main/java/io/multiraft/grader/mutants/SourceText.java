// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.google.common.base.Suppliers;
import io.multiraft.grader.load.JavaTokens;
import io.multiraft.grader.load.JavaTokens.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Java source text, divided into code and comments. A <em>position</em> is an index into {@link #code}, so it depends
 * neither on comments nor on white space.
 */
final class SourceText {
    /** The end of a block comment comes before any other comment, or all lines look like the middle of one. */
    private static final Pattern BEGINS_IN_COMMENT = Pattern.compile(
            "(?:(?!/\\*|\\*/|^ *//)[\\s\\S])*+\\*/ *$|(?:\\s*+\\*.*+(?<!;))++\\s*+\\z", Pattern.MULTILINE);

    private final List<String> lines;
    private final Supplier<Parsed> parsed;

    /** Created on demand, because only the lines of most texts are needed. */
    private static final class Parsed {
        final List<Token> tokens;
        final List<String> code = new ArrayList<>();

        /** For each position, and for the end of the text: the index in {@link #tokens}. */
        final int[] indices;

        Parsed(String text) {
            tokens = JavaTokens.of(text);
            indices = IntStream.range(0, tokens.size())
                    .filter(i -> !tokens.get(i).isComment())
                    .toArray();
            for (int position = 0; position < indices.length - 1; position++) {
                code.add(tokens.get(indices[position]).text());
            }
        }
    }

    private SourceText(List<String> lines, String prefix) {
        this.lines = lines;
        this.parsed = Suppliers.memoize(() -> new Parsed(prefix + text()));
    }

    /** A whole file. */
    static SourceText of(String text) {
        return new SourceText(text.lines().toList(), "");
    }

    /** Consecutive lines of a file. They may begin and end within a block comment. */
    static SourceText excerpt(List<String> lines) {
        return new SourceText(
                lines, BEGINS_IN_COMMENT.matcher(String.join("\n", lines)).lookingAt() ? "/* " : "");
    }

    String text() {
        return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
    }

    List<String> lines() {
        return lines;
    }

    /** The tokens without the comments. */
    List<String> code() {
        return parsed.get().code;
    }

    /** The tokens of each line that has code. */
    List<List<String>> codeByLine() {
        int[] starts =
                IntStream.rangeClosed(0, code().size()).filter(this::beginsLine).toArray();
        return IntStream.range(1, starts.length)
                .mapToObj(i -> code().subList(starts[i - 1], starts[i]))
                .toList();
    }

    /** The text without comments and blank lines. */
    String withoutComments() {
        StringBuilder text = new StringBuilder();
        for (int position = 0; position <= code().size(); position++) {
            Token token = tokens().get(indices()[position]);
            boolean followsComment = position > 0 && indices()[position] > indices()[position - 1] + 1;
            String space = followsComment ? " " : token.spaceBefore();
            text.append(beginsLine(position) ? lineBreakBefore(token) : space).append(token.text());
        }
        return text.substring(1);
    }

    /** The index of the line with the token at {@code position}. */
    int lineOf(int position) {
        return tokens().get(indices()[position]).line();
    }

    /** The first position in or after the line with this index. */
    int positionOf(int line) {
        return (int) IntStream.range(0, code().size())
                .filter(position -> lineOf(position) < line)
                .count();
    }

    /** The positions at which whole lines have the code of {@code excerpt}, in ascending order. */
    List<Integer> find(SourceText excerpt) {
        int size = excerpt.code().size();
        return IntStream.rangeClosed(0, code().size() - size)
                .filter(from -> beginsLine(from) && beginsLine(from + size))
                .filter(from -> code().subList(from, from + size).equals(excerpt.code()))
                .boxed()
                .toList();
    }

    /** Whether the lines from the index {@code line} on are those of {@code excerpt}, including the comments. */
    boolean hasVerbatim(SourceText excerpt, int line) {
        int end = line + excerpt.lines.size();
        return line >= 0 && end <= lines.size() && lines.subList(line, end).equals(excerpt.lines);
    }

    /** The words of each comment line before, within and after the code from {@code from} to {@code to} (exclusive). */
    Set<String> commentsAround(int from, int to) {
        return tokens().subList(from == 0 ? 0 : indices()[from - 1], indices()[to]).stream()
                .filter(Token::isComment)
                .flatMap(comment -> comment.text().lines())
                .map(line -> line.replaceAll("[/*\\s]+", " ").strip())
                .filter(line -> !line.isEmpty())
                .collect(Collectors.toSet());
    }

    boolean endsInComment() {
        String last = tokens().get(Math.max(0, tokens().size() - 2)).text();
        return last.startsWith("/*") && !last.endsWith("*/");
    }

    /**
     * The lines with the code from {@code from} to {@code to} (exclusive), each after a line break. They include the
     * comments above them that {@code older} lacks.
     */
    String slice(int from, int to, SourceText older) {
        if (from == to) {
            return "";
        }
        int first = indices()[from];
        while (first > endOfCodeBefore(from)
                && !older.hasToken(tokens().get(first - 1).text())) {
            first--;
        }
        int end = endOfCodeBefore(to);
        if (end == tokens().size() - 1 && endsInComment()) {
            end--;
        }
        return lineBreakBefore(tokens().get(first))
                + JavaTokens.text(tokens().subList(first, end)).stripLeading();
    }

    /** Replaces the code from {@code from} to {@code to} (exclusive) by a {@link #slice}. */
    SourceText replaceCode(int from, int to, String slice) {
        int end = endOfCodeBefore(to);
        int first = from == to ? end : indices()[from];
        String before = JavaTokens.text(tokens().subList(0, first));
        String blankLine = from < to && tokens().get(first).spaceBefore().startsWith("\n\n") ? "\n" : "";
        String after = JavaTokens.text(tokens().subList(end, tokens().size()));
        return of(before + blankLine + slice + (after.startsWith("\n") ? "" : "\n") + after);
    }

    /** Replaces {@code count} lines from the index {@code line} on. */
    SourceText replaceLines(int line, int count, List<String> replacement) {
        List<String> result = new ArrayList<>(lines.subList(0, line));
        result.addAll(replacement);
        result.addAll(lines.subList(line + count, lines.size()));
        return new SourceText(result, "");
    }

    private List<Token> tokens() {
        return parsed.get().tokens;
    }

    private int[] indices() {
        return parsed.get().indices;
    }

    private boolean hasToken(String text) {
        return tokens().stream().anyMatch(token -> token.text().equals(text));
    }

    private boolean beginsLine(int position) {
        return position == 0 || position == code().size() || lineOf(position) > lineOf(position - 1);
    }

    /** The index after the code that precedes {@code position}, and after the comments on its line. */
    private int endOfCodeBefore(int position) {
        if (position == 0) {
            return 0;
        }
        int end = indices()[position - 1] + 1;
        while (end < indices()[position] && tokens().get(end).line() == lineOf(position - 1)) {
            end++;
        }
        return end;
    }

    private static String lineBreakBefore(Token token) {
        return "\n" + token.spaceBefore().substring(token.spaceBefore().lastIndexOf('\n') + 1);
    }
}
