// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.TodoException;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;

/**
 * The key-value store. It keeps all data in the {@link State} that is passed to it and is deterministic, so that all
 * servers return the same replies. Every reply of {@link #execute} is recorded in the client's session, even an error.
 */
final class Store implements Application<KvCommand> {
    private static final KvReply OK = KvReply.getDefaultInstance();
    private static final KvReply NO_SUCH_KEY =
            KvReply.newBuilder().setError(ErrorCode.NO_SUCH_KEY).build();
    private static final KvReply BAD_COMMAND =
            KvReply.newBuilder().setError(ErrorCode.BAD_COMMAND).build();

    private final KvLimits limits;

    Store(KvLimits limits) {
        this.limits = limits;
    }

    /** Decodes a command. Invalid bytes become a command with an unknown operation, which gets an error reply. */
    @Override
    public KvCommand decode(ByteString command) {
        try {
            return KvCommand.parseFrom(command);
        } catch (InvalidProtocolBufferException e) {
            return KvCommand.newBuilder().setOperationValue(-1).build();
        }
    }

    @Override
    public ExecutionResult execute(KvCommand command, State state) {
        throw new TodoException("2A", "execute a Get, Put, Append or Delete and return the reply");
    }

    @Override
    public ByteString read(KvCommand command, StateReader state) {
        throw new TodoException("2D", "execute a Get on the current state and return the reply");
    }
}
