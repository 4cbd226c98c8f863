// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import static io.multiraft.kv.KvCommands.command;

import com.google.protobuf.ByteString;
import io.multiraft.grader.campaign.GraderClient;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Quantity;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.KvCluster;
import io.multiraft.grader.tests.KvTrial;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.tests.StoreClient;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.ServiceOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tests for restarts, log compaction and snapshots of the replicated store. */
final class Lab2SnapshotTests {
    private static final String CAUGHT_UP_WITHOUT_SNAPSHOT =
            " has caught up without a snapshot, so another server still had the entries that it lacked."
                    + " But all other servers, also followers, should have compacted their logs by then";

    private static final ServiceOptions SHORT_LOG = ServiceOptions.DEFAULT.withCompactAfterBytes(1_000);

    @Graded(step = "2C", points = 3, rules = "2C.1", runs = 10)
    void aRestartLosesNoCommandAndRepeatsNone(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        StoreClient client = cluster.client();
        StoreClient reader = cluster.retryingClient();
        for (int i = cluster.random().nextInt(30); i >= 0; i--) {
            client.put("other", "x");
        }
        cluster.awaitAllCaughtUp();
        long applied = cluster.commitIndex();
        client.append("k", "A");
        client.append("k", "B");
        client.put("gone", "x");
        client.delete("gone");
        cluster.awaitAllCaughtUp();
        for (int node = 1; node <= 3; node++) {
            cluster.runMillis(100);
            cluster.crash(node);
            cluster.restart(node);
            cluster.expectStateRecovered(node, applied);
            reader.expectValue(
                    "k", "AB", Property.EXACTLY_ONCE, "A and B were appended once, before n" + node + " restarted");
        }
        for (int round = 0; round < 3; round++) {
            cluster.runMillis(cluster.random().nextInt(30));
            cluster.crashAll();
            cluster.runMillis(20);
            cluster.restartAll();
            reader.expectValue(
                    "k", "AB", Property.EXACTLY_ONCE, "A and B were appended once, before all servers restarted");
            reader.expectValue("gone", null, Property.EXACTLY_ONCE, "it was deleted before all servers restarted");
        }
        client.append("k", "C");
        reader.expectValue("k", "ABC", Property.EXACTLY_ONCE, "C was appended after the restarts");
    }

    @Graded(step = "2C", points = 2, rules = "2C.5", runs = 10)
    void sessionsSurviveRestartsAndSnapshots(KvTrial trial) {
        KvCluster cluster = trial.cluster(3, SHORT_LOG);
        StoreClient client = cluster.client();
        StoreClient reader = cluster.retryingClient();
        int leader = cluster.awaitLeader();
        int laggingServer = cluster.nodeAfter(leader);
        GraderClient<KvRequest> graderClient = cluster.graderClient(41);
        // the client's first command creates its session on all servers; the lagging server misses the second command
        cluster.call(
                graderClient, leader, graderClient.request(1, command(Operation.PUT, "k", "a")), Duration.ofSeconds(3));
        cluster.awaitAllCaughtUp();
        cluster.isolate(laggingServer);
        KvRequest append = graderClient.request(2, command(Operation.APPEND, "k", "a"));
        Optional<KvReply> first = cluster.call(graderClient, cluster.awaitLeader(), append, Duration.ofSeconds(3));
        cluster.expect(
                first.isPresent() && first.get().getError() == ErrorCode.OK,
                Property.LIVENESS,
                "An append must be acknowledged while 2 of 3 servers are reachable, but the reply was "
                        + first.map(reply -> reply.getError().toString()).orElse("missing"));
        for (int i = 0; i < 60; i++) {
            client.put("filler" + i % 3, "value " + i);
        }
        cluster.rejoin(laggingServer);
        cluster.awaitAllCaughtUp();
        expectSnapshotInstalled(cluster, laggingServer);
        for (int round = 0; round < 3; round++) {
            if (round > 0) {
                cluster.crashAll();
                cluster.runMillis(5);
                cluster.restartAll();
            }
            // the server that got a snapshot should be the leader, if possible
            int currentLeader = cluster.awaitLeader();
            if (currentLeader != laggingServer) {
                cluster.isolate(currentLeader);
                cluster.awaitLeader();
                cluster.rejoin(currentLeader);
            }
            cluster.call(graderClient, cluster.awaitLeader(), append, Duration.ofSeconds(3));
            reader.expectValue(
                    "k",
                    "aa",
                    Property.EXACTLY_ONCE,
                    "\"a\" was put, and then appended once; every further copy of this request is a duplicate");
        }
    }

