// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Describes stored records. Every implementation has its own format, so the format is guessed from the bytes: text,
 * numbers of eight bytes, and log entries.
 */
final class StorageDescription {
    private static final int MAX_LINES = 40;

    private static final int MAX_RECORDS_IN_SUMMARY = 4;

    private StorageDescription() {}

    static List<String> of(Durability durability, WriteBatch batch) {
        List<String> lines = new ArrayList<>();
        for (WriteBatch.Operation operation : batch.operations()) {
            lines.add(of(operation) + (durability == Durability.RELAXED ? " (relaxed)" : ""));
        }
        return limited(lines);
    }

    /** The first records on a disk, by keyspace. */
    static List<String> of(MemoryStorage.Image image) {
        return limited(image.toMap().entrySet().stream()
                .flatMap(keyspace -> records(keyspace.getValue()).map(record -> keyspace.getKey() + ": " + record))
                .limit(MAX_LINES + 1)
                .toList());
    }

    private static Stream<String> records(Map<ByteString, ByteString> keyspace) {
        return keyspace.entrySet().stream().map(each -> key(each.getKey()) + " = " + value(each.getValue()));
    }

    /** The first records on a disk, except those of the log and of the state machine. */
    static String summary(MemoryStorage.Image image) {
        List<String> records = image.toMap().entrySet().stream()
                .filter(keyspace -> !keyspace.getKey().equals(StateMachine.KEYSPACE))
                .flatMap(keyspace -> records(keyspace.getValue()))
                .filter(record -> !record.contains(" = term=")) // entries of the log
                .limit(MAX_RECORDS_IN_SUMMARY)
                .toList();
        return records.isEmpty()
                ? "no records except those of its log and its state machine"
                : String.join(", ", records);
    }

    private static List<String> limited(List<String> lines) {
        if (lines.size() <= MAX_LINES) {
            return lines;
        }
        List<String> head = new ArrayList<>(lines.subList(0, MAX_LINES));
        head.add("… and more");
        return head;
    }

    private static String of(WriteBatch.Operation operation) {
        if (operation instanceof WriteBatch.Put put) {
            return put.keyspace() + ": " + key(put.key()) + " = " + value(put.value());
        } else if (operation instanceof WriteBatch.Delete delete) {
            return delete.keyspace() + ": delete " + key(delete.key());
        } else if (operation instanceof WriteBatch.DeleteRange range) {
            return range.keyspace() + ": delete from " + key(range.from()) + " to before " + key(range.to());
        }
        WriteBatch.Replace replace = (WriteBatch.Replace) operation;
        return replace.target() + ": replaced by " + replace.source();
    }

    private static String key(ByteString key) {
        return key.isEmpty() ? "(end)" : FieldText.ofKey(key);
    }

    private static String value(ByteString value) {
        if (FieldText.isPrintable(value)) {
            return FieldText.of(value);
        } else if (value.size() == Long.BYTES && value.byteAt(0) == 0) {
            return Long.toString(Keys.toLong(value, 0));
        } else if (value.size() == 2 * Long.BYTES && value.byteAt(0) == 0) {
            return Keys.toLong(value, 0) + ", " + Keys.toLong(value, Long.BYTES);
        }
        try {
            LogEntry entry = LogEntry.parseFrom(value);
            boolean isEntry =
                    entry.getTerm() > 0 && entry.getUnknownFields().asMap().isEmpty();
            return isEntry ? FieldText.of(entry) : FieldText.of(value);
        } catch (InvalidProtocolBufferException e) {
            return FieldText.of(value);
        }
    }
}
