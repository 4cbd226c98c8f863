// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.grader.text.Text;

/** Never thrown: it is attached to a failure, so that the stack trace shows the seed and how to reproduce the run. */
final class FailedRun extends RuntimeException {
    private static final long serialVersionUID = 1L;

    FailedRun(String test, long seed) {
        super(Text.format("result.reproduce", seed, test), null, false, false);
    }
}
