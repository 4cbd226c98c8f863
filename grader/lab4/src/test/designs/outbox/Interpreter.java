// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.shard.rpc.Chunk;

/** Executes the log: the commands of clients in the store, and all others in the ledger. */
record Interpreter(Ledger ledger, Application<KvCommand> store) implements Application<Action> {
    private static final ByteString NOT_HERE =
            KvReply.newBuilder().setError(ErrorCode.WRONG_GROUP).build().toByteString();

    @Override
    public Action decode(ByteString command) {
        return Action.parse(command);
    }

    @Override
    public ExecutionResult execute(Action action, State state) {
        switch (action.verb()) {
            case KV -> {
                return executeForClient(commandOf(action), state);
            }
            case ADVANCE -> ledger.advance(Ledger.parseConfig(action.argument()), state);
            case INSERT -> ledger.insert(Action.message(action.argument(), Chunk.parser()), state);
            case PURGE -> ledger.purge(action.outbox(), state);
            case PURGED -> ledger.fetched.remove(action.outbox(), state);
            case BARRIER -> {}
        }
        return ExecutionResult.notRecorded(ByteString.EMPTY);
    }

    private ExecutionResult executeForClient(KvCommand command, State state) {
        int shard = ledger.shardOf(command.getKey());
        if (!ledger.isAvailable(shard)) {
            return ExecutionResult.notRecorded(NOT_HERE);
        }
        return store.execute(command, Folder.live(state, shard));
    }

    @Override
    public ByteString read(Action action, StateReader state) {
        KvCommand command = commandOf(action);
        int shard = ledger.shardOf(command.getKey());
        return ledger.isAvailable(shard) ? store.read(command, Folder.live(state, shard)) : NOT_HERE;
    }

    @Override
    public long sessionScope(Action action) {
        return action.verb() == Action.Verb.KV
                ? ledger.shardOf(commandOf(action).getKey())
                : 0;
    }

    @Override
    public void stateReplaced(StateReader state) {
        ledger.reload(state);
    }

    private static KvCommand commandOf(Action action) {
        return Action.message(action.argument(), KvCommand.parser());
    }
}
