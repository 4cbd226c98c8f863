// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;

/** Passes all calls on to a store. Subclasses override some of them, for example to record what the store does. */
public abstract class StoreWrapper implements Application<KvCommand> {
    private final Application<KvCommand> store;

    protected StoreWrapper(Application<KvCommand> store) {
        this.store = store;
    }

    /**
     * Reads a key with a Get, so that it does not matter how the store lays out its data. The Get goes through
     * {@link #execute}, like a command from the log, because {@link #read} is not available in all steps of the lab.
     */
    protected final KvReply get(ByteString key, StateReader state) {
        KvCommand get = KvCommands.command(Operation.GET, key, ByteString.EMPTY);
        ByteString reply = store.execute(get, new ReadOnlyState(state)).reply();
        try {
            return KvReply.parseFrom(reply);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the store returned a reply that is not an encoded KvReply: " + reply, e);
        }
    }

    @Override
    public KvCommand decode(ByteString command) {
        return store.decode(command);
    }

    @Override
    public ExecutionResult execute(KvCommand command, State state) {
        return store.execute(command, state);
    }

    @Override
    public ByteString read(KvCommand command, StateReader state) {
        return store.read(command, state);
    }

    @Override
    public long sessionScope(KvCommand command) {
        return store.sessionScope(command);
    }

    @Override
    public void stateReplaced(StateReader state) {
        store.stateReplaced(state);
    }
}
