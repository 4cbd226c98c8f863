// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.RPC_BUDGET;
import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.check.shard.HandoverMessages.handoverOf;
import static io.multiraft.grader.check.shard.ShardLimits.MANY_CHUNKS_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.SETTLE_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.WAITING_REQUESTS;
import static io.multiraft.grader.check.shard.ShardLimits.WAITING_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.withSurplus;
import static io.multiraft.grader.spec.SimulatedTest.MILLI;
import static io.multiraft.grader.spec.SimulatedTest.SECOND;

import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.lab4.spec.ShardStep.Answer;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.TransferError;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The checks that observe one half of a handover. Whether the group pulls or pushes, those before the task on installing
 * need no chunk to be installed.
 */
record ShardTransferChecks(ShardModelTest test, GroupUnderTest group, ShardJudge judge, ScriptedNeighbours neighbours) {

    /** Even a group that chooses servers at random has asked all after this time, almost certainly. */
    private static final long TIME_FOR_ALL_SERVERS = 60 * SECOND;

    private static final long PAUSE = 20 * MILLI;

    /** The handovers for which the group waits, and for which {@code neighbour} is ready. */
    private List<Handover> incoming(NeighbourGroup neighbour) {
        return readyHandovers(neighbour.state(), judge.state());
    }

    /** The handovers for which {@code neighbour} waits, and for which the group is ready. */
    private List<Handover> outgoing(NeighbourGroup neighbour) {
        return readyHandovers(judge.state(), neighbour.state());
    }

    private static List<Handover> readyHandovers(GroupModel from, GroupModel to) {
        return to.awaitedHandovers().values().stream()
                .filter(handover -> from.copies().containsKey(handover))
                .toList();
    }

    // ==== The group sends ============================================================================================

    void awaitSentCopies(NeighbourGroup neighbour) {
        Runnable receive = () -> {
            neighbours.replyToRequests(neighbour, "Push");
            neighbours.pull(neighbour, group.leader());
        };
        require(
                test.repeatUntil(() -> outgoing(neighbour).isEmpty(), SETTLE_TIME.value(), PAUSE, receive),
                LIVENESS,
                () -> {
                    Handover handover = outgoing(neighbour).get(0);
                    boolean isRegained = judge.state().awaitedHandovers().containsKey(handover.bucket());
                    return Text.sentences(
                            Text.of(
                                            "shard-task.copy-not-sent",
                                            neighbour.gid(),
                                            handover.bucket(),
                                            handover.version(),
                                            SETTLE_TIME.amount())
                                    .breaking(
                                            !neighbour.complaint().isEmpty() ? "4B.7" : isRegained ? "4B.14" : "4B.6"),
                            neighbour.complaint());
                });
    }

    void awaitPushes(NeighbourGroup neighbour) {
        if (mustPush(neighbour)) {
            awaitServers(neighbour, Integer.MAX_VALUE, "Push", () -> outgoing(neighbour));
        }
    }

    void answerPushesNotYet(NeighbourGroup neighbour) {
        if (mustPush(neighbour)) {
            answerNotYet(neighbour);
        }
    }

    /**
     * Whether the group has to push a bucket to {@code neighbour}. A group that answers a Pull may push, but need not.
     */
    private boolean mustPush(NeighbourGroup neighbour) {
        neighbours.pull(neighbour, group.leader());
        return neighbours.pushes().groupRefusesPulls() && !outgoing(neighbour).isEmpty();
    }

    // ==== The group receives =========================================================================================

    void awaitRequests(int servers) {
        for (NeighbourGroup neighbour : neighbours.groups()) {
            if (!incoming(neighbour).isEmpty() && !neighbours.pushes().isChunkProposed(neighbour)) {
                awaitServers(neighbour, servers, "Pull", () -> incoming(neighbour));
            }
        }
    }

