// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.listing;

/** A command could not read or write all that it should. The message is a single line for the user. */
public final class IncompleteException extends RuntimeException {
    public IncompleteException(String message) {
        super(message);
    }
}
