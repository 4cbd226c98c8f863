// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.similarity;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Counts the fingerprints that submissions share, without comparing their code. For a rare fingerprint, the index lists
 * the submissions that have it. For a common one, these lists would be long, so each submission has a bit instead. The
 * counts are exact, and a pair of submissions costs a few machine instructions.
 */
final class FingerprintIndex {
    /** A fingerprint is common if more than one in this many submissions has it. */
    private static final int COMMON_ONE_IN = 8;

    /** By submission: the numbers of its rare fingerprints. */
    private final int[][] rare;

    /** By the number of a fingerprint: the submissions that have it, if it is rare. */
    private final int[][] holders;

    /** By submission: one bit for each common fingerprint. */
    private final long[][] common;

    /** Indexes the fingerprints of all submissions. Those of one submission are distinct. */
    FingerprintIndex(List<long[]> submissions) {
        long[] all = submissions.stream().flatMapToLong(LongStream::of).toArray();
        Arrays.sort(all);
        int[] counts = new int[all.length];
        int distinct = 0;
        for (long fingerprint : all) {
            if (distinct == 0 || all[distinct - 1] != fingerprint) {
                all[distinct++] = fingerprint;
            }
            counts[distinct - 1]++;
        }
        int[] bits = new int[distinct];
        int commonCount = 0;
        holders = new int[distinct][];
        for (int i = 0; i < distinct; i++) {
            boolean isCommon = counts[i] > Math.max(1, submissions.size() / COMMON_ONE_IN);
            bits[i] = isCommon ? commonCount++ : -1;
            holders[i] = isCommon || counts[i] == 1 ? null : new int[counts[i]];
        }
        rare = new int[submissions.size()][];
        common = new long[submissions.size()][(commonCount + 63) / 64];
        for (int submission = 0; submission < submissions.size(); submission++) {
            IntStream.Builder numbers = IntStream.builder();
            for (long fingerprint : submissions.get(submission)) {
                int number = Arrays.binarySearch(all, 0, distinct, fingerprint);
                if (bits[number] >= 0) {
                    common[submission][bits[number] / 64] |= 1L << (bits[number] % 64);
                } else if (holders[number] != null) {
                    holders[number][--counts[number]] = submission;
                    numbers.add(number);
                }
            }
            rare[submission] = numbers.build().toArray();
        }
    }

    /** The number of fingerprints that {@code submission} shares with each submission that has a lower index. */
    int[] sharedWithEarlier(int submission) {
        int[] shared = new int[submission];
        for (int number : rare[submission]) {
            for (int other : holders[number]) {
                if (other < submission) {
                    shared[other]++;
                }
            }
        }
        long[] own = common[submission];
        for (int other = 0; other < submission; other++) {
            for (int word = 0; word < own.length; word++) {
                shared[other] += Long.bitCount(own[word] & common[other][word]);
            }
        }
        return shared;
    }
}
