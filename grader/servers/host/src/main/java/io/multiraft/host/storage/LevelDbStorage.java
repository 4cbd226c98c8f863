// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.collect.RangeSet;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.StorageView;
import io.multiraft.storage.WriteBatch;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.iq80.leveldb.DBFactory;

/**
 * The storage of a real node: LevelDB with a {@link WriteAheadLog} in front of it.
 *
 * <p><b>Commits.</b> Writes go into a memtable, which reads consult first. {@link #commit} makes them durable by
 * appending them to the write-ahead log.
 *
 * <p><b>Flushes.</b> From time to time, the memtable becomes immutable, and a new one takes the writes. Another thread
 * writes the immutable one to LevelDB ({@link MemtableFlush}), and removes the obsolete segments of the write-ahead
 * log. At the next start the memtable is rebuilt from the remaining segments. Replaying changes that LevelDB already
 * contains does no harm.
 *
 * <p><b>Keyspaces.</b> Every keyspace has a number, and its keys in LevelDB start with that number
 * ({@link PhysicalKey}). Replacing a keyspace by another one therefore only changes numbers.
 *
 * <p><b>Sentinel records.</b> Two empty records follow each keyspace. Without them, an iterator at the end of a
 * keyspace would search for the next record among everything that was deleted in the following keyspaces, which can
 * amount to 100 MB. There are two of them because LevelDB's iterators read one record ahead.
 *
 * <p>Keyspace 0 contains the engine's own records:
 *
 * <ul>
 *   <li>{@code k} and the name of a keyspace: the number of that keyspace (four bytes)
 *   <li>{@code c}: the checkpoint, which is the number of the first log segment that recovery replays (eight bytes)
 *   <li>{@code v} and the number of a value file: its {@link ValueFileUsage}
 *   <li>the empty key, which {@link LevelDb} writes with every batch
 * </ul>
 */
public final class LevelDbStorage implements DurableStorage {
    private static final ByteString KEYSPACE_PREFIX = ByteString.copyFromUtf8("k");
    private static final ByteString KEYSPACE_PREFIX_END = ByteString.copyFromUtf8("l");

    /** Keyspaces have even numbers; the odd number after each belongs to its sentinel records. */
    private static final int KEYSPACE_NUMBER_STEP = 2;

    private static final long SPACE_CHECK_INTERVAL_NANOS = 100_000_000;

    /** A trickle of writes is flushed after so many calls of {@link #reclaimSpace}; a host needs a minute for them. */
    private static final int MAX_RECLAIMS_WITHOUT_FLUSH = 12;

    /**
     * The sizes at which the storage flushes.
     *
     * @param segmentBytes size of a segment of the write-ahead log
     * @param flushBytes the memtable is flushed when it uses this much memory, or when its changes take this many bytes
     *     in the write-ahead log
     * @param largeValueBytes values of at least this size are flushed to {@link ValueFiles}
     * @param writeBufferBytes maximum size of LevelDB's write buffer
     */
    record Limits(int segmentBytes, long flushBytes, int largeValueBytes, int writeBufferBytes) {
        /**
         * The memtable can hold all changes between two compactions of Raft's log, which by default is compacted after
         * every 8 MiB of commands.
         */
        static final Limits DEFAULT = new Limits(WriteAheadLog.SEGMENT_BYTES, 28 << 20);

        private static final long MAX_SLOWDOWN_NANOS = 100_000_000;
        private static final long SLOWDOWN_NANOS_PER_BYTE = 200;
        private static final int LARGE_VALUE_BYTES = 2 << 10;

        Limits(int segmentBytes, long flushBytes) {
            this(segmentBytes, flushBytes, LARGE_VALUE_BYTES, LevelDb.WRITE_BUFFER_BYTES);
        }

        int minValueFileBytes() {
            return segmentBytes / 64;
        }

        int maxValueFileBytes() {
            return 3 * segmentBytes;
        }

