// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.Streams;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import io.multiraft.grader.listing.LostValues;
import io.multiraft.raft.StateMachine;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.ForwardingStorage;
import io.multiraft.storage.Storage;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds records of the state machine that no code has asked for. Code that opens the directory of another
 * implementation may look for its keys in the wrong place, and would take the store for empty.
 */
final class ReadTrackingStorage extends ForwardingStorage {
    /** Keys as Latin-1 strings, which have the order of unsigned bytes. */
    private final RangeSet<String> requested = TreeRangeSet.create();

    private boolean hasReturnedLostValue;

    ReadTrackingStorage(Storage storage) {
        super(storage);
    }

    @Override
    public Optional<ByteString> get(String keyspace, ByteString key) {
        track(keyspace, Range.singleton(text(key)));
        Optional<ByteString> value = super.get(keyspace, key);
        hasReturnedLostValue |= value.equals(Optional.of(LostValues.PLACEHOLDER));
        return value;
    }

    /** Whether a get has found one of the {@link LostValues}. */
    boolean hasReturnedLostValue() {
        return hasReturnedLostValue;
    }

    @Override
    public Cursor scan(String keyspace, ByteString from, ByteString to) {
        if (to.isEmpty()) {
            track(keyspace, Range.atLeast(text(from)));
        } else if (text(from).compareTo(text(to)) < 0) {
            track(keyspace, Range.closedOpen(text(from), text(to)));
        }
        return super.scan(keyspace, from, to);
    }

    private void track(String keyspace, Range<String> keys) {
        if (keyspace.equals(StateMachine.KEYSPACE) && !requested.encloses(keys)) {
            requested.add(keys);
        }
    }

    long countUnreadRecords(Predicate<ByteString> isIrrelevantValue) {
        try (Cursor records = super.scan(StateMachine.KEYSPACE, ByteString.EMPTY, ByteString.EMPTY)) {
            return Streams.stream(records)
                    .filter(record -> !requested.contains(text(record.key())))
                    .filter(record -> !isIrrelevantValue.test(record.value()))
                    .count();
        }
    }

    private static String text(ByteString key) {
        return key.toString(StandardCharsets.ISO_8859_1);
    }
}
