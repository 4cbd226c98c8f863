// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

/** The call has not changed the store, and never will. It is safe to repeat it. */
public final class CommandFailedException extends StoreException {
    CommandFailedException(String message) {
        this(message, null);
    }

    CommandFailedException(String message, Throwable cause) {
        super(message, cause);
    }
}