        /**
         * How long a commit pauses while the previous flush is running. Many short pauses leave time for heartbeats,
         * whereas one long wait for the flush would cost the group its leader.
         */
        long slowdownNanos(long unflushedBytes, long commitBytes) {
            double pressure = Math.max(0, (double) unflushedBytes / flushBytes - 0.5);
            return Math.min(MAX_SLOWDOWN_NANOS, (long) (pressure * commitBytes * SLOWDOWN_NANOS_PER_BYTE));
        }

        /** Size of a batch for LevelDB. */
        int batchBytes() {
            return segmentBytes / 8;
        }
    }

    private final DataDirectory directory;
    private final LevelDb db;
    private final ValueFiles valueFiles;
    private final WriteAheadLog log;
    private final Limits limits;
    private final Background background;
    private final RepeatedValues repeatedValues;
    private final SpaceReclaimer reclaimer;
    private final ValueCollector collector;
    private final Map<String, Integer> keyspaceNumbers = new HashMap<>();
    private final AbsentKeys absentKeys = new AbsentKeys();
    private EmptyRanges emptyRanges = new EmptyRanges();

    private Memtable memtable;

    /**
     * Cursors that read the live memtable. Before the next write, each one that is still open gets its own copy. Most
     * are closed by then and never need one.
     */
    private final List<MergingCursor> cursorsOnMemtable = new ArrayList<>();

    /**
     * The previous memtable. It stays after its flush, as a cache for records such as client sessions: LevelDB blocks
     * all reads while it removes files, which can take 250 ms on a busy disk.
     */
    private Memtable immutableMemtable = new Memtable();

    private CompletableFuture<Void> flush = CompletableFuture.completedFuture(null);
    private Throttle flushThrottle = Throttle.off();
    private long loggedBytesSinceFlush;
    private final ChangeList uncommittedChanges = new ChangeList();
    private boolean hasDurableWrites;

    /** Whether a commit has started a flush since the last {@link #reclaimSpace}, which then need not start another. */
    private boolean isBusy;

    /** Whether nothing was committed since the last {@link #reclaimSpace}. */
    private boolean isIdle;

    private int reclaimsSinceFlush;

    /** The {@link FreeSpace#spareBytes} at the last check, less what was committed since then. */
    private long spareBytes;

    private int lastKeyspaceNumber;
    private long nextSpaceCheckNanos = System.nanoTime();

    LevelDbStorage(
            DataDirectory directory,
            LevelDb db,
            ValueFiles valueFiles,
            WriteAheadLog log,
            Memtable recovered,
            SpaceReclaimer reclaimer,
            Limits limits,
            Background background) {
        this.directory = directory;
        this.db = db;
        this.valueFiles = valueFiles;
        this.log = log;
        this.memtable = recovered;
        this.limits = limits;
        this.background = background;
        this.repeatedValues = new RepeatedValues(limits.largeValueBytes());
        this.reclaimer = reclaimer;
        this.collector = new ValueCollector(db, valueFiles, directory.freeSpace(), limits);
        loadKeyspaceNumbers();
        startFlush(CollectionPolicy.UNDER_LOAD);
    }

    /**
     * Opens the storage of {@code identity} in the directory {@code path}, and creates the directory if it does not
     * exist. Verifies the checksums of all files. A commit or batch that was being written when the machine or the
     * process stopped is discarded. A directory of an earlier format is migrated.
     *
     * @param warnings receives warnings for the user, each a single line, for example that an incomplete write was
     *     discarded
     * @throws DataDirectoryException if the directory is in use, belongs to another node or program, is corrupt, has
     *     files from two different times, or has a newer format; its data is not changed in this case
     */
    public static LevelDbStorage open(Path path, NodeIdentity identity, Consumer<String> warnings)
            throws DataDirectoryException {
        return open(path, identity, warnings, LevelDb.chooseFactory(warnings), Limits.DEFAULT, Background.THREADS);
    }

