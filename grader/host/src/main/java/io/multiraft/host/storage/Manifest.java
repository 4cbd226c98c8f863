// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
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

    /** A key in a table ends with eight bytes for its type and its sequence number. These sort first and last. */
    private static final ByteString NEWEST_VERSION = ByteString.fromHex("01ffffffffffffff");

    private static final ByteString OLDEST_VERSION = ByteString.fromHex("0000000000000000");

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
            CodedInputStream edit = CodedInputStream.newInstance(encoded);
            while (!edit.isAtEnd()) {
                manifest.applyField(edit.readRawVarint32(), edit);
            }
        }
        return manifest;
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

    /** Whether the log with {@code number} is still needed. */
    boolean needsLog(long number) {
        return number >= logNumber() || number == numbers.getOrDefault(PREVIOUS_LOG_NUMBER, 0L);
    }

    List<Table> tables() {
        return List.copyOf(tables.values());
    }

    /** Makes LevelDB give its new files higher numbers than {@code number}. */
    void markFileNumberUsed(long number) {
        if (number >= numbers.getOrDefault(NEXT_FILE_NUMBER, Long.MAX_VALUE)) {
            numbers.put(NEXT_FILE_NUMBER, number + 1);
            hasChanged = true;
        }
    }

    void setSize(Table table, long bytes) {
        replace(new Table(table.level(), table.number(), bytes, table.smallestKey(), table.largestKey()));
    }

    /**
     * Declares that each table is on level 0 and may contain any key. The next compaction then merges all of them, by
     * the sequence numbers of their records. Until then, a get may return an old value.
     */
    void moveAllTablesToLevel0() {
        ByteString smallest = ByteString.copyFrom(KeyRange.ALL.first().bytes()).concat(NEWEST_VERSION);
        ByteString largest =
                ByteString.copyFrom(KeyRange.ALL.endExclusive().bytes()).concat(OLDEST_VERSION);
        for (Table table : tables()) {
            replace(new Table(0, table.number(), table.bytes(), smallest, largest));
        }
    }

    private void replace(Table table) {
        Table previous = tables.put(table.number(), table);
        hasChanged |= !table.equals(previous);
    }

    /** Replaces {@code file} atomically, if this manifest has changed since it was read. */
    void saveChanges(Path file) throws IOException {
        if (!hasChanged) {
            return;
        }
        Path temporary = file.resolveSibling("new-manifest");
        ByteBuffer content = LogFile.encode(toEdit(), 0);
        try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
            out.write(content.array(), content.arrayOffset(), content.limit());
            out.getFD().sync();
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        DataDirectory.sync(file.getParent());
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
