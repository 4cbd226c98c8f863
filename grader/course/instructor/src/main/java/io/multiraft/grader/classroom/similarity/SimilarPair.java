// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.similarity;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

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

    /** Combines the places of the fingerprints that two submissions share into longer pieces, the longest first. */
    static List<SharedCode> sharedBy(Map<Long, LineRange> first, Map<Long, LineRange> second) {
        List<Long> shared = new ArrayList<>(Sets.intersection(first.keySet(), second.keySet()));
        shared.sort(Comparator.comparing(first::get, LineRange.IN_ORDER));
        List<SharedCode> pieces = new ArrayList<>();
        for (Long fingerprint : shared) {
            SharedCode next = new SharedCode(first.get(fingerprint), second.get(fingerprint));
            SharedCode last = Iterables.getLast(pieces, null);
            if (last != null && last.first.isContinuedBy(next.first) && last.second.isContinuedBy(next.second)) {
                pieces.removeLast();
                next = new SharedCode(last.first.join(next.first), last.second.join(next.second));
            }
            pieces.add(next);
        }
        pieces.sort(Comparator.comparing(code -> -code.first().length()));
        return pieces;
    }
}
