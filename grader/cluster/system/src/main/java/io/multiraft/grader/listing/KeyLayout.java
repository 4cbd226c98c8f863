// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.listing;

import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.MemoryState;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.Application;
import io.multiraft.service.State;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * How a store of lab 2 names its records: each key of a client has the record {@code prefix + key + suffix}.
 *
 * @param ownRecords records that belong to no key, such as a counter
 * @param keepsTombstones whether a deleted key still has its record
 */
record KeyLayout(ByteString prefix, ByteString suffix, Set<ByteString> ownRecords, boolean keepsTombstones) {
    private static final ByteString SAMPLE = ByteString.copyFromUtf8("Sample-Key");

    /** Watches new stores write to empty states. Empty if they name their records in another way. */
    static Optional<KeyLayout> of(KvStoreFactory factory, KvLimits limits) {
        Set<ByteString> written = recordsAfter(factory.create(limits), SAMPLE, SAMPLE, Operation.PUT);
        Set<ByteString> left = recordsAfter(factory.create(limits), SAMPLE, SAMPLE, Operation.PUT, Operation.DELETE);
        for (ByteString name : written) {
            int start = Bytes.indexOf(name.toByteArray(), SAMPLE.toByteArray());
            if (start >= 0) {
                KeyLayout layout = new KeyLayout(
                        name.substring(0, start),
                        name.substring(start + SAMPLE.size()),
                        Set.copyOf(Sets.difference(written, Set.of(name))),
                        left.contains(name));
                return layout.holdsForUnusualKeys(factory, limits) ? Optional.of(layout) : Optional.empty();
            }
        }
        return Optional.empty();
    }

    private boolean holdsForUnusualKeys(KvStoreFactory factory, KvLimits limits) {
        List<ByteString> keys =
                new ArrayList<>(List.of(ByteString.EMPTY, allByteValues(1), allByteValues(limits.maxKeyBytes())));
        keys.addAll(ownRecords);
        for (ByteString value : List.of(ByteString.EMPTY, allByteValues(limits.maxValueBytes() / 2))) {
            for (ByteString key : keys) {
                Set<ByteString> written =
                        recordsAfter(factory.create(limits), key, value, Operation.PUT, Operation.APPEND);
                if (!Sets.difference(written, ownRecords)
                        .equals(Set.of(prefix.concat(key).concat(suffix)))) {
                    return false;
                }
            }
        }
        return true;
    }

    private static Set<ByteString> recordsAfter(
            Application<KvCommand> store, ByteString key, ByteString value, Operation... operations) {
        State state = new MemoryState();
        store.stateReplaced(state);
        for (Operation operation : operations) {
            store.execute(KvCommands.command(operation, key, value), state);
        }
        try (Cursor records = state.scan(ByteString.EMPTY, ByteString.EMPTY)) {
            return Streams.stream(records).map(StoredRecord::key).collect(Collectors.toSet());
        }
    }

    private static ByteString allByteValues(int length) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) i;
        }
        return ByteString.copyFrom(bytes);
    }

    /** The key to which the record {@code name} belongs; empty if the name does not fit this layout. */
    Optional<ByteString> keyOf(ByteString name) {
        return name.size() >= prefix.size() + suffix.size() && name.startsWith(prefix) && name.endsWith(suffix)
                ? Optional.of(name.substring(prefix.size(), name.size() - suffix.size()))
                : Optional.empty();
    }
}
