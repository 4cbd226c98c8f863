// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Address;
import java.util.Optional;
import java.util.OptionalLong;

/** A command of the page's client, and the server that has executed it. */
final class FollowedCommand {
    private final KvCommand command;
    private volatile Optional<Execution> execution = Optional.empty();

    /**
     * Where a command was executed.
     *
     * @param index its index in the log; empty if the server has appended nothing when the request arrived
     */
    record Execution(NodeIdentity server, Address address, OptionalLong index) {}

    FollowedCommand(KvCommand command) {
        this.command = command;
    }

    KvCommand command() {
        return command;
    }

    /** Empty if no server in this process has executed the command. */
    Optional<Execution> execution() {
        return execution;
    }

    void setExecution(Execution done) {
        execution = Optional.of(done);
    }
}