    void awaitProposedChunks(NeighbourGroup neighbour) {
        if (incoming(neighbour).isEmpty()) {
            return;
        }
        test.faults.toggleCommits();
        long before = group.log().lastIndex();
        Runnable reply = () -> neighbours.replyToRequests(neighbour, Answer.chunksOf(Integer.MAX_VALUE));
        boolean isProposed =
                test.repeatUntil(() -> group.log().lastIndex() > before, SETTLE_TIME.value(), PAUSE, () -> {
                    reply.run();
                    neighbours.pushes().pushFrom(neighbour, Integer.MAX_VALUE);
                });
        require(isProposed, LIVENESS, () -> neighbours.pushes().describeMissingProposal(neighbour));
        long limit = withSurplus(1) + 1; // the chunk, and a no-op
        Efficiency.require(
                !test.repeatUntil(() -> group.log().lastIndex() - before > limit, 1_900 * MILLI, PAUSE, reply),
                RPC_BUDGET,
                () -> Text.of("shard-task.chunk-proposed-again", group.leader(), limit));
    }

    void awaitManyChunks(NeighbourGroup neighbour) {
        Runnable reply = () -> {
            neighbours.replyToRequests(neighbour, Answer.chunksOf(1));
            neighbours.pushes().pushFrom(neighbour);
        };
        List<Integer> buckets =
                incoming(neighbour).stream().map(Handover::bucket).toList();
        long start = test.nowMicros();
        require(
                test.repeatUntil(() -> incoming(neighbour).isEmpty(), SETTLE_TIME.value(), 3 * MILLI, reply),
                LIVENESS,
                () -> test.handovers.describeMissingBuckets(neighbour, SETTLE_TIME.value()));
        Efficiency.require(
                MANY_CHUNKS_TIME.admits("lab4.cost.many-chunks", test.nowMicros() - start),
                LIVENESS,
                () -> Text.of("shard-task.chunks-too-slow", buckets.get(0), MANY_CHUNKS_TIME.amount()));
    }

    // ==== Retries in either direction ================================================================================

    /**
     * Waits until the group has sent {@code method} to {@code count} servers of {@code neighbour}, none of which
     * replies. The group may work on one of the {@code open} handovers at a time.
     */
    private void awaitServers(NeighbourGroup neighbour, int count, String method, Supplier<List<Handover>> open) {
        Supplier<List<Address>> asked = () -> neighbour.requests().stream()
                .filter(request ->
                        request.methodName().equals(method) && open.get().contains(handoverOf(request)))
                .map(Message::to)
                .distinct()
                .toList();
        for (int servers : List.of(1, Math.min(count, neighbour.addresses().size()))) {
            String key = method.equals("Push")
                    ? "shard-task.servers-not-pushed-to"
                    : servers == 1 ? "shard-spec.bucket-not-requested" : "shard-task.servers-not-asked";
            long timeout = servers == 1 ? SETTLE_TIME.value() : TIME_FOR_ALL_SERVERS;
            require(
                    test.repeatUntil(
                            () -> open.get().isEmpty() || asked.get().size() >= servers, timeout, PAUSE, () -> {}),
                    LIVENESS,
                    () -> Text.of(
                            key,
                            open.get().get(0).bucket(),
                            open.get().get(0).version(),
                            neighbour.gid(),
                            timeout / SECOND,
                            Text.list(asked.get())));
        }
    }

    void answerNotYet(NeighbourGroup neighbour) {
        test.record(Text.of("shard-task.requests-refused", neighbour.gid(), TransferError.NOT_YET));
        List<Address> asked = new ArrayList<>();
        Runnable refuse = () -> {
            neighbour.requests().forEach(request -> asked.add(request.to()));
            neighbours.turnDownRequests(/* replies= */ true);
        };
        long limit = WAITING_REQUESTS.value();
        Efficiency.require(
                !test.repeatUntil(() -> asked.size() > limit, WAITING_TIME.value(), 2 * MILLI, refuse),
                RPC_BUDGET,
                () -> Text.of("shard-spec.too-many-requests", asked.size(), WAITING_TIME.amount(), limit));
        require(
                test.repeatUntil(
                        () -> asked.isEmpty() || asked.containsAll(neighbour.addresses()),
                        TIME_FOR_ALL_SERVERS,
                        PAUSE,
                        refuse),
                LIVENESS,
                () -> Text.of(
                        "shard-task.stays-with-server",
                        neighbour.gid(),
                        TIME_FOR_ALL_SERVERS / SECOND,
                        Text.list(asked.stream().distinct().toList())));
    }
}
