// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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

    private record Segment(Path path, WriteAheadLog.Header header, LogFile.Content content) {
        boolean hasTornRecord() {
            return content.tail() == LogFile.Tail.TORN;
        }
    }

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
        LogFile.Content content = LogFile.read(path);
        if (content.tail() == LogFile.Tail.CORRUPT) {
            throw corrupt(path, "has an invalid checksum");
        } else if (content.records().isEmpty()) {
            throw corrupt(path, "has no valid header");
        }
        WriteAheadLog.Header header =
                WriteAheadLog.Header.parse(content.records().get(0));
        if (header.number() != number) {
            throw corrupt(path, "has the header of segment %d instead of %d".formatted(header.number(), number));
        }
        if (header.size() != Files.size(path)) {
            throw corrupt(path, "has %d bytes instead of %d".formatted(Files.size(path), header.size()));
        }
        return new Segment(path, header, content);
    }

    private void check(Consumer<String> warnings) throws DataDirectoryException {
        for (Segment segment : segments.values()) {
            Segment next = segments.get(segment.header().number() + 1);
            if (next != null
                    && segment.content().lastRecordEnd() != next.header().previousSegmentEnd()) {
                throw corrupt(
                        segment.path(),
                        "ends at byte %d instead of %d"
                                .formatted(
                                        segment.content().lastRecordEnd(),
                                        next.header().previousSegmentEnd()));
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
            try (FileChannel file = FileChannel.open(last.get().path(), StandardOpenOption.WRITE)) {
                file.force(true);
            }
        }
    }

    /** Number of the last segment, or 0 if there is none. */
    long lastSegmentNumber() {
        return lastSegment().map(last -> last.header().number()).orElse(0L);
    }

    /** Offset at which the last complete record of the last segment ends, or 0 if there is no segment. */
    int lastRecordEnd() {
        return lastSegment().map(last -> last.content().lastRecordEnd()).orElse(0);
    }

    /**
     * Replays all writes that may be missing in LevelDB.
     *
     * @param firstUnflushedSegment the first segment with such writes; empty if the database is new
     * @throws DataDirectoryException if one of the segments is missing
     */
    Memtable replay(Optional<Long> firstUnflushedSegment) throws IOException, DataDirectoryException {
        Memtable memtable = new Memtable();
        // If the file for segment n is preallocated, segment n - 1 must exist. So we also notice if the
        // newest segment has been lost.
        long lastExpected = Math.max(
                Math.max(lastSegmentNumber(), preallocatedSegmentNumber - 1), firstUnflushedSegment.orElse(0L));
        for (long number = firstUnflushedSegment.orElse(1L); number <= lastExpected; number++) {
            Segment segment = segments.get(number);
            if (segment == null) {
                throw missing(number);
            }
            List<byte[]> records = segment.content().records();
            for (byte[] changes : records.subList(1, records.size())) {
                ChangeList.replay(changes, memtable);
            }
        }
        return memtable;
    }

    private DataDirectoryException missing(long number) {
        return directory.corrupt("log/" + WriteAheadLog.fileName(number) + " is missing");
    }

    private DataDirectoryException corrupt(Path path, String problem) {
        return directory.corrupt("log/" + path.getFileName() + " " + problem);
    }
}
