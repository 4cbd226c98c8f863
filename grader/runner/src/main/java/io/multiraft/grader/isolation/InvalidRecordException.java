// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

/** Another process has sent data that a correct process would not send. */
public final class InvalidRecordException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InvalidRecordException(String message) {
        super(message);
    }
}
