// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Describes stored records. Every implementation has its own format, so a value is decoded only if a message has
 * shown that these bytes are a log entry.
 */
final class StorageDescription {
    private static final int MAX_LINES = 40;

    private static final int MAX_RECORDS_IN_SUMMARY = 4;

    private static final int MAX_ESCAPED_BYTES = 24;
    private static final int MAX_VALUE_IN_LABEL = 60;

    private record PendingWrite(Timeline.Event event, NodeEffect.Write write) {}

    private final Set<LogEntry> knownEntries = new HashSet<>();
    private final Set<String> keysOfTest = new HashSet<>();
    private final List<PendingWrite> writes = new ArrayList<>();

    /** An entry without a command is too short to be recognised by its bytes. */
    void addKnownEntries(List<LogEntry> entries) {
        entries.stream().filter(entry -> !entry.getCommand().isEmpty()).forEach(knownEntries::add);
    }

    /** The test writes the records of the state machine whose keys contain {@code keyPart}, or this whole keyspace. */
    void addKeysOfTest(String keyPart) {
        keysOfTest.add(keyPart);
    }

    /** The write is described later, because a leader stores an entry before it sends it. */
    void addWrite(Timeline.Event event, NodeEffect.Write write) {
        writes.add(new PendingWrite(event, write));
    }

    void describeWrites() {
        for (PendingWrite each : writes) {
            boolean isRelaxed = each.write().durability() == Durability.RELAXED;
            each.event()
                    .writes
                    .addAll(limited(each.write().batch().operations().stream()
                            .limit(MAX_LINES + 1)
                            .map(operation -> isRelaxed ? Text.format("page.relaxed", of(operation)) : of(operation))
                            .toList()));
        }
        writes.clear();
    }

    /** The first records on a disk, by keyspace. */
    List<String> of(MemoryStorage.Image image) {
        return limited(image.toMap().entrySet().stream()
                .flatMap(keyspace ->
                        keyspace.getValue().entrySet().stream().map(each -> record(keyspace.getKey(), each)))
                .limit(MAX_LINES + 1)
                .toList());
    }

    private String record(String keyspace, Map.Entry<ByteString, ByteString> record) {
        String line = keyspace + ": " + record(record);
        boolean isOfTest = keysOfTest.contains(keyspace)
                || (keyspace.equals(StateMachine.KEYSPACE)
                        && keysOfTest.stream().anyMatch(record.getKey().toStringUtf8()::contains));
        return isOfTest ? Text.format("page.record-of-test", line) : line;
    }

    private String record(Map.Entry<ByteString, ByteString> record) {
        return key(record.getKey()) + " = " + value(record.getValue());
    }

    /** The first records on a disk, except those of the log and of the state machine. */
    String summary(MemoryStorage.Image image) {
        List<String> records = image.toMap().entrySet().stream()
                .filter(keyspace -> !keyspace.getKey().equals(StateMachine.KEYSPACE))
                .flatMap(keyspace -> keyspace.getValue().entrySet().stream())
                .filter(record -> logEntry(record.getValue()).isEmpty())
                .map(this::record)
                .limit(MAX_RECORDS_IN_SUMMARY)
                .toList();
        return records.isEmpty() ? Text.format("page.no-records") : String.join(", ", records);
    }

    private static List<String> limited(List<String> lines) {
        if (lines.size() <= MAX_LINES) {
            return lines;
        }
        List<String> head = new ArrayList<>(lines.subList(0, MAX_LINES));
        head.add(Text.format("page.more-records"));
        return head;
    }

    String of(WriteBatch.Operation operation) {
        return switch (operation) {
            case WriteBatch.Put put -> record(put.keyspace(), Map.entry(put.key(), put.value()));
            case WriteBatch.Delete delete -> Text.format("page.delete", delete.keyspace(), key(delete.key()));
            case WriteBatch.DeleteRange range ->
                Text.format("page.delete-range", range.keyspace(), key(range.from()), key(range.to()));
            case WriteBatch.Replace replace -> Text.format("page.replace", replace.target(), replace.source());
        };
    }

    /** Leaves out a value that is binary or long. */
    String inLabel(WriteBatch.Operation operation) {
        if (operation instanceof WriteBatch.Put put) {
            String value = value(put.value());
            if (value.contains("\\x") || value.length() > MAX_VALUE_IN_LABEL) {
                return put.keyspace() + ": " + key(put.key());
            }
        }
        return of(operation);
    }

    static String key(ByteString key) {
        return key.isEmpty()
                ? Text.format("page.end-of-keys")
                : FieldText.ofKey(withoutRandomPart(key), Language.current());
    }

    /** The names of locks and records contain random letters, which only keep them apart from the keys of clients. */
    private static ByteString withoutRandomPart(ByteString key) {
        String name = key.toString(StandardCharsets.ISO_8859_1);
        return name.contains("\0txn/")
                ? ByteString.copyFrom(name.replaceFirst("\0txn/\\w{16}", "txn"), StandardCharsets.ISO_8859_1)
                : key;
    }

    private String value(ByteString value) {
        if (FieldText.isPrintable(value)) {
            return FieldText.describe(value).shown();
        } else if (value.size() == Long.BYTES && value.byteAt(0) == 0) {
            return "ofLong(" + Keys.toLong(value, 0) + ")"; // a notation for these bytes, whatever they mean
        }
        return logEntry(value)
                .filter(knownEntries::contains)
                .map(entry -> FieldText.of(entry, Language.current()))
                .orElseGet(() -> value.size() <= MAX_ESCAPED_BYTES
                        ? FieldText.escaped(value)
                        : FieldText.describe(value).shown());
    }

    private static Optional<LogEntry> logEntry(ByteString value) {
        try {
            return Optional.of(LogEntry.parseFrom(value))
                    .filter(entry -> entry.getTerm() > 0
                            && entry.getUnknownFields().asMap().isEmpty());
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }
}
