// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Decides which call is sent next. A call waits for the earlier calls on its keys, and then in the queue of the group on
 * which it depends. So calls that are stuck block no calls to other groups.
 */
final class CallQueue {
    /** A group that works gets no more than it can write well within a usual timeout. */
    private static final long MAX_BYTES_OF_WORKING_GROUP = 32 << 20;

    /** Each group may use this part of the memory in any case, because another one may have taken all of it. */
    private static final int GUARANTEED_PART = 32;

    /** Under overload, a call is sent only if it has time for this multiple of the previous call's duration. */
    private static final int DURATION_SAFETY_FACTOR = 2;

    /** A call with this share of its timeout left is always sent. */
    private static final double SUFFICIENT_SHARE_OF_TIMEOUT = 0.75;

    private final int callsPerGroup;
    private final long timeoutNanos;
    private final Map<Call<?>, Entry> entries = new HashMap<>();

    /** All these queues have the order of submission, so no two calls wait for each other. */
    private final Map<ByteString, Deque<Entry>> entriesByKey = new HashMap<>();

    private final Map<GroupQueueId, GroupQueue> groupQueues = new HashMap<>();
    private final Set<Entry> heldBack = new HashSet<>();
    private Availability availability = Availability.UNKNOWN;
    private long lastNumber;
    private long bytes;

    /** Transactions have their own queue in each group, because they can wait for locks. */
    private record GroupQueueId(long gid, boolean isForTransactions) {}

    private static final class GroupQueue {
        private final NavigableSet<Entry> ready = new TreeSet<>(Comparator.comparingLong(entry -> entry.number));
        private int inProgress;
        private long bytes;
        private long lastDurationNanos;

        /** When a result last came too late, or a call was dropped to prevent that. */
        private OptionalLong overloadedAtNanos = OptionalLong.empty();
    }

    private final class Entry {
        private final long number = ++lastNumber;
        private final Call<?> call;
        private GroupQueue groupQueue;
        private int keysWithEarlierCalls;
        private long sentNanos;

        Entry(Call<?> call) {
            this.call = call;
        }
    }

    CallQueue(int callsPerGroup, long timeoutNanos) {
        this.callsPerGroup = callsPerGroup;
        this.timeoutNanos = timeoutNanos;
    }

    List<Call<?>> calls() {
        return List.copyOf(entries.keySet());
    }

    /** Whether {@code call} may be added, if all calls together should take at most {@code maxBytes}. */
    boolean hasRoomFor(Call<?> call, long maxBytes) {
        long groupBytes = groupQueueOf(call).bytes;
        boolean fitsMemory = bytes < maxBytes || groupBytes < maxBytes / GUARANTEED_PART;
        boolean fitsGroup = groupBytes < MAX_BYTES_OF_WORKING_GROUP || availability.isStuck(call.keys);
        return fitsMemory && fitsGroup && !call.isHeldBack.getAsBoolean();
    }

    void add(Call<?> call) {
        Entry entry = new Entry(call);
        entries.put(call, entry);
        bytes += call.bytes;
        for (ByteString key : call.keys) {
            Deque<Entry> queue = entriesByKey.computeIfAbsent(key, ignored -> new ArrayDeque<>(1));
            if (!queue.isEmpty()) {
                entry.keysWithEarlierCalls++;
            }
            queue.add(entry);
        }
        enterGroupQueue(entry);
    }

    /** The next call that may begin, which is marked as sent. Calls with too little time left go to {@code onDropped}. */
    Optional<Call<?>> next(long nowNanos, Consumer<Call<?>> onDropped) {
        for (GroupQueue groupQueue : groupQueues.values()) {
            while (groupQueue.inProgress < callsPerGroup && !groupQueue.ready.isEmpty()) {
                Entry entry = groupQueue.ready.pollFirst();
                if (nowNanos - entry.call.submittedNanos >= timeoutNanos - neededNanos(groupQueue, nowNanos)) {
                    groupQueue.overloadedAtNanos = OptionalLong.of(nowNanos);
                    remove(entry.call, nowNanos);
                    onDropped.accept(entry.call);
                } else if (entry.call.isHeldBack.getAsBoolean()) {
                    heldBack.add(entry);
                } else {
                    entry.call.isSent = true;
                    entry.sentNanos = nowNanos;
                    groupQueue.inProgress++;
                    return Optional.of(entry.call);
                }
            }
        }
        return Optional.empty();
    }

    /** Under lasting overload, the oldest call is always about to expire. If all were sent, none would end in time. */
    private long neededNanos(GroupQueue groupQueue, long nowNanos) {
        boolean isOverloaded = groupQueue.overloadedAtNanos.isPresent()
                && nowNanos - groupQueue.overloadedAtNanos.getAsLong() < timeoutNanos;
        if (!isOverloaded) {
            return 0;
        }
        return Math.min(DURATION_SAFETY_FACTOR * groupQueue.lastDurationNanos, (long)
                (SUFFICIENT_SHARE_OF_TIMEOUT * timeoutNanos));
    }

    /** Removes a call that its session has finished, or that will never be sent, unless it is not in the queue. */
    void remove(Call<?> call, long nowNanos) {
        Entry entry = entries.remove(call);
        if (entry != null) {
            bytes -= call.bytes;
            leaveGroupQueue(entry);
            call.keys.forEach(key -> leaveKey(entry, key));
            if (call.isSent) {
                entry.groupQueue.lastDurationNanos = nowNanos - entry.sentNanos;
                if (nowNanos - call.submittedNanos > timeoutNanos) {
                    entry.groupQueue.overloadedAtNanos = OptionalLong.of(nowNanos);
                }
            }
        }
    }

    private void leaveKey(Entry entry, ByteString key) {
        Deque<Entry> queue = entriesByKey.get(key);
        boolean wasFirst = queue.element().equals(entry);
        queue.remove(entry);
        if (queue.isEmpty()) {
            entriesByKey.remove(key);
        } else if (wasFirst) {
            Entry next = queue.element();
            next.keysWithEarlierCalls--;
            if (next.keysWithEarlierCalls == 0) {
                next.groupQueue.ready.add(next);
            }
        }
    }

    /** Moves all calls, also those in progress, to their present groups. Those that were held back get another turn. */
    void update(Availability latest) {
        List<Entry> affected = List.copyOf(latest.equals(availability) ? heldBack : entries.values());
        availability = latest;
        for (Entry entry : affected) {
            if (heldBack.contains(entry) || !groupQueueOf(entry.call).equals(entry.groupQueue)) {
                leaveGroupQueue(entry);
                enterGroupQueue(entry);
            }
        }
    }

    private GroupQueue groupQueueOf(Call<?> call) {
        return groupQueues.computeIfAbsent(
                new GroupQueueId(availability.awaitedGid(call.keys), call.isTransaction), id -> new GroupQueue());
    }

    private void enterGroupQueue(Entry entry) {
        entry.groupQueue = groupQueueOf(entry.call);
        entry.groupQueue.bytes += entry.call.bytes;
        if (entry.call.isSent) {
            entry.groupQueue.inProgress++;
        } else if (entry.keysWithEarlierCalls == 0) {
            entry.groupQueue.ready.add(entry);
        }
    }

    private void leaveGroupQueue(Entry entry) {
        entry.groupQueue.bytes -= entry.call.bytes;
        if (entry.call.isSent) {
            entry.groupQueue.inProgress--;
        } else if (!heldBack.remove(entry)) {
            entry.groupQueue.ready.remove(entry);
        }
    }
}
