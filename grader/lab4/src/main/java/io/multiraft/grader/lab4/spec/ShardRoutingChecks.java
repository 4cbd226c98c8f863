// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Property.HANDOVER;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.PROTOCOL;
import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.check.shard.ShardLimits.IDLE_QUERIES;
import static io.multiraft.grader.check.shard.ShardLimits.IDLE_QUERY_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.SETTLE_TIME;
import static io.multiraft.grader.spec.SimulatedTest.MILLI;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab4.spec.GroupUnderTest.Server;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The checks that observe a task of step 4A, whose effects no client can see yet. */
record ShardRoutingChecks(ShardModelTest test, GroupUnderTest group, ShardJudge judge, ScriptedShardClients clients) {
    private static final String ALL_BYTES =
            IntStream.range(0, 256).mapToObj(Character::toString).collect(Collectors.joining());

    private int positionOfOnlyBucket() {
        return Math.max(0, test.keys.usedBuckets().size() - 2);
    }

    void giveOneBucket() {
        group.tolerateMissingKeys(test.keys.bucketCount());
        List<Long> owners = new ArrayList<>(Collections.nCopies(
                test.keys.usedBuckets().size(), test.administrator.allGroups().lastKey()));
        owners.set(positionOfOnlyBucket(), GroupUnderTest.GID);
        test.administrator.add(
                owners,
                test.administrator.allGroups(),
                Text.of(
                        "shard-spec.groups-join",
                        Text.list(test.administrator.allGroups().keySet())));
    }

    void awaitProposal() {
        require(
                test.administrator.latest().version() == 0
                        || test.await(SETTLE_TIME.value(), () -> group.log().lastIndex() > 0),
                LIVENESS,
                () -> Text.of("shard-spec.config-not-proposed", group.leader(), SETTLE_TIME.amount()));
    }

    void limitQueries() {
        long earlierQueries = test.neighbours.queryCount();
        test.waitFor(IDLE_QUERY_TIME.duration().toMillis());
        long queries = test.neighbours.queryCount() - earlierQueries;
        require(
                IDLE_QUERIES.admits("lab4.cost.idle-queries", queries),
                Property.RPC_BUDGET,
                () -> Text.of(
                        "shard-task.polls-without-pause", queries, IDLE_QUERY_TIME.amount(), IDLE_QUERIES.value()));
    }

    void checkStatus() {
        test.run(10 * MILLI);
        Server leader = group.leader();
        if (leader.replica().appliedIndex() == group.log().commitIndex()) {
            test.keys.usedBuckets().forEach(bucket -> judge.checkStatus(leader, judge.state(), bucket));
        }
    }

    void useForeignBucket(Operation operation) {
        int earlier = clients.replies().size();
        int bucket = 1;
        clients.sendCommand(ShardCases.command(operation, bucket));
        test.handovers.awaitReplies();
        test.run(MILLI);
        ErrorCode reply = clients.replies().get(earlier);
        require(
                reply == ErrorCode.WRONG_GROUP,
                PROTOCOL,
                () -> Text.of("shard-tests.not-rejected", group.leader(), bucket, operation, reply));
    }

    /**
     * Requires that the leader passes {@code operation} to its store. The leader can commit, so it must not reply
     * NOT_LEADER or TIMEOUT, which the judge accepts at any time.
     */
    void useOwnBucket(Operation operation) {
        int earlier = clients.replies().size();
        require(
                sendUpToGap(operation) || group.leader().store().wasCalled(),
                PROTOCOL,
                () -> Text.of("shard-task.bypasses-store", group.leader(), operation));
        test.handovers.awaitReplies();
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
        boolean isComplete = ModelBasedTest.runUpToGap(
                () -> clients.sendCommand(ShardCases.command(operation, positionOfOnlyBucket())));
        if (!isComplete) {
            test.endAtGap();
        }
        return isComplete;
    }

    void readUnconfirmed() {
        test.faults.toggleCommits();
        test.execute(ShardCases.ELECT_OTHER);
        int earlier = clients.replies().size();
        require(
                sendUpToGap(Operation.GET)
                        && clients.replies().stream().skip(earlier).noneMatch(ErrorCode.NO_SUCH_KEY::equals),
                Property.LINEARIZABILITY,
                () -> Text.of("shard-task.read-without-service", group.leader()));
    }

    void writeAllKeys() {
        List<Text> findings = new ArrayList<>();
        ShardKeys keys = test.keys;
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
}
