// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import com.google.common.collect.Comparators;
import io.multiraft.host.rpc.DescribeRequest;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.Raft;
import io.multiraft.raft.Role;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Holds back the service's requests to compact the log while another member still needs the entries (ADR 16). Followers
 * do so too, because each of them may be the next leader. If all members keep up, a request waits a few milliseconds.
 */
final class LogRetention {
    /** For a member that lags or is down, the log is kept for so many requests. */
    static final int MAX_HELD_REQUESTS = 8;

    /** Raft has its log in memory. The entries for a member that lags or is down may fill this part of the heap. */
    private static final int HEAP_PART_FOR_TAIL = 16;

    /** The entries that follow a snapshot may fill this part, because their loss would cost another snapshot. */
    private static final int HEAP_PART_AFTER_SNAPSHOT = 4;

    /** Approximate size of the Java objects of a log entry, without its command. */
    private static final int ENTRY_OVERHEAD_BYTES = 100;

    private static final String TIMER = "host/log-retention";
    private static final Duration MIN_POLL_INTERVAL = Duration.ofMillis(4);
    private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(1);
    private static final long MAX_SILENCE_MICROS = 10_000_000;

    private final NodeContext context;
    private final Raft raft;
    private final Supplier<List<Address>> members;
    private final long heapBytes;
    private final Deque<Request> requests = new ArrayDeque<>();
    private final Map<Address, Peer> peers = new LinkedHashMap<>();
    private long appliedBytes;

    /** The service allowed a compaction up to {@code index} when {@code appliedBytes} had been applied. */
    private record Request(long index, long appliedBytes) {}

    private static final class Peer {
        long lastApplied;

        /** Whether it has not been seen to catch up since this server took a snapshot. */
        boolean mayReceiveSnapshot;

        /** When it was first asked after its last reply. */
        OptionalLong silentSinceMicros = OptionalLong.empty();

        Peer(long lastApplied) {
            this.lastApplied = lastApplied;
        }
    }

    LogRetention(NodeContext context, Raft raft, Supplier<List<Address>> members, long heapBytes) {
        this.context = context;
        this.raft = raft;
        this.members = members;
        this.heapBytes = heapBytes;
    }

    void recordApplied(int commandBytes) {
        appliedBytes += commandBytes + ENTRY_OVERHEAD_BYTES;
    }

    /** Raft does not say for whom it takes a snapshot. The next replies of the members show who has no need of it. */
    void recordSnapshot() {
        updatePeers();
        for (Peer peer : peers.values()) {
            peer.mayReceiveSnapshot = true;
            peer.silentSinceMicros = OptionalLong.empty();
        }
    }

    /** Takes the place of {@link Raft#compact}. */
    void compact(long index) {
        if (index > raft.status().lastApplied()) {
            raft.compact(index); // Raft reports the caller's mistake
        } else if (requests.isEmpty() || index > requests.getLast().index()) {
            requests.add(new Request(index, appliedBytes));
            updatePeers();
            peers.forEach(this::ask); // also those for which nothing is held back, because they may have returned
            schedulePoll(MIN_POLL_INTERVAL);
            passOnRequests();
        }
    }

    private void schedulePoll(Duration delay) {
        context.setTimer(TIMER, delay, () -> {
            passOnRequests();
            if (!requests.isEmpty()) {
                peers.forEach(this::ask);
                schedulePoll(Comparators.min(delay.multipliedBy(2), MAX_POLL_INTERVAL));
            }
        });
    }

    private void ask(Address address, Peer peer) {
        if (peer.silentSinceMicros.isEmpty()) {
            peer.silentSinceMicros = OptionalLong.of(context.nowMicros());
        }
        long awaitedIndex = requests.getLast().index();
        DescribeRequest request = DescribeRequest.getDefaultInstance();
        context.call(address, GroupServiceGrpc.getDescribeMethod(), request, CallOptions.DEFAULT, view -> {
            peer.silentSinceMicros = OptionalLong.empty();
            peer.lastApplied = view.getLastApplied();
            if (peer.lastApplied >= awaitedIndex) {
                peer.mayReceiveSnapshot = false;
            }
            passOnRequests();
        });
    }

    private void updatePeers() {
        List<Address> current = members.get();
        peers.keySet().retainAll(current);
        for (Address member : current) {
            if (!member.equals(context.self())) {
                peers.putIfAbsent(member, new Peer(compactedIndex()));
            }
        }
    }

    private long compactedIndex() {
        return raft.status().firstIndex() - 1;
    }

    private void passOnRequests() {
        updatePeers();
        while (!requests.isEmpty() && !mustWait(requests.element())) {
            long index = requests.remove().index();
            if (index > compactedIndex()) {
                raft.compact(index);
            }
        }
    }

    private boolean mustWait(Request request) {
        long heldBytes = appliedBytes - request.appliedBytes();
        boolean fitsTail = requests.size() <= MAX_HELD_REQUESTS && heldBytes <= heapBytes / HEAP_PART_FOR_TAIL;
        boolean fitsAfterSnapshot =
                raft.status().role() == Role.LEADER && heldBytes <= heapBytes / HEAP_PART_AFTER_SNAPSHOT;
        for (Peer peer : peers.values()) {
            if (peer.lastApplied >= request.index()) {
                continue;
            }
            if (fitsAfterSnapshot && peer.mayReceiveSnapshot && !isSilent(peer)) {
                return true;
            }
            // Entries are of no use to a member that is down and lacks earlier ones.
            if (fitsTail && (peer.lastApplied >= compactedIndex() || !isSilent(peer))) {
                return true;
            }
        }
        return false;
    }

    private boolean isSilent(Peer peer) {
        return peer.silentSinceMicros.isPresent()
                && context.nowMicros() - peer.silentSinceMicros.getAsLong() > MAX_SILENCE_MICROS;
    }
}
