// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import java.util.Arrays;

/** Majorities of a group of servers. */
final class Quorum {
    private Quorum() {}

    /** The smallest number of servers that is more than half of {@code members}. */
    static int majority(int members) {
        // region 1A: return the size of a majority
        return members / 2 + 1;
        // endregion
    }

    /**
     * The highest N such that a majority of {@code indices} is at least N.
     *
     * @param indices one index per server, for example its matchIndex, in any order; the array is not modified
     */
    static long reachedByMajority(long[] indices) {
        // region 1B: find the highest index that a majority has reached
        long[] ascending = indices.clone();
        Arrays.sort(ascending);
        return ascending[ascending.length - majority(ascending.length)];
        // endregion
    }
}
