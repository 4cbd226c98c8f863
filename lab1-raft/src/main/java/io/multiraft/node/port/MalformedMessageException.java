// SPDX-License-Identifier: Apache-2.0
package io.multiraft.node.port;

/** A request or reply cannot be decoded. No code of the node has run for it, so the node can continue. */
public final class MalformedMessageException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    MalformedMessageException(String message, Throwable cause) {
        super(message, cause);
    }
}
