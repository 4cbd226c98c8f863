// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.TodoException;

/** Majorities of a group of servers. */
final class Quorum {
    private Quorum() {}

    /** The smallest number of servers that is more than half of {@code members}. */
    static int majority(int members) {
        throw new TodoException("1A", "return the size of a majority");
    }

    /**
     * The highest N such that a majority of {@code indices} is at least N.
     *
     * @param indices one index per server, for example its matchIndex, in any order; the array is not modified
     */
    static long reachedByMajority(long[] indices) {
        throw new TodoException("1B", "find the highest index that a majority has reached");
    }
}
