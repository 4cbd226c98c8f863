// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads, checks and replays the segments of a {@link WriteAheadLog} when a data directory is opened. The checks are:
 *
 * <ul>
 *   <li>All checksums are valid.
 *   <li>Each file still has its preallocated size, which its header states.
 *   <li>The last complete record of a segment ends at the offset that the header of the next segment states.
 *   <li>A segment may be missing only if its writes are already in LevelDB.
 * </ul>
 *
 * <p>A torn record at the end of a segment is ignored, because a power failure can leave one.
 */
final class WriteAheadLogRecovery {
    private final DataDirectory directory;
    private final NavigableMap<Long, Segment> segments = new TreeMap<>();

    /** The segment number for which a file has been preallocated, or 0 if there is no such file. */
    private long preallocatedSegmentNumber;

    /** {@code header} is empty if the segment is damaged, which only a rescue tolerates. */
    private record Segment(
            Path path, Optional<WriteAheadLog.Header> header, int lastRecordEnd, boolean hasTornRecord) {}

    private WriteAheadLogRecovery(DataDirectory directory) {
        this.directory = directory;
    }

    /**
     * Reads and checks all segments without changing them.
     *
     * @param warnings receives a warning if the last record is torn and therefore ignored
     * @throws DataDirectoryException if a segment is corrupt
     */
    static WriteAheadLogRecovery read(DataDirectory directory, Consumer<String> warnings)
            throws IOException, DataDirectoryException {
        WriteAheadLogRecovery recovery = new WriteAheadLogRecovery(directory);
        if (Files.isDirectory(directory.logPath())) {
            recovery.readAll();
            recovery.check(warnings);
        }
        return recovery;
    }

    private void readAll() throws IOException, DataDirectoryException {
        List<Path> paths;
        try (Stream<Path> files = Files.list(directory.logPath())) {
            paths = files.sorted().toList();
        }
        for (Path path : paths) {
            WriteAheadLog.numberOf(path, WriteAheadLog.NEXT_SUFFIX).ifPresent(next -> preallocatedSegmentNumber = next);
            Optional<Long> number = WriteAheadLog.numberOf(path, WriteAheadLog.SEGMENT_SUFFIX);
            if (number.isPresent()) {
                segments.put(number.get(), read(path, number.get()));
            }
        }
    }

    private Segment read(Path path, long number) throws IOException, DataDirectoryException {
        try (LogReader reader = LogReader.open(path)) {
            Optional<byte[]> first = reader.nextRecord();
            LogFile.Tail tail = reader.skipToTail();
            if (tail == LogFile.Tail.CORRUPT || first.isEmpty()) {
                reportDamage(path, tail == LogFile.Tail.CORRUPT ? "has an invalid checksum" : "has no valid header");
                return new Segment(path, Optional.empty(), 0, false);
            }
            WriteAheadLog.Header header = WriteAheadLog.Header.parse(first.get());
            if (header.number() != number) {
                throw directory.corrupt("log/%s has the header of segment %d instead of %d"
                        .formatted(path.getFileName(), header.number(), number));
            } else if (header.size() != Files.size(path)) {
                reportDamage(path, "has %d bytes instead of %d".formatted(Files.size(path), header.size()));
            }
            return new Segment(path, Optional.of(header), reader.lastRecordEnd(), tail == LogFile.Tail.TORN);
        }
    }

    private void check(Consumer<String> warnings) throws DataDirectoryException {
        for (Segment segment : segments.values()) {
            int expectedEnd = segment.header()
                    .map(header -> segments.get(header.number() + 1))
                    .flatMap(Segment::header)
                    .map(WriteAheadLog.Header::previousSegmentEnd)
                    .orElse(segment.lastRecordEnd());
            if (segment.lastRecordEnd() != expectedEnd) {
                reportDamage(
                        segment.path(),
                        "ends at byte %d instead of %d".formatted(segment.lastRecordEnd(), expectedEnd));
            }
        }
        lastSegment()
                .filter(Segment::hasTornRecord)
                .ifPresent(last -> warnings.accept("ignored an incomplete write at the end of " + last.path()
                        + ": it was being written when the machine or the process stopped"));
    }

    private Optional<Segment> lastSegment() {
        return Optional.ofNullable(segments.lastEntry()).map(Map.Entry::getValue);
    }

    /** Syncs the last segment: the process may have been killed between writing its last record and syncing it. */
    void syncLastSegment() throws IOException {
        Optional<Segment> last = lastSegment();
        if (last.isPresent()) {
            SyncedFiles.sync(last.get().path());
        }
    }

    /** Number of the last segment, or 0 if there is none. */
    long lastSegmentNumber() {
        return segments.isEmpty() ? 0 : segments.lastKey();
    }

    /** Offset at which the last complete record of the last segment ends, or 0 if there is no segment. */
    int lastRecordEnd() {
        return lastSegment().map(Segment::lastRecordEnd).orElse(0);
    }

    /**
     * Checks that no segment is missing whose writes may not be in LevelDB.
     *
     * @param checkpoint the first segment with such writes; empty if the database is new
     */
    void requireSegmentsFrom(Optional<Long> checkpoint) throws DataDirectoryException {
        // If the file for segment n is preallocated, segment n - 1 must exist. So we also notice if the
        // newest segment has been lost.
        long lastExpected =
                Math.max(Math.max(lastSegmentNumber(), preallocatedSegmentNumber - 1), checkpoint.orElse(0L));
        for (long number = checkpoint.orElse(WriteAheadLog.FIRST_SEGMENT); number <= lastExpected; number++) {
            if (!segments.containsKey(number)) {
                reportDamage(Path.of(WriteAheadLog.fileName(number)), "is missing");
                return;
            }
        }
    }

    /** Removes the segments whose writes are all in LevelDB. */
    void removeSegmentsBefore(long checkpoint) throws IOException {
        while (!segments.isEmpty() && segments.firstKey() < checkpoint) {
            Files.deleteIfExists(segments.pollFirstEntry().getValue().path());
        }
    }

    /** Replays the writes of all remaining segments. */
    void replay(ChangeList.Target target) throws IOException {
        for (Segment segment : segments.values()) {
            try (LogReader reader = LogReader.open(segment.path())) {
                reader.nextRecord(); // the header
                if (segment.header().isPresent()) {
                    ChangeList.replay(reader.recordsUpTo(segment.lastRecordEnd()), target);
                } else {
                    replayIntactRecords(reader, target);
                }
            }
        }
    }

    private static void replayIntactRecords(LogReader reader, ChangeList.Target target) throws IOException {
        for (Optional<byte[]> next = reader.nextIntactRecord(); next.isPresent(); next = reader.nextIntactRecord()) {
            ChangeList.replay(new ByteArrayInputStream(next.get()), target);
        }
    }

    private void reportDamage(Path path, String problem) throws DataDirectoryException {
        directory.report(Damage.ofWrites("log/" + path.getFileName() + " " + problem));
    }
}
