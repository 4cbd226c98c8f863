// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.listing;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import io.multiraft.grader.listing.rpc.KeyAndValue;
import io.multiraft.grader.load.ForwardingApplication;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Follows the values that a damaged directory has lost. The storage returns a placeholder for each, so the server's own
 * code finds their keys. A later Put or Delete in the log repairs a key, and an Append leaves it lost.
 */
public final class LostValues {
    /** A valid message, so that a lost session or lock can be decoded. As a log entry, it has an invalid command. */
    public static final ByteString PLACEHOLDER = LogEntry.newBuilder()
            .setCommand(ByteString.fromHex("00" + "9d4e71c2b85a03f6e1274cd09b6a38f5"))
            .build()
            .toByteString();

    private LostValues() {}

    /** Whether the value of a listed key is lost. */
    public static boolean isLost(KeyAndValue entry) {
        return entry.getValue().startsWith(PLACEHOLDER);
    }

    /** Creates stores that never see a placeholder, which they might fail to decode. A Get returns it unchanged. */
    public static KvStoreFactory around(KvStoreFactory factory) {
        return limits -> new GuardedStore(factory, limits);
    }

    private static final class GuardedStore extends ForwardingApplication<KvCommand> {
        private static final ByteString FOUND =
                KvReply.newBuilder().setValue(PLACEHOLDER).build().toByteString();

        private final Supplier<Optional<KeyLayout>> layout;

        GuardedStore(KvStoreFactory factory, KvLimits limits) {
            super(factory.create(limits));
            layout = Suppliers.memoize(() -> KeyLayout.of(factory, limits));
        }

        @Override
        public ExecutionResult execute(KvCommand command, State state) {
            Optional<ByteString> lost = lostRecord(command, state);
            if (lost.isPresent() && command.getOperation() == Operation.GET) {
                return ExecutionResult.recorded(FOUND);
            } else if (lost.isPresent() && command.getOperation() == Operation.APPEND) {
                return ExecutionResult.recorded(KvReply.getDefaultInstance().toByteString());
            }
            boolean replacesValue = command.getOperation() == Operation.DELETE
                    || (command.getOperation() == Operation.PUT
                            && command.getValue().size() <= KvLimits.DEFAULT.maxValueBytes());
            if (replacesValue) {
                lost.ifPresent(state::delete);
            }
            return super.execute(command, state);
        }

        @Override
        public ByteString read(KvCommand command, StateReader state) {
            return lostRecord(command, state).isPresent() ? FOUND : super.read(command, state);
        }

        private Optional<ByteString> lostRecord(KvCommand command, StateReader state) {
            return layout.get()
                    .map(names -> names.prefix().concat(command.getKey()).concat(names.suffix()))
                    .filter(name -> state.get(name).equals(Optional.of(PLACEHOLDER)));
        }
    }
}
