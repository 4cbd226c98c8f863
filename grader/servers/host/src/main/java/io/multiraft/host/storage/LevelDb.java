// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.multiraft.host.storage.RecordIterator.PhysicalRecord;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBException;
import org.iq80.leveldb.DBFactory;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.ReadOptions;
import org.iq80.leveldb.WriteBatch;
import org.iq80.leveldb.WriteOptions;
import org.iq80.leveldb.impl.DbConstants;
import org.iq80.leveldb.impl.DbImpl;
import org.iq80.leveldb.impl.Iq80DBFactory;
import org.iq80.leveldb.util.Slice;

/**
 * Guards all access to one LevelDB. The native LevelDB crashes the whole process if a database, an iterator or a
 * snapshot is used after it was closed. So all calls go through this class, and {@link #close} waits for running calls
 * and closes all iterators and snapshots. Several threads may use the database at once, but not the same iterator or
 * snapshot.
 *
 * <p>This class also avoids the known bugs of both implementations, which ADR 40 lists.
 */
final class LevelDb implements AutoCloseable {
    /** With a smaller buffer, LevelDB's compactions cannot keep up with large values, and writes stall. */
    static final int WRITE_BUFFER_BYTES = 32 << 20;

    /** For the pure-Java LevelDB, whose buffer is on the heap, and for a disk without room for large compactions. */
    private static final int SMALL_WRITE_BUFFER_BYTES = 4 << 20;

    private static final int CACHE_BYTES = 16 << 20;

    /** The system property with which {@code --engine java} chooses the pure-Java LevelDB. */
    private static final String ENGINE_PROPERTY = "lab.engine";

    /**
     * Every batch writes this key, so that all tables of level 0 overlap and are compacted together. Otherwise, the
     * pure-Java LevelDB can move a newer table down and leave an older one, whose records then hide the newer ones.
     */
    private static final PhysicalKey COMMON_KEY = KeyRange.ALL.first();

    /** A table that is missing in so many reads in a row was not removed by a compaction. */
    private static final int MAX_FAILED_READS = 10;

    private final Path folder;
    private final Options options;
    private final AtomicLong startedWrites = new AtomicLong();

    /** The write lock is only taken to close {@link #db}, so reads do not wait for a write to the database. */
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    private final Set<ReadSnapshot> openSnapshots = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    private volatile DB db;

    private LevelDb(DB db, Path folder, Options options) {
        this.folder = folder;
        this.options = options;
        this.db = db;
    }

    /**
     * Opens the database in {@code folder}, with a write buffer of at most {@code maxBufferBytes}.
     *
     * @param factory the implementation of LevelDB
     * @throws IOException if the database cannot be opened
     */
    static LevelDb open(DBFactory factory, Path folder, boolean createIfMissing, int maxBufferBytes)
            throws IOException {
        boolean needsSmallBuffer = factory instanceof Iq80DBFactory || !FreeSpace.isAmple(folder.getParent());
        int bufferBytes = needsSmallBuffer ? Math.min(SMALL_WRITE_BUFFER_BYTES, maxBufferBytes) : maxBufferBytes;
        Options options = new Options()
                .createIfMissing(createIfMissing)
                .paranoidChecks(true)
                .verifyChecksums(true)
                .compressionType(CompressionType.NONE)
                .writeBufferSize(bufferBytes)
                .cacheSize(CACHE_BYTES);
        try {
            return new LevelDb(factory.open(folder.toFile(), options), folder, options);
        } catch (RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The native LevelDB, unless the user has chosen the pure-Java one, or its library cannot be loaded here. */
    static DBFactory chooseFactory(Consumer<String> warnings) {
        if ("java".equals(System.getProperty(ENGINE_PROPERTY))) {
            return pureJavaFactory();
        }
        try {
            return NativeLibrary.load();
        } catch (LinkageError e) {
            warnings.accept("cannot load the native library of LevelDB on " + System.getProperty("os.name") + " ("
                    + System.getProperty("os.arch") + "): using the slower pure-Java LevelDB");
            return pureJavaFactory();
        }
    }

    /** The pure-Java LevelDB without memory mappings: it would not sync a record that spans two of them. */
    static DBFactory pureJavaFactory() {
        System.setProperty("leveldb.mmap", "false");
        return Iq80DBFactory.factory;
    }

    /**
     * Checks that the database is open.
     *
     * @throws IllegalStateException if it is closed
     */
    void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the storage is closed");
        }
    }

    /** The current value of {@code key}. */
    Optional<ByteString> get(PhysicalKey key) {
        return withLock("cannot read from LevelDB", () -> db instanceof DbImpl ? readUntilUndisturbed(key) : read(key));
    }

    /** Iterates over the current records in {@code range}. */
    RangeIterator iterate(KeyRange range) {
        return new RangeIterator(snapshot(), range, /* ownsSnapshot= */ true);
    }

    /** Takes a snapshot of the current records. */
    ReadSnapshot snapshot() {
        return withLock("cannot read from LevelDB", () -> {
            ReadSnapshot snapshot = new ReadSnapshot(db.iterator(readOptions()));
            openSnapshots.add(snapshot);
            return snapshot;
        });
    }

