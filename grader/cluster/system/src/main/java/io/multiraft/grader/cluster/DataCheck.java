// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.host.rpc.DigestReply;
import io.multiraft.host.rpc.DigestReply.State;
import io.multiraft.host.rpc.DigestRequest;
import io.multiraft.host.rpc.StatusServiceGrpc;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Compares the data of the servers of a group at the same applied index (ADR 41). A server keeps no earlier states, so
 * under load the index must lie a little ahead. If it turns out to be too near or too far, the check chooses another.
 */
public final class DataCheck {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** An index that no server has reached after this time was too far ahead. */
    private static final Duration MAX_WAIT_FOR_INDEX = Duration.ofSeconds(3);

    /** The time in which all servers must reach a common index. Reading the data may take longer. */
    private static final Duration TIME_LIMIT = Duration.ofSeconds(60);

    private static final DigestRequest ONLY_LAST_APPLIED =
            DigestRequest.newBuilder().setIndex(-1).build();

    private final List<Address> members;
    private final UnaryCalls calls;
    private final long startNanos;

    /** Prepares a comparison of {@code members}, which are all servers of one group. */
    public DataCheck(List<Address> members, UnaryCalls calls) {
        this.members = members;
        this.calls = calls;
        this.startNanos = calls.nanoTime();
    }

    public DataComparison run() {
        long distance = 0;
        while (true) {
            long applied = highestApplied(ask(ONLY_LAST_APPLIED));
            long index = applied + distance;
            Map<Address, DigestReply> replies = awaitDigests(index);
            boolean isComplete = !anyIs(State.MISSED, replies) && !anyIs(State.WAITING, replies);
            if (isComplete || hasElapsed(TIME_LIMIT, startNanos)) {
                return new DataComparison(members, index, replies);
            }
            long progress = Math.max(0, highestApplied(replies) - applied);
            distance = anyIs(State.MISSED, replies) ? 2 * progress : progress / 2;
        }
    }

    /** Polls until all servers have a result, or until it is clear that they will not. */
    private Map<Address, DigestReply> awaitDigests(long index) {
        DigestRequest request = DigestRequest.newBuilder()
                .setId(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE))
                .setIndex(index)
                .build();
        long askedNanos = calls.nanoTime();
        while (true) {
            Map<Address, DigestReply> replies = ask(request);
            boolean hasTime = !hasElapsed(TIME_LIMIT, startNanos);
            boolean isTooNear = hasTime && anyIs(State.MISSED, replies);
            boolean isTooFar = highestApplied(replies) < index && hasElapsed(MAX_WAIT_FOR_INDEX, askedNanos);
            boolean isPending = anyIs(State.READING, replies) || (hasTime && anyIs(State.WAITING, replies));
            if (isTooNear || isTooFar || !isPending) {
                return replies;
            }
            calls.await(new CompletableFuture<>(), POLL_INTERVAL);
        }
    }

    /** The replies of those servers that reply. */
    private Map<Address, DigestReply> ask(DigestRequest request) {
        Map<Address, CompletableFuture<Optional<DigestReply>>> pending = new LinkedHashMap<>();
        members.forEach(
                member -> pending.put(member, calls.call(member, StatusServiceGrpc.getDigestMethod(), request)));
        Map<Address, DigestReply> replies = new LinkedHashMap<>();
        pending.forEach((member, reply) -> {
            calls.await(reply, calls.patience());
            reply.getNow(Optional.empty()).ifPresent(found -> replies.put(member, found));
        });
        return replies;
    }

    private boolean hasElapsed(Duration duration, long sinceNanos) {
        return calls.nanoTime() - sinceNanos > duration.toNanos();
    }

    private static boolean anyIs(State state, Map<Address, DigestReply> replies) {
        return replies.values().stream().anyMatch(reply -> reply.getState() == state);
    }

    private static long highestApplied(Map<Address, DigestReply> replies) {
        return replies.values().stream()
                .mapToLong(DigestReply::getLastApplied)
                .max()
                .orElse(0);
    }
}
