// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab2;

import static io.multiraft.kv.KvCommands.command;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.storage.MemoryStorage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The graded tests compare the store with its specification, which allows any reply to an invalid command. */
class StoreTest {
    private static final KvLimits LIMITS = new KvLimits(3, 5);

    private final Store store = new Store(LIMITS);
    private final AppliedState state = new AppliedState(new MemoryStorage(MemoryStorage.Image.EMPTY));

    @Test
    void anInvalidCommandGetsABadCommandReply() {
        KvReply bad = error(ErrorCode.BAD_COMMAND);
        KvCommand garbage = store.decode(ByteString.copyFrom(new byte[] {1, 2, 3}));
        KvCommand unknown = KvCommand.newBuilder().setOperationValue(17).build();
        for (KvCommand command : List.of(garbage, unknown)) {
            assertThat(decode(store.execute(command, state).reply())).isEqualTo(bad);
            assertThat(decode(store.read(command, state))).isEqualTo(bad);
        }
        assertThat(read(Operation.PUT, "k")).isEqualTo(bad);
    }

    private KvReply read(Operation operation, String key) {
        return decode(store.read(command(operation, key, ""), state));
    }

    private static KvReply error(ErrorCode code) {
        return KvReply.newBuilder().setError(code).build();
    }

    private static KvReply decode(ByteString reply) {
        try {
            return KvReply.parseFrom(reply);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }
}
