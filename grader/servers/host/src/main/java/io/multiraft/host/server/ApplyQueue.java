// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Stands between Raft and the state machine, and spreads large amounts of work over several batches of the host. An
 * entry of a few bytes can write or return a large value, and a batch keeps all its writes and replies in memory.
 *
 * <p>Entries and confirmed reads run at once, until they have used up the budget of the current <i>turn</i>. The rest
 * waits, in order, for a timer that begins the next turn. To Raft, a waiting entry counts as applied. It is still in the
 * log, because the service compacts only what it has seen, so a crash loses nothing. Entries that a follower
 * commits while it receives new ones also wait for the next turn ({@link #postponeDuring}).
 */
final class ApplyQueue implements StateMachine {
    /** With the entry that exceeds it, the writes of a turn still fit into a segment of the write-ahead log. */
    static final int TURN_BYTES = 3 << 20;

    /** With so much waiting, the server takes no more large requests. */
    static final int MAX_WAITING_BYTES = 32 << 20;

    /** Less work is not worth a timer, and counts for the next batch. */
    private static final int MIN_TURN_BYTES = TURN_BYTES / 4;

    /**
     * Work that is no larger than its command counts only with this part. A batch can thus apply more such entries than
     * it can receive, and they do not pile up.
     */
    private static final int MIN_COUNTED_PART = 4;

    /** Approximate size of the Java objects of a task and its log entry, without the command. */
    private static final int OVERHEAD_BYTES = 150;

    private final StateMachine machine;
    private final Pace pace;
    private final Deque<Task> tasks = new ArrayDeque<>();

    /** Reads whose index Raft has not applied yet. The service would run all of them within a single entry. */
    private final Queue<Read> earlyReads = new PriorityQueue<>(Comparator.comparingLong(Read::index));

    private int waitingEntries;
    private long lastEntryIndex;
    private long waitingBytes;
    private long turnBytes;
    private boolean isRunning;
    private boolean isPostponing;
    private boolean isNextTurnScheduled;
    private OptionalLong indexAheadOfSnapshot = OptionalLong.empty();

    /** What the queue needs from the node. */
    interface Pace {
        /** The bytes that the node has read, written and replied so far. */
        long workBytes();

        /** Runs {@code task} after the writes and replies so far have left the memory of the batch. */
        void runInNextBatch(Runnable task);
    }

    private sealed interface Task {}

    private record Entry(long index, ByteString command) implements Task {}

    private record Read(long index, Consumer<ReadIndex> onResult) implements Task {}

    ApplyQueue(StateMachine machine, Pace pace) {
        this.machine = machine;
        this.pace = pace;
    }

    @Override
    public long appliedIndex() {
        return hasWaitingEntries() ? lastEntryIndex : machine.appliedIndex();
    }

    @Override
    public void apply(long index, ByteString command) {
        waitingEntries++;
        lastEntryIndex = index;
        add(new Entry(index, command));
        addReadsUpTo(index);
        runTasks();
    }

    /** Passes the result of {@link Raft#readIndex} to {@code onResult}, after the entries up to its index. */
    void completeRead(ReadIndex result, Consumer<ReadIndex> onResult) {
        if (result instanceof ReadIndex.Ready ready) {
            earlyReads.add(new Read(ready.index(), onResult));
            addReadsUpTo(Math.max(lastEntryIndex, appliedIndex()));
            runTasks();
        } else {
            onResult.accept(result);
        }
    }

    /**
     * Runs {@code handler}, and lets the entries that it commits wait for the next turn. A follower thus replies before
     * it applies, and the leader does not wait for work that the reply does not depend on.
     */
    void postponeDuring(Runnable handler) {
        isPostponing = true;
        try {
            handler.run();
        } finally {
            isPostponing = false;
        }
        if (!tasks.isEmpty()) {
            scheduleNextTurn();
        }
    }

    /** Fails the waiting reads, as a leader does that steps down. */
    void failReads() {
        List<Task> waiting = new ArrayList<>(tasks);
        waiting.addAll(earlyReads);
        earlyReads.clear();
        removeTasks(Read.class);
        for (Read read : Iterables.filter(waiting, Read.class)) {
            read.onResult().accept(new ReadIndex.NotLeader(Optional.empty()));
        }
    }

    /** The snapshot lacks the waiting entries, and its index says so. */
    @Override
    public Snapshot snapshot() {
        indexAheadOfSnapshot = hasWaitingEntries() ? OptionalLong.of(lastEntryIndex) : OptionalLong.empty();
        return machine.snapshot();
    }

    /** Whether Raft had applied up to {@code index} when it took its latest snapshot, but the state machine had not. */
    boolean isAheadOfSnapshot(long index) {
        return indexAheadOfSnapshot.equals(OptionalLong.of(index));
    }

    @Override
    public void install(long lastIncludedIndex, String keyspace) {
        removeTasks(Entry.class);
        waitingEntries = 0;
        machine.install(lastIncludedIndex, keyspace);
        addReadsUpTo(lastIncludedIndex);
        runTasks();
    }

    /** Raft's status, with the index up to which the state machine has really got. */
    RaftStatus correct(RaftStatus status) {
        return hasWaitingEntries()
                ? new RaftStatus(
                        status.role(),
                        status.term(),
                        status.leader(),
                        status.commitIndex(),
                        lastEntryIndex - waitingEntries,
                        status.firstIndex(),
                        status.lastIndex())
                : status;
    }

    boolean hasWaitingEntries() {
        return waitingEntries > 0;
    }

    boolean isFull() {
        return waitingBytes >= MAX_WAITING_BYTES;
    }

    private void addReadsUpTo(long index) {
        while (!earlyReads.isEmpty() && earlyReads.element().index() <= index) {
            add(earlyReads.remove());
        }
    }

    private void add(Task task) {
        tasks.add(task);
        waitingBytes += sizeOf(task);
    }

    private void removeTasks(Class<? extends Task> kind) {
        tasks.removeIf(kind::isInstance);
        waitingBytes = tasks.stream().mapToLong(ApplyQueue::sizeOf).sum();
    }

    private static int sizeOf(Task task) {
        return OVERHEAD_BYTES + (task instanceof Entry entry ? entry.command().size() : 0);
    }

    private void runTasks() {
        if (isRunning || isPostponing) {
            return; // the loop below or the next turn runs what has been added
        }
        isRunning = true;
        try {
            while (!tasks.isEmpty() && turnBytes < TURN_BYTES) {
                run(tasks.remove());
            }
        } finally {
            isRunning = false;
        }
        if (turnBytes >= MIN_TURN_BYTES) {
            scheduleNextTurn();
        }
    }

    private void scheduleNextTurn() {
        if (!isNextTurnScheduled) {
            isNextTurnScheduled = true;
            pace.runInNextBatch(this::beginTurn);
        }
    }

    private void beginTurn() {
        isNextTurnScheduled = false;
        turnBytes = 0;
        runTasks();
    }

    private void run(Task task) {
        long workBefore = pace.workBytes();
        waitingBytes -= sizeOf(task);
        if (task instanceof Entry entry) {
            waitingEntries--;
            machine.apply(entry.index(), entry.command());
        } else if (task instanceof Read read) {
            read.onResult().accept(new ReadIndex.Ready(read.index()));
        }
        long work = pace.workBytes() - workBefore;
        turnBytes += Math.max(work - sizeOf(task), work / MIN_COUNTED_PART);
    }
}
