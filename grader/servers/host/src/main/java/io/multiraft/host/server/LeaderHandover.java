// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import io.multiraft.host.rpc.DescribeRequest;
import io.multiraft.host.rpc.GroupChangeReply.Result;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Transfers the leadership of a server that is about to stop, so that its group need not wait for an election timeout.
 * The target is the first voter that has applied all entries that were committed at the beginning. If none does so in
 * time, it is the voter that has applied the most of them, because an election might choose a worse one.
 */
final class LeaderHandover {
    private static final String TIMER = "host/handover";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** The server stops anyway if it still leads after this time. */
    private static final long LIMIT_MICROS = 2_000_000;

    /** The last part of that time, in which the server no longer waits for a voter to catch up. */
    private static final long FALLBACK_MICROS = 500_000;

    /**
     * How long the former leader still redirects clients. A client that calls a stopped server gets no reply, and waits
     * for its timeout.
     */
    private static final Duration DRAIN_TIME = Duration.ofMillis(300);

    private final NodeContext context;
    private final Supplier<RaftStatus> status;
    private final Function<Address, Result> transfer;
    private final Runnable onDone;

    /** Of the voters whose logs have all entries that were committed at the beginning. */
    private final Map<Address, Long> appliedIndices = new LinkedHashMap<>();

    private boolean isImplemented = true;

    /** Prepares the handover; {@code onDone} is called once, when the server may stop. */
    LeaderHandover(
            NodeContext context, Supplier<RaftStatus> status, Function<Address, Result> transfer, Runnable onDone) {
        this.context = context;
        this.status = status;
        this.transfer = transfer;
        this.onDone = onDone;
    }

    /** Hands over to one of the other {@code voters}. Ends immediately if there is none, or if this is no leader. */
    void start(List<Address> voters) {
        if (isLeader() && !voters.isEmpty()) {
            poll(voters, status.get().commitIndex(), context.nowMicros() + LIMIT_MICROS);
        } else {
            onDone.run();
        }
    }

    private boolean isLeader() {
        return status.get().role() == Role.LEADER;
    }

    private void poll(List<Address> voters, long commitIndex, long endMicros) {
        if (!isLeader()) {
            context.setTimer(TIMER, DRAIN_TIME, onDone);
        } else if (!isImplemented || context.nowMicros() >= endMicros) {
            onDone.run();
        } else {
            if (context.nowMicros() >= endMicros - FALLBACK_MICROS) {
                appliedIndices.keySet().stream()
                        .max(Comparator.comparing(appliedIndices::get))
                        .ifPresent(this::transferTo);
            }
            voters.forEach(voter -> transferIfCaughtUp(voter, commitIndex));
            context.setTimer(TIMER, POLL_INTERVAL, () -> poll(voters, commitIndex, endMicros));
        }
    }

    /** Raft rejects further transfers while one is in progress, and after it has succeeded. */
    private void transferTo(Address voter) {
        isImplemented = isImplemented && transfer.apply(voter) != Result.NOT_IMPLEMENTED;
    }

    private void transferIfCaughtUp(Address voter, long commitIndex) {
        context.call(
                voter,
                GroupServiceGrpc.getDescribeMethod(),
                DescribeRequest.getDefaultInstance(),
                CallOptions.DEFAULT,
                view -> {
                    if (view.getLastIndex() >= commitIndex) {
                        appliedIndices.put(voter, view.getLastApplied());
                    }
                    if (view.getLastApplied() >= commitIndex) {
                        transferTo(voter);
                    }
                });
    }
}
