// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The files that belong to a LevelDB database, as its manifest lists them.
 *
 * @param logNumber LevelDB's log files with a lower number are obsolete, except {@code previousLogNumber}
 * @param previousLogNumber number of another log that is still needed, or 0 if there is none
 * @param tables size in bytes of each table, by its number
 */
record Manifest(long logNumber, long previousLogNumber, Map<Long, Long> tables) {

    /** Combines the version edits in a manifest; their format is defined in LevelDB's {@code version_edit.cc}. */
    static Manifest of(List<byte[]> edits) throws IOException {
        Builder builder = new Builder();
        for (byte[] edit : edits) {
            builder.apply(CodedInputStream.newInstance(edit));
        }
        return new Manifest(builder.logNumber, builder.previousLogNumber, builder.tables);
    }

    /** Whether the log with {@code number} is still needed. */
    boolean needsLog(long number) {
        return number >= logNumber || number == previousLogNumber;
    }

    private static final class Builder {
        private long logNumber;
        private long previousLogNumber;
        private final Map<Long, Long> tables = new TreeMap<>();

        void apply(CodedInputStream edit) throws IOException {
            while (!edit.isAtEnd()) {
                applyField(edit.readRawVarint32(), edit);
            }
        }

        private void applyField(int tag, CodedInputStream edit) throws IOException {
            switch (tag) {
                case 1 -> skipBytes(edit); // name of the comparator
                case 2 -> logNumber = edit.readRawVarint64();
                case 3, 4 -> edit.readRawVarint64(); // next file number; last sequence number
                case 5 -> { // compaction pointer: level, key
                    edit.readRawVarint32();
                    skipBytes(edit);
                }
                case 6 -> { // deleted table: level, number
                    edit.readRawVarint32();
                    tables.remove(edit.readRawVarint64());
                }
                case 7 -> addTable(edit);
                case 9 -> previousLogNumber = edit.readRawVarint64();
                default -> throw new IOException("LevelDB's manifest contains the unknown tag " + tag);
            }
        }

        private void addTable(CodedInputStream edit) throws IOException {
            edit.readRawVarint32(); // level
            tables.put(edit.readRawVarint64(), edit.readRawVarint64());
            skipBytes(edit); // smallest key
            skipBytes(edit); // largest key
        }

        private static void skipBytes(CodedInputStream edit) throws IOException {
            edit.skipRawBytes(edit.readRawVarint32());
        }
    }
}
