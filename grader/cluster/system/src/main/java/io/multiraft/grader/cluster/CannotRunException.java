// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

/** A command cannot run because of its arguments or its environment. The message is a single line for the user. */
public final class CannotRunException extends RuntimeException {
    public CannotRunException(String message) {
        super(message);
    }

    public CannotRunException(String message, Throwable cause) {
        super(message, cause);
    }
}
