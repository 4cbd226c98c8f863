// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import java.util.Arrays;
import java.util.OptionalLong;

/** The terms of some entries of a log. Any index is allowed, but consecutive ones near the end are the fastest. */
final class KnownTerms {
    private long[] indices = new long[8];
    private long[] terms = new long[8];
    private int size;

    /** The term of the entry at {@code index}, if it is known. */
    OptionalLong at(long index) {
        int position = search(index);
        return position < 0 ? OptionalLong.empty() : OptionalLong.of(terms[position]);
    }

    /** Records an entry. Returns whether it was unknown or had another term. */
    boolean put(long index, long term) {
        int position = search(index);
        if (position < 0) {
            position = -position - 1;
            insert(position, index);
        } else if (terms[position] == term) {
            return false;
        }
        terms[position] = term;
        return true;
    }

    /** Forgets the entries after {@code index}. */
    void forgetAfter(long index) {
        int position = search(index);
        size = position < 0 ? -position - 1 : position + 1;
    }

    void clear() {
        size = 0;
    }

    private void insert(int position, long index) {
        if (size == indices.length) {
            indices = Arrays.copyOf(indices, 2 * size);
            terms = Arrays.copyOf(terms, 2 * size);
        }
        System.arraycopy(indices, position, indices, position + 1, size - position);
        System.arraycopy(terms, position, terms, position + 1, size - position);
        indices[position] = index;
        size++;
    }

    /** The result of a binary search. */
    private int search(long index) {
        if (size == 0 || index > indices[size - 1]) {
            return -size - 1;
        }
        int guess = size - 1 - (int) (indices[size - 1] - index);
        return guess >= 0 && guess < size && indices[guess] == index
                ? guess
                : Arrays.binarySearch(indices, 0, size, index);
    }
}