    @Graded(step = "2C", points = 2, rules = "2C.3", runs = 5)
    void theLogStaysShortOnEveryServer(KvTrial trial) {
        KvCluster cluster = trial.cluster(3, SHORT_LOG);
        StoreClient client = cluster.client();
        for (int i = 0; i < 300; i++) {
            client.put("k" + i % 5, "value " + i);
            if (i % 20 == 19) {
                cluster.awaitAllCaughtUp();
                expectShortLogs(cluster, SHORT_LOG);
            }
        }
        for (int node = 1; node <= 3; node++) {
            long bytes = cluster.dataBytes(node);
            cluster.expect(
                    bytes <= 3_000,
                    Property.SIZE_BUDGET,
                    "Five short values and one session may take at most 3000 bytes in the data keyspace, but n" + node
                            + " stores " + bytes + " bytes in it");
        }
    }

    @Graded(step = "2C", points = 1, rules = "2C.4", runs = 3)
    void theLogIsCompactedOnlyWhenItHasReachedTheLimit(KvTrial trial) {
        ServiceOptions longLog = ServiceOptions.DEFAULT.withCompactAfterBytes(40_000);
        KvCluster cluster = trial.cluster(3, longLog);
        StoreClient client = cluster.client();
        for (int i = 0; i < 200; i++) {
            client.put("k" + i % 5, "value " + i);
        }
        cluster.expect(
                cluster.compactions() <= 6,
                Property.RPC_BUDGET,
                "200 short commands are together smaller than the limit of " + longLog.compactAfterBytes()
                        + " bytes, so no log compaction is needed. At most 6 are allowed, but there were "
                        + cluster.compactions());
        for (int i = 0; i < 200; i++) {
            client.put("k" + i % 5, "x".repeat(2_000) + i);
        }
        cluster.awaitAllCaughtUp();
        cluster.expect(
                cluster.compactions() >= 3,
                Property.SIZE_BUDGET,
                "Each of 3 servers must compact its log during 200 larger commands, because together they are 10 times"
                        + " as large as the limit, but together they made only "
                        + Quantity.of(cluster.compactions(), "compaction"));
        cluster.expect(
                cluster.compactions() <= 120,
                Property.RPC_BUDGET,
                "All 400 commands are together about 10 times as large as the limit. So 3 servers may compact their logs"
                        + " at most 120 times, but there were "
                        + cluster.compactions() + " compactions");
        expectShortLogs(cluster, longLog);
    }

    private static void expectShortLogs(KvCluster cluster, ServiceOptions options) {
        long limit = 8 * options.compactAfterBytes();
        for (int node = 1; node <= 3; node++) {
            long bytes = cluster.raftStateBytes(node);
            cluster.expect(
                    bytes <= limit,
                    Property.SIZE_BUDGET,
                    "Term, vote and log may take at most " + limit
                            + " bytes, 8 times the limit for log compaction, but n" + node + " stores " + bytes
                            + " bytes");
        }
    }

    private static void expectSnapshotInstalled(KvCluster cluster, int node) {
        cluster.expect(cluster.snapshotsInstalled() > 0, Property.SIZE_BUDGET, "n" + node + CAUGHT_UP_WITHOUT_SNAPSHOT);
    }

    @Graded(step = "2C", points = 1, rules = "2C.6", runs = 10)
    void aSnapshotReplacesTheWholeState(KvTrial trial) {
        KvCluster cluster = trial.cluster(3, SHORT_LOG);
        StoreClient client = cluster.client();
        StoreClient reader = cluster.retryingClient();
        client.put("m0", "old");
        client.put("m1", "old");
        client.put("kept", "x");
        cluster.awaitAllCaughtUp();
        int leader = cluster.awaitLeader();
        int laggingServer = cluster.nodeAfter(leader);
        cluster.isolate(laggingServer);
        client.delete("m0");
        client.put("m1", "new");
        for (int i = 0; i < 60; i++) {
            client.put("filler" + i % 3, "value " + i);
        }
        long installed = cluster.snapshotsInstalled();
        cluster.rejoin(laggingServer);
        cluster.awaitAllCaughtUp();
        cluster.expect(
                cluster.snapshotsInstalled() > installed,
                Property.SIZE_BUDGET,
                "n" + laggingServer + CAUGHT_UP_WITHOUT_SNAPSHOT);
        for (int otherServer : cluster.others(laggingServer)) {
            cluster.isolate(otherServer);
            cluster.awaitLeader();
            cluster.rejoin(otherServer);
            reader.expectValue(
                    "m0", null, Property.DETERMINISM, "it was deleted while n" + laggingServer + " was isolated");
            reader.expectValue(
                    "m1", "new", Property.DETERMINISM, "it was changed while n" + laggingServer + " was isolated");
            reader.expectValue("kept", "x", Property.DETERMINISM, "it has never been changed");
        }
    }

