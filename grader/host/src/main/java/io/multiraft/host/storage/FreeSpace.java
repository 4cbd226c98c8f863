// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stops a storage before its disk is full. LevelDB writes its files through memory mappings, partly on a thread of its
 * own. On a full disk, such a write does not fail with an error, but kills the process with SIGBUS.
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

    private FreeSpace() {}

    /**
     * Checks that the disk of a data directory has room for all that LevelDB may write next.
     *
     * @throws StorageException if it has not; its cause is a {@link DiskFullException}
     */
    static void require(Path directory) {
        Optional<DiskFullException> shortage = shortage(directory);
        if (shortage.isPresent()) {
            throw new StorageException("cannot write", shortage.get());
        }
    }

    /** Checks that the disk has room for a compaction that rewrites all tables at once. */
    static void requireRoomForAllTables(Path directory) throws DiskFullException {
        long free = directory.toFile().getUsableSpace();
        long needed = BASE_BYTES + databaseBytes(directory);
        if (free < needed && directory.toFile().getTotalSpace() > 0) {
            throw new DiskFullException(directory, free, needed);
        }
    }

    /** How much space is missing, if any. */
    static Optional<DiskFullException> shortage(Path directory) {
        // Some network file systems report no sizes at all.
        if (isAmple(directory) || directory.toFile().getTotalSpace() == 0) {
            return Optional.empty();
        }
        long free = directory.toFile().getUsableSpace();
        long needed = neededFor(directory);
        return free < needed ? Optional.of(new DiskFullException(directory, free, needed)) : Optional.empty();
    }

    /** The size of LevelDB's files in a data directory. */
    static long databaseBytes(Path directory) {
        return fileSizes(directory).getSum();
    }

    static boolean isAmple(Path directory) {
        return directory.toFile().getUsableSpace() >= AMPLE_BYTES;
    }

    static long neededFor(Path directory) {
        LongSummaryStatistics sizes = fileSizes(directory);
        long compaction = Math.max(SMALL_COMPACTION_BYTES, MAX_LEVEL_0_TABLES * Math.max(0, sizes.getMax()));
        return BASE_BYTES + CONCURRENT_COMPACTIONS * Math.min(sizes.getSum(), compaction);
    }

    private static LongSummaryStatistics fileSizes(Path directory) {
        File[] files = directory.resolve(DataDirectory.DATABASE).toFile().listFiles();
        return Stream.ofNullable(files)
                .flatMap(Arrays::stream)
                .filter(file -> !file.getName().endsWith(ValueFile.SUFFIX))
                .mapToLong(File::length)
                .summaryStatistics();
    }
}
