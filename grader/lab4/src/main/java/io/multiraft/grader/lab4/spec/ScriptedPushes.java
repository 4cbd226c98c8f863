// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.shard.HandoverMessages.handoverOf;
import static io.multiraft.grader.check.shard.ShardLimits.SETTLE_TIME;
import static io.multiraft.grader.spec.SimulatedTest.MILLI;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.PushReply;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.TransferError;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The neighbours' part of a handover with Push requests. A group needs only one of Pull and Push. So the neighbours
 * accept the chunks that it pushes, and push theirs until it pulls one itself or refuses a Push.
 */
final class ScriptedPushes {
    private final ShardModelTest test;
    private final GroupUnderTest group;
    private final ShardJudge judge;
    private final Map<Handover, ByteString> nextCursors = new HashMap<>();

    /** A handover that begins again must have the same chunks, or it would not reach the cursor that the group expects. */
    private final Map<Handover, Integer> chunkSizes = new HashMap<>();

    private final Set<Handover> pushedByGroup = new HashSet<>();
    private final Set<PushRequest> sentRequests = new LinkedHashSet<>();
    private boolean groupPulls;
    private boolean groupRefusesPulls;
    private boolean hasProposedChunk;
    private Optional<TransferError> lastReply = Optional.empty();

    ScriptedPushes(ShardModelTest test, GroupUnderTest group, ShardJudge judge) {
        this.test = test;
        this.group = group;
        this.judge = judge;
    }

    /** The group sends a request to a neighbour. */
    void observe(Message request) {
        groupPulls |= request.methodName().equals("Pull");
    }

    /** The leader of the group has replied REFUSED to a Pull, so the neighbours wait for its Push requests. */
    void notePullRefused() {
        groupRefusesPulls = true;
    }

    boolean groupRefusesPulls() {
        return groupRefusesPulls;
    }

    /**
     * Whether {@code handover} ends with a Delete request. If the bucket was pushed, its previous owner learns from the
     * last reply that it can delete its copy.
     */
    boolean needsDelete(Handover handover) {
        return judge.state().pendingDeletions().contains(handover) ? groupPulls : !pushedByGroup.contains(handover);
    }

    /** The group's last reply to a Push request; empty if it pulls. */
    Optional<TransferError> lastReply() {
        return lastReply.filter(error -> !groupPulls);
    }

    /** A neighbour handles a Push request of the group. */
    PushReply handle(NeighbourGroup neighbour, Message request) {
        Chunk chunk = request.parse(PushRequest.parser()).getChunk();
        Handover handover = handoverOf(chunk);
        neighbour.receive(chunk).ifPresent(bucket -> {
            pushedByGroup.add(handover);
            judge.transfers().checkReceived(handover, bucket);
        });
        return PushReply.newBuilder()
                .setError(neighbour.hasInstalled(chunk) ? TransferError.OK : TransferError.NOT_YET)
                .build();
    }

    /** A neighbour pushes the next chunk of each of its frozen copies for which the group is waiting. */
    void pushFrom(NeighbourGroup neighbour) {
        pushFrom(neighbour, 1);
    }

    /** The same, with up to {@code maxItems} records and sessions in a chunk. Returns whether a chunk was sent. */
    boolean pushFrom(NeighbourGroup neighbour, int maxItems) {
        boolean hasSent = false;
        for (Handover handover : judge.state().awaitedHandovers().values()) {
            if (neighbour.state().copies().containsKey(handover) && !groupPulls) {
                push(neighbour, handover, judge.lastChange(judge.state().version(), handover.bucket()), maxItems);
                hasSent = true;
            }
        }
        return hasSent;
    }

    /** A neighbour pushes the buckets that it has lost to the group, with versions that the group has not adopted. */
    void pushEarly(NeighbourGroup neighbour) {
        for (Handover handover : neighbour.state().copies().keySet()) {
            long owner = ShardSpecification.owner(test.history, handover.version(), handover.bucket());
            if (owner == GroupUnderTest.GID
                    && handover.version() > judge.state().version()
                    && !groupPulls) {
                push(neighbour, handover, handover.version(), Integer.MAX_VALUE);
            }
        }
        test.run(2 * MILLI);
    }

