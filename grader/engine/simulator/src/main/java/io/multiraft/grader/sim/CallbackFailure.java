// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import io.multiraft.grader.text.Text;
import java.util.Optional;

/**
 * Lets a callback of a test fail the current event. An exception alone is not enough, because the code under test has
 * called the callback, and could catch the exception.
 */
public final class CallbackFailure {
    private record Pending(RuntimeException failure, Text facts) {}

    private static final ThreadLocal<Pending> PENDING = new ThreadLocal<>();

    private CallbackFailure() {}

    /** Returns an exception for the callback to throw. The event fails with it even if the node's code catches it. */
    public static RuntimeException of(Text facts) {
        PENDING.set(new Pending(new IllegalStateException(facts.toString()), facts));
        return PENDING.get().failure();
    }

    /** The facts of {@code thrown}, if it is the exception of a callback that has failed in the current event. */
    static Optional<Text> factsOf(Throwable thrown) {
        return Optional.ofNullable(PENDING.get())
                .filter(pending -> pending.failure().equals(thrown))
                .map(Pending::facts);
    }

    /** Must be called before each event. */
    static void reset() {
        if (PENDING.get() != null) {
            PENDING.set(null);
        }
    }

    /** Throws the exception of a callback that has failed since {@link #reset}, if there is one. */
    static void rethrow() {
        if (PENDING.get() != null) {
            throw PENDING.get().failure();
        }
    }
}
