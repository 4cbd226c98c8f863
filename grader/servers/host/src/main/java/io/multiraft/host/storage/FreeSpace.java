// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Stops a storage before its disk is full. LevelDB writes its files through memory mappings, partly on a thread of its
 * own. On a full disk, such a write does not fail with an error, but kills the process with SIGBUS. The space
 * that must stay free for these writes is the <i>reserve</i>.
 */
final class FreeSpace {
    /** Room for a segment of the write-ahead log, and for LevelDB's log and the table that it turns into. */
    private static final long BASE_BYTES = 12 << 20;

    /** A compaction of small tables rewrites at most about this much. */
    private static final long SMALL_COMPACTION_BYTES = 64 << 20;

    /** LevelDB stalls writes when level 0 has this many tables. Each is as large as the write buffer. */
    private static final int MAX_LEVEL_0_TABLES = 12;

    /** More free space than any data directory needs. */
    private static final long AMPLE_BYTES = 1 << 30;

    /** Replicas compact at the same time, and often share a disk. */
    private static final int CONCURRENT_COMPACTIONS = 2;

    /** With less than this beyond its reserve, a storage cannot afford to leave garbage for later. */
    private static final long TIGHT_BYTES = 128 << 20;

    /** Freeing space first takes space. Meanwhile, only this part of the reserve must stay free. */
    private static final int PART_KEPT_WHILE_RECLAIMING = 3;

    /** Held while a storage frees space on a tight disk. The servers of a process usually share a disk, and take turns. */
    private static final ReentrantLock RECLAIMING = new ReentrantLock(/* fair= */ true);

    private final Path directory;
    private final LongSupplier freeBytes;

    FreeSpace(Path directory) {
        this(directory, () -> usableBytes(directory));
    }

    FreeSpace(Path directory, LongSupplier freeBytes) {
        this.directory = directory;
        this.freeBytes = freeBytes;
    }

    /** Some network file systems report no sizes at all. */
    private static long usableBytes(Path directory) {
        long usable = directory.toFile().getUsableSpace();
        return usable == 0 && directory.toFile().getTotalSpace() == 0 ? AMPLE_BYTES - 1 : usable;
    }

    /**
     * Checks that the disk has room for all that LevelDB may write next.
     *
     * @throws StorageException if it has not; its cause is a {@link DiskFullException}
     */
    void require() {
        if (!hasRoomFor(0)) {
            throw shortageOf(0);
        }
    }

    /** Like {@link #require}, for a storage that is not open yet. */
    void requireAtStart() throws DiskFullException {
        if (!hasRoomFor(0)) {
            throw diskFull(0);
        }
    }

    /** Checks that {@code bytes} can be written while LevelDB is closed, and therefore needs no reserve. */
    void requireWithoutReserve(long bytes) throws DiskFullException {
        if (freeBytes.getAsLong() < bytes) {
            throw diskFull(0);
        }
    }

    /** The failure of a storage that has no room for {@code bytes} more. */
    StorageException shortageOf(long bytes) {
        return new StorageException("cannot write", diskFull(bytes));
    }

    private DiskFullException diskFull(long bytes) {
        return new DiskFullException(directory, freeBytes.getAsLong(), neededFor(directory) + bytes);
    }

    /** Whether the reserve would still be free after {@code bytes} more. */
    boolean hasRoomFor(long bytes) {
        // The last check covers a compaction or a collection that has ended during the others.
        return spareBytes() >= bytes || hasRoomAfterRunningWork(bytes) || spareBytes() >= bytes;
    }

    /** A compaction or a collection that uses the reserve is no reason to stop, because it will give the space back. */
    private boolean hasRoomAfterRunningWork(long bytes) {
        long free = freeBytes.getAsLong() - bytes;
        Predicate<File> isUnlisted = unlistedTables();
        long reserve = reserveFor(fileSizes(directory, isUnlisted.negate()));
        return free >= reserve / PART_KEPT_WHILE_RECLAIMING
                && (RECLAIMING.isLocked()
                        || free + fileSizes(directory, isUnlisted).getSum() >= reserve);
    }

    /** Selects the tables that a compaction is writing, or is about to remove. */
    private Predicate<File> unlistedTables() {
        LevelDbFolder folder = new LevelDbFolder(directory.resolve(DataDirectory.DATABASE));
        try {
            Optional<Path> current = folder.currentManifest();
            if (current.isEmpty()) {
                return file -> false;
            }
            Manifest manifest =
                    Manifest.of(LogFile.readMemoryMapped(current.get()).records());
            return file -> LevelDbFolder.isUnlistedTable(file.toPath(), manifest);
        } catch (IOException e) {
            return file -> false; // LevelDB has just replaced its manifest
        }
    }

    /** The free space beyond the reserve, or less if there is plenty. Negative if a part of the reserve is used. */
    long spareBytes() {
        long free = freeBytes.getAsLong();
        return free >= AMPLE_BYTES ? 2 * TIGHT_BYTES : free - neededFor(directory);
    }

    /** How much the work that is passed to {@link #reclaim} may write before it removes something. */
    long bytesForReclaiming() {
        long free = freeBytes.getAsLong();
        return free >= AMPLE_BYTES ? 2 * TIGHT_BYTES : free - neededFor(directory) / PART_KEPT_WHILE_RECLAIMING;
    }

    /** Runs {@code work}, which may use most of the reserve, and frees at least as much as it writes. */
    void reclaim(Runnable work) {
        if (!isTight()) {
            work.run();
            return;
        }
        RECLAIMING.lock();
        try {
            work.run();
        } finally {
            RECLAIMING.unlock();
        }
    }

    boolean isTight() {
        return spareBytes() < TIGHT_BYTES;
    }

    static boolean isAmple(Path directory) {
        return usableBytes(directory) >= AMPLE_BYTES;
    }

    /** The size of LevelDB's files in a data directory. */
    static long databaseBytes(Path directory) {
        return fileSizes(directory, file -> true).getSum();
    }

    /** The reserve of a data directory. */
    static long neededFor(Path directory) {
        return reserveFor(fileSizes(directory, file -> true));
    }

    private static long reserveFor(LongSummaryStatistics sizes) {
        long compaction = Math.max(SMALL_COMPACTION_BYTES, MAX_LEVEL_0_TABLES * Math.max(0, sizes.getMax()));
        return BASE_BYTES + CONCURRENT_COMPACTIONS * Math.min(sizes.getSum(), compaction);
    }

    private static LongSummaryStatistics fileSizes(Path directory, Predicate<File> selected) {
        File[] files = directory.resolve(DataDirectory.DATABASE).toFile().listFiles();
        return Stream.ofNullable(files)
                .flatMap(Arrays::stream)
                .filter(file -> !file.getName().endsWith(ValueFile.SUFFIX))
                .filter(selected)
                .mapToLong(File::length)
                .summaryStatistics();
    }
}
