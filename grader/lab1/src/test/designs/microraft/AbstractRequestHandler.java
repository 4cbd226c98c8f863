// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

/** Handles one request of another server. */
abstract class AbstractRequestHandler<Q, R> {
    protected final RaftNodeImpl node;
    protected final RaftState state;
    protected final Q request;

    AbstractRequestHandler(RaftNodeImpl node, Q request) {
        this.node = node;
        this.state = node.state();
        this.request = request;
    }

    abstract R handle();
}
