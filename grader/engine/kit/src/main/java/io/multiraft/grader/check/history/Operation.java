// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import java.util.Optional;

/**
 * An operation of a history. An operation that has not returned is <i>pending</i>: it may take effect at any time after
 * its call, or never.
 *
 * @param client the client that called the operation
 * @param input the arguments of the call
 * @param output the result; empty if it is not known, which allows any result. A pending operation can have an output
 *     if its return was cut off by {@link #truncatedAt}. It can then take effect only with this output
 * @param callIndex index of the call among all calls and returns of the history
 * @param returnIndex index of the return among all calls and returns; {@link #PENDING} if the operation has not
 *     returned
 * @param callTime time of the call, for display only; {@link TimeFormat} defines the unit
 * @param returnTime time of the return, in the same unit; {@link #PENDING} if the operation has not returned
 */
public record Operation<I, O>(
        int client, I input, Optional<O> output, long callIndex, long returnIndex, long callTime, long returnTime) {

    /** Return index and return time of an operation that has not returned. */
    public static final long PENDING = Long.MAX_VALUE;

    public Operation {
        if (returnIndex <= callIndex) {
            throw new IllegalArgumentException("the return has index " + returnIndex
                    + ", but must be after the call, which has index " + callIndex + ": " + input);
        }
    }

    /** Whether the operation has not returned. */
    public boolean isPending() {
        return returnIndex == PENDING;
    }

    /**
     * The operation as part of a history that ends before {@code eventIndex}. If it returns at that index or later, it
     * is pending there, but keeps its output.
     */
    Operation<I, O> truncatedAt(long eventIndex) {
        return returnIndex < eventIndex
                ? this
                : new Operation<>(client, input, output, callIndex, PENDING, callTime, PENDING);
    }
}
