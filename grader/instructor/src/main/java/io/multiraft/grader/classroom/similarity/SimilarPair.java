// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.similarity;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Two submissions and the code that they share.
 *
 * @param similarity fraction of the smaller submission that the other one also contains, from 0 to 1
 * @param places where the shared code is, the longest piece first
 * @param sameTraces number of tests in which both behaved in the same way; correct solutions often do
 * @param comparedTraces number of tests that both have passed
 */
public record SimilarPair(
        String first, String second, double similarity, List<SharedCode> places, int sameTraces, int comparedTraces) {
    /** A piece of code in both submissions. */
    public record SharedCode(LineRange first, LineRange second) {}

    /** Lines of a file. */
    public record LineRange(String file, int firstLine, int lastLine) {
        int length() {
            return lastLine - firstLine + 1;
        }

        @Override
        public String toString() {
            return file + ":" + firstLine + "-" + lastLine;
        }
    }

    /**
     * Combines the places of shared fingerprints into longer pieces. Both lists contain the places of the same
     * fingerprints, in the order in which these occur in the first submission.
     */
    static List<SharedCode> combine(List<LineRange> first, List<LineRange> second) {
        List<SharedCode> combined = new ArrayList<>();
        for (int i = 0; i < first.size(); i++) {
            SharedCode next = new SharedCode(first.get(i), second.get(i));
            SharedCode last = combined.isEmpty() ? null : combined.getLast();
            if (last != null && continues(last.first(), next.first()) && continues(last.second(), next.second())) {
                combined.set(
                        combined.size() - 1,
                        new SharedCode(join(last.first(), next.first()), join(last.second(), next.second())));
            } else {
                combined.add(next);
            }
        }
        combined.sort(Comparator.comparing(code -> -code.first().length()));
        return combined;
    }

    private static boolean continues(LineRange earlier, LineRange later) {
        return earlier.file().equals(later.file())
                && later.firstLine() >= earlier.firstLine()
                && later.firstLine() <= earlier.lastLine() + 1;
    }

    private static LineRange join(LineRange earlier, LineRange later) {
        return new LineRange(earlier.file(), earlier.firstLine(), Math.max(earlier.lastLine(), later.lastLine()));
    }
}