    /**
     * The node that owns the directory {@code path}; empty if no server has used it. Writes nothing.
     *
     * @throws DataDirectoryException if this program cannot open its format
     */
    public static Optional<NodeIdentity> ownerOf(Path path) throws DataDirectoryException {
        try {
            return FormatFile.read(path).map(format -> NodeIdentity.parse(format.owner()));
        } catch (IOException | IllegalArgumentException e) {
            throw new DataDirectoryException(path, "cannot be read: " + e.getMessage(), e);
        }
    }

    /**
     * Makes those checks of {@link #open} that are quick. Writes nothing. A process with several servers calls it for all
     * of them first, so that one refused directory does not leave the others changed.
     *
     * @throws DataDirectoryException if the directory is in use, has files from two different times, or has a newer format
     */
    public static void requireUsable(Path path) throws DataDirectoryException {
        if (ownerOf(path).isEmpty()) {
            return;
        }
        try (Closeable _ = DataDirectory.lockForReading(path)) {
            Optional<String> outdatedFile = HistoryCheck.findOutdatedFile(path);
            if (outdatedFile.isPresent()) {
                throw DataDirectory.hasTwoHistories(path, outdatedFile.get());
            }
        } catch (IOException e) {
            throw new DataDirectoryException(path, "cannot be read: " + e.getMessage(), e);
        }
    }

    /** Opens a storage with a given implementation of LevelDB and given limits. */
    static LevelDbStorage open(
            Path path,
            NodeIdentity identity,
            Consumer<String> warnings,
            DBFactory factory,
            Limits limits,
            Background background)
            throws DataDirectoryException {
        return open(DataDirectory.open(path, identity), Migrations.STEPS, warnings, factory, limits, background);
    }

