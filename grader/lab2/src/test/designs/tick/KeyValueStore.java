// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.*;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import java.util.Optional;

/** Executes the operations of the key-value store. See the contract in the handout. */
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
        return ExecutionResult.recorded(run(command, state, state).build().toByteString());
    }

    private KvReply.Builder run(KvCommand command, StateReader in, State out) {
        KvReply.Builder reply = KvReply.newBuilder();
        Operation operation = command.getOperation();
        if (operation == Operation.UNRECOGNIZED || out == null && operation != Operation.GET) {
            return reply.setError(ErrorCode.BAD_COMMAND);
        }
        ByteString key = command.getKey();
        if (key.size() > limits.maxKeyBytes()) {
            return reply.setError(ErrorCode.TOO_LARGE).setLimitBytes(limits.maxKeyBytes());
        }
        if (operation == Operation.GET || operation == Operation.DELETE) {
            Optional<ByteString> old = in.get(key);
            if (old.isEmpty()) {
                return reply.setError(ErrorCode.NO_SUCH_KEY);
            }
            if (operation == Operation.GET) {
                return reply.setValue(old.get());
            }
            out.delete(key);
            return reply;
        }
        ByteString value = command.getValue();
        if (operation == Operation.APPEND) {
            value = in.get(key).orElse(ByteString.EMPTY).concat(value);
        }
        if (value.size() > limits.maxValueBytes()) {
            return reply.setError(ErrorCode.TOO_LARGE).setLimitBytes(limits.maxValueBytes());
        }
        out.put(key, value);
        return reply;
    }

    @Override
    public ByteString read(KvCommand command, StateReader state) {
        return run(command, state, null).build().toByteString();
    }
}
