// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import static io.multiraft.kv.KvCommands.command;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.tests.ShardCluster;
import io.multiraft.grader.tests.StoreClient;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.ShardRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Steps that several scripted tests of lab 4 have in common. */
final class Lab4Steps {
    /** One millisecond, in microseconds. */
    static final long MS = 1_000;

    static final ShardOptions SMALL_CHUNKS_AND_LOGS = ShardOptions.DEFAULT
            .withChunkBytes(60)
            .withService(ShardOptions.DEFAULT.service().withCompactAfterBytes(3_000));

    private Lab4Steps() {}

    /** Group 1 joins and gets all buckets. Group 2 joins without getting any. */
    static ShardCluster withBucketsInGroup1(ShardCluster cluster) {
        cluster.join(1);
        cluster.joinWithoutRebalance(2);
        return cluster;
    }

    /** Starts a client under test, which writes to one key of each bucket. */
    static StoreClient clientThatWroteAllBuckets(ShardCluster cluster) {
        StoreClient client = cluster.client();
        cluster.writeToAllBuckets(client);
        return client;
    }

    /** Each bucket must accept another write, and must then contain all writes so far. */
    static void appendAndExpectAllWrites(ShardCluster cluster, StoreClient client, Text why) {
        cluster.appendToAllBuckets(client);
        cluster.expectAllWrites(client, why);
    }

    /** Submits an Append that must take effect, without waiting for its result. */
    static PendingResult<KvResult> submitAppend(ShardCluster cluster, StoreClient client, String key) {
        String value = cluster.uniqueValue(key);
        cluster.recordAppend(key, value);
        return client.submit(command(Operation.APPEND, key, value));
    }

    /** Moves the buckets 0 to {@code count - 1} to a group, one in each version. */
    static void moveFirstBuckets(ShardCluster cluster, int count, long gid) {
        IntStream.range(0, count).forEach(bucket -> cluster.move(bucket, gid));
    }

    /** A crash of the servers that {@code selector} names. */
    static Fault crashOf(String selector, long delayMicros, long downMicros) {
        return new Fault(delayMicros, downMicros, new Effect.Crash(List.of(selector), 0));
    }

    /** Sends {@code request} to a server whose group does not own its bucket. */
    static void expectWrongGroup(
            ShardCluster cluster, GraderClient<ShardRequest> client, Address server, ShardRequest request) {
        Optional<KvReply> reply = cluster.call(client, server, request);
        KvCommand command = request.getCommand();
        boolean claimsBucket = is(reply, ErrorCode.OK) || is(reply, ErrorCode.NO_SUCH_KEY);
        cluster.require(
                is(reply, ErrorCode.WRONG_GROUP),
                claimsBucket ? Property.SINGLE_OWNER : Property.PROTOCOL,
                Text.of(
                        "shard-tests.not-rejected",
                        server,
                        cluster.bucketOf(command.getKey()),
                        command.getOperation(),
                        errorOf(reply)));
    }

    /** Sends {@code request} to the leader of its owner. The reply WRONG_GROUP breaks one of the {@code rules}. */
    static KvReply expectExecuted(
            ShardCluster cluster,
            GraderClient<ShardRequest> client,
            Address leader,
            ShardRequest request,
            String... rules) {
        Optional<KvReply> reply = cluster.call(client, leader, request);
        KvCommand command = request.getCommand();
        cluster.require(
                is(reply, ErrorCode.OK),
                Property.LIVENESS,
                Text.of(
                                "shard-tests.not-executed",
                                leader,
                                cluster.bucketOf(command.getKey()),
                                command.getOperation(),
                                errorOf(reply))
                        .breaking(is(reply, ErrorCode.WRONG_GROUP) ? rules : new String[] {"general.progress"}));
        return reply.orElseThrow();
    }

    private static boolean is(Optional<KvReply> reply, ErrorCode error) {
        return reply.filter(each -> each.getError() == error).isPresent();
    }

    /** The error code of a reply, as messages show it. */
    static Text errorOf(Optional<KvReply> reply) {
        return reply.map(each -> Text.verbatim(each.getError())).orElse(Text.of("shard.missing"));
    }
}
