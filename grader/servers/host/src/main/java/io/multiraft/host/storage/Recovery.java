// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.iq80.leveldb.DBFactory;
import org.iq80.leveldb.impl.Iq80DBFactory;

/**
 * Opens the storage in a data directory, in whatever state a crash has left it. The order matters:
 *
 * <ol>
 *   <li>All files are checked, so that a directory stays as it is if it is damaged, or has files from two different
 *       times ({@link HistoryCheck}).
 *   <li>Leftovers are removed, which also works on a full disk. The checks have shown that the other files have all
 *       their writes.
 *   <li>A directory of an earlier format is marked, and then its tables are merged.
 *   <li>LevelDB is opened, and the write-ahead log is replayed.
 * </ol>
 */
record Recovery(DataDirectory directory, LevelDbStorage.Limits limits, Consumer<String> warnings) {
    LevelDbStorage open(DBFactory factory, Background background) throws IOException, DataDirectoryException {
        Optional<String> outdatedFile = HistoryCheck.findOutdatedFile(directory.path());
        if (outdatedFile.isPresent()) {
            directory.reportTwoHistories(outdatedFile.get());
        }
        WriteAheadLogRecovery segments = WriteAheadLogRecovery.read(directory, warnings);
        LevelDbFileChecker files = LevelDbFileChecker.check(directory, /* trustsManifest= */ outdatedFile.isEmpty());
        EngineRecords records = files.engineRecords();
        segments.requireSegmentsFrom(records.checkpoint());
        ValueFiles.check(directory, records.valueFiles());

        long checkpoint = records.checkpoint().orElse(WriteAheadLog.FIRST_SEGMENT);
        files.removeLeftovers(warnings);
        segments.removeSegmentsBefore(checkpoint);
        segments.syncLastSegment();
        // A rescue cannot trust the list of value files, so it neither removes nor collects any of them.
        boolean isRescue = directory.placeholder().isPresent();
        List<ValueFileUsage> listed = isRescue ? List.of() : records.valueFiles();
        if (!isRescue) {
            ValueFiles.removeLeftovers(directory, listed);
        }

        prepare(files);
        if (!canCollect(listed)) {
            directory.freeSpace().requireAtStart();
        }
        LevelDb db =
                LevelDb.open(compatible(factory), directory.databasePath(), files.isNew(), limits.writeBufferBytes());
        try {
            ValueFiles valueFiles = new ValueFiles(db, directory, listed);
            SpaceReclaimer reclaimer = new SpaceReclaimer(db, directory, limits, files.tombstones());
            Memtable memtable = replay(segments, checkpoint, db, valueFiles, reclaimer);
            WriteAheadLog log = startLog(segments, background);
            try {
                return new LevelDbStorage(directory, db, valueFiles, log, memtable, reclaimer, limits, background);
            } catch (RuntimeException e) {
                log.close();
                throw e;
            }
        } catch (IOException | RuntimeException e) {
            db.close();
            throw e;
        }
    }

    private void prepare(LevelDbFileChecker files) throws IOException, DataDirectoryException {
        directory.freeSpace().requireWithoutReserve(limits.segmentBytes());
        Migrations.begin(directory);
        try {
            files.prepare(limits, warnings);
        } catch (IOException e) {
            if (!files.needsMerge()) {
                throw e;
            }
            String advice = e instanceof DiskFullException ? "" : ". No data is lost; the next start tries again";
            throw directory.unusable("cannot be migrated: " + e.getMessage() + advice, e);
        }
    }

    /** Whether value files have garbage, and there is room to open LevelDB, which turns its logs into tables. */
    private boolean canCollect(List<ValueFileUsage> listed) throws IOException {
        long logBytes = 0;
        for (Path log : new LevelDbFolder(directory.databasePath()).logs().values()) {
            logBytes += Files.size(log);
        }
        return directory.freeSpace().bytesForReclaiming() > logBytes
                && !CollectionPolicy.AT_REST.select(listed, limits).isEmpty();
    }

    private DBFactory compatible(DBFactory factory) throws IOException {
        if (factory instanceof Iq80DBFactory || NativeLibrary.canOpen(directory.databasePath())) {
            return factory;
        }
        warnings.accept("the native LevelDB cannot open " + directory.path()
                + " because of a character in its path: using the slower pure-Java LevelDB");
        return LevelDb.pureJavaFactory();
    }

    private Memtable replay(
            WriteAheadLogRecovery segments,
            long checkpoint,
            LevelDb db,
            ValueFiles valueFiles,
            SpaceReclaimer reclaimer)
            throws IOException {
        MemtableFlush flush = new MemtableFlush(db, valueFiles, directory, limits, Throttle.off(), reclaimer);
        if (directory.freeSpace().isTight()) {
            flush.collect(CollectionPolicy.AT_REST);
            directory.freeSpace().requireAtStart();
        }
        Replay replay = new Replay(flush, checkpoint, valueFiles, limits, directory.placeholder());
        segments.replay(replay);
        return replay.memtable();
    }

    private WriteAheadLog startLog(WriteAheadLogRecovery segments, Background background) throws IOException {
        Files.createDirectories(directory.logPath());
        SyncedFiles.syncFolder(directory.path());
        return new WriteAheadLog(
                directory.logPath(),
                limits.segmentBytes(),
                segments.lastSegmentNumber() + 1,
                segments.lastRecordEnd(),
                background);
    }
}
