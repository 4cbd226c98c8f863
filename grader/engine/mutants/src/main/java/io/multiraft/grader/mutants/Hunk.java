// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.github.difflib.DiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.Chunk;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * One change of a file, with its context.
 *
 * @param line index of the first line of {@code before} in the version for which the patch was written
 */
record Hunk(int line, SourceText before, SourceText after) {

    static Hunk of(AbstractDelta<String> delta) {
        return new Hunk(
                Math.max(0, delta.getSource().getPosition()),
                SourceText.excerpt(delta.getSource().getLines()),
                SourceText.excerpt(delta.getTarget().getLines()));
    }

    /** The number of tokens of code that the hunk expects. */
    int size() {
        return before.code().size();
    }

    boolean changesCode() {
        return !before.code().equals(after.code()) || opensComment();
    }

    /** Whether the hunk comments out code up to a later hunk, whose meaning then depends on this one. */
    boolean opensComment() {
        return after.endsInComment() && !before.endsInComment();
    }

    /**
     * Chooses among several {@code positions} with the hunk's code. Comments and line numbers can both be outdated, so
     * they decide only if they agree.
     */
    Optional<Integer> choose(List<Integer> positions, SourceText file) {
        if (file.hasVerbatim(before, line)) {
            return Optional.of(file.positionOf(line)).filter(positions::contains);
        }
        int last = file.lines().size() - before.lines().size();
        if (appendsToType() && file.hasVerbatim(before, last)) {
            return Optional.of(file.positionOf(last)).filter(positions::contains);
        }
        int nearest = Collections.min(
                positions, Comparator.comparingInt(position -> Math.abs(firstLine(file, position) - line)));
        Set<String> evidence = commentsFoundAt(file, nearest);
        boolean commentsAgree = positions.stream()
                .filter(position -> position != nearest)
                .map(position -> commentsFoundAt(file, position))
                .allMatch(other -> evidence.containsAll(other) && evidence.size() > other.size());
        return commentsAgree ? Optional.of(nearest) : Optional.empty();
    }

    /** Whether the hunk adds something after the closing brace of a top-level type. */
    private boolean appendsToType() {
        return Iterables.getLast(before.lines(), "").equals("}")
                && Collections.indexOfSubList(after.lines(), before.lines()) == 0;
    }

    private Set<String> commentsFoundAt(SourceText file, int position) {
        return Sets.intersection(before.commentsAround(0, size()), file.commentsAround(position, position + size()));
    }

    private int firstLine(SourceText file, int position) {
        return file.lineOf(position) - before.lineOf(0);
    }

    /** The indices of the lines at which {@code file} has the hunk's old text, including the comments. */
    IntStream verbatimLines(SourceText file) {
        return IntStream.rangeClosed(0, file.lines().size()).filter(index -> file.hasVerbatim(before, index));
    }

    SourceText applyAtLine(SourceText file, int index) {
        return file.replaceLines(index, before.lines().size(), after.lines());
    }

    /** Changes {@code file}, which has the hunk's code at {@code position}. The context keeps the file's comments. */
    SourceText applyAt(SourceText file, int position) {
        int index = firstLine(file, position);
        return file.hasVerbatim(before, index) ? applyAtLine(file, index) : applyToCode(file, position);
    }

    /** Like {@link #applyAt}, but replaces only the lines whose code changes. */
    SourceText applyToCode(SourceText file, int position) {
        List<List<String>> oldLines = before.codeByLine();
        List<List<String>> newLines = after.codeByLine();
        SourceText result = file;
        for (AbstractDelta<List<String>> delta :
                Lists.reverse(DiffUtils.diff(oldLines, newLines).getDeltas())) {
            Span removed = Span.of(delta.getSource(), oldLines);
            Span added = Span.of(delta.getTarget(), newLines);
            result = result.replaceCode(
                    position + removed.from(), position + removed.to(), after.slice(added.from(), added.to(), before));
        }
        return result;
    }

    /** The positions of the code of some lines; {@code to} is exclusive. */
    private record Span(int from, int to) {
        static Span of(Chunk<List<String>> chunk, List<List<String>> lines) {
            int from = countTokens(lines.subList(0, chunk.getPosition()));
            return new Span(from, from + countTokens(chunk.getLines()));
        }

        private static int countTokens(List<List<String>> lines) {
            return lines.stream().mapToInt(List::size).sum();
        }
    }
}
