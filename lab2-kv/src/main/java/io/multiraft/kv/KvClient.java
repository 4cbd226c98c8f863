// SPDX-License-Identifier: Apache-2.0
package io.multiraft.kv;

import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Node;
import java.util.function.Consumer;

/**
 * A client of the key-value store. It is a node: its methods are called on its event loop, after {@code start}. Each
 * client has a unique client id and numbers its commands consecutively.
 */
public interface KvClient extends Node {

    /**
     * Executes {@code command}. Commands are sent one at a time; while another command is in progress, this one is
     * queued.
     *
     * @param onResult called exactly once, unless the node stops first. The result comes at the latest when
     *     {@link KvClientOptions#deadline} has elapsed since the command left the queue.
     */
    void execute(KvCommand command, Consumer<KvResult> onResult);
}
