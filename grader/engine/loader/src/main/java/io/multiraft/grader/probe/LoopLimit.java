// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

/** Ends an endless loop with an exception, so that the run up to this loop can be shown. */
final class LoopLimit {
    private static final long FIRST_LIMIT = 2_000_000;

    /** A model-based test reaches the loop hundreds of times while it shrinks its input. */
    private static final long LATER_LIMIT = 20_000;

    private long limit = FIRST_LIMIT;
    private long repetitions;
    private int depth;

    void enter() {
        if (depth++ == 0) {
            repetitions = 0;
        }
    }

    void exit() {
        depth--;
    }

    void repeat() {
        if (++repetitions > limit) {
            limit = LATER_LIMIT;
            throw new IllegalStateException("the loop was stopped");
        }
    }

    /** Whether the latest call of the code under test was stopped. */
    boolean isExceeded() {
        return repetitions > limit;
    }
}
