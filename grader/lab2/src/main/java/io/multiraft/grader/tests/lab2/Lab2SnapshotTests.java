// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import static io.multiraft.grader.check.Property.DETERMINISM;
import static io.multiraft.grader.check.Property.EXACTLY_ONCE;
import static io.multiraft.grader.check.Property.LINEARIZABILITY;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.RPC_BUDGET;
import static io.multiraft.grader.check.Property.SIZE_BUDGET;
import static io.multiraft.grader.harness.RaftHarness.address;
import static io.multiraft.grader.lab2.spec.ServiceLimits.COMPACTIONS_PER_INTERVAL;
import static io.multiraft.grader.lab2.spec.ServiceLimits.COMPACTIONS_PER_START;
import static io.multiraft.grader.lab2.spec.ServiceLimits.LOG_RATIO;
import static io.multiraft.grader.tests.lab2.Requests.awaitAll;
import static io.multiraft.grader.tests.lab2.Requests.prepare;
import static io.multiraft.kv.KvCommands.command;
import static io.multiraft.kv.rpc.Operation.APPEND;
import static io.multiraft.kv.rpc.Operation.GET;
import static io.multiraft.kv.rpc.Operation.PUT;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.harness.ResultText;
import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.lab2.spec.ServiceStage;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.KvCluster;
import io.multiraft.grader.tests.KvTrial;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.tests.StoreClient;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.service.ServiceOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Tests for restarts, log compaction and snapshots of the replicated store. */
final class Lab2SnapshotTests {

    private static final ServiceOptions SHORT_LOG = ServiceOptions.DEFAULT.withCompactAfterBytes(1_000);

    /** With five short keys and one client. */
    private static final Limit STATE_BYTES = new Limit("2B.5", 3_000);

    @Graded(step = "2C", points = 3, rules = "2C.1", runs = 10)
    void aRestartLosesNoCommandAndRepeatsNone(KvTrial trial) {
        trial.runEvents(ServiceStage.RESTARTS, /* runs= */ 10);

        KvCluster cluster = trial.cluster(3);
        StoreClient client = cluster.client();
        StoreClient reader = cluster.retryingClient();
        for (int i = cluster.random().nextInt(30); i >= 0; i--) {
            client.put("other", "x");
        }
        ByteString marker = ByteString.copyFromUtf8("valueThatOnlyTheDataContains");
        cluster.awaitAllCaughtUp();
        long applied = cluster.commitIndex();
        client.put("kept", marker.toStringUtf8());
        client.append("k", "A");
        client.append("k", "B");
        client.put("gone", "x");
        client.delete("gone");
        cluster.awaitAllCaughtUp();
        for (int node = 1; node <= 3; node++) {
            cluster.runMillis(100);
            cluster.crash(node);
            cluster.restart(node);
            cluster.expectIndexRecoveredWith(marker, node, applied);
            reader.expectValue("k", "AB", EXACTLY_ONCE, Text.of("kv-tests.appended-before-restart", address(node)));
        }
        for (int round = 0; round < 3; round++) {
            cluster.runMillis(cluster.random().nextInt(30));
            cluster.crashAll();
            cluster.runMillis(20);
            cluster.restartAll();
            reader.expectValue("k", "AB", EXACTLY_ONCE, Text.of("kv-tests.appended-before-all-restarted"));
            reader.expectValue("gone", null, EXACTLY_ONCE, Text.of("kv-tests.deleted-before-all-restarted"));
        }
        client.append("k", "C");
        reader.expectValue("k", "ABC", EXACTLY_ONCE, Text.of("kv-tests.appended-after-restarts"));
    }

