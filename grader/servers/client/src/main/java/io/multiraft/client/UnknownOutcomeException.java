// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

/**
 * A write has no result. It takes effect at most once: it may have done so, may do so later, even after later writes
 * of the same client, or never. An append that the program repeats can therefore appear twice.
 */
public final class UnknownOutcomeException extends StoreException {
    UnknownOutcomeException(String message, Throwable cause) {
        super(message, cause);
    }
}
