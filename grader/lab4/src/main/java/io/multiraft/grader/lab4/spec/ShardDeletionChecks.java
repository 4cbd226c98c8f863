// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.check.shard.ShardLimits.DELETION_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.EMPTY_GROUP_BYTES;
import static io.multiraft.grader.spec.SimulatedTest.MILLI;
import static io.multiraft.grader.spec.SimulatedTest.SECOND;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab4.spec.GroupUnderTest.Server;
import io.multiraft.grader.lab4.spec.ShardStep.Answer;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.TransferError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** Checks that frozen copies are deleted, and stay deleted (step 4D). */
record ShardDeletionChecks(ShardModelTest test, GroupUnderTest group, ShardJudge judge, ScriptedNeighbours neighbours) {

    /** In each of these rounds, a leader would repeat a Delete request if it ignored the reply. */
    private static final int IDLE_ROUNDS = 5;

    private static final long ROUND_TIME = 110 * MILLI;

    /** Repeats {@code round} until nothing is left to delete; {@code key} says since when the test has waited. */
    private void awaitGone(Supplier<Optional<Text>> garbage, String key, IntConsumer round) {
        long timeout = DELETION_TIME.value() + test.extraTime;
        long end = test.nowMicros() + timeout;
        for (int number = 0; garbage.get().isPresent(); number++) {
            require(
                    test.nowMicros() < end,
                    Property.SIZE_BUDGET,
                    Property.LIVENESS,
                    () -> Text.of(key, timeout / SECOND, garbage.get().orElseThrow()));
            round.accept(number);
        }
    }

    /** The group must ask for the deletion of all that it has received, although nothing else happens. */
    void awaitDeleteRequests() {
        awaitGone(() -> firstOfNeighbours(this::findKeptCopy), "shard-spec.not-deleted-in-silence", round -> {
            neighbours.groups().forEach(each -> neighbours.replyToRequests(each, Answer.chunksOf(1)));
            test.run(20 * MILLI);
        });
    }

    /** The group and {@code neighbour} must delete what they have handed over to each other. The others reply NOT_YET. */
    void awaitDeletions(NeighbourGroup neighbour) {
        test.faults.endOutages();
        test.record(Text.of("shard-spec.only-one-is-ready", neighbour.gid()));
        awaitGone(() -> findRemainingCopy(neighbour), "shard-spec.deletion-overdue", round -> {
            neighbours.replyToRequests(neighbour, Answer.chunksOf(3));
            neighbours.turnDownRequests(/* replies= */ true);
            neighbours.delete(neighbour, group.leader());
            test.run(60 * MILLI);
        });
    }

    /** The group receives no bucket, so it need not request any deletion itself. */
    void handOverAndDeleteAll() {
        List<Integer> served = List.copyOf(judge.state().servedBuckets().keySet());
        if (!served.isEmpty()) {
            test.optionally("large-value", () -> test.clients.writeLargeValue(served));
        }
        test.administrator.keepOnly(neighbours.first().gid());
        test.handovers.awaitSettled();
        awaitDeletions(/* limitsBytes= */ true);
        checkDeletionsSurviveRestart(group.leader());
    }

    /**
     * All groups have received their buckets, and group 1 owns no bucket any more. So nothing may remain.
     *
     * @param limitsBytes false if there are so many buckets or versions that their metadata may exceed the limit
     */
    void awaitDeletions(boolean limitsBytes) {
        neighbours.countConfirmations();
        awaitGone(() -> findGarbage(limitsBytes), "shard-spec.not-deleted", round -> {
            for (NeighbourGroup neighbour : neighbours.groups()) {
                neighbours.replyToRequests(neighbour, Answer.chunksOf(1));
                neighbours.delete(neighbour, new Pick(round).from(group.servers()));
            }
            test.run(round < 20 ? 2 * MILLI : 100 * MILLI);
        });
        for (int round = 0; round < IDLE_ROUNDS; round++) {
            test.run(ROUND_TIME);
            neighbours.groups().forEach(neighbour -> neighbours.replyToRequests(neighbour, Answer.chunksOf(1)));
        }
    }

    void checkDeletionsSurviveRestart(Server server) {
        test.record(Text.of("shard-spec.restart-after-deletions", server));
        group.restart(server, 0);
        test.run(10 * MILLI);
        List<Integer> frozen = ShardJudge.frozenBuckets(server);
        require(
                frozen.isEmpty(),
                Property.PROTOCOL,
                () -> Text.of("shard-spec.frozen-after-restart", server, Text.list(frozen)));
    }

    void awaitDeletedCopies(NeighbourGroup neighbour) {
        require(
                test.repeatUntil(
                        () -> unconfirmedDeletion(neighbour).isEmpty(),
                        DELETION_TIME.value(),
                        100 * MILLI,
                        () -> neighbours.delete(neighbour, group.leader())),
                Property.SIZE_BUDGET,
                () -> deleteWithoutOk(unconfirmedDeletion(neighbour).orElseThrow()));
    }

