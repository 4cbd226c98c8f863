// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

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

/** Executes the operations of the key-value store. */
final class KeyValueStore implements Application<KvCommand> {
    private final KvLimits limits;

    KeyValueStore(KvLimits limits) {
        this.limits = limits;
    }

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
        return ExecutionResult.recorded(update(command, state).toByteString());
    }

    @Override
    public ByteString read(KvCommand command, StateReader state) {
        return lookup(command, state).toByteString();
    }

    private KvReply update(KvCommand command, State state) {
        ByteString key = command.getKey();
        if (command.getOperation() != Operation.UNRECOGNIZED && key.size() > limits.maxKeyBytes()) {
            return tooLarge(limits.maxKeyBytes());
        }
        return switch (command.getOperation()) {
            case GET -> lookup(command, state);
            case PUT -> put(key, command.getValue(), state);
            case APPEND -> put(key, state.get(key).orElse(ByteString.EMPTY).concat(command.getValue()), state);
            case DELETE -> delete(key, state);
            default -> reply(ErrorCode.BAD_COMMAND);
        };
    }

    private KvReply lookup(KvCommand command, StateReader state) {
        if (command.getOperation() != Operation.GET) {
            return reply(ErrorCode.BAD_COMMAND);
        }
        if (command.getKey().size() > limits.maxKeyBytes()) {
            return tooLarge(limits.maxKeyBytes());
        }
        return state.get(command.getKey())
                .map(value -> KvReply.newBuilder().setValue(value).build())
                .orElseGet(() -> reply(ErrorCode.NO_SUCH_KEY));
    }

    private KvReply put(ByteString key, ByteString value, State state) {
        if (value.size() > limits.maxValueBytes()) {
            return tooLarge(limits.maxValueBytes());
        }
        state.put(key, value);
        return reply(ErrorCode.OK);
    }

    private static KvReply delete(ByteString key, State state) {
        if (state.get(key).isEmpty()) {
            return reply(ErrorCode.NO_SUCH_KEY);
        }
        state.delete(key);
        return reply(ErrorCode.OK);
    }

    private static KvReply reply(ErrorCode code) {
        return KvReply.newBuilder().setError(code).build();
    }

    private static KvReply tooLarge(int limitBytes) {
        return KvReply.newBuilder()
                .setError(ErrorCode.TOO_LARGE)
                .setLimitBytes(limitBytes)
                .build();
    }
}
