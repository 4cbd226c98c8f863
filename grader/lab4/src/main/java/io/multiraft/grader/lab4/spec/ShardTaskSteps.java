// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Property.HANDOVER;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.PROTOCOL;
import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.lab4.spec.ShardHandoverChecks.SETTLE_TIMEOUT;
import static io.multiraft.grader.lab4.spec.ShardModelTest.MILLI;
import static io.multiraft.grader.lab4.spec.ShardModelTest.SECOND;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab4.spec.GroupUnderTest.Server;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.service.StateReader;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.TransferError;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Executes the steps with which {@link ShardStageInputs} observe a task whose effects no client can see yet. Each step does
 * nothing if it is not possible, so that a failure can be shrunk.
 */
record ShardTaskSteps(
        ShardModelTest test,
        GroupUnderTest group,
        ShardJudge judge,
        ScriptedAdministrator administrator,
        ScriptedShardClients clients,
        ScriptedNeighbours neighbours,
        ShardHandoverChecks handovers) {
    enum Kind {
        /** The first neighbour joins alone, and so gets all buckets. */
        NEIGHBOUR_JOINS,
        /** The same for the group. */
        GROUP_JOINS,
        /** All groups join. The group gets only the last but one of the buckets, and need not have keys for it. */
        GETS_ONE_BUCKET,
        /** The neighbours change each of their buckets, and empty one. */
        NEIGHBOURS_WRITE,
        /** The events of the {@link OutdatedChunkScript}. */
        OUTDATED_CHUNK,
        /** The events of the {@link OvertakenReplyScript}, for each request of a handover. */
        OVERTAKEN_PULL,
        OVERTAKEN_PUSH,
        OVERTAKEN_DELETE,

        /** The log must not keep growing while the group cannot commit. */
        STALL_COMMITS,
        /** A leader that finds no new configuration must pause between its queries. */
        LIMIT_QUERIES,
        /** The leader must propose the first configuration. */
        AWAIT_PROPOSAL,
        /** The leader must report the status of each bucket that the specification has. */
        CHECK_STATUS,
        /** A last step: a Get of that one bucket must not be rejected. It may reach the gap of the keys. */
        READ_OWN_BUCKET,
        /** The same for each operation that writes. */
        DELETE_IN_OWN_BUCKET,
        PUT_IN_OWN_BUCKET,
        APPEND_IN_OWN_BUCKET,
        /** A last step: a new leader that cannot commit must not execute a Get. */
        READ_UNCONFIRMED,
        /** Clients write each key of each served bucket. A scan of a bucket must return only its own records. */
        WRITE_ALL_KEYS,
        /** A neighbour must receive its buckets from the group, although the group gets none of its own. */
        AWAIT_SENT_COPIES,
        /** The group must ask each server of a silent previous owner for its buckets, or propose a pushed chunk. */
        AWAIT_REQUESTS,
        /** Each reply is NOT_YET. The group must ask each server, and pause after these replies. */
        ANSWER_NOT_YET,
        /** The same two for the requests with which the group hands over a bucket, if it refuses a Pull. */
        AWAIT_PUSHES,
        ANSWER_PUSHES_NOT_YET,
        /** A neighbour pushes a chunk of a version that the group has not adopted. */
        PUSH_EARLY,
        /** Each bucket is sent in one chunk, which the leader must propose once, although it cannot commit. */
        AWAIT_PROPOSED_CHUNKS,
        /** The group must receive a bucket in many chunks, without pausing between them. */
        AWAIT_MANY_CHUNKS,
        /** The neighbours repeat their Delete requests until they get OK. */
        AWAIT_DELETED_COPIES,
        /** A Delete request arrives at a follower that knows no leader. */
        DELETE_WITHOUT_LEADER,
        /** The first Delete request of a neighbour must get OK again. */
        REPEAT_DELETE;

        ShardStep step() {
            return new ShardStep.OfTask(this);
        }
    }

    private static final String ALL_BYTES =
            IntStream.range(0, 256).mapToObj(Character::toString).collect(Collectors.joining());

    void execute(Kind kind) {
        ShardTransferSteps transfers = new ShardTransferSteps(test, group, judge, neighbours);
        NeighbourGroup first = neighbours.groups().get(0);
        switch (kind) {
            case NEIGHBOUR_JOINS -> administrator.join(List.of(first.gid()));
            case GETS_ONE_BUCKET -> giveOneBucket();
            case GROUP_JOINS -> administrator.join(List.of(GroupUnderTest.GID));
            case NEIGHBOURS_WRITE -> clients.changeBucketsOfNeighbours();
            case OUTDATED_CHUNK -> {
                if (ShardSpecification.serves(judge.state(), 0)) {
                    new OutdatedChunkScript(test, group, administrator, clients, neighbours, handovers)
                            .run(0, group.servers().get(1));
                }
            }
            case OVERTAKEN_PULL -> overtakeReply("Pull");
            case OVERTAKEN_PUSH -> overtakeReply("Push");
            case OVERTAKEN_DELETE -> overtakeReply("Delete");
            case STALL_COMMITS -> test.outages().stallCommits(clients);
            case LIMIT_QUERIES -> limitQueries();
            case AWAIT_PROPOSAL -> awaitProposal();
            case CHECK_STATUS -> checkStatus();
            case READ_OWN_BUCKET -> useOwnBucket(Operation.GET);
            case DELETE_IN_OWN_BUCKET -> useOwnBucket(Operation.DELETE);
            case PUT_IN_OWN_BUCKET -> useOwnBucket(Operation.PUT);
            case APPEND_IN_OWN_BUCKET -> useOwnBucket(Operation.APPEND);
            case READ_UNCONFIRMED -> readUnconfirmed();
            case WRITE_ALL_KEYS -> writeAllKeys();
            case AWAIT_SENT_COPIES -> transfers.awaitSentCopies(first);
            case AWAIT_REQUESTS -> neighbours.groups().forEach(transfers::awaitRequests);
            case ANSWER_NOT_YET -> transfers.answerNotYet(first);
            case AWAIT_PUSHES -> transfers.awaitPushes(first);
            case ANSWER_PUSHES_NOT_YET -> transfers.answerPushesNotYet(first);
            case PUSH_EARLY -> neighbours.pushes().pushEarly(first);
            case AWAIT_PROPOSED_CHUNKS -> transfers.awaitProposedChunks(first);
            case AWAIT_MANY_CHUNKS -> transfers.awaitManyChunks(first);
            case DELETE_WITHOUT_LEADER -> deleteWithoutLeader(first);
            case AWAIT_DELETED_COPIES -> neighbours.groups().forEach(this::awaitDeletedCopies);
            case REPEAT_DELETE -> neighbours.firstRequest(DeleteRequest.class).ifPresent(this::repeatDelete);
        }
    }

    // ==== 4A =========================================================================================================

    private int positionOfOnlyBucket() {
        return Math.max(0, administrator.keys().usedBuckets().size() - 2);
    }

    private void giveOneBucket() {
        group.tolerateMissingKeys(administrator.keys().bucketCount());
        List<Long> owners = new ArrayList<>(Collections.nCopies(
                administrator.keys().usedBuckets().size(),
                administrator.allGroups().lastKey()));
        owners.set(positionOfOnlyBucket(), GroupUnderTest.GID);
        administrator.add(
                owners,
                administrator.allGroups(),
                Text.of(
                        "shard-spec.groups-join",
                        Text.list(administrator.allGroups().keySet())));
    }

    private void awaitProposal() {
        require(
                administrator.latest().version() == 0
                        || test.await(SETTLE_TIMEOUT, () -> group.log().lastIndex() > 0),
                LIVENESS,
                () -> Text.of("shard-spec.config-not-proposed", group.leader(), SETTLE_TIMEOUT / SECOND));
    }

    private void limitQueries() {
        long limit = 220; // what the handout allows two groups
        test.waitFor(5_000);
        require(
                neighbours.queryCount() <= limit,
                Property.RPC_BUDGET,
                () -> Text.of("shard-task.polls-without-pause", neighbours.queryCount(), 5, limit));
    }

    private void checkStatus() {
        test.run(10 * MILLI);
        Server leader = group.leader();
        GroupModel state = judge.state();
        if (leader.replica().appliedIndex() < group.log().commitIndex()) {
            return;
        }
        for (int bucket : administrator.keys().usedBuckets()) {
            BucketStatus reported = statusOf(leader, bucket);
            Optional<BucketStatus> expected = expectedStatus(state, bucket);
            require(
                    expected.map(reported::equals).orElse(true),
                    PROTOCOL,
                    () -> Text.of(
                            state.version() == 1 ? "shard-task.first-bucket-not-served" : "shard-task.wrong-status",
                            leader,
                            state.version(),
                            bucket,
                            reported,
                            expected.orElseThrow()));
        }
    }

    /** Only for a group that has not handed over any bucket. */
    private static Optional<BucketStatus> expectedStatus(GroupModel state, int bucket) {
        return Optional.of(ShardSpecification.status(state, bucket)).filter(status -> status != BucketStatus.ABSENT);
    }

    private static BucketStatus statusOf(Server server, int bucket) {
        return server.status(bucket).getBucketsList().stream()
                .filter(each -> each.getBucket() == bucket)
                .map(BucketState::getStatus)
                .findFirst()
                .orElse(BucketStatus.ABSENT);
    }

    /** The leader can commit, so it has no reason for the errors that the judge accepts at any time. */
    private void useOwnBucket(Operation operation) {
        int earlier = clients.replies().size();
        require(
                sendUpToGap(operation) || group.leader().store().wasCalled(),
                PROTOCOL,
                () -> Text.of("shard-task.bypasses-store", group.leader(), operation));
        handovers.awaitReplies();
        test.run(MILLI);
        for (ErrorCode error : Iterables.skip(clients.replies(), earlier)) {
            require(
                    error != ErrorCode.NOT_LEADER && error != ErrorCode.TIMEOUT,
                    LIVENESS,
                    () -> Text.of("shard-task.leader-refuses-command", group.leader(), operation, error));
        }
    }

    /** Returns false if the command has reached a gap. */
    private boolean sendUpToGap(Operation operation) {
        boolean isComplete =
                ModelBasedTest.runUpToGap(() -> test.execute(ShardCases.command(operation, positionOfOnlyBucket())));
        if (!isComplete) {
            test.endAtGap();
        }
        return isComplete;
    }

    private void readUnconfirmed() {
        test.execute(new ShardStep.ToggleCommitDelay());
        test.execute(ShardCases.ELECT_OTHER);
        int earlier = clients.replies().size();
        require(
                sendUpToGap(Operation.GET)
                        && clients.replies().stream().skip(earlier).noneMatch(ErrorCode.NO_SUCH_KEY::equals),
                Property.LINEARIZABILITY,
                () -> Text.of("shard-task.read-without-service", group.leader()));
    }

    private void writeAllKeys() {
        List<Text> findings = new ArrayList<>();
        ShardKeys keys = administrator.keys();
        Server leader = group.leader();
        leader.store()
                .inspectWith((command, content) -> findForeignKey(content)
                        .ifPresent(key -> findings.add(Text.of(
                                "shard-task.foreign-key-in-range",
                                leader,
                                keys.bucketOf(BucketData.textOf(command.getKey())),
                                BucketData.showKey(key)))));
        List<Integer> served = List.copyOf(judge.state().servedBuckets().keySet());
        for (int bucket : served) {
            test.optionally("any-bytes", () -> addKeyWithAllBytes(keys, bucket));
        }
        for (int bucket : Iterables.concat(served, served)) {
            Pick position = new Pick(keys.usedBuckets().indexOf(bucket));
            test.optionally(
                    "bucket",
                    () -> IntStream.range(0, keys.inBucket(bucket).size())
                            .mapToObj(Pick::new)
                            .forEach(key -> {
                                test.optionally(
                                        "put",
                                        () -> clients.sendCommand(new ShardStep.Command(
                                                key, Operation.PUT, position, key, true, Optional.empty(), 2)));
                                require(findings.isEmpty(), HANDOVER, () -> findings.get(0));
                            }));
        }
    }

    private static void addKeyWithAllBytes(ShardKeys keys, int bucket) {
        int number = 0;
        while (keys.bucketOf(ALL_BYTES + number) != bucket) {
            number++;
        }
        keys.inBucket(bucket).add(ALL_BYTES + number);
    }

    /** The key of a record that a scan of {@code bucket} returns, but a get does not. */
    private static Optional<String> findForeignKey(StateReader bucket) {
        try (Cursor records = bucket.scan(ByteString.EMPTY, ByteString.EMPTY)) {
            while (records.hasNext()) {
                StoredRecord next = records.next();
                if (!bucket.get(next.key()).equals(Optional.of(next.value()))) {
                    return Optional.of(BucketData.textOf(next.key()));
                }
            }
            return Optional.empty();
        } catch (UnsupportedOperationException e) {
            return Optional.empty(); // the store of lab 2 does not scan, so a server need not offer it
        }
    }

    // ==== 4B =========================================================================================================

    private void overtakeReply(String method) {
        NeighbourGroup neighbour = neighbours.groups().get(0);
        neighbours.advance(neighbour, Integer.MAX_VALUE);
        new OvertakenReplyScript(test, neighbours, neighbour, method).run();
    }

    // ==== 4D =========================================================================================================

    private void awaitDeletedCopies(NeighbourGroup neighbour) {
        Supplier<Optional<Handover>> pending = () -> neighbour.state().pendingDeletions().stream()
                .filter(neighbours.pushes()::needsDelete)
                .findFirst();
        require(
                test.repeatUntil(
                        () -> pending.get().isEmpty(),
                        ShardDeletionChecks.DELETION_TIMEOUT,
                        100 * MILLI,
                        () -> neighbours.delete(neighbour, group.leader())),
                Property.SIZE_BUDGET,
                () -> deleteWithoutOk(pending.get().orElseThrow()));
    }

    private void deleteWithoutLeader(NeighbourGroup neighbour) {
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

    private void repeatDelete(DeleteRequest request) {
        Handover handover = new Handover(request.getBucket(), request.getVersion());
        if (!neighbours.pushes().needsDelete(handover)) {
            return;
        }
        List<TransferError> replies = new ArrayList<>();
        ScriptedPeer sender =
                test.simulation().orElseThrow().addScriptedPeer(new Address("g" + request.getGid() + "-5"));
        sender.onReply(reply -> {
            replies.add(reply.parse(DeleteReply.parser()).getError());
            test.record(Text.of("shard-spec.replies", reply.from(), Iterables.getLast(replies)));
            test.removeRepetition(2);
        });
        Address leader = group.leader().address();
        Runnable send = () -> {
            test.record(Text.of(
                    "shard-task.deletes-again", request.getGid(), leader, handover.bucket(), handover.version()));
            sender.send(leader, ShardKvServiceGrpc.getDeleteMethod(), request);
        };
        require(
                test.repeatUntil(
                        () -> replies.contains(TransferError.OK),
                        ShardDeletionChecks.DELETION_TIMEOUT,
                        200 * MILLI,
                        send),
                LIVENESS,
                () -> deleteWithoutOk(handover));
    }

    private Text deleteWithoutOk(Handover handover) {
        return Text.of(
                "shard-task.delete-without-ok",
                group.leader(),
                handover.bucket(),
                handover.version(),
                ShardDeletionChecks.DELETION_TIMEOUT / SECOND);
    }
}
