// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

/**
 * Lets a callback of a test fail the current event. An exception alone is not enough, because the code under test has
 * called the callback, and could catch the exception.
 */
public final class CallbackFailure {
    private static final ThreadLocal<RuntimeException> PENDING = new ThreadLocal<>();

    private CallbackFailure() {}

    /** Returns an exception for the callback to throw. The event fails with it even if the node's code catches it. */
    public static RuntimeException of(String message) {
        RuntimeException failure = new IllegalStateException(message);
        PENDING.set(failure);
        return failure;
    }

    /** Must be called before each event. */
    static void reset() {
        PENDING.set(null);
    }

    /** Throws the exception of a callback that has failed since {@link #reset}, if there is one. */
    static void rethrow() {
        RuntimeException failure = PENDING.get();
        if (failure != null) {
            throw failure;
        }
    }
}
