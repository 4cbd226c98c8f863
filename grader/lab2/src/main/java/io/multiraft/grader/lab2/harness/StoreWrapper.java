// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.harness;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.load.ForwardingApplication;
import io.multiraft.grader.probe.CallRecorder;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.Application;
import io.multiraft.service.StateReader;

/** Passes all calls on to a store. Subclasses override some of them, for example to record what the store does. */
public abstract class StoreWrapper extends ForwardingApplication<KvCommand> {
    protected StoreWrapper(Application<KvCommand> store) {
        super(store);
    }

    /**
     * Reads a key with a Get, so that it does not matter how the store lays out its data. The Get goes through
     * {@link #execute}, like a command from the log, because {@link #read} is not available in all steps of the lab.
     */
    protected final KvReply get(ByteString key, StateReader state) {
        KvCommand get = KvCommands.command(Operation.GET, key, ByteString.EMPTY);
        ByteString reply = CallRecorder.inspect(
                () -> super.execute(get, new ReadOnlyState(state)).reply());
        try {
            return KvReply.parseFrom(reply);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the store returned a reply that is not an encoded KvReply: " + reply, e);
        }
    }
}
