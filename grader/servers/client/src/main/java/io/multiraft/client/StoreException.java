// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

/** A call of a {@link KeyValueStore} has no result. The subclass says whether it may have changed the store. */
public abstract sealed class StoreException extends RuntimeException
        permits CommandFailedException, UnknownOutcomeException {
    StoreException(String message, Throwable cause) {
        super(message, cause);
    }

    /** For a command that may have reached a server. {@code cause} may be null. */
    static StoreException afterSending(boolean isReadOnly, String reason, Throwable cause) {
        return isReadOnly
                ? new CommandFailedException(reason, cause)
                : new UnknownOutcomeException(reason + "; the write may still take effect", cause);
    }
}
