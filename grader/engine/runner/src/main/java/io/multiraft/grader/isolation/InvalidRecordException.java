// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import io.multiraft.grader.text.Text;

/** Another process has sent data that a correct process would not send. */
public sealed class InvalidRecordException extends RuntimeException permits RecordEndedException {
    private final transient Text problem;

    InvalidRecordException(Text problem) {
        super(problem.toString());
        this.problem = problem;
    }

    Text problem() {
        return problem;
    }
}
