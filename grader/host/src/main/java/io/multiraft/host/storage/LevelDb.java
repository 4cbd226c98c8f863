// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBFactory;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.ReadOptions;
import org.iq80.leveldb.Snapshot;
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
 */
final class LevelDb implements AutoCloseable {
    /** With a smaller buffer, LevelDB's compactions cannot keep up with large values, and writes stall. */
    private static final int WRITE_BUFFER_BYTES = 32 << 20;

    /** For the pure-Java LevelDB, whose buffer is on the heap, and for a disk without room for large compactions. */
    private static final int SMALL_WRITE_BUFFER_BYTES = 4 << 20;

    private static final int CACHE_BYTES = 16 << 20;

    private final DB db;

    /** Only {@link #close} takes the write lock, so reads do not wait for a write to the database. */
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    private final Set<RangeIterator> openIterators = ConcurrentHashMap.newKeySet();
    private final Set<ReadSnapshot> openSnapshots = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    private LevelDb(DB db) {
        this.db = db;
    }

    /**
     * Opens the database in {@code folder}.
     *
     * @param factory the implementation of LevelDB
     * @throws IOException if the database cannot be opened
     */
    static LevelDb open(DBFactory factory, Path folder, boolean createIfMissing) throws IOException {
        boolean needsSmallBuffer = factory instanceof Iq80DBFactory || !FreeSpace.isAmple(folder.getParent());
        Options options = new Options()
                .createIfMissing(createIfMissing)
                .paranoidChecks(true)
                .verifyChecksums(true)
                .compressionType(CompressionType.NONE)
                .writeBufferSize(needsSmallBuffer ? SMALL_WRITE_BUFFER_BYTES : WRITE_BUFFER_BYTES)
                .cacheSize(CACHE_BYTES);
        try {
            return new LevelDb(factory.open(folder.toFile(), options));
        } catch (RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The native LevelDB if its library can be loaded here, otherwise the pure-Java one, with a warning. */
    static DBFactory chooseFactory(Consumer<String> warnings) {
        try {
            return NativeLibrary.load();
        } catch (LinkageError e) {
            warnings.accept("cannot load the native library of LevelDB on " + System.getProperty("os.name") + " ("
                    + System.getProperty("os.arch") + "): using the slower pure-Java LevelDB");
            return Iq80DBFactory.factory;
        }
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
        return withLock("cannot read from LevelDB", () -> read(key, readOptions()));
    }

    /** Iterates over the current records in {@code range}. */
    RangeIterator iterate(KeyRange range) {
        return iterate(range, readOptions());
    }

    /** Takes a snapshot of the current records. */
    ReadSnapshot snapshot() {
        return withLock("cannot read from LevelDB", () -> {
            ReadSnapshot snapshot = new ReadSnapshot(db.getSnapshot());
            openSnapshots.add(snapshot);
            return snapshot;
        });
    }

    /** Atomically writes {@code records}, in which an absent value is a delete, and syncs them to disk. */
    void write(Map<PhysicalKey, Optional<ByteString>> records) {
        withLock("cannot write to LevelDB", () -> {
            try (WriteBatch batch = db.createWriteBatch()) {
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
        return !openIterators.isEmpty() || hasSnapshots();
    }

    boolean hasSnapshots() {
        return !openSnapshots.isEmpty();
    }

    /** Rewrites the tables that contain keys of {@code range}, without their deleted records. No other thread may write. */
    void compact(KeyRange range) {
        withLock("cannot compact LevelDB", () -> {
            if (db instanceof DbImpl pureJava) {
                compactLevels(pureJava, range);
            } else {
                compactNatively(range);
            }
            return true;
        });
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
    private static void compactLevels(DbImpl db, KeyRange range) {
        db.flushMemTable();
        for (int level = 0; level < DbConstants.NUM_LEVELS - 1; level++) {
            KeyRange keys = level == 0 ? KeyRange.ALL : range;
            db.compactRange(
                    level,
                    new Slice(keys.first().bytes()),
                    new Slice(keys.endExclusive().bytes()));
        }
    }

    /** Closes all iterators and snapshots, then the database; does nothing if it is already closed. */
    @Override
    public void close() {
        lock.writeLock().lock();
        try {
            if (!closed) {
                closed = true;
                openIterators.forEach(RangeIterator::close);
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

    private Optional<ByteString> read(PhysicalKey key, ReadOptions options) {
        return Optional.ofNullable(db.get(key.bytes(), options)).map(UnsafeByteOperations::unsafeWrap);
    }

    private RangeIterator iterate(KeyRange range, ReadOptions options) {
        return withLock("cannot read from LevelDB", () -> {
            RangeIterator iterator = new RangeIterator(db.iterator(options), range);
            openIterators.add(iterator);
            iterator.seek(range.first());
            return iterator;
        });
    }

    private <R> R withLock(String errorMessage, Supplier<R> action) {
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

    /** Iterates over the records of a range as they were when the iterator was created. */
    final class RangeIterator implements RecordIterator, AutoCloseable {
        private final DBIterator iterator;
        private final KeyRange range;
        private boolean atEnd;

        private RangeIterator(DBIterator iterator, KeyRange range) {
            this.iterator = iterator;
            this.range = range;
        }

        @Override
        public Optional<PhysicalRecord> next() {
            return whileOpen(() -> {
                if (atEnd || !iterator.hasNext()) {
                    return Optional.empty();
                }
                Map.Entry<byte[], byte[]> record = iterator.next();
                PhysicalKey key = PhysicalKey.wrap(record.getKey());
                atEnd = !range.contains(key);
                return atEnd
                        ? Optional.empty()
                        : Optional.of(new PhysicalRecord(key, UnsafeByteOperations.unsafeWrap(record.getValue())));
            });
        }

        /**
         * Checks that the iterator is open.
         *
         * @throws IllegalStateException if it is closed
         */
        void requireOpen() {
            whileOpen(() -> true);
        }

        @Override
        public void seek(PhysicalKey key) {
            whileOpen(() -> {
                atEnd = !range.contains(key);
                if (!atEnd) {
                    iterator.seek(key.bytes());
                }
                return true;
            });
        }

        private <R> R whileOpen(Supplier<R> action) {
            return withLock("cannot read from LevelDB", () -> {
                if (!openIterators.contains(this)) {
                    throw new IllegalStateException("the cursor is closed");
                }
                return action.get();
            });
        }

        @Override
        public void close() {
            release(this, openIterators, iterator);
        }
    }

    /** The records as they were when the snapshot was taken. */
    final class ReadSnapshot implements AutoCloseable {
        private final Snapshot snapshot;
        private final List<RangeIterator> iterators = new CopyOnWriteArrayList<>();

        private ReadSnapshot(Snapshot snapshot) {
            this.snapshot = snapshot;
        }

        /** The value of {@code key} in the snapshot. */
        Optional<ByteString> get(PhysicalKey key) {
            return withLock("cannot read from LevelDB", () -> read(key, snapshotReadOptions()));
        }

        /** Iterates over the records of the snapshot in {@code range}. Closing the snapshot closes the iterator. */
        RangeIterator iterate(KeyRange range) {
            RangeIterator iterator = LevelDb.this.iterate(range, snapshotReadOptions());
            iterators.retainAll(openIterators);
            iterators.add(iterator);
            return iterator;
        }

        /**
         * Checks that the snapshot is open.
         *
         * @throws IllegalStateException if it is closed
         */
        void requireOpen() {
            if (!openSnapshots.contains(this)) {
                throw new IllegalStateException("the view is closed");
            }
        }

        private ReadOptions snapshotReadOptions() {
            requireOpen();
            return readOptions().snapshot(snapshot);
        }

        @Override
        public void close() {
            iterators.forEach(RangeIterator::close);
            release(this, openSnapshots, snapshot);
        }
    }

    /** Closes the resource of {@code owner} if it is still open. */
    private <T> void release(T owner, Set<T> open, Closeable resource) {
        lock.readLock().lock();
        try {
            if (open.remove(owner)) {
                resource.close();
            }
        } catch (IOException e) {
            throw new StorageException("cannot close an iterator or snapshot of LevelDB", e);
        } finally {
            lock.readLock().unlock();
        }
    }
}
