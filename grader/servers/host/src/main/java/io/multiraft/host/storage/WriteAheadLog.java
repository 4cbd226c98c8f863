// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Makes the writes of a node durable: each {@link DurableStorage#commit} appends one record to a preallocated file and
 * syncs it. This takes a fraction of the time of a synced write to LevelDB. The changes are written to LevelDB
 * later, many commits at a time.
 *
 * <p>The log consists of segments, {@code log/0000000001.log} and so on. Each is created at its full size, in the
 * format of LevelDB's own logs ({@link LogFile}). The first record of a segment is its {@link Header}; every other
 * record is the {@link ChangeList} of one commit.
 *
 * <p>Used by the node's event loop; {@link #removeBefore} and {@link #close} may be called from any thread.
 */
final class WriteAheadLog implements AutoCloseable {
    /** Default size of a segment. */
    static final int SEGMENT_BYTES = 4 << 20;

    static final long FIRST_SEGMENT = 1;

    /** Ending of a segment's file name. */
    static final String SEGMENT_SUFFIX = ".log";

    /**
     * Ending of the "next file", which is preallocated and later becomes the next segment. The number in its name tells
     * recovery which segment must be the last, and reveals the files of a backup ({@link HistoryCheck}).
     */
    static final String NEXT_SUFFIX = ".next";

    /**
     * The next file is filled with zeros in pieces of this size. The pieces are small, because a concurrent commit may
     * have to wait until the current piece is on disk.
     */
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(256 << 10).asReadOnlyBuffer();

    /**
     * Extra space that a record needs if it is moved to a new segment: the segment's header, and one more fragment
     * header, because {@link LogFile} may divide the record into more fragments at its new offset.
     */
    private static final int SEGMENT_OVERHEAD_BYTES = 64;

    /**
     * A sync is faster if it overwrites zeros, because the file system need not allocate blocks. If commits have this
     * size on average, writing the zeros costs more than it saves, and the next file only gets its length.
     */
    private static final int LARGE_COMMIT_BYTES = 96 << 10;

    private static final int MAX_BUFFER_BYTES = 4 << 20;

    private final Path folder;
    private final int segmentBytes;
    private final Background background;
    private Segment segment;

    /** Reused for all records that fit, because less garbage means fewer pauses. */
    private ByteBuffer buffer = ByteBuffer.allocate(256 << 10);

    private int commitsInSegment;

    /** Fills the next file with zeros in the background, because this takes as long as many commits. */
    private CompletableFuture<Void> preallocation;

    private Throttle preallocationThrottle;

    /** Held while segments are removed, so that none is removed after the log was closed. */
    private final Object removalLock = new Object();

    private volatile boolean closed;

    /**
     * The first record of a segment.
     *
     * @param number number of the segment; consecutive segments have consecutive numbers
     * @param size size of the file in bytes
     * @param previousSegmentEnd offset at which the last record of the previous segment ends, or 0 if there is none
     */
    record Header(long number, int size, int previousSegmentEnd) {

        byte[] toBytes() {
            return ByteBuffer.allocate(Long.BYTES + 2 * Integer.BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putLong(number)
                    .putInt(size)
                    .putInt(previousSegmentEnd)
                    .array();
        }

        /**
         * Parses a header.
         *
         * @throws IOException if {@code bytes} is too short
         */
        static Header parse(byte[] bytes) throws IOException {
            CodedInputStream in = CodedInputStream.newInstance(bytes);
            return new Header(in.readRawLittleEndian64(), in.readRawLittleEndian32(), in.readRawLittleEndian32());
        }
    }

    /** The segment to which records are appended; its last record ends at offset {@code end}. */
    private record Segment(FileChannel file, Header header, int end) {}

    /**
     * Opens the log for appending, always in a new segment.
     *
     * @param folder the existing directory of the log
     * @param segmentBytes size of a segment, unless a single record needs more
     * @param number number of the new segment
     * @param previousSegmentEnd offset at which the last record of the previous segment ends, or 0 if there is none
     * @param background preallocates files
     */
    WriteAheadLog(Path folder, int segmentBytes, long number, int previousSegmentEnd, Background background)
            throws IOException {
        this.background = background;
        this.folder = folder;
        this.segmentBytes = segmentBytes;
        preallocate(number, Throttle.off());
        this.segment =
                createSegment(new Header(number, segmentBytes, previousSegmentEnd), /* hasLargeCommits= */ false);
    }

    /** File name of a segment. */
    static String fileName(long number) {
        return String.format(Locale.ROOT, "%010d", number) + SEGMENT_SUFFIX;
    }

    /** Name of the file that will become a segment. */
    static String nextFileName(long number) {
        return fileName(number).replace(SEGMENT_SUFFIX, NEXT_SUFFIX);
    }

    private Path nextFile(long number) {
        return folder.resolve(nextFileName(number));
    }

    /** Number of the current segment. */
    long segmentNumber() {
        return segment.header().number();
    }

