// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Address;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A command of the page's client.
 *
 * @param execution holds null until a server in this process has executed the command
 */
record FollowedCommand(KvCommand command, AtomicReference<Execution> execution) {

    /**
     * Where a command was executed.
     *
     * @param index its index in the log; empty if the server has appended nothing when the request arrived
     */
    record Execution(NodeIdentity server, Address address, Optional<Long> index) {}
}
