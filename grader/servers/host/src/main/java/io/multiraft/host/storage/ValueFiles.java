// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import io.multiraft.host.storage.RecordIterator.PhysicalRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Keeps large values out of LevelDB, whose compactions would rewrite each of them several times (ADR 42).
 *
 * <p>A file is on disk before LevelDB points into it. It is removed only when LevelDB no longer does, and all readers
 * that may have seen such a pointer are closed. The event loop reads, and one flush at a time writes.
 */
final class ValueFiles {
    private final LevelDb db;
    private final Path folder;
    private final Optional<ByteString> placeholder;
    private final Map<Long, ValueFileUsage> usages = new TreeMap<>();

    /** The files that LevelDB no longer needs, each with the readers that may. */
    private final Map<ValueFile, List<Reader>> obsoleteFiles = new HashMap<>();

    /** Guarded by this object's lock. A get also holds the lock, so that no file becomes obsolete during it. */
    private final List<Reader> readers = new ArrayList<>();

    private final AtomicLong lastFileNumber = new AtomicLong();

    /** An iterator or a snapshot, which has no pointers into files after {@code lastFileNumber}. */
    private record Reader(BooleanSupplier isOpen, long lastFileNumber) {
        boolean isClosed() {
            return !isOpen.getAsBoolean();
        }
    }

    /**
     * Uses the files that {@code listed} names. Other files that exist are read, but never collected.
     */
    ValueFiles(LevelDb db, DataDirectory directory, List<ValueFileUsage> listed) throws IOException {
        this.db = db;
        this.folder = directory.databasePath();
        this.placeholder = directory.placeholder();
        listed.forEach(usage -> usages.put(usage.fileNumber(), usage));
        existingNumbers(folder).forEach(number -> lastFileNumber.accumulateAndGet(number, Math::max));
    }

    /**
     * Checks the files that LevelDB lists, without changing any.
     *
     * @throws DataDirectoryException if one is missing or corrupt
     */
    static void check(DataDirectory directory, List<ValueFileUsage> listed) throws IOException, DataDirectoryException {
        for (ValueFileUsage usage : listed) {
            ValueFile file = new ValueFile(directory.databasePath(), usage.fileNumber());
            if (!Files.exists(file.path())) {
                directory.report(Damage.ofValues("db/" + file.path().getFileName() + " is missing"));
            } else if (!file.isIntact()) {
                directory.report(
                        Damage.ofValues("db/" + file.path().getFileName() + " has an invalid size or checksum"));
            }
        }
    }

    /** Removes the files that LevelDB does not list. A crash has interrupted their creation or their removal. */
    static void removeLeftovers(DataDirectory directory, List<ValueFileUsage> listed) throws IOException {
        Set<Long> leftovers = existingNumbers(directory.databasePath());
        listed.forEach(usage -> leftovers.remove(usage.fileNumber()));
        for (long number : leftovers) {
            Files.delete(new ValueFile(directory.databasePath(), number).path());
        }
    }

    private static Set<Long> existingNumbers(Path folder) throws IOException {
        Set<Long> numbers = new HashSet<>();
        for (Path path : MoreFiles.listFiles(folder)) {
            WriteAheadLog.numberOf(path, ValueFile.SUFFIX).ifPresent(numbers::add);
        }
        return numbers;
    }

    private ValueFile file(long number) {
        return new ValueFile(folder, number);
    }

    // ---- Reads -----------------------------------------------------------------------------------------------------

    /** The current value of {@code key}, wherever it is stored. */
    synchronized Optional<ByteString> get(PhysicalKey key) {
        return db.get(key).map(this::resolve);
    }

    /** An iterator of LevelDB whose records can be {@linkplain #resolve resolved} until it is closed. */
    synchronized LevelDb.RangeIterator iterate(KeyRange range) {
        LevelDb.RangeIterator iterator = db.iterate(range);
        addReader(iterator::isOpen);
        return iterator;
    }

    /** A snapshot of LevelDB whose records can be {@linkplain #resolve resolved} until it is closed. */
    synchronized LevelDb.ReadSnapshot snapshot() {
        LevelDb.ReadSnapshot snapshot = db.snapshot();
        addReader(snapshot::isOpen);
        return snapshot;
    }