    private void push(NeighbourGroup neighbour, Handover handover, long versionOfGain, int maxItems) {
        BucketData copy = neighbour.state().copies().get(handover);
        judge.transfers().learnBucket(handover, copy);
        Chunk chunk = neighbour.chunk(
                handover,
                nextCursors.getOrDefault(handover, ByteString.EMPTY),
                chunkSizes.computeIfAbsent(handover, first -> maxItems));
        send(
                neighbour,
                PushRequest.newBuilder()
                        .setGid(neighbour.gid())
                        .setConfigVersion(versionOfGain)
                        .setChunk(chunk)
                        .build());
    }

    /**
     * Pushes a bucket for which the group waits, until the group proposes the chunk. It then commits no more entries, so
     * it need not be able to install the chunk. Returns false if the group pulls instead.
     */
    boolean isChunkProposed(NeighbourGroup neighbour) {
        if (groupPulls || hasProposedChunk) {
            return hasProposedChunk;
        }
        group.delayCommits(true);
        long before = group.log().lastIndex();
        pushFrom(neighbour, Integer.MAX_VALUE);
        test.run(2 * MILLI);
        if (!groupPulls) {
            test.record(Text.of("shard-spec.commits-stop"));
        }
        Violation.require(
                test.repeatUntil(
                        () -> groupPulls || group.log().lastIndex() > before,
                        SETTLE_TIME.value(),
                        200 * MILLI,
                        () -> pushFrom(neighbour, Integer.MAX_VALUE)),
                Property.LIVENESS,
                () -> describeMissingProposal(neighbour));
        hasProposedChunk = !groupPulls;
        group.delayCommits(hasProposedChunk);
        return hasProposedChunk;
    }

    Text describeMissingProposal(NeighbourGroup neighbour) {
        long seconds = SETTLE_TIME.amount();
        return Text.sentences(
                Text.of("shard-task.chunk-not-proposed", group.leader(), neighbour.gid(), seconds)
                        .asSentence(),
                lastReply()
                        .map(error -> Text.of("shard-spec.push-answered", error))
                        .orElse(Text.EMPTY));
    }

    /** A Push request that a neighbour has sent earlier arrives again. */
    void repeat(Pick which, List<NeighbourGroup> neighbours) {
        if (!groupPulls && !sentRequests.isEmpty()) {
            PushRequest request = which.from(List.copyOf(sentRequests));
            test.record(Text.of("shard-spec.request-again"));
            neighbours.stream()
                    .filter(neighbour -> neighbour.gid() == request.getGid())
                    .forEach(neighbour -> send(neighbour, request));
            test.run(2 * MILLI);
        }
    }

    void repeatAll(List<NeighbourGroup> neighbours) {
        IntStream.range(0, sentRequests.size()).forEach(position -> repeat(new Pick(position), neighbours));
    }

    private void send(NeighbourGroup neighbour, PushRequest request) {
        sentRequests.add(request);
        neighbour.sender().send(group.leader().address(), ShardKvServiceGrpc.getPushMethod(), request);
    }

    /** A neighbour receives the reply to a Push request. After an error, it begins again with the first chunk. */
    void receiveReply(NeighbourGroup neighbour, Message reply) {
        TransferError error = reply.parse(PushReply.parser()).getError();
        if (error == TransferError.REFUSED) {
            groupPulls = true;
            return;
        }
        lastReply = Optional.of(error);
        Chunk chunk = reply.request().parse(PushRequest.parser()).getChunk();
        test.record(Text.of(
                "shard-spec.neighbour-pushes",
                neighbour.gid(),
                chunk.getBucket(),
                chunk.getVersion(),
                reply.from(),
                error));
        nextCursors.put(handoverOf(chunk), error == TransferError.OK ? chunk.getNextCursor() : ByteString.EMPTY);
    }
}
