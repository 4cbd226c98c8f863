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
 * Decides which call is sent next. A call waits for the earlier calls on its keys, and then for a place in its
 * <em>lane</em>. Calls that depend on different groups have different lanes, so those that are stuck block no others.
 */
final class CallQueue {
    /** A group that works gets no more than it can write well within a usual timeout. */
    private static final long MAX_BYTES_OF_WORKING_LANE = 32 << 20;

    private final int callsPerLane;
    private final long timeoutNanos;
    private final Map<Call<?>, Entry> entries = new HashMap<>();

    /** All these queues have the order of submission, so no two calls wait for each other. */
    private final Map<ByteString, Deque<Entry>> entriesByKey = new HashMap<>();

    private final Map<LaneId, Lane> lanes = new HashMap<>();
    private final Set<Entry> heldBack = new HashSet<>();
    private Availability availability = Availability.UNKNOWN;
    private long lastNumber;
    private long bytes;

    private record LaneId(long gid, boolean isForTransactions) {}

    private static final class Lane {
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
        private Lane lane;
        private int keysWithEarlierCalls;
        private long sentNanos;

        Entry(Call<?> call) {
            this.call = call;
        }
    }

    CallQueue(int callsPerLane, long timeoutNanos) {
        this.callsPerLane = callsPerLane;
        this.timeoutNanos = timeoutNanos;
    }

    List<Call<?>> calls() {
        return List.copyOf(entries.keySet());
    }

    /** Each lane may use a 32nd of {@code maxBytes} in any case, because another one may have taken all of it. */
    boolean hasRoomFor(Call<?> call, long maxBytes) {
        long ofLane = laneOf(call).bytes;
        return !call.isHeldBack.getAsBoolean()
                && (bytes < maxBytes || ofLane < maxBytes / 32)
                && (ofLane < MAX_BYTES_OF_WORKING_LANE || availability.isStuck(call.keys));
    }

    void add(Call<?> call) {
        Entry entry = new Entry(call);
        entries.put(call, entry);
        bytes += call.bytes;
        for (ByteString key : call.keys) {
            Deque<Entry> queue = entriesByKey.computeIfAbsent(key, ignored -> new ArrayDeque<>(1));
            entry.keysWithEarlierCalls += queue.isEmpty() ? 0 : 1;
            queue.add(entry);
        }
        enterLane(entry);
    }

    /** The next call that may begin, which is marked as sent. Calls with too little time left go to {@code onDropped}. */
    Optional<Call<?>> next(long nowNanos, Consumer<Call<?>> onDropped) {
        for (Lane lane : lanes.values()) {
            while (lane.inProgress < callsPerLane && !lane.ready.isEmpty()) {
                Entry entry = lane.ready.pollFirst();
                if (nowNanos - entry.call.submittedNanos >= timeoutNanos - neededNanos(lane, nowNanos)) {
                    lane.overloadedAtNanos = OptionalLong.of(nowNanos);
                    remove(entry.call, nowNanos);
                    onDropped.accept(entry.call);
                } else if (entry.call.isHeldBack.getAsBoolean()) {
                    heldBack.add(entry);
                } else {
                    entry.call.isSent = true;
                    entry.sentNanos = nowNanos;
                    lane.inProgress++;
                    return Optional.of(entry.call);
                }
            }
        }
        return Optional.empty();
    }

    /** Under lasting overload, the oldest call is always about to expire. If all were sent, none would end in time. */
    private long neededNanos(Lane lane, long nowNanos) {
        boolean isOverloaded =
                lane.overloadedAtNanos.isPresent() && nowNanos - lane.overloadedAtNanos.getAsLong() < timeoutNanos;
        return isOverloaded ? Math.min(2 * lane.lastDurationNanos, timeoutNanos / 4 * 3) : 0;
    }

    /** Removes a call that its session has finished, or that will never be sent, unless it is not in the queue. */
    void remove(Call<?> call, long nowNanos) {
        Entry entry = entries.remove(call);
        if (entry != null) {
            bytes -= call.bytes;
            leaveLane(entry);
            call.keys.forEach(key -> leaveKey(entry, key));
            if (call.isSent) {
                entry.lane.lastDurationNanos = nowNanos - entry.sentNanos;
                if (nowNanos - call.submittedNanos > timeoutNanos) {
                    entry.lane.overloadedAtNanos = OptionalLong.of(nowNanos);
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
        } else if (wasFirst && --queue.element().keysWithEarlierCalls == 0) {
            queue.element().lane.ready.add(queue.element());
        }
    }

    /** Moves all calls, also those in progress, to their present lanes. Those that were held back get another turn. */
    void update(Availability latest) {
        List<Entry> affected = List.copyOf(latest.equals(availability) ? heldBack : entries.values());
        availability = latest;
        for (Entry entry : affected) {
            if (heldBack.contains(entry) || !laneOf(entry.call).equals(entry.lane)) {
                leaveLane(entry);
                enterLane(entry);
            }
        }
    }

    private Lane laneOf(Call<?> call) {
        return lanes.computeIfAbsent(
                new LaneId(availability.awaitedGid(call.keys), call.isTransaction), id -> new Lane());
    }

    private void enterLane(Entry entry) {
        entry.lane = laneOf(entry.call);
        entry.lane.bytes += entry.call.bytes;
        if (entry.call.isSent) {
            entry.lane.inProgress++;
        } else if (entry.keysWithEarlierCalls == 0) {
            entry.lane.ready.add(entry);
        }
    }

    private void leaveLane(Entry entry) {
        entry.lane.bytes -= entry.call.bytes;
        if (entry.call.isSent) {
            entry.lane.inProgress--;
        } else if (!heldBack.remove(entry)) {
            entry.lane.ready.remove(entry);
        }
    }
}