    /** Opens the storage in {@code directory}, and migrates it with {@code steps}. Closes the directory on failure. */
    static LevelDbStorage open(
            DataDirectory directory,
            List<Migrations.Step> steps,
            Consumer<String> warnings,
            DBFactory factory,
            Limits limits,
            Background background)
            throws DataDirectoryException {
        try {
            LevelDbStorage storage = new Recovery(directory, limits, warnings).open(factory, background);
            try {
                Migrations.run(steps, directory, storage, warnings);
                return storage;
            } catch (IOException | RuntimeException e) {
                storage.close();
                throw e;
            }
        } catch (IOException | StorageException e) {
            directory.close();
            throw directory.unusable("cannot be opened: " + e.getMessage(), e);
        } catch (DataDirectoryException | RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    private void loadKeyspaceNumbers() {
        try (Cursor records = scan(KeyRange.of(PhysicalKey.ENGINE_KEYSPACE, KEYSPACE_PREFIX, KEYSPACE_PREFIX_END))) {
            records.forEachRemaining(record -> keyspaceNumbers.put(
                    record.key().substring(KEYSPACE_PREFIX.size()).toStringUtf8(),
                    PhysicalKey.wrap(record.value().toByteArray()).keyspaceNumber()));
        }
        keyspaceNumbers.values().forEach(number -> lastKeyspaceNumber = Math.max(lastKeyspaceNumber, number));
    }

    // ---- Writes ----------------------------------------------------------------------------------------------------

    @Override
    public void write(Durability durability, WriteBatch batch) {
        db.requireOpen();
        cursorsOnMemtable.forEach(MergingCursor::copyMemtableIfOpen);
        cursorsOnMemtable.clear();
        List<WriteBatch.Operation> operations = batch.operations();
        for (int i = 0; i < operations.size(); i++) { // an iterator would be garbage, four times for each put
            apply(operations.get(i));
        }
        hasDurableWrites |= durability == Durability.DURABLE;
    }

    private void apply(WriteBatch.Operation operation) {
        switch (operation) {
            case WriteBatch.Put put ->
                set(PhysicalKey.of(getOrAssignNumber(put.keyspace()), put.key()), Optional.of(put.value()));
            case WriteBatch.Delete delete -> delete(delete.keyspace(), delete.key());
            case WriteBatch.DeleteRange range -> deleteRange(range.keyspace(), range.from(), range.to());
            case WriteBatch.Replace replace -> replace(replace.target(), replace.source());
        }
    }

    private int getOrAssignNumber(String keyspace) {
        Integer number = keyspaceNumbers.get(keyspace);
        if (number != null) {
            return number;
        }
        lastKeyspaceNumber += KEYSPACE_NUMBER_STEP;
        keyspaceNumbers.put(keyspace, lastKeyspaceNumber);
        setNumber(keyspace, Optional.of(lastKeyspaceNumber));
        sentinelsAfter(lastKeyspaceNumber).forEach(sentinel -> set(sentinel, Optional.of(ByteString.EMPTY)));
        return lastKeyspaceNumber;
    }

    private static List<PhysicalKey> sentinelsAfter(int number) {
        PhysicalKey first = PhysicalKey.endOf(number);
        return List.of(first, first.successor());
    }

    private void setNumber(String keyspace, Optional<Integer> number) {
        PhysicalKey key =
                PhysicalKey.of(PhysicalKey.ENGINE_KEYSPACE, KEYSPACE_PREFIX.concat(ByteString.copyFromUtf8(keyspace)));
        set(
                key,
                number.map(
                        value -> ByteString.copyFrom(PhysicalKey.startOf(value).bytes())));
    }

    private void set(PhysicalKey key, Optional<ByteString> value) {
        absentKeys.remove(key);
        Optional<PhysicalKey> source = repeatedValues.findSource(key, value.orElse(ByteString.EMPTY), memtable);
        if (source.isPresent()) {
            uncommittedChanges.copy(key, source.get(), value.orElseThrow().size());
        } else {
            uncommittedChanges.set(key, value);
        }
        memtable.set(key, value);
    }

    private void delete(String keyspace, ByteString key) {
        Integer number = keyspaceNumbers.get(keyspace);
        if (number != null) {
            set(PhysicalKey.of(number, key), Optional.empty());
        }
    }

    private void deleteRange(String keyspace, ByteString from, ByteString to) {
        Integer number = keyspaceNumbers.get(keyspace);
        if (number == null) {
            return;
        }
        if (from.isEmpty() && to.isEmpty()) {
            dropKeyspace(keyspace);
        } else {
            deleteRange(KeyRange.of(number, from, to));
        }
    }

    /** Deletes a range of physical keys. */
    void deleteRange(KeyRange range) {
        if (!range.isEmpty()) {
            memtable.deleteRange(range);
            uncommittedChanges.deleteRange(range);
        }
    }

    /** Deletes a keyspace with its sentinel records. If it is written again, it gets another number. */
    private void dropKeyspace(String keyspace) {
        Integer number = keyspaceNumbers.remove(keyspace);
        if (number != null) {
            setNumber(keyspace, Optional.empty());
            deleteRange(new KeyRange(PhysicalKey.startOf(number), PhysicalKey.startOf(number + KEYSPACE_NUMBER_STEP)));
        }
    }

    private void replace(String target, String source) {
        dropKeyspace(target);
        Integer number = keyspaceNumbers.remove(source);
        if (number != null) {
            setNumber(source, Optional.empty());
            keyspaceNumbers.put(target, number);
            setNumber(target, Optional.of(number));
        }
    }

    // ---- Reads -----------------------------------------------------------------------------------------------------

    /** Whether there is no keyspace. */
    boolean isEmpty() {
        return keyspaceNumbers.isEmpty();
    }

    /** The names of the keyspaces that the node has created. */
    public Set<String> keyspacesOfNode() {
        return Sets.difference(keyspaceNumbers.keySet(), Set.of(IdentityRecord.KEYSPACE));
    }

    @Override
    public Optional<ByteString> get(String keyspace, ByteString key) {
        db.requireOpen();
        Integer number = keyspaceNumbers.get(keyspace);
        if (number == null) {
            return Optional.empty();
        }
        PhysicalKey physical = PhysicalKey.of(number, key);
        return absentKeys.contains(physical) ? Optional.empty() : memtable.get(physical, this::getOlder);
    }

    private Optional<ByteString> getOlder(PhysicalKey key) {
        Optional<ByteString> value = immutableMemtable.get(key, valueFiles::get);
        if (value.isEmpty()) {
            absentKeys.add(key);
        }
        return value;
    }

    @Override
    public Cursor scan(String keyspace, ByteString from, ByteString to) {
        Integer number = keyspaceNumbers.get(keyspace);
        return scan(number == null ? KeyRange.EMPTY : KeyRange.of(number, from, to));
    }

    /** Reads a range of physical keys. */
    Cursor scan(KeyRange range) {
        MergingCursor cursor = new MergingCursor(
                memtable, immutableMemtable, valueFiles.iterate(range).skipping(emptyRanges), valueFiles, range);
        cursorsOnMemtable.removeIf(MergingCursor::isClosed);
        cursorsOnMemtable.add(cursor);
        return cursor;
    }

    @Override
    public StorageView view() {
        return new LevelDbView(
                Map.copyOf(keyspaceNumbers),
                memtable.copy(KeyRange.ALL),
                immutableMemtable,
                valueFiles.snapshot(),
                valueFiles);
    }

    // ---- Commits ---------------------------------------------------------------------------------------------------

    @Override
    public Uncommitted uncommitted() {
        return new Uncommitted(hasDurableWrites, uncommittedChanges.size());
    }

    @Override
    public void commit() {
        db.requireOpen();
        directory.requireInPlace();
        try {
            checkFreeSpaceIfDue();
            appendAndFlush();
        } catch (StorageException e) {
            directory.freeSpace().require(); // if a full disk is the reason, say so
            throw e;
        }
    }

    private void checkFreeSpaceIfDue() {
        spareBytes -= uncommittedChanges.size();
        if (System.nanoTime() - nextSpaceCheckNanos >= 0 || isShortOfSpace()) {
            spareBytes = directory.freeSpace().spareBytes();
            if (isShortOfSpace()) {
                flushThrottle.turnOff();
                Background.await(flush); // it needs the remaining space, and then frees that of the log
                spareBytes = directory.freeSpace().spareBytes();
            }
            directory.freeSpace().require();
            nextSpaceCheckNanos = System.nanoTime() + SPACE_CHECK_INTERVAL_NANOS;
        }
    }

    /** Whether the flush of a much larger memtable would not fit on the disk. */
    private boolean isShortOfSpace() {
        return unflushedBytes() >= limits.segmentBytes() && 2 * unflushedBytes() + limits.segmentBytes() >= spareBytes;
    }

    private void appendAndFlush() {
        if (unflushedBytes() >= limits.flushBytes() / 3) {
            flushThrottle.turnOff();
        }
        // If LevelDB cannot keep up, writes must wait; otherwise they would use up the memory or the disk.
        if (flush.isDone() || isFlushOverdue()) {
            Background.await(flush);
        } else {
            LockSupport.parkNanos(limits.slowdownNanos(unflushedBytes(), uncommittedChanges.size()));
        }
        if (uncommittedChanges.size() > 0) {
            log.append(uncommittedChanges.encoded());
            isIdle = false;
        }
        loggedBytesSinceFlush += uncommittedChanges.size();
        uncommittedChanges.clear();
        hasDurableWrites = false;
        if (flush.isDone() && isFlushDue() && (log.isNextSegmentReady() || isFlushOverdue() || isShortOfSpace())) {
            isBusy = true;
            log.startSegment();
            startFlush(CollectionPolicy.UNDER_LOAD);
        }
    }

    @Override
    public void reclaimSpace() {
        directory.requireInPlace();
        boolean wasBusy = isBusy;
        boolean wasIdle = isIdle;
        isBusy = false;
        isIdle = true;
        reclaimsSinceFlush++;
        if (wasBusy || !flush.isDone() || uncommittedChanges.size() > 0 || !log.isNextSegmentReady()) {
            return;
        }
        Background.await(flush);
        boolean hasWaited = wasIdle || reclaimsSinceFlush >= MAX_RECLAIMS_WITHOUT_FLUSH;
        if (memtable.hasDeletions() || (hasWaited && mayHideGarbage())) {
            log.startSegment();
            startFlush(CollectionPolicy.AT_REST);
        } else if (collector.hasWork() || (reclaimer.hasWork() && !db.hasReaders())) {
            startInBackground(throttle -> freeGarbage(newFlush(throttle), CollectionPolicy.AT_REST, throttle));
        } else if (wasIdle && !reclaimer.isSettled() && !db.hasReaders()) {
            startInBackground(reclaimer::settle);
        }
    }

    /** Only a flush shows which stored values the memtable has replaced. It is not worth a new segment in a tiny store. */
    private boolean mayHideGarbage() {
        if (loggedBytesSinceFlush == 0) {
            return false;
        }
        long storedBytes = loggedBytesSinceFlush
                + FreeSpace.databaseBytes(directory.path())
                + valueFiles.usages().stream()
                        .mapToLong(ValueFileUsage::totalBytes)
                        .sum();
        return storedBytes > limits.segmentBytes()
                && directory.freeSpace().hasRoomFor(memtable.memoryBytes() + limits.segmentBytes());
    }

    private boolean isFlushOverdue() {
        return unflushedBytes() >= 2 * limits.flushBytes();
    }

    private long unflushedBytes() {
        return Math.max(memtable.memoryBytes(), loggedBytesSinceFlush);
    }

    /**
     * The best time for a flush is right after a range was deleted. That is usually a compaction of Raft's log, whose
     * entries are then never written to LevelDB.
     */
    private boolean isFlushDue() {
        return isShortOfSpace()
                || unflushedBytes() >= (memtable.hasDeletedRanges() ? limits.segmentBytes() : limits.flushBytes());
    }

    /**
     * Makes the memtable immutable, and writes it to LevelDB in the background. All of its changes must already be in
     * the write-ahead log, in segments older than the current one.
     */
    private void startFlush(CollectionPolicy policy) {
        Background.await(flush); // if the previous flush has failed, its memtable and its segments must stay
        Memtable flushed = memtable;
        long checkpoint = log.segmentNumber();
        RangeSet<PhysicalKey> knownEmpty = immutableMemtable.emptyRanges();
        // Only cursors and views can still need the oldest memtable, and each of them also reads LevelDB.
        memtable = db.hasReaders() ? new Memtable() : immutableMemtable.recycle();
        immutableMemtable = flushed;
        emptyRanges = new EmptyRanges();
        loggedBytesSinceFlush = 0;
        reclaimsSinceFlush = 0;
        startInBackground(throttle -> {
            MemtableFlush writer = newFlush(throttle);
            writer.write(flushed, knownEmpty, checkpoint);
            log.removeBefore(checkpoint, throttle);
            freeGarbage(writer, policy, throttle);
        });
    }

    private MemtableFlush newFlush(Throttle throttle) {
        return new MemtableFlush(db, valueFiles, directory, limits, throttle, reclaimer);
    }

    private void freeGarbage(MemtableFlush writer, CollectionPolicy policy, Throttle throttle) {
        writer.collect(policy);
        reclaimer.run(throttle);
    }

    /** Starts work that writes to LevelDB. The previous work must have ended. */
    private void startInBackground(Consumer<Throttle> work) {
        Throttle throttle = new Throttle(background.pause());
        flushThrottle = throttle;
        flush = CompletableFuture.runAsync(() -> work.accept(throttle), background.flushes());
    }

    /** A flush that is still running ends after its current batch. The next start repeats the flush. */
    @Override
    public void close() {
        try (directory;
                log) {
            db.close();
        }
    }
}
