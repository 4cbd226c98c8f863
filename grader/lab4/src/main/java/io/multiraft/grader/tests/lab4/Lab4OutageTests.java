// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import static io.multiraft.grader.check.shard.ShardLimits.RESULT_AFTER_OUTAGE;
import static io.multiraft.grader.check.shard.ShardLimits.SETTLE_TIME;
import static io.multiraft.grader.tests.lab4.Lab4Steps.submitAppend;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.tests.ShardCluster;
import io.multiraft.grader.tests.ShardTrial;
import io.multiraft.grader.tests.StoreClient;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Tests that a client which has waited for a long time continues as quickly as one that has not. */
final class Lab4OutageTests {
    private static final KvClientOptions PATIENT = KvClientOptions.DEFAULT.withDeadline(Duration.ofMinutes(2));

    /** A backoff that doubles without a limit is then much longer than the time for a result. */
    private static final Duration OUTAGE = Duration.ofSeconds(18);

    /** Commands begin at different times, so that not all of them happen to be retried when the outage ends. */
    private static final Duration STAGGER = Duration.ofMillis(2_300);

    private record Waiting(StoreClient client, int bucket, Duration since, PendingResult<KvResult> result) {}

    @Graded(step = "4A", points = 1, rules = "4A.14 4A.16")
    void aClientNoticesTheEndOfALongOutage(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(2);
        List<Waiting> waiting = new ArrayList<>();
        for (int bucket = 0; bucket < 2; bucket++) {
            waiting.add(submit(cluster, bucket));
            cluster.run(STAGGER);
        }
        cluster.run(OUTAGE);
        cluster.gids().forEach(cluster::disconnectFromConfigServers);
        cluster.join(1, 2);
        long owner = cluster.ownerOf(0);
        long other = 3 - owner;
        cluster.reconnectToConfigServers(owner);
        cluster.require(
                cluster.awaitVersion(owner, 1, SETTLE_TIME.duration()),
                Property.LIVENESS,
                Text.of("shard-tests.join-not-adopted", owner, SETTLE_TIME.amount(), true));
        expectResults(cluster, waiting, owner);

        // one group is down; the other has no configuration, and keeps replying WRONG_GROUP
        cluster.group(owner).crashAll();
        for (int i = 0; i < 2; i++) {
            waiting.add(submit(cluster, cluster.bucketsOf(owner).get(i)));
            cluster.run(STAGGER);
        }
        waiting.add(submit(cluster, cluster.bucketsOf(other).get(0)));
        cluster.run(OUTAGE);
        cluster.group(owner).restartAll();
        cluster.reconnectToConfigServers(other);
        cluster.awaitSettled(Text.of("shard-tests.all-connected"));
        for (long gid : cluster.gids()) {
            cluster.awaitLeader(gid);
            expectResults(cluster, waiting, gid);
        }
    }

    private static Waiting submit(ShardCluster cluster, int bucket) {
        StoreClient client = cluster.client(PATIENT);
        return new Waiting(client, bucket, cluster.now(), submitAppend(cluster, client, cluster.keyOf(bucket)));
    }

    /** Group {@code gid} has just become able to execute commands. */
    private static void expectResults(ShardCluster cluster, List<Waiting> commands, long gid) {
        Duration end = cluster.now();
        List<Waiting> ofGroup = commands.stream()
                .filter(each -> cluster.ownerOf(each.bucket()) == gid)
                .toList();
        cluster.await(
                RESULT_AFTER_OUTAGE.duration(),
                () -> ofGroup.stream().allMatch(each -> each.result().isDone()));
        for (Waiting command : ofGroup) {
            cluster.require(
                    StoreClient.isExecuted(command.result()),
                    Property.LIVENESS,
                    () -> Text.of(
                                    "shard-tests.outage-end-not-noticed",
                                    command.client().address(),
                                    command.bucket(),
                                    gid,
                                    end.minus(command.since()).toSeconds(),
                                    RESULT_AFTER_OUTAGE.amount(),
                                    command.result().text())
                            .breaking(command.result().isDone() ? "4A.15" : "4A.14"));
        }
    }
}
