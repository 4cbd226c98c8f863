// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The requests in flight to one follower: non-empty AppendEntries requests that the follower has not acknowledged yet.
 * Their number is limited, so that a leader does not send too much without waiting for a reply.
 *
 * <p>This class is optional: a leader that sends each follower one request at a time does not need it.
 */
final class Inflights {
    /** Maximum number of requests in flight. */
    static final int MAX_REQUESTS = 4;

    /** The index of the last entry of each request, in ascending order. */
    private final Deque<Long> lastIndices = new ArrayDeque<>();

    /** Whether no request is in flight. */
    boolean isEmpty() {
        return lastIndices.isEmpty();
    }

    /** Whether the leader must wait for a reply before it sends the next request. */
    boolean isFull() {
        return lastIndices.size() >= MAX_REQUESTS;
    }

    /** Index of the last entry in flight; 0 if there is none. */
    long lastIndex() {
        return isEmpty() ? 0 : lastIndices.getLast();
    }

    /** Adds a request that is being sent; {@code lastIndex} is the index of its last entry. */
    void add(long lastIndex) {
        lastIndices.add(lastIndex);
    }

    /** Removes the acknowledged requests: those whose last index is at most {@code matchIndex}. */
    void removeUpTo(long matchIndex) {
        while (!isEmpty() && lastIndices.element() <= matchIndex) {
            lastIndices.remove();
        }
    }

    /** Removes all requests, because their entries will be sent again. */
    void clear() {
        lastIndices.clear();
    }
}