    /**
     * Appends a record and syncs it to disk.
     *
     * @param record an encoded {@link ChangeList}
     */
    synchronized void append(ByteBuffer record) {
        requireOpen();
        if (record.limit() > buffer.capacity() && buffer.capacity() < MAX_BUFFER_BYTES) {
            buffer = ByteBuffer.allocateDirect(2 * buffer.capacity());
        }
        try {
            ByteBuffer bytes = LogFile.encode(record, segment.end(), buffer);
            if (segment.end() + bytes.remaining() > segment.header().size()) {
                startNextSegment(bytes.remaining() + SEGMENT_OVERHEAD_BYTES);
                bytes = LogFile.encode(record, segment.end(), buffer);
            }
            write(segment.file(), bytes, segment.end());
            segment.file().force(false);
            commitsInSegment++;
            segment = new Segment(segment.file(), segment.header(), segment.end() + bytes.limit());
            if (segment.end() > segmentBytes / 2) {
                preallocationThrottle.turnOff();
            }

        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Whether {@link #startSegment} can run without waiting for the preallocation of the file. */
    synchronized boolean isNextSegmentReady() {
        return preallocation.isDone();
    }

    /** Appends further records to a new segment. */
    synchronized void startSegment() {
        requireOpen();
        try {
            startNextSegment(0);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the storage is closed");
        }
    }

    private void startNextSegment(int minBytes) throws IOException {
        preallocationThrottle.turnOff();
        Background.await(preallocation);

        boolean hasLargeCommits = segment.end() / Math.max(1, commitsInSegment) >= LARGE_COMMIT_BYTES;
        commitsInSegment = 0;
        Segment next = createSegment(
                new Header(segmentNumber() + 1, Math.max(segmentBytes, minBytes), segment.end()), hasLargeCommits);
        segment.file().close();
        segment = next;
    }

    /** Creates the next file and fills it with zeros. */
    private void preallocate(long number, Throttle throttle) {
        try (FileChannel file = SyncedFiles.create(nextFile(number))) {
            for (int position = 0; position < segmentBytes; position += ZEROS.capacity()) {
                write(file, ZEROS.slice(0, Math.min(ZEROS.capacity(), segmentBytes - position)), position);
                file.force(false);
                throttle.pause();
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Creates the next file without writing its blocks, which are read as zeros all the same. */
    private void createSparse(long number) {
        try (FileChannel file = SyncedFiles.create(nextFile(number))) {
            write(file, ZEROS.slice(0, 1), segmentBytes - 1);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Turns the next file into a segment. The rename comes last, so every file with a segment's name is complete. */
    private Segment createSegment(Header header, boolean hasLargeCommits) throws IOException {
        ByteBuffer encodedHeader = LogFile.encode(header.toBytes(), 0);
        Path temporary = nextFile(header.number());
        try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
            write(file, encodedHeader, 0);
            write(file, ByteBuffer.allocate(header.size() - segmentBytes), segmentBytes); // for a very large record

            file.force(false);
        }
        Path path = folder.resolve(fileName(header.number()));
        Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
        SyncedFiles.syncFolder(folder);
        Throttle throttle = new Throttle(background.pause());
        preallocationThrottle = throttle;
        long next = header.number() + 1;
        Runnable preparation = hasLargeCommits ? () -> createSparse(next) : () -> preallocate(next, throttle);
        preallocation = CompletableFuture.runAsync(preparation, background.preallocations());
        return new Segment(FileChannel.open(path, StandardOpenOption.WRITE), header, encodedHeader.limit());
    }

    private static void write(FileChannel file, ByteBuffer bytes, int position) throws IOException {
        int at = position;
        while (bytes.hasRemaining()) {
            at += file.write(bytes, at);
        }
    }

    /** Removes the segments before number {@code first}. It is harmless if a removal fails. */
    void removeBefore(long first, Throttle throttle) {
        synchronized (removalLock) {
            if (!closed) {
                remove(first, throttle);
            }
        }
    }

    private void remove(long first, Throttle throttle) {
        try (Stream<Path> files = Files.list(folder)) {
            files.filter(file -> numberOf(file, SEGMENT_SUFFIX)
                            .filter(each -> each < first)
                            .isPresent())
                    .sorted()
                    .forEach(file -> {
                        file.toFile().delete();
                        throttle.pause();
                    });
        } catch (IOException | UncheckedIOException e) {
            // The next call tries again.
        }
    }

    /** The number in a file name; empty unless the name consists of a number and {@code suffix}. */
    static Optional<Long> numberOf(Path file, String suffix) {
        Matcher name = Pattern.compile("([0-9]{10})" + Pattern.quote(suffix))
                .matcher(file.getFileName().toString());
        return name.matches() ? Optional.of(Long.parseLong(name.group(1))) : Optional.empty();
    }

    /** Closes the log; does nothing if it is already closed. */
    @Override
    public synchronized void close() {
        synchronized (removalLock) {
            closed = true;
        }
        try {
            segment.file().close();
        } catch (IOException e) {
            throw failure(e);
        } finally {
            preallocationThrottle.turnOff();
            preallocation.exceptionally(error -> null).join(); // the next file is not needed any more
        }
    }

    private static StorageException failure(IOException e) {
        return new StorageException("cannot write the write-ahead log", e);
    }
}
