// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

/** A server must not run with its data directory. The message is a single line for the user, and says what to do. */
public final class RefusedException extends RuntimeException {
    RefusedException(String message) {
        super(message);
    }
}
