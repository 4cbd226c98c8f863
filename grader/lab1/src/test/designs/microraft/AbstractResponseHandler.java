// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.Role;

/** Adopts the higher term of a reply, and drops a reply that belongs to an earlier term or role. */
abstract class AbstractResponseHandler {
    protected final RaftNodeImpl node;
    protected final RaftState state;

    private final Role requiredRole;
    private final long requestTerm;
    private final long replyTerm;

    AbstractResponseHandler(RaftNodeImpl node, Role requiredRole, long requestTerm, long replyTerm) {
        this.node = node;
        this.state = node.state();
        this.requiredRole = requiredRole;
        this.requestTerm = requestTerm;
        this.replyTerm = replyTerm;
    }

    final void handle() {
        if (replyTerm > state.term()) {
            node.toFollower(replyTerm, null);
        } else if (requestTerm == state.term() && replyTerm == state.term() && state.role() == requiredRole) {
            handleResponse();
        }
    }

    protected abstract void handleResponse();
}
