// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.collect.Range;
import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.iq80.leveldb.impl.InternalEntry;

/**
 * Finds evidence that a directory has files from two different times, as it does after a backup was unpacked over it.
 * Each of these files is intact, but recovery would take those of one time for leftovers, and delete them. No crash
 * breaks any of these invariants:
 *
 * <ul>
 *   <li>The preallocated file of the write-ahead log has a higher number than all segments. It is renamed at each start,
 *       so a backup brings back one that is too old. Format 3 had no such file.
 *   <li>LevelDB numbers its writes consecutively, and its logs continue its manifest without a gap.
 *   <li>A table that the manifest does not list has no write after the last one in the manifest and the logs.
 * </ul>
 */
final class HistoryCheck {
    private static final int FIRST_FORMAT_WITH_NEXT_FILE = 5;

    /** The sequence numbers of the writes in each log of LevelDB. */
    private final Map<Path, Range<Long>> writesByLog = new HashMap<>();

    /** Checks the first invariant, which needs only the names of the files. */
    static Optional<String> findOutdatedFile(Path directory) throws IOException, DataDirectoryException {
        Path log = directory.resolve(DataDirectory.LOG);
        List<Path> files = Files.isDirectory(log) ? MoreFiles.listFiles(log) : List.of();
        List<Long> nextFiles = numbers(files, WriteAheadLog.NEXT_SUFFIX);
        List<Long> segments = numbers(files, WriteAheadLog.SEGMENT_SUFFIX);
        if (nextFiles.isEmpty() || segments.isEmpty()) {
            return Optional.empty();
        }
        String lastSegment = "log/" + WriteAheadLog.fileName(segments.getLast());
        // Without its segment, it is the harmless rest of a backup with which an earlier release has run.
        for (long next : nextFiles) {
            if (next <= segments.getLast() && segments.contains(next - 1)) {
                return Optional.of("log/" + WriteAheadLog.nextFileName(next) + " is older than " + lastSegment);
            }
        }
        return FormatFile.read(directory)
                .filter(format -> format.version() < FIRST_FORMAT_WITH_NEXT_FILE)
                .map(format -> FormatFile.NAME + " is older than " + lastSegment);
    }

    private static List<Long> numbers(List<Path> files, String suffix) {
        return files.stream()
                .flatMap(file -> WriteAheadLog.numberOf(file, suffix).stream())
                .sorted()
                .toList();
    }

    /** Notes a batch of a log that LevelDB will replay. */
    void addBatch(Path log, List<InternalEntry> batch) {
        if (!batch.isEmpty()) {
            writesByLog.merge(
                    log, Range.closed(sequenceOf(batch.getFirst()), sequenceOf(batch.getLast())), Range::span);
        }
    }

    /** Checks the other two invariants, after all batches have been added. */
    Optional<String> findForeignWrites(Manifest manifest, List<Path> unlistedTables) throws IOException {
        List<Path> logs = writesByLog.keySet().stream()
                .sorted(Comparator.comparing(log -> writesByLog.get(log).lowerEndpoint()))
                .toList();
        long lastWrite = manifest.lastSequence();
        for (Path log : logs) {
            if (writesByLog.get(log).lowerEndpoint() > lastWrite + 1) {
                return Optional.of(describeNewer(log));
            }
            lastWrite = Math.max(lastWrite, writesByLog.get(log).upperEndpoint());
        }
        for (Path table : unlistedTables) {
            if (hasWriteAfter(table, lastWrite)) {
                return Optional.of(describeNewer(table));
            }
        }
        return Optional.empty();
    }

    /** A table whose creation was interrupted has no index, and thus no blocks. */
    private static boolean hasWriteAfter(Path table, long sequence) throws IOException {
        try (TableFile file = new TableFile(table)) {
            for (int block = 0; block < file.blockCount(); block++) {
                if (file.entriesOf(block).stream().anyMatch(entry -> sequenceOf(entry) > sequence)) {
                    return true;
                }
            }
            return false;
        }
    }

    private static long sequenceOf(InternalEntry entry) {
        return entry.getKey().getSequenceNumber();
    }

    private static String describeNewer(Path file) {
        return DataDirectory.DATABASE + "/" + file.getFileName() + " is newer than LevelDB's manifest and logs";
    }
}
