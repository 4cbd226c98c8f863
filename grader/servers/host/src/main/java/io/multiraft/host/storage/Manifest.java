// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The files that belong to a LevelDB database, as its manifest lists them. The format of a manifest is defined in
 * LevelDB's {@code version_edit.cc}.
 */
final class Manifest {
    private static final int COMPARATOR = 1;
    private static final int LOG_NUMBER = 2;
    private static final int NEXT_FILE_NUMBER = 3;
    private static final int LAST_SEQUENCE = 4;
    private static final int COMPACTION_POINTER = 5;
    private static final int DELETED_TABLE = 6;
    private static final int NEW_TABLE = 7;
    private static final int PREVIOUS_LOG_NUMBER = 9;
    private static final List<Integer> REQUIRED_NUMBERS = List.of(LOG_NUMBER, NEXT_FILE_NUMBER, LAST_SEQUENCE);

    /** The fields that consist of one number, by their tags. */
    private final Map<Integer, Long> numbers = new TreeMap<>();

    private final Map<Long, Table> tables = new TreeMap<>();
    private boolean hasChanged;

    record Table(int level, long number, long bytes, ByteString smallestKey, ByteString largestKey) {}

    private Manifest() {}

    /** Combines the version edits in a manifest. */
    static Manifest of(List<byte[]> edits) throws IOException {
        Manifest manifest = new Manifest();
        for (byte[] encoded : edits) {
            manifest.apply(encoded);
        }
        return manifest;
    }

    /** A manifest without tables, which needs all logs. */
    static Manifest empty() {
        Manifest manifest = new Manifest();
        REQUIRED_NUMBERS.forEach(tag -> manifest.setNumber(tag, 0));
        return manifest;
    }

    /**
     * Combines as many of the first edits as possible, so that no file is missing. The pure-Java LevelDB syncs an edit
     * before the names of the files that it adds. If a power failure loses these names, it also undoes the later removal
     * of the files that the edit replaces, and those still have all records.
     *
     * @return the result of all edits if there is no such state
     */
    static Manifest ofExistingFiles(List<byte[]> edits, Set<Long> tables, NavigableSet<Long> logs) throws IOException {
        Manifest latest = new Manifest();
        int usableEdits = edits.size();
        for (int i = 0; i < edits.size(); i++) {
            latest.apply(edits.get(i));
            if (logs.contains(latest.logNumber())) {
                usableEdits = tables.containsAll(latest.tables.keySet()) ? i + 1 : usableEdits;
            } else if (logs.higher(latest.logNumber()) != null) {
                usableEdits = edits.size(); // an earlier state would have a gap between its logs
            }
        }
        if (usableEdits == edits.size()) {
            return latest;
        }
        Manifest earlier = of(edits.subList(0, usableEdits));
        earlier.hasChanged = true;
        return earlier;
    }

    private void apply(byte[] encoded) throws IOException {
        CodedInputStream edit = CodedInputStream.newInstance(encoded);
        while (!edit.isAtEnd()) {
            applyField(edit.readRawVarint32(), edit);
        }
    }

    private void applyField(int tag, CodedInputStream edit) throws IOException {
        switch (tag) {
            case COMPARATOR -> edit.readBytes();
            case LOG_NUMBER, NEXT_FILE_NUMBER, LAST_SEQUENCE, PREVIOUS_LOG_NUMBER ->
                numbers.put(tag, edit.readUInt64());
            case COMPACTION_POINTER -> {
                edit.readUInt32(); // level
                edit.readBytes();
            }
            case DELETED_TABLE -> {
                edit.readUInt32(); // level
                tables.remove(edit.readUInt64());
            }
            case NEW_TABLE -> {
                Table table = new Table(
                        edit.readUInt32(), edit.readUInt64(), edit.readUInt64(), edit.readBytes(), edit.readBytes());
                tables.put(table.number(), table);
            }
            default -> throw new IOException("LevelDB's manifest contains the unknown tag " + tag);
        }
    }

    /** The number of the oldest log whose records are not in tables; 0 in a new database. */
    long logNumber() {
        return numbers.getOrDefault(LOG_NUMBER, 0L);
    }

    /** The sequence number of the last write before the last edit. */
    long lastSequence() {
        return numbers.get(LAST_SEQUENCE);
    }

    /** Whether the log with {@code number} is still needed. */
    boolean needsLog(long number) {
        return number >= logNumber() || number == numbers.getOrDefault(PREVIOUS_LOG_NUMBER, 0L);
    }

    List<Table> tables() {
        return List.copyOf(tables.values());
    }

    boolean hasTable(long number) {
        return tables.containsKey(number);
    }

    /** Whether it has all fields that LevelDB writes before it makes a manifest the current one. */
    boolean isComplete() {
        return numbers.keySet().containsAll(REQUIRED_NUMBERS);
    }

    /** Makes LevelDB give its new files higher numbers than {@code number}. */
    void markFileNumberUsed(long number) {
        setNumber(NEXT_FILE_NUMBER, Math.max(numbers.get(NEXT_FILE_NUMBER), number + 1));
    }

    long newFileNumber() {
        long number = numbers.get(NEXT_FILE_NUMBER);
        markFileNumberUsed(number);
        return number;
    }

    /** Makes LevelDB give its new records higher sequence numbers than {@code sequence}. */
    void markSequenceUsed(long sequence) {
        setNumber(LAST_SEQUENCE, Math.max(numbers.get(LAST_SEQUENCE), sequence));
    }

    /** Declares that the records of all logs before {@code number} are in tables. */
    void setLogNumber(long number) {
        setNumber(LOG_NUMBER, number);
        setNumber(PREVIOUS_LOG_NUMBER, 0);
    }

    private void setNumber(int tag, long value) {
        hasChanged |= !Objects.equals(numbers.put(tag, value), value);
    }

    void setSize(Table table, long bytes) {
        put(new Table(table.level(), table.number(), bytes, table.smallestKey(), table.largestKey()));
    }

    /** Adds a table, or replaces the one with its number. */
    void put(Table table) {
        Table previous = tables.put(table.number(), table);
        hasChanged |= !table.equals(previous);
    }

    void remove(Table table) {
        hasChanged |= tables.remove(table.number()) != null;
    }

    /** Replaces {@code file} atomically, if this manifest has changed since it was read or saved. */
    void saveChanges(Path file) throws IOException {
        if (hasChanged) {
            SyncedFiles.replace(file, LevelDbFolder.TEMPORARY_NAME, LogFile.encode(toEdit(), 0));
            hasChanged = false;
        }
    }

    /** The comparator and the compaction pointers are optional. */
    private byte[] toEdit() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream edit = CodedOutputStream.newInstance(bytes);
        for (Map.Entry<Integer, Long> field : numbers.entrySet()) {
            edit.writeUInt32NoTag(field.getKey());
            edit.writeUInt64NoTag(field.getValue());
        }
        for (Table table : tables.values()) {
            edit.writeUInt32NoTag(NEW_TABLE);
            edit.writeUInt32NoTag(table.level());
            edit.writeUInt64NoTag(table.number());
            edit.writeUInt64NoTag(table.bytes());
            edit.writeBytesNoTag(table.smallestKey());
            edit.writeBytesNoTag(table.largestKey());
        }
        edit.flush();
        return bytes.toByteArray();
    }
}
