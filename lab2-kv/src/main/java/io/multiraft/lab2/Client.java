// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.TodoException;
import java.util.List;
import java.util.function.Consumer;

/**
 * A client of the key-value store. It sends one command at a time, because the servers record only the last command of
 * each client. All attempts of a command use the same sequence number.
 */
final class Client implements KvClient {
    private final List<Address> servers;
    private final KvClientOptions options;

    Client(List<Address> servers, KvClientOptions options) {
        this.servers = List.copyOf(servers);
        this.options = options;
        if (this.servers.isEmpty()) {
            throw new IllegalArgumentException("the list of servers must not be empty");
        }
    }

    /** Keeps the context and chooses the id of this client. */
    @Override
    public void start(NodeContext nodeContext, Services services) {
        // TODO 2B
    }

    @Override
    public void execute(KvCommand command, Consumer<KvResult> onResult) {
        throw new TodoException("2B", "send the command, and retry it until there is a result");
    }
}