    private void addReader(BooleanSupplier isOpen) {
        readers.removeIf(Reader::isClosed);
        readers.add(new Reader(isOpen, lastFileNumber.get()));
    }

    /** The value for which LevelDB has {@code stored}. */
    ByteString resolve(ByteString stored) {
        if (!ValuePointer.isPointer(stored)) {
            return stored;
        }
        ValuePointer pointer = ValuePointer.decode(stored);
        try {
            return file(pointer.fileNumber()).read(pointer);
        } catch (StorageException e) {
            return placeholder.orElseThrow(() -> e);
        }
    }

    // ---- Writes ----------------------------------------------------------------------------------------------------

    /** Creates a file for records of one keyspace, and returns what the caller must {@link #write} in their place. */
    List<PhysicalRecord> create(List<PhysicalRecord> records) {
        ValueFile file = file(lastFileNumber.incrementAndGet());
        int bytes = records.stream().mapToInt(record -> record.value().size()).sum();
        usages.put(
                file.number(),
                new ValueFileUsage(file.number(), records.get(0).key().keyspaceNumber(), bytes, 0));
        // Once the database is closed, the directory may belong to another storage.
        return db.withLock("cannot store large values", () -> file.write(records));
    }

    /** Writes a batch to LevelDB, together with the usage of the files whose pointers it adds or replaces. */
    void write(Map<PhysicalKey, Optional<ByteString>> batch) {
        Set<Integer> keyspacesWithFiles = new HashSet<>();
        usages.values().forEach(usage -> keyspacesWithFiles.add(usage.keyspaceNumber()));
        Map<Long, Integer> changes = new HashMap<>();
        batch.forEach((key, value) -> {
            if (keyspacesWithFiles.contains(key.keyspaceNumber())) {
                pointerIn(db.get(key)).ifPresent(old -> changes.merge(old.fileNumber(), -old.length(), Integer::sum));
                pointerIn(value).ifPresent(added -> changes.merge(added.fileNumber(), added.length(), Integer::sum));
            }
        });
        Map<PhysicalKey, Optional<ByteString>> records = new LinkedHashMap<>(batch);
        changes.keySet().retainAll(usages.keySet());
        changes.forEach((number, bytes) -> {
            ValueFileUsage usage = usages.get(number).plusLiveBytes(bytes);
            usages.put(number, usage);
            records.putIfAbsent(usage.key(), Optional.of(usage.encode())); // unless the batch deletes it
        });
        db.write(records);
    }

    private static Optional<ValuePointer> pointerIn(Optional<ByteString> stored) {
        return stored.filter(ValuePointer::isPointer).map(ValuePointer::decode);
    }

    // ---- Removal ---------------------------------------------------------------------------------------------------

    List<ValueFileUsage> usages() {
        return List.copyOf(usages.values());
    }

    /** Visits the keys and values of a file to which LevelDB still points. */
    void forEachLiveValue(ValueFileUsage usage, BiConsumer<PhysicalKey, ByteString> visitor) {
        file(usage.fileNumber()).forEachValue(entry -> db.get(entry.key()).equals(Optional.of(entry.value())), visitor);
    }

    /** Records that LevelDB durably has neither a pointer into a file, nor the record of its usage. */
    synchronized void markObsolete(long number) {
        usages.remove(number);
        obsoleteFiles.put(
                file(number),
                readers.stream()
                        .filter(reader -> reader.lastFileNumber() >= number)
                        .toList());
    }

    /** The obsolete files that no reader needs. */
    List<ValueFile> removableFiles() {
        return obsoleteFiles.keySet().stream()
                .filter(file -> obsoleteFiles.get(file).stream().allMatch(Reader::isClosed))
                .toList();
    }

    /** Removes the {@link #removableFiles}. If a removal fails, the next start tries again. */
    void removeObsoleteFiles() {
        for (ValueFile file : removableFiles()) {
            db.withLock("cannot remove a value file", () -> file.path().toFile().delete());
            obsoleteFiles.remove(file);
        }
    }
}
