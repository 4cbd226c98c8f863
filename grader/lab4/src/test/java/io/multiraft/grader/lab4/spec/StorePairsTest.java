// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.grader.check.shard.HandoverMessages;
import io.multiraft.grader.lab2.spec.GroupMember;
import io.multiraft.grader.lab2.spec.ServiceInputs;
import io.multiraft.grader.lab2.spec.ServiceRequest;
import io.multiraft.grader.lab2.spec.ServiceTestProfile;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.raft.RaftStatus;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.rpc.Leftovers;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnRecord;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In the model-based tests of labs 2 and 4, each kind of request meets each state of a server or a bucket. */
@Tag("ci")
class StorePairsTest {
    private static final Implementations CODE = PairTable.REFERENCE;

    private final PairTable table = new PairTable();

    @Test
    void inTheService() {
        for (ServiceTestProfile profile : ServiceTestProfile.values()) {
            for (long seed = 0; seed < 256; seed++) {
                Stream.concat(
                                Stream.of(ServiceInputs.random(profile, CODE, seed)),
                                ServiceInputs.cases(profile, CODE, seed))
                        .forEach(steps -> PairTable.run(steps, (input, member) -> count(input, (GroupMember) member)));
            }
        }
        table.assertFull(
                11,
                // no rule relates the operation of a server's own command to reads
                "PROPOSE (APPEND|DELETE) / pending read",
                // nobody sends a snapshot to the latest leader
                "snapshot / leader");
    }

    @Test
    void inAShardGroup() {
        for (ShardTestProfile profile : List.of(ShardTestProfile.MIGRATION, ShardTestProfile.GARBAGE)) {
            for (long seed = 0; seed < 128; seed++) {
                Stream.concat(
                                Stream.of(ShardModelTest.random(profile, CODE, seed)),
                                ShardModelTest.cases(profile, CODE, seed))
                        .forEach(steps -> PairTable.run(steps, ShardModelTest.class, this::countInGroup));
            }
        }
        table.assertFull(
                11,
                // these messages belong to a handover, after which the model keeps the bucket or its copy, even a
                // deleted one
                "Delete re.* / (absent|pulling)",
                "Pull reply / absent",
                // addresses matter only for the requests that the group sends
                "(GET|PUT|APPEND|DELETE|Delete request|snapshot) / new addresses");
    }

    @Test
    void inTransactions() {
        TxnProfile profile = TxnProfile.FAILURES;
        List<List<TxnStep>> scripts = new ArrayList<>(SmallTransactions.of(TxnProfile.SEVERAL_BUCKETS));
        scripts.removeIf(steps -> steps.size() < 3); // leaves those in which a key has a value and a lock
        LongStream.range(0, 400).forEach(seed -> scripts.add(profile.randomSteps(seed)));
        scripts.forEach(steps -> PairTable.run(
                new RandomSteps<>(steps, () -> new TxnModelTest(CODE, profile, TxnProfile.BUCKETS, /* seed= */ 1)),
                TxnModelTest.class,
                (test, message) -> countInBucket(test.buckets, (Message) message)));
        table.assertFull(
                19,
                // the reference sends none of these, and the tests demand no particular protocol
                "(DECIDE commit|FINISH|FINISH commit) / committed",
                "FORGET / prepared");
    }

    private void count(Object input, GroupMember member) {
        RaftStatus status = member.status();
        table.add(
                input instanceof ServiceRequest request
                        ? request.method() + " " + request.command().command().getOperation()
                        : input.toString(),
                Map.of(
                        "follower",
                        !member.isLeader(),
                        "leader",
                        member.isLatestLeader(),
                        "deposed leader",
                        member.isLeader() && !member.isLatestLeader(),
                        "uncommitted entries",
                        status.commitIndex() < status.lastIndex(),
                        "unapplied entries",
                        status.lastApplied() < status.commitIndex(),
                        "pending read",
                        member.hasPendingReadIndex(),
                        "open snapshot",
                        member.hasOpenSnapshot()));
    }