    @Graded(step = "2C", points = 1, rules = "2C.2", runs = 3)
    void clientKeysCannotOverwriteInternalDataOfTheServer(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        StoreClient client = cluster.client();
        StoreClient reader = cluster.retryingClient();
        GraderClient<KvRequest> graderClient = cluster.graderClient(45);
        client.put("k", "a");
        KvRequest append = graderClient.request(1, command(Operation.APPEND, "k", "a"));
        cluster.call(graderClient, cluster.awaitLeader(), append, Duration.ofSeconds(3));
        reader.expectValue("k", "aa", Property.EXACTLY_ONCE, "\"a\" was put, and then appended once");
        cluster.awaitAllCaughtUp();
        List<ByteString> storedKeys = cluster.dataKeys(cluster.awaitLeader());
        for (ByteString key : storedKeys) {
            client.execute(KvCommand.newBuilder()
                    .setOperation(Operation.PUT)
                    .setKey(key)
                    .setValue(ByteString.copyFromUtf8("a client's value"))
                    .build());
        }
        String why =
                "a client has written only to keys of its own, some of which look like internal keys of the server";
        if (!storedKeys.contains(ByteString.copyFromUtf8("k"))) {
            reader.expectValue("k", "aa", Property.LINEARIZABILITY, why);
        }
        cluster.awaitAllCaughtUp();
        cluster.runMillis(100);
        cluster.crashAll();
        cluster.restartAll();
        cluster.expectStateRecovered(1, 1);
        String before = reader.get("k").orElse("");
        cluster.call(graderClient, cluster.awaitLeader(), append, Duration.ofSeconds(3));
        reader.expectValue(
                "k",
                before,
                Property.EXACTLY_ONCE,
                "the append was a duplicate, sent after a restart of all servers, and " + why);
        for (ByteString key : storedKeys) {
            KvResult found = reader.execute(KvCommand.newBuilder()
                    .setOperation(Operation.GET)
                    .setKey(key)
                    .build());
            cluster.expect(
                    found instanceof KvResult.Found value
                            && value.value().toStringUtf8().equals("a client's value"),
                    Property.LINEARIZABILITY,
                    "A read must return \"a client's value\", because " + why + ", but the result was " + found);
        }
    }

    @Graded(step = "2C", points = 1, rules = "2C.7", runs = 10)
    void pendingRequestsGetAReplyWhenASnapshotIsInstalled(KvTrial trial) {
        ServiceOptions longTimeout =
                new ServiceOptions(SHORT_LOG.raft(), Duration.ofMinutes(2), SHORT_LOG.compactAfterBytes());
        KvCluster cluster = trial.cluster(3, longTimeout);
        StoreClient client = cluster.client();
        StoreClient reader = cluster.retryingClient();
        client.put("k", "0");
        int oldLeader = cluster.awaitLeader();
        cluster.isolate(oldLeader);
        GraderClient<KvRequest> graderClient = cluster.graderClient(43);
        List<KvReply> replies = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            graderClient.send(
                    cluster.address(oldLeader),
                    graderClient.request(i, command(Operation.APPEND, "k", "lost")),
                    replies::add);
        }
        cluster.awaitLeader();
        for (int i = 0; i < 60; i++) {
            client.put("filler" + i % 3, "value " + i);
        }
        cluster.rejoin(oldLeader);
        boolean replied = cluster.await(Duration.ofSeconds(5), () -> replies.size() == 3);
        cluster.expect(
                replied,
                Property.LIVENESS,
                "n" + oldLeader
                        + " must reply to its 3 pending requests when it steps down or installs a snapshot that"
                        + " covers their indices, but 5 s after its isolation ended it had replied to "
                        + replies.size());
        cluster.expect(
                replies.stream().noneMatch(reply -> reply.getError() == ErrorCode.OK),
                Property.LINEARIZABILITY,
                "Commands that were never committed must not be acknowledged, but n" + oldLeader
                        + " replied OK to a command that it had received while it was isolated");
        reader.expectValue(
                "k", "0", Property.LINEARIZABILITY, "the appends on the deposed leader were never committed");
        cluster.awaitAllCaughtUp();
        expectSnapshotInstalled(cluster, oldLeader);
    }

    @Graded(step = "2C", points = 2, runs = 10)
    void clientsGetResultsAlthoughAllServersCrashUnderLoad(KvTrial trial) {
        KvCluster cluster = trial.unreliableCluster(5, SHORT_LOG);
        List<StoreClient> clients = List.of(cluster.client(), cluster.client(), cluster.client());
        clients.get(0).append("k", "+");
        clients.get(0).append("k", "+"); // an equal command is not a duplicate
        for (int round = 0; round < 8; round++) {
            List<PendingResult<KvResult>> pending = new ArrayList<>();
            for (int i = 0; i < clients.size(); i++) {
                pending.add(clients.get(i).submit(command(Operation.APPEND, "k", i + "." + round + ";")));
            }
            cluster.runMillis(cluster.random().nextInt(120));
            cluster.crashAll();
            cluster.runMillis(cluster.random().nextInt(200));
            cluster.restartAll();
            cluster.await(Duration.ofSeconds(11), () -> pending.stream().allMatch(PendingResult::isDone));
            cluster.expect(
                    pending.stream().allMatch(StoreClient::isExecuted),
                    Property.LIVENESS,
                    "All clients must get a result within 10 s, even though all servers have restarted, but some"
                            + " got none");
        }
        cluster.retryingClient().get("k");
        cluster.expectLinearizable();
    }
}