    /** Atomically writes {@code records}, in which an absent value is a delete, and syncs them to disk. */
    void write(Map<PhysicalKey, Optional<ByteString>> records) {
        withLock("cannot write to LevelDB", () -> {
            try (WriteBatch batch = db.createWriteBatch()) {
                startedWrites.incrementAndGet();
                add(batch, COMMON_KEY, Optional.of(ByteString.EMPTY));
                records.forEach((key, value) -> add(batch, key, value));
                // Every write is synced, because LevelDB does not sync its old log when it starts a new one: after a
                // power failure an unsynced write could be missing although a later, synced one is there.
                db.write(batch, new WriteOptions().sync(true));

                return true;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static void add(WriteBatch batch, PhysicalKey key, Optional<ByteString> value) {
        if (value.isPresent()) {
            batch.put(key.bytes(), value.get().toByteArray());
        } else {
            batch.delete(key.bytes());
        }
    }

    /** Whether an iterator or a snapshot is open. */
    boolean hasReaders() {
        return !openSnapshots.isEmpty();
    }

    /** Rewrites the tables that contain keys of {@code range}, without their deleted records. No other thread may write. */
    void compact(KeyRange range) {
        if (db instanceof DbImpl) {
            startedWrites.incrementAndGet();
            compactLevels(range);
        } else {
            runCompaction(() -> compactNatively(range));
        }
    }

    private void runCompaction(Runnable compaction) {
        withLock("cannot compact LevelDB", () -> {
            compaction.run();
            return true;
        });
    }

    /**
     * Frees the space of the tables that compactions have removed. The pure-Java LevelDB keeps them open until the
     * garbage collector finds them or the database is closed, so it is closed and opened again. No other thread may write.
     *
     * @return false if an open iterator or snapshot has prevented this
     */
    boolean closeRemovedTables() {
        if (!(db instanceof DbImpl pureJava)) {
            return true;
        } else if (hasReaders()) {
            return false;
        }
        runCompaction(pureJava::flushMemTable); // leaves a single log, which is empty and known to the manifest
        lock.writeLock().lock();
        try {
            requireOpen();
            if (hasReaders()) {
                return false;
            }
            pureJava.checkBackgroundException();
            pureJava.close();
            db = new DbImpl(options, folder.toFile());
            return true;
        } catch (IOException | DBException e) {
            throw new StorageException("cannot open LevelDB again", e);
        } finally {
            lock.writeLock().unlock();
        }
    }

    /**
     * The write buffer can become a table of the deepest level, with both records and their tombstones. LevelDB rewrites
     * such a table only if a newer one overlaps it, so this method writes one key of the range again, unchanged.
     */
    private void compactNatively(KeyRange range) {
        byte[] afterAllKeys = KeyRange.ALL.endExclusive().bytes();
        db.compactRange(afterAllKeys, afterAllKeys); // only turns the write buffer into a table
        write(Map.of(range.first(), get(range.first())));
        db.compactRange(range.first().bytes(), range.endExclusive().bytes());
    }

    /**
     * The pure-Java LevelDB compacts only single levels. The tables of level 0 overlap, so all of them must be compacted
     * together: an older one that stayed would hide newer records.
     */
    private void compactLevels(KeyRange range) {
        runCompaction(() -> ((DbImpl) db).flushMemTable());
        IntStream.range(0, DbConstants.NUM_LEVELS - 1).forEach(level -> {
            runCompaction(() -> compactLevel((DbImpl) db, level, level == 0 ? KeyRange.ALL : range));
            if (!FreeSpace.isAmple(folder)) {
                closeRemovedTables(); // each level leaves a copy of the range
            }
        });
    }

    /** The request is dropped if another compaction is running. If it was not, the second one finds nothing to do. */
    private static void compactLevel(DbImpl db, int level, KeyRange range) {
        Slice first = new Slice(range.first().bytes());
        Slice end = new Slice(range.endExclusive().bytes());
        db.compactRange(level, first, end);
        db.compactRange(level, first, end);
    }

    /** Closes all iterators and snapshots, then the database; does nothing if it is already closed. */
    @Override
    public void close() {
        lock.writeLock().lock();
        try {
            if (!closed) {
                closed = true;
                openSnapshots.forEach(ReadSnapshot::close);
                db.close();
            }
        } catch (IOException e) {
            throw new StorageException("cannot close LevelDB", e);
        } finally {
            lock.writeLock().unlock();
        }
    }

    private static ReadOptions readOptions() {
        return new ReadOptions().verifyChecksums(true);
    }

    private Optional<ByteString> read(PhysicalKey key) {
        return Optional.ofNullable(db.get(key.bytes(), readOptions())).map(UnsafeByteOperations::unsafeWrap);
    }

    /**
     * A get of the pure-Java LevelDB does not retain the tables that it reads. A compaction can remove one meanwhile,
     * or, after further writes, drop the version of the key that the get is looking for.
     */
    private Optional<ByteString> readUntilUndisturbed(PhysicalKey key) {
        int failures = 0;
        while (true) {
            long writesBefore = startedWrites.get();
            try {
                Optional<ByteString> value = read(key);
                if (startedWrites.get() == writesBefore) {
                    return value;
                }
            } catch (RuntimeException e) {
                failures++;
                if (!(e.getCause() instanceof FileNotFoundException) || failures == MAX_FAILED_READS) {
                    throw e;
                }
            }
        }
    }

    /** Runs {@code action} if the database is open, and keeps it open meanwhile. */
    <R> R withLock(String errorMessage, Supplier<R> action) {
        lock.readLock().lock();
        try {
            requireOpen();
            return action.get();
        } catch (IllegalStateException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new StorageException(errorMessage, e);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Iterates over the records that a snapshot has in a range. */
    final class RangeIterator implements RecordIterator, AutoCloseable {
        private final ReadSnapshot snapshot;
        private final KeyRange range;
        private final boolean ownsSnapshot;

        /** The next record is the first one whose key is not lower. */
        private PhysicalKey position;

        private Optional<EmptyRanges> emptyRanges = Optional.empty();
        private boolean isClosed;

        private RangeIterator(ReadSnapshot snapshot, KeyRange range, boolean ownsSnapshot) {
            this.snapshot = snapshot;
            this.range = range;
            this.ownsSnapshot = ownsSnapshot;
            this.position = range.first();
        }

        /** Makes this iterator skip the {@code known} ranges, and add the one that it finds at its end. */
        RangeIterator skipping(EmptyRanges known) {
            emptyRanges = Optional.of(known);
            return this;
        }

        @Override
        public Optional<PhysicalRecord> next() {
            requireOpen();
            emptyRanges.ifPresent(known -> position = known.skip(position));
            if (range.contains(position)) {
                Optional<PhysicalRecord> record = snapshot.firstFrom(position);
                if (record.isPresent() && range.contains(record.get().key())) {
                    position = record.get().key().successor();
                    return record;
                }
                PhysicalKey nextKey = record.map(PhysicalRecord::key).orElse(KeyRange.ALL.endExclusive());
                emptyRanges.ifPresent(known -> known.add(position, nextKey));
                position = range.endExclusive();
            }
            return Optional.empty();
        }

        boolean isOpen() {
            return !isClosed && snapshot.isOpen();
        }

        /**
         * Checks that the iterator is open.
         *
         * @throws IllegalStateException if it is closed
         */
        void requireOpen() {
            LevelDb.this.requireOpen();
            if (!isOpen()) {
                throw new IllegalStateException("the cursor is closed");
            }
        }

        @Override
        public void seek(PhysicalKey key) {
            position = key;
        }

        @Override
        public void close() {
            isClosed = true;
            if (ownsSnapshot) {
                snapshot.close();
            }
        }
    }

    /**
     * The records as they were when the snapshot was taken. All reads share one iterator of LevelDB, which keeps the
     * tables of that moment. {@code DB.getSnapshot} must not be used: it loses data in both implementations.
     */
    final class ReadSnapshot implements AutoCloseable {
        private final DBIterator iterator;

        /** A seek to this key would not move the iterator; null if no such key is known. */
        private PhysicalKey position;

        private ReadSnapshot(DBIterator iterator) {
            this.iterator = iterator;
        }

        /** The value of {@code key} in the snapshot. */
        Optional<ByteString> get(PhysicalKey key) {
            return firstFrom(key).filter(record -> record.key().equals(key)).map(PhysicalRecord::value);
        }

        /** Iterates over the records of the snapshot in {@code range}. Closing the snapshot closes the iterator. */
        RangeIterator iterate(KeyRange range) {
            requireOpen();
            return new RangeIterator(this, range, /* ownsSnapshot= */ false);
        }

        private Optional<PhysicalRecord> firstFrom(PhysicalKey from) {
            return withLock("cannot read from LevelDB", () -> {
                requireOpen();
                if (!from.equals(position)) {
                    iterator.seek(from.bytes());
                    position = from;
                }
                if (!iterator.hasNext()) {
                    return Optional.empty();
                }
                Map.Entry<byte[], byte[]> record = iterator.next();
                PhysicalKey key = PhysicalKey.wrap(record.getKey());
                position = key.successor();
                return Optional.of(new PhysicalRecord(
                        key, UnsafeByteOperations.unsafeWrap(record.getValue()), /* isUnresolved= */ true));
            });
        }

        /** May be called from any thread. */
        boolean isOpen() {
            return openSnapshots.contains(this);
        }

        /**
         * Checks that the snapshot is open.
         *
         * @throws IllegalStateException if it is closed
         */
        void requireOpen() {
            if (!isOpen()) {
                throw new IllegalStateException("the view is closed");
            }
        }

        @Override
        public void close() {
            lock.readLock().lock();
            try {
                if (openSnapshots.remove(this)) {
                    iterator.close();
                }
            } catch (IOException e) {
                throw new StorageException("cannot close an iterator of LevelDB", e);
            } finally {
                lock.readLock().unlock();
            }
        }
    }
}
