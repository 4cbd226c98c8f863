// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

/** Never thrown: it is attached to a failure, so that the stack trace shows the seed and how to reproduce the run. */
final class FailedRun extends RuntimeException {
    private static final long serialVersionUID = 1L;

    FailedRun(String test, long seed) {
        super(
                "seed " + seed + ". To print the trace of this run: ./lab replay --test " + test + " --seed " + seed
                        + ". To run only this seed in an IDE: -Dlab.run=" + seed,
                null,
                false,
                false);
    }
}