    @Graded(step = "2C", points = 2, rules = "2C.5", runs = 10)
    void sessionsSurviveRestartsAndSnapshots(KvTrial trial) {
        trial.runEvents(ServiceStage.RESTARTS, /* runs= */ 10);
        trial.runEvents(ServiceStage.SNAPSHOTS, /* runs= */ 10);
        KvCluster cluster = trial.cluster(3, SHORT_LOG);
        StoreClient client = cluster.client();
        StoreClient reader = cluster.retryingClient();
        int leader = cluster.awaitLeader();
        int laggingServer = cluster.nodeAfter(leader);
        GraderClient<KvRequest> graderClient = cluster.graderClient(41);
        // the client's first command creates its session on all servers; the lagging server misses the second command
        prepare(cluster, graderClient, leader, graderClient.request(1, command(PUT, "k", "a")));
        cluster.awaitAllCaughtUp();
        cluster.isolate(laggingServer);
        KvRequest append = graderClient.request(2, command(APPEND, "k", "a"));
        prepare(cluster, graderClient, cluster.awaitLeader(), append);
        fillLog(cluster, client, laggingServer);
        cluster.rejoin(laggingServer);
        cluster.awaitAllCaughtUp();
        expectSnapshotInstalled(cluster, laggingServer, 0);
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
            Text why = Text.of("kv-tests.duplicate-after-snapshot").breaking(round == 0 ? "2C.6" : "2C.1", "2C.5");
            reader.expectValue("k", "aa", EXACTLY_ONCE, why);
        }
    }

    @Graded(step = "2C", points = 2, rules = "2B.5 2C.3", runs = 5)
    void theLogStaysShortOnEveryServer(KvTrial trial) {
        KvCluster cluster = trial.cluster(3, SHORT_LOG);
        StoreClient client = cluster.client();
        expectLogsStayShort(cluster, client);
        for (int node = 1; node <= 3; node++) {
            long bytes = cluster.dataBytes(node);
            cluster.require(
                    STATE_BYTES.admits("lab2.cost.five-keys", bytes),
                    SIZE_BUDGET,
                    Text.of("kv-tests.state-too-large", address(node), bytes, STATE_BYTES.value()));
        }
        // one server continues after a snapshot, and another after a restart
        int laggingServer = cluster.nodeAfter(cluster.awaitLeader());
        cluster.isolate(laggingServer);
        fillLog(cluster, client, laggingServer);
        cluster.rejoin(laggingServer);
        cluster.awaitAllCaughtUp();
        cluster.crash(cluster.nodeAfter(laggingServer));
        cluster.restartAll();
        for (int i = 0; i < 200; i++) { // a server may have to learn again which entries it can remove
            client.put("k" + i % 5, "value " + i);
        }
        expectLogsStayShort(cluster, client);
    }

    private static void expectLogsStayShort(KvCluster cluster, StoreClient client) {
        for (int i = 0; i < 300; i++) {
            client.put("k" + i % 5, "value " + i);
            if (i % 20 == 19) {
                cluster.awaitAllCaughtUp();
                expectShortLogs(cluster, SHORT_LOG);
            }
        }
    }

    @Graded(step = "2C", points = 1, rules = "2C.3 2C.4", runs = 3)
    void theLogIsCompactedOnlyWhenItHasReachedTheLimit(KvTrial trial) {
        trial.runEvents(ServiceStage.COMPACTION);

        ServiceOptions longLog = ServiceOptions.DEFAULT.withCompactAfterBytes(40_000);
        KvCluster cluster = trial.cluster(3, longLog);
        StoreClient client = cluster.client();
        for (int i = 0; i < 200; i++) {
            client.put("k" + i % 5, "value " + i);
        }
        long allowedAtStart = 3 * COMPACTIONS_PER_START.value();
        cluster.require(
                COMPACTIONS_PER_START.admits("lab2.cost.compactions", cluster.compactions(), allowedAtStart),
                RPC_BUDGET,
                Text.of(
                        "kv-tests.compacted-below-limit",
                        longLog.compactAfterBytes(),
                        cluster.compactions(),
                        allowedAtStart));
        for (int i = 0; i < 200; i++) {
            client.put("k" + i % 5, "x".repeat(2_000) + i);
        }
        cluster.awaitAllCaughtUp();
        int compactions = cluster.compactions();
        cluster.require(compactions >= 3, SIZE_BUDGET, Text.of("kv-tests.too-few-compactions", compactions));
        long allowed = 3 * 10 * COMPACTIONS_PER_INTERVAL.value(); // three servers have applied the limit ten times
        cluster.require(
                COMPACTIONS_PER_INTERVAL.admits("lab2.cost.compactions", compactions, allowed),
                RPC_BUDGET,
                Text.of("kv-tests.too-many-compactions", compactions, allowed));
        expectShortLogs(cluster, longLog);
    }

    private static void expectShortLogs(KvCluster cluster, ServiceOptions options) {
        long limit = LOG_RATIO.value() * options.compactAfterBytes();
        for (int node = 1; node <= 3; node++) {
            long bytes = cluster.raftStateBytes(node);
            cluster.require(
                    LOG_RATIO.admits("lab2.cost.log", bytes, limit),
                    SIZE_BUDGET,
                    Text.of("kv-tests.log-too-large", limit, address(node), bytes));
        }
    }

    private static void expectSnapshotInstalled(KvCluster cluster, int node, long installedBefore) {
        Text facts = Text.of("kv-tests.caught-up-without-snapshot", address(node));
        cluster.require(cluster.snapshotsInstalled() > installedBefore, SIZE_BUDGET, facts);
    }

    /** Writes more than a server may keep in its log, so that {@code laggingServer} needs a snapshot. */
    private static void fillLog(KvCluster cluster, StoreClient client, int laggingServer) {
        for (int i = 0; i < 60; i++) {
            client.put("filler" + i % 3, "value ".repeat(25) + i);
        }
        cluster.leaveBehind(laggingServer, () -> client.put("filler0", "value ".repeat(100)));
    }

    @Graded(step = "2C", points = 1, rules = "2C.6", runs = 10)
    void aSnapshotReplacesTheWholeState(KvTrial trial) {
        trial.runEvents(ServiceStage.SNAPSHOTS, /* runs= */ 10);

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
        fillLog(cluster, client, laggingServer);
        long installed = cluster.snapshotsInstalled();
        cluster.rejoin(laggingServer);
        cluster.awaitAllCaughtUp();
        expectSnapshotInstalled(cluster, laggingServer, installed);
        for (int otherServer : cluster.others(laggingServer)) {
            cluster.isolate(otherServer);
            cluster.awaitLeader();
            cluster.rejoin(otherServer);
            reader.expectValue(
                    "m0", null, DETERMINISM, Text.of("kv-tests.deleted-while-isolated", address(laggingServer)));
            reader.expectValue(
                    "m1", "new", DETERMINISM, Text.of("kv-tests.changed-while-isolated", address(laggingServer)));
            reader.expectValue("kept", "x", DETERMINISM, Text.of("kv-tests.never-changed"));
        }
    }

    @Graded(step = "2C", points = 1, rules = "2C.2", runs = 3)
    void clientKeysCannotOverwriteInternalDataOfTheServer(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        StoreClient client = cluster.client();
        StoreClient reader = cluster.retryingClient();
        GraderClient<KvRequest> graderClient = cluster.graderClient(45);
        client.put("k", "a");
        KvRequest append = graderClient.request(1, command(APPEND, "k", "a"));
        prepare(cluster, graderClient, cluster.awaitLeader(), append);
        reader.expectValue("k", "aa", EXACTLY_ONCE, Text.of("kv-tests.put-and-appended"));
        cluster.awaitAllCaughtUp();
        List<ByteString> storedKeys = cluster.dataKeys(cluster.awaitLeader());
        ByteString value = ByteString.copyFromUtf8("a client's value");
        for (ByteString key : storedKeys) {
            client.execute(command(PUT, key, value));
            expectOwnValue(cluster, reader, key, value);
        }
        Text why = Text.of("kv-tests.keys-look-internal");
        if (!storedKeys.contains(ByteString.copyFromUtf8("k"))) {
            reader.expectValue("k", "aa", LINEARIZABILITY, why);
        }
        cluster.awaitAllCaughtUp();
        cluster.runMillis(100);
        cluster.crashAll();
        cluster.restartAll();
        cluster.expectIndexRecoveredWith(value, 1, 1);
        String before = reader.get("k").orElse("");
        cluster.call(graderClient, cluster.awaitLeader(), append, Duration.ofSeconds(3));
        reader.expectValue("k", before, EXACTLY_ONCE, Text.of("kv-tests.duplicate-after-restart", why));
        storedKeys.forEach(key -> expectOwnValue(cluster, reader, key, value));
    }

    private static void expectOwnValue(KvCluster cluster, StoreClient reader, ByteString key, ByteString value) {
        KvResult found = reader.execute(command(GET, key, ByteString.EMPTY));
        Text why = Text.of("kv-tests.keys-look-internal");
        cluster.require(
                found.equals(new KvResult.Found(value)),
                LINEARIZABILITY,
                Text.of("kv-tests.internal-key-read", value.toStringUtf8(), why, ResultText.of(found)));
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
        List<KvReply> replies = Requests.sendThreeAppends(cluster, cluster.graderClient(43), oldLeader);
        cluster.awaitLeader();
        fillLog(cluster, client, oldLeader);
        cluster.rejoin(oldLeader);
        boolean replied = cluster.await(Duration.ofSeconds(10), () -> replies.size() == 3);
        cluster.require(
                replied, LIVENESS, Text.of("kv-tests.pending-after-snapshot", address(oldLeader), replies.size()));
        cluster.require(
                replies.stream().noneMatch(reply -> reply.getError() == ErrorCode.OK),
                LINEARIZABILITY,
                Text.of("kv-tests.uncommitted-acknowledged", address(oldLeader)));
        reader.expectValue("k", "0", LINEARIZABILITY, Text.of("kv-tests.appends-never-committed"));
        cluster.awaitAllCaughtUp();
        expectSnapshotInstalled(cluster, oldLeader, 0);
    }

    @Graded(step = "2C", points = 2, runs = 10)
    void clientsGetResultsAlthoughAllServersCrashUnderLoad(KvTrial trial) {
        KvCluster cluster = trial.unreliableCluster(5, SHORT_LOG);
        // with the pauses that rule 2B.17 allows, the usual deadline leaves too few attempts for this network
        KvClientOptions patient = KvClientOptions.DEFAULT.withDeadline(Duration.ofSeconds(60));
        List<StoreClient> clients = List.of(cluster.client(patient), cluster.client(patient), cluster.client(patient));
        clients.get(0).append("k", "+");
        clients.get(0).append("k", "+"); // an equal command is not a duplicate
        for (int round = 0; round < 8; round++) {
            List<PendingResult<KvResult>> pending = new ArrayList<>();
            for (int i = 0; i < clients.size(); i++) {
                pending.add(clients.get(i).submit(command(APPEND, "k", i + "." + round + ";")));
            }
            cluster.runMillis(cluster.random().nextInt(120));
            cluster.crashAll();
            cluster.runMillis(cluster.random().nextInt(200));
            cluster.restartAll();
            awaitAll(cluster, pending, patient.deadline(), Text.of("kv-tests.no-result-after-restarts"));
        }
        cluster.retryingClient().get("k");
        cluster.expectLinearizable();
    }
}
