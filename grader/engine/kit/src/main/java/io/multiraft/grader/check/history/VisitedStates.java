// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/**
 * What a {@link PartitionSearch} remembers: which operations are linearized at present, and the pairs that the search
 * has already visited. A pair consists of a set of linearized operations and the state that they led to. If the search
 * reaches the same pair again, with the operations in another order, it need not continue from there. Pairs are
 * compared exactly, not only by their hash.
 */
final class VisitedStates {

    /**
     * A set of linearized operations, and the state that it led to. The first element of {@code encodedSet} is {@link
     * #firstWord}. The words of the bit set from {@code firstWord} (inclusive) to {@link #endWord} (exclusive) follow.
     */
    @SuppressWarnings("ArrayRecordComponent") // equals compares the elements
    private record Key(long[] encodedSet, Object state, int hash) {

        @Override
        public boolean equals(Object other) {
            return other instanceof Key key
                    && key.hash == hash
                    && Arrays.equals(key.encodedSet, encodedSet)
                    && key.state.equals(state);
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    private final Set<Key> visited = new HashSet<>();
    /** Bit set of the linearized operations. */
    private final long[] linearized;
    /**
     * In the bit set, all bits are set in the words before {@code firstWord}, and no bit is set in the words from
     * {@code endWord} on. So a key needs only the few words in between, even if the history is long.
     */
    private int firstWord;

    private int endWord;
    /** Hash of the bit set, updated with each change (Zobrist hashing). */
    private long hash;

    VisitedStates(int operations) {
        linearized = new long[(operations + 63) / 64];
    }

    boolean isLinearized(int operation) {
        return (linearized[operation >> 6] >>> operation & 1) != 0;
    }

    /** Whether any operation of the given bit set is not linearized. */
    boolean hasUnlinearized(long[] operations) {
        for (int i = firstWord; i < operations.length; i++) {
            if ((operations[i] & ~linearized[i]) != 0) {
                return true;
            }
        }
        return false;
    }

    /** Adds the operation to the linearized ones, or removes it if it is one of them. */
    void toggle(int operation) {
        int word = operation >> 6;
        linearized[word] ^= 1L << operation;
        firstWord = Math.min(firstWord, word);
        while (firstWord < linearized.length && linearized[firstWord] == -1) {
            firstWord++;
        }
        endWord = Math.max(endWord, word + 1);
        while (endWord > firstWord && linearized[endWord - 1] == 0) {
            endWord--;
        }
        // a fixed pseudo-random number for each operation, computed with steps of the MurmurHash3 finalizer
        long mixed = (operation + 1L) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 33)) * 0xff51afd7ed558ccdL;
        hash ^= mixed ^ (mixed >>> 33);
    }

    /** Marks the pair of the linearized operations and {@code state} as visited; false if it was already visited. */
    boolean addIfNew(Object state) {
        int words = Math.max(0, endWord - firstWord);
        long[] key = new long[words + 1];
        key[0] = firstWord;
        System.arraycopy(linearized, firstWord, key, 1, words);
        return visited.add(new Key(key, state, Long.hashCode(hash) * 31 + state.hashCode()));
    }
}