    private void countInGroup(ShardModelTest test, Object input) {
        int buckets = test.history.get(0).buckets().size();
        if (!(input instanceof Message message)) {
            IntStream.range(0, Math.min(buckets, 10))
                    .forEach(bucket -> table.add(input.toString(), statesOf(test, bucket)));
        } else if (message.method()
                .equals(ShardKvServiceGrpc.getDoCommandMethod().getFullMethodName())) {
            KvCommand command = message.parse(ShardRequest.parser()).getCommand();
            table.add(command.getOperation().name(), statesOf(test, Key2BucketID.of(command.getKey(), buckets)));
        } else if (Set.of("Pull", "Delete").contains(message.methodName())) {
            int bucket = HandoverMessages.handoverOf(message.isReply() ? message.request() : message)
                    .bucket();
            table.add(message.methodName() + (message.isReply() ? " reply" : " request"), statesOf(test, bucket));
        }
    }

    private static Map<String, Boolean> statesOf(ShardModelTest test, int bucket) {
        GroupModel group = test.judge.state();
        boolean isServed = group.servedBuckets().containsKey(bucket);
        boolean isPulled = group.awaitedHandovers().containsKey(bucket);
        boolean hasCopy = group.copies().keySet().stream().anyMatch(handover -> handover.bucket() == bucket);
        return Map.of(
                "absent", !isServed && !isPulled && !hasCopy,
                "serving", isServed,
                "pulling", isPulled && !hasCopy,
                "pulling with a copy", isPulled && hasCopy,
                "frozen", !isPulled && hasCopy,
                "pending deletion", group.pendingDeletions().stream().anyMatch(handover -> handover.bucket() == bucket),
                "new addresses", hasGroupWithNewAddresses(test.history));
    }

    private static boolean hasGroupWithNewAddresses(List<Config> history) {
        return history.size() > 1
                && !Maps.difference(history.get(1).groups(), history.getLast().groups())
                        .entriesDiffering()
                        .isEmpty();
    }

    private void countInBucket(ScriptedBuckets buckets, Message message) {
        if (message.isReply()) {
            return;
        }
        KvCommand command = message.parse(ShardRequest.parser()).getCommand();
        Leftovers stored = buckets.leftovers(buckets.bucketOf(command.getKey()));
        Optional<TxnRequest> request = TxnCommands.requestIn(command);
        if (request.isEmpty()) {
            table.add("plain " + command.getOperation(), statesOf(command.getKey(), buckets, stored));
            return;
        }
        TxnRequest.Type type = request.get().getType();
        for (TxnOperation operation : request.get().getOperationsList()) {
            table.add(type + " " + operation.getKind(), statesOf(operation.getKey(), buckets, stored));
        }
        if (request.get().getOperationsCount() == 0) {
            List<TxnRecord> own = stored.getRecordsList().stream()
                    .filter(record -> record.getId() == request.get().getId())
                    .toList();
            table.add(
                    type + (request.get().getCommit() ? " commit" : ""),
                    Map.of(
                            "no record",
                            own.isEmpty(),
                            "prepared",
                            !own.isEmpty() && !own.get(0).getCommitted(),
                            "committed",
                            !own.isEmpty() && own.get(0).getCommitted(),
                            "other attempt",
                            stored.getRecordsCount() > own.size()));
        }
    }

    private static Map<String, Boolean> statesOf(ByteString key, ScriptedBuckets buckets, Leftovers stored) {
        boolean exists = buckets.valueOf(key).isPresent();
        boolean isLocked = stored.getLockedKeysList().contains(key);
        return Map.of(
                "missing", !exists && !isLocked,
                "present", exists && !isLocked,
                "missing and locked", !exists && isLocked,
                "present and locked", exists && isLocked);
    }
}
