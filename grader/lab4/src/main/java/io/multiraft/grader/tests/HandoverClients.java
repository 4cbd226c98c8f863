// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.storage.Keys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The commands of a {@link HandoverRun}: before the handover, at the new owner, and after the bucket has moved back. */
final class HandoverClients {
    /** A chunk has room for one of the two long values, and for everything else in the bucket. */
    static final int CHUNK_BYTES = 1_000;

    private static final int LONG_VALUE_BYTES = 510;
    private static final List<String> LONG_KEYS = List.of("a", "z");
    private static final String KEY = "k";
    private static final String DELETED_KEY = "d";

    /** Enough for a client that chooses servers at random and makes the longest pauses. */
    private static final KvClientOptions PATIENT = KvClientOptions.DEFAULT.withDeadline(Duration.ofMinutes(1));

    /** A client that has had so many replies from failed servers is held by them. */
    private static final int MAX_USELESS_REPLIES = 25;

    private final ShardCluster cluster;
    private final List<Address> failedServers;
    private final Consumer<Text> story;
    private final StoreClient client;
    private final GraderClient<ShardRequest> repeatingClient;
    private ShardRequest repeatedAppend;
    private StoreClient lateClient;
    private String value;
    private int uselessReplies;

    /** {@code failedServers} is a view that changes with the faults. */
    HandoverClients(ShardCluster cluster, List<Address> failedServers, Consumer<Text> story) {
        this.cluster = cluster;
        this.failedServers = failedServers;
        this.story = story;
        this.client = cluster.client(PATIENT);
        this.repeatingClient = cluster.graderClient(7);
    }

    void fillBucket() {
        story.accept(Text.of("handover.fills", client.address(), HandoverRun.BUCKET, HandoverRun.PREVIOUS_GID));
        LONG_KEYS.forEach(key -> cluster.write(client, key, LONG_VALUE_BYTES));
        client.put(DELETED_KEY, cluster.uniqueValue(DELETED_KEY));
        value = cluster.uniqueValue(KEY);
        client.put(KEY, value);
        repeatedAppend =
                repeatingClient.request(1, KvCommands.command(Operation.APPEND, "r", cluster.uniqueValue("r")));
        sendRepeatedAppend();
    }

    /** Each owner gets the same request. The oracles object if it takes effect twice. */
    private void sendRepeatedAppend() {
        cluster.system()
                .leaderFor(repeatedAppend.getCommand())
                .ifPresent(leader -> cluster.call(repeatingClient, leader, repeatedAppend));
    }

    void useNewOwner(Text why) {
        story.accept(Text.of("handover.uses-new-owner", HandoverRun.NEW_GID, client.address()));
        readWithOldRoute(why);
        lateClient = cluster.retryingClient();
        String suffix = cluster.uniqueValue(KEY);
        lateClient.append(KEY, suffix);
        value += suffix;
        lateClient.delete(DELETED_KEY);
        sendRepeatedAppend();
        failedServers.stream()
                .filter(server -> cluster.system().gidOf(server).isPresent())
                .forEach(this::rejectStaleRead);
    }

    /**
     * A client that the replies of failed servers hold is left to the tests of step 4A, which take points or make a
     * remark. Otherwise, this one mistake would cost points in three steps.
     */
    private void readWithOldRoute(Text why) {
        cluster.simulation.addObserver(new Observer() {
            @Override
            public void onSend(Message message) {
                if (message.to().equals(client.address()) && failedServers.contains(message.from())) {
                    uselessReplies++;
                }
            }
        });
        PendingResult<KvResult> read = client.submit(KvCommands.command(Operation.GET, KEY, ""));
        cluster.await(PATIENT.deadline(), () -> read.isDone() || uselessReplies >= MAX_USELESS_REPLIES);
        if (!read.isDone() && uselessReplies >= MAX_USELESS_REPLIES) {
            cluster.simulation.powerOff(cluster.simulation.node(client.address()), 0);
            return;
        }
        cluster.require(
                read.result().equals(Optional.of(new KvResult.Found(Keys.ofText(value)))),
                StoreClient.isExecuted(read) ? Property.HANDOVER : Property.LIVENESS,
                Text.of("handover.value-not-read", client.address(), KEY, value, why, read.text())
                        .breaking(StoreClient.isExecuted(read) ? "general.linearizable" : "general.progress"));
    }

    /** A failed server has missed the last Append. It need not reply, so the run does not wait for it. */
    private void rejectStaleRead(Address server) {
        ShardRequest get = cluster.system().request(/* clientId= */ 8, 1, KvCommands.command(Operation.GET, KEY, ""));
        repeatingClient.send(server, get, reply -> {
            boolean isResult = reply.getError() == ErrorCode.OK || reply.getError() == ErrorCode.NO_SUCH_KEY;
            Violation.require(
                    !isResult || reply.getValue().equals(Keys.ofText(value)),
                    Property.LINEARIZABILITY,
                    () -> Text.of("handover.stale-read", server, KEY, value));
        });
    }

    void readEverything(Text why) {
        lateClient.expectValue(KEY, value, Property.HANDOVER, why);
        lateClient.expectValue(DELETED_KEY, null, Property.HANDOVER, why);
        sendRepeatedAppend();
        cluster.expectAllWrites(lateClient, why);
    }
}
