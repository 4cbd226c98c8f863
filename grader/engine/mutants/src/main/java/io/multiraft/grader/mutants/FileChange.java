// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.Patch;
import com.github.difflib.unifieddiff.UnifiedDiffFile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What a patch does to one file. Its hunks are found by their code, so they still apply when comments, white space or
 * line numbers have changed.
 *
 * @param name path of the file, relative to the repository
 */
record FileChange(String name, boolean isNewFile, boolean deletesFile, List<Hunk> hunks) {
    private static final String NO_FILE = "/dev/null";
    private static final int MIN_CONTEXT_LINES = 3;

    static FileChange of(UnifiedDiffFile diff) throws BadPatchException {
        String from = diff.getFromFile();
        String to = diff.getToFile();
        if (from == null || to == null) {
            throw new BadPatchException("has a section without the lines \"---\" and \"+++\"");
        }
        if (!from.equals(to) && !from.equals(NO_FILE) && !to.equals(NO_FILE)) {
            throw new BadPatchException("renames " + from + ", which is not supported");
        }
        String name = to.equals(NO_FILE) ? from : to;
        List<Hunk> hunks = diff.getPatch().getDeltas().stream().map(Hunk::of).toList();
        if (hunks.isEmpty()) {
            throw new BadPatchException("has no hunk for " + name);
        }
        return new FileChange(name, from.equals(NO_FILE), to.equals(NO_FILE), hunks);
    }

    /** A unified diff with enough context to be {@linkplain #isUnambiguous unambiguous}. An empty text is no file. */
    static List<String> diff(String name, SourceText before, SourceText after) throws BadPatchException {
        String from = before.lines().isEmpty() ? NO_FILE : "a/" + name;
        String to = after.lines().isEmpty() ? NO_FILE : "b/" + name;
        Patch<String> patch = DiffUtils.diff(before.lines(), after.lines());
        for (int context = MIN_CONTEXT_LINES; ; context++) {
            List<String> diff = UnifiedDiffUtils.generateUnifiedDiff(from, to, before.lines(), patch, context);
            if (diff.isEmpty()
                    || context >= before.lines().size()
                    || of(UnifiedDiffParser.parse(diff, 0).getFiles().get(0)).isUnambiguous(before)) {
                return diff;
            }
        }
    }

    /** Whether the code alone determines the place of every hunk. */
    boolean isUnambiguous(SourceText file) throws BadPatchException {
        return candidates(file).stream().allMatch(positions -> positions.size() == 1);
    }

    /** The changed file; empty if it is deleted. */
    SourceText applyTo(SourceText file) throws BadPatchException {
        if (isWrittenFor(file)) {
            SourceText result = file;
            for (Hunk hunk : hunks.reversed()) {
                result = hunk.applyAtLine(result, hunk.line());
            }
            return result;
        }
        SourceText result = changeComments(changeCode(file));
        return deletesFile && result.code().isEmpty() ? SourceText.of("") : result;
    }

    /** Whether even all comments and line numbers match. */
    private boolean isWrittenFor(SourceText file) {
        int end = 0;
        for (Hunk hunk : hunks) {
            if (hunk.line() < end || !file.hasVerbatim(hunk.before(), hunk.line())) {
                return false;
            }
            end = hunk.line() + hunk.before().lines().size();
        }
        return true;
    }

    private List<Hunk> codeHunks() {
        return hunks.stream().filter(Hunk::changesCode).toList();
    }

    /** Begins with the last hunk, so that the positions of the others stay valid. */
    private SourceText changeCode(SourceText file) throws BadPatchException {
        List<Hunk> codeHunks = codeHunks();
        List<List<Integer>> candidates = candidates(file);
        SourceText result = file;
        int next = file.code().size();
        for (int i = codeHunks.size() - 1; i >= 0; i--) {
            Hunk hunk = codeHunks.get(i);
            int position = choose(hunk, candidates.get(i), next, file);
            boolean beginsInComment = i > 0 && codeHunks.get(i - 1).opensComment();
            if (hunk.opensComment() && i + 1 < codeHunks.size()) {
                result = result.replaceCode(position + hunk.size(), next, ""); // commented out
            }
            result = hunk.opensComment() || beginsInComment
                    ? hunk.applyToCode(result, position)
                    : hunk.applyAt(result, position);
            next = position;
        }
        return result;
    }

    /** The position of a hunk that must end at or before {@code limit}. */
    private int choose(Hunk hunk, List<Integer> positions, int limit, SourceText file) throws BadPatchException {
        Optional<Integer> chosen = positions.size() == 1 ? Optional.of(positions.get(0)) : hunk.choose(positions, file);
        return chosen.filter(position -> position + hunk.size() <= limit)
                .orElseThrow(() -> ambiguous(hunk, positions, file));
    }

    /** A hunk that changes no code is left out if its text is gone. */
    private SourceText changeComments(SourceText file) {
        SourceText result = file;
        for (Hunk hunk : hunks) {
            int[] lines =
                    hunk.changesCode() ? new int[0] : hunk.verbatimLines(result).toArray();
            if (lines.length == 1) {
                result = hunk.applyAtLine(result, lines[0]);
            }
        }
        return result;
    }

    /** For each hunk that changes code: the positions with its code that leave room for the other hunks, in order. */
    private List<List<Integer>> candidates(SourceText file) throws BadPatchException {
        List<Hunk> codeHunks = codeHunks();
        List<List<Integer>> candidates = new ArrayList<>();
        for (int i = 0; i < codeHunks.size(); i++) {
            int earliest = i == 0
                    ? 0
                    : candidates.get(i - 1).get(0) + codeHunks.get(i - 1).size();
            List<Integer> positions = new ArrayList<>(file.find(codeHunks.get(i).before()));
            positions.removeIf(position -> position < earliest);
            if (positions.isEmpty()) {
                throw refusal(codeHunks.get(i), "does not match the code; update it with ./lab rebase-patches");
            }
            candidates.add(positions);
        }
        for (int i = codeHunks.size() - 2; i >= 0; i--) {
            int latest =
                    Collections.max(candidates.get(i + 1)) - codeHunks.get(i).size();
            candidates.get(i).removeIf(position -> position > latest);
        }
        return candidates;
    }

    private BadPatchException ambiguous(Hunk hunk, List<Integer> positions, SourceText file) {
        String lines = positions.stream()
                .limit(2)
                .map(position -> String.valueOf(file.lineOf(position) + 1))
                .collect(Collectors.joining(" and "));
        return refusal(
                hunk,
                "matches the code in several places, such as lines " + lines
                        + "; give it more context, or update it with ./lab rebase-patches");
    }

    private BadPatchException refusal(Hunk hunk, String reason) {
        return new BadPatchException(
                "does not apply to " + name + ": the hunk for line " + (hunk.line() + 1) + " " + reason);
    }
}
