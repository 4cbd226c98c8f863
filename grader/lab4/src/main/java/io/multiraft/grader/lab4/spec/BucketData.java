// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.history.ValueExcerpt;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.KeyValue;
import io.multiraft.storage.Keys;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The data of a bucket: its records and the sessions of its clients. Immutable. Keys and values can be any bytes; they
 * are stored as strings with one character per byte.
 *
 * @param sessions by client id: the sequence number of the client's last command on this bucket
 */
record BucketData(SortedMap<String, String> records, SortedMap<Long, Long> sessions) {
    static final BucketData EMPTY = new BucketData(new TreeMap<>(), new TreeMap<>());

    private static final int MAX_SHOWN_CHARACTERS = 200;
    private static final int MAX_SHOWN_KEY_CHARACTERS = 40;
    private static final int MAX_SHOWN_RECORDS = 6;

    BucketData {
        records = Collections.unmodifiableSortedMap(records);
        sessions = Collections.unmodifiableSortedMap(sessions);
    }

    static ByteString bytesOf(String text) {
        return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
    }

    static String textOf(ByteString bytes) {
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }

    /** The sessions in a chunk that the group under test has sent. */
    static Map<Long, Long> sessionsIn(Chunk chunk) {
        Map<Long, Long> sessions = new TreeMap<>();
        for (KeyValue session : chunk.getSessionsList()) {
            Map.Entry<Long, Long> decoded = Violation.decoded(
                    () -> Map.entry(
                            Keys.toLong(session.getKey(), 0),
                            ScriptedState.Session.decode(session.getValue()).sequence()),
                    Property.EXACTLY_ONCE,
                    () -> Text.of("shard-spec.invalid-session", chunk.getBucket(), FieldText.of(session)));
            sessions.put(decoded.getKey(), decoded.getValue());
        }
        return sessions;
    }

    /** A value as messages show it. */
    static Text abbreviate(String value) {
        return value.length() <= MAX_SHOWN_CHARACTERS
                ? Text.of("shard-spec.value", value)
                : Text.of("shard-spec.long-value", ValueExcerpt.of(value, MAX_SHOWN_CHARACTERS / 4), value.length());
    }

    /** A key as messages show it: without control characters, and without the middle of a long one. */
    static String showKey(String key) {
        String shown = key.length() <= MAX_SHOWN_KEY_CHARACTERS
                ? key
                : key.substring(0, 8) + "…" + key.substring(key.length() - 12);
        return shown.chars()
                .mapToObj(each -> Character.isISOControl(each)
                        ? "\\x" + HexFormat.of().toHexDigits((byte) each)
                        : Character.toString(each))
                .collect(Collectors.joining());
    }

    /** Like {@link #describe(Map)}; but of many records, it shows only the first that {@code other} does not have. */
    static Text describe(Map<String, String> records, Map<String, String> other) {
        if (Math.max(records.size(), other.size()) <= MAX_SHOWN_RECORDS) {
            return describe(records);
        }
        Map<String, String> shown = new TreeMap<>();
        records.forEach((key, value) -> {
            if (shown.size() < MAX_SHOWN_RECORDS && !value.equals(other.get(key))) {
                shown.put(key, value);
            }
        });
        return Text.of("shard-spec.some-records", describe(shown), records.size() - shown.size());
    }

    /** Records as messages show them. */
    private static Text describe(Map<String, String> records) {
        return Text.of(
                "shard-spec.records",
                Text.list(records.entrySet().stream()
                        .map(record ->
                                Text.of("shard-spec.record", showKey(record.getKey()), abbreviate(record.getValue())))
                        .toList()));
    }

    /** The data after a client's command. A Get changes only the session. */
    BucketData after(BucketCommand command) {
        SortedMap<String, String> newRecords = new TreeMap<>(records);
        switch (command.operation()) {
            case PUT -> newRecords.put(command.key(), command.value());
            case APPEND -> newRecords.merge(command.key(), command.value(), String::concat);
            case DELETE -> newRecords.remove(command.key());
            default -> {}
        }
        SortedMap<Long, Long> newSessions = new TreeMap<>(sessions);
        newSessions.put(command.clientId(), command.sequence());
        return new BucketData(newRecords, newSessions);
    }

    /** The sequence number of the client's last command on this bucket; 0 if there was none. */
    long lastSequence(long clientId) {
        return sessions.getOrDefault(clientId, 0L);
    }

    /** A command of a client on a key of this bucket. */
    record BucketCommand(long clientId, long sequence, Operation operation, String key, String value) {
        Text text() {
            String shownKey = showKey(key);
            return value.isEmpty()
                    ? Text.of("shard-spec.command", sequence, clientId, operation, shownKey)
                    : Text.of("shard-spec.write", sequence, clientId, operation, shownKey, abbreviate(value));
        }
    }
}
