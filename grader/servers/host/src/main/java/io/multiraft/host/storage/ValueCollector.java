// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import io.multiraft.host.storage.RecordIterator.PhysicalRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Frees the garbage in value files: stores their live values anew, and removes them. It copies at most one file's worth
 * of values before it removes their old files, and only as much as the disk has room for. Used by one flush at a time.
 */
record ValueCollector(LevelDb db, ValueFiles valueFiles, FreeSpace freeSpace, LevelDbStorage.Limits limits) {
    /** Whether a collection at rest would free anything. */
    boolean hasWork() {
        return !valueFiles.removableFiles().isEmpty()
                || !nextPiece(CollectionPolicy.AT_REST.select(valueFiles.usages(), limits))
                        .isEmpty();
    }

    /** Collects the files that {@code policy} selects, and more if the disk is nearly full. {@code batch} must be empty. */
    void collect(CollectionPolicy policy, BatchWriter batch) {
        valueFiles.removeObsoleteFiles();
        CollectionPolicy affordable = freeSpace.isTight() ? CollectionPolicy.AT_REST : policy;
        List<ValueFileUsage> files = new ArrayList<>(affordable.select(valueFiles.usages(), limits));
        if (!files.isEmpty()) {
            freeSpace.reclaim(() -> {
                for (List<ValueFileUsage> piece = nextPiece(files); !piece.isEmpty(); piece = nextPiece(files)) {
                    collectPiece(piece, batch);
                    files.removeAll(piece);
                }
            });
        }
    }

    private List<ValueFileUsage> nextPiece(List<ValueFileUsage> files) {
        // An open reader keeps the old files, so copies would only take space until it is closed.
        boolean isTight = freeSpace.isTight();
        long room = isTight && db.hasReaders() ? 0 : Math.max(0, freeSpace.bytesForReclaiming() - limits.batchBytes());
        List<ValueFileUsage> piece = new ArrayList<>();
        long bytes = 0;
        for (ValueFileUsage file : files) {
            if (bytes + file.liveBytes() <= room) {
                piece.add(file);
                bytes += file.liveBytes();
                room = Math.min(room, isTight ? limits.segmentBytes() : limits.maxValueFileBytes());
            }
        }
        return piece;
    }

    /** One batch changes the pointers and the list of files. After a crash, either the old or the new files are leftovers. */
    private void collectPiece(List<ValueFileUsage> files, BatchWriter batch) {
        Map<Integer, List<PhysicalRecord>> liveByKeyspace = new TreeMap<>();
        for (ValueFileUsage file : files) {
            List<PhysicalRecord> live =
                    liveByKeyspace.computeIfAbsent(file.keyspaceNumber(), number -> new ArrayList<>());
            valueFiles.forEachLiveValue(file, (key, value) -> live.add(new PhysicalRecord(key, value)));
            batch.add(file.key(), Optional.empty());
        }
        liveByKeyspace.values().forEach(batch::addLarge);
        batch.write();
        batch.write(); // as in a flush, the last batch before a removal has no data
        files.forEach(file -> valueFiles.markObsolete(file.fileNumber()));
        valueFiles.removeObsoleteFiles();
    }
}
