// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.config.Config;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.shard.rpc.Chunk;

/** An entry of the group's log: a normal command of a client, or an admin command of the group. */
sealed interface RaftCommand {
    record Normal(KvCommand request) implements RaftCommand {}

    record Malformed() implements RaftCommand {}

    sealed interface Admin extends RaftCommand {}

    record Noop() implements Admin {}

    record ChangeConfig(Config config) implements Admin {}

    record IngestChunk(Chunk chunk) implements Admin {}

    record DestroySnapshot(SnapKey key) implements Admin {}
}