    void deleteWithoutLeader(NeighbourGroup neighbour) {
        group.servers().stream()
                .filter(server -> !server.replica().isLeader() && !server.isLagging())
                .findFirst()
                .ifPresent(follower -> {
                    test.record(Text.of("shard-task.forgets-leader", follower));
                    group.forgetLeader(follower);
                    test.run(MILLI);
                    neighbours.delete(neighbour, follower);
                    group.learnTerm(follower);
                });
    }

    void repeatDelete(DeleteRequest request) {
        Handover handover = new Handover(request.getBucket(), request.getVersion());
        if (!neighbours.pushes().needsDelete(handover)) {
            return;
        }
        List<TransferError> replies = new ArrayList<>();
        ScriptedPeer sender = test.simulation.addScriptedPeer(new Address("g" + request.getGid() + "-5"));
        sender.onReply(reply -> {
            replies.add(reply.parse(DeleteReply.parser()).getError());
            test.record(Text.of("shard-spec.replies", reply.from(), replies.getLast()));
            test.removeRepetition(2);
        });
        Address leader = group.leader().address();
        Runnable send = () -> {
            test.record(Text.of(
                    "shard-task.deletes-again", request.getGid(), leader, handover.bucket(), handover.version()));
            sender.send(leader, ShardKvServiceGrpc.getDeleteMethod(), request);
        };
        require(
                test.repeatUntil(() -> replies.contains(TransferError.OK), DELETION_TIME.value(), 200 * MILLI, send),
                LIVENESS,
                () -> deleteWithoutOk(handover));
    }

    private Text deleteWithoutOk(Handover handover) {
        return Text.of(
                "shard-task.delete-without-ok",
                group.leader(),
                handover.bucket(),
                handover.version(),
                DELETION_TIME.amount());
    }

    /** Describes something that the groups should have deleted by now; empty if nothing is left. */
    private Optional<Text> findGarbage(boolean limitsBytes) {
        return firstOfNeighbours(this::findMissingDelete)
                .or(() -> group.servers().stream()
                        .flatMap(server -> findGarbage(server, limitsBytes).stream())
                        .findFirst());
    }

    private Optional<Text> firstOfNeighbours(Function<NeighbourGroup, Optional<Text>> search) {
        return neighbours.groups().stream()
                .map(search)
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Describes a copy that remains of a complete handover between the group and {@code neighbour}. */
    private Optional<Text> findRemainingCopy(NeighbourGroup neighbour) {
        Server leader = group.leader();
        return findMissingDelete(neighbour)
                .or(() -> neighbour.received().stream()
                        .filter(handover -> judge.transfers().keepsCopy(leader, handover))
                        .findFirst()
                        .map(handover ->
                                Text.of("shard-spec.copy-kept", leader, handover.bucket(), handover.version())));
    }

    /** Describes a copy that {@code neighbour} keeps, because the group has not asked for its deletion. */
    private Optional<Text> findKeptCopy(NeighbourGroup neighbour) {
        return judge.state().pendingDeletions().stream()
                .filter(handover -> neighbour.state().copies().containsKey(handover))
                .filter(neighbours.pushes()::needsDelete)
                .findFirst()
                .map(handover -> Text.of(
                                "shard-spec.neighbour-keeps-copy",
                                neighbour.gid(),
                                handover.bucket(),
                                handover.version())
                        .breaking(judge.transfers().ruleOfMissingDelete(handover)));
    }

    private Optional<Text> findMissingDelete(NeighbourGroup neighbour) {
        return findKeptCopy(neighbour)
                .or(() -> unconfirmedDeletion(neighbour)
                        .map(handover -> Text.of(
                                "shard-spec.delete-never-confirmed",
                                handover.bucket(),
                                handover.version(),
                                neighbour.gid())));
    }

    /** A handover for whose Delete request {@code neighbour} still needs the reply OK. */
    private Optional<Handover> unconfirmedDeletion(NeighbourGroup neighbour) {
        return neighbour.state().pendingDeletions().stream()
                .filter(neighbours.pushes()::needsDelete)
                .findFirst();
    }

    private Optional<Text> findGarbage(Server server, boolean limitsBytes) {
        Map<String, Map<ByteString, ByteString>> content =
                server.replica().image().toMap();
        long bytes = content.values().stream()
                .flatMap(records -> records.entrySet().stream())
                .mapToLong(record -> record.getKey().size() + record.getValue().size())
                .sum();
        if (content.keySet().stream().anyMatch(ScriptedState::containsSessions)) {
            return Optional.of(Text.of("shard-spec.sessions-kept", server));
        }
        return content.values().stream()
                .flatMap(records -> records.values().stream())
                .map(ByteString::toStringUtf8)
                .filter(stored -> judge.transfers().lostValues().anyMatch(stored::contains))
                .findFirst()
                .map(stored -> Text.of("shard-spec.value-kept", server, BucketData.abbreviate(stored)))
                .or(() -> !limitsBytes || bytes <= EMPTY_GROUP_BYTES.value()
                        ? Optional.empty()
                        : Optional.of(Text.of("shard-spec.bytes-kept", server, bytes, EMPTY_GROUP_BYTES.value())));
    }
}
