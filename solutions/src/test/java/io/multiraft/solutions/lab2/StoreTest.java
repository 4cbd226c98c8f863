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
    void anInvalidCommandGetsABadCommandReply() throws InvalidProtocolBufferException {
        KvReply bad = KvReply.newBuilder().setError(ErrorCode.BAD_COMMAND).build();
        KvCommand garbage = store.decode(ByteString.copyFrom(new byte[] {1, 2, 3}));
        KvCommand unknown = KvCommand.newBuilder().setOperationValue(17).build();
        for (KvCommand command : List.of(garbage, unknown)) {
            assertThat(KvReply.parseFrom(store.execute(command, state).reply())).isEqualTo(bad);
            assertThat(KvReply.parseFrom(store.read(command, state))).isEqualTo(bad);
        }
        assertThat(KvReply.parseFrom(store.read(command(Operation.PUT, "k", ""), state)))
                .isEqualTo(bad);
    }
}
