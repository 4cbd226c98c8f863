// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab2;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import java.util.Optional;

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
        // region 2A: execute a Get, Put, Append or Delete and return the reply
        // errors are recorded, too: a failed command must not succeed when a delayed duplicate arrives
        KvReply reply = checkKeySize(command).orElseGet(() -> executeOperation(command, state));
        return ExecutionResult.recorded(reply.toByteString());
        // endregion
    }

    @Override
    public ByteString read(KvCommand command, StateReader state) {
        // region 2D: execute a Get on the current state and return the reply
        KvReply reply = command.getOperation() == Operation.GET
                ? checkKeySize(command).orElseGet(() -> get(command.getKey(), state))
                : BAD_COMMAND;
        return reply.toByteString();
        // endregion
    }

    // region 2A
    private KvReply executeOperation(KvCommand command, State state) {
        ByteString key = command.getKey();
        return switch (command.getOperation()) {
            case GET -> get(key, state);
            case PUT -> put(key, command.getValue(), state);
            case APPEND -> put(key, state.get(key).orElse(ByteString.EMPTY).concat(command.getValue()), state);
            case DELETE -> delete(key, state);
            case UNRECOGNIZED -> BAD_COMMAND;
        };
    }

    private static KvReply get(ByteString key, StateReader state) {
        return state.get(key)
                .map(value -> KvReply.newBuilder().setValue(value).build())
                .orElse(NO_SUCH_KEY);
    }

    private KvReply put(ByteString key, ByteString value, State state) {
        if (value.size() > limits.maxValueBytes()) {
            return tooLarge(limits.maxValueBytes());
        }
        state.put(key, value);
        return OK;
    }

    private static KvReply delete(ByteString key, State state) {
        if (state.get(key).isEmpty()) {
            return NO_SUCH_KEY;
        }
        state.delete(key);
        return OK;
    }

    /** Returns the error reply if the key is too long. This limit applies to every operation. */
    private Optional<KvReply> checkKeySize(KvCommand command) {
        return command.getKey().size() > limits.maxKeyBytes()
                ? Optional.of(tooLarge(limits.maxKeyBytes()))
                : Optional.empty();
    }

    private static KvReply tooLarge(int limitBytes) {
        return KvReply.newBuilder()
                .setError(ErrorCode.TOO_LARGE)
                .setLimitBytes(limitBytes)
                .build();
    }
    // endregion
}
