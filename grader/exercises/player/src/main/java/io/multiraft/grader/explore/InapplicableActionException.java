// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import io.multiraft.grader.text.Text;

/** An action is not possible in the current state, although it may be with other code. It has changed nothing. */
final class InapplicableActionException extends RuntimeException {
    private final transient Text reason;

    InapplicableActionException(Text reason) {
        this.reason = reason;
    }

    Text reason() {
        return reason;
    }
}
