// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.protobuf.ByteString;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.Optional;

/** A command with its place in a session. All attempts of a client to execute one command are equal in this. */
record SessionCommand(long clientId, long sequence, KvCommand content) {
    /** The command in a request of lab 2 or lab 4; empty for any other request. */
    static Optional<SessionCommand> in(Object request) {
        if (request instanceof KvRequest single) {
            return Optional.of(new SessionCommand(single.getClientId(), single.getSequence(), single.getCommand()));
        } else if (request instanceof ShardRequest sharded) {
            return Optional.of(new SessionCommand(sharded.getClientId(), sharded.getSequence(), sharded.getCommand()));
        }
        return Optional.empty();
    }

    ByteString key() {
        return content.getKey();
    }

    int bytes() {
        return content.getSerializedSize();
    }

    /** Whether the reply can contain values, and thus be much larger than the request. */
    boolean readsValues() {
        Optional<TxnRequest> transaction = TxnCommands.requestIn(content);
        if (transaction.isEmpty()) {
            return content.getOperation() == Operation.GET;
        }
        return transaction.get().getOperationsList().stream()
                .anyMatch(operation -> operation.getKind() == TxnOperation.Kind.GET);
    }
}
