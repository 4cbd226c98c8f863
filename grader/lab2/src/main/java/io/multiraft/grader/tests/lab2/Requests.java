// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import static io.multiraft.grader.check.Property.LINEARIZABILITY;
import static io.multiraft.grader.check.Property.LIVENESS;

import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.lab2.spec.ScriptedClients;
import io.multiraft.grader.lab2.spec.ServiceLimits;
import io.multiraft.grader.tests.KvCluster;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.tests.ServerUnderTest;
import io.multiraft.grader.tests.StoreClient;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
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

/** What several tests of the store do with requests and replies. */
final class Requests {
    /** A server must reply to any request within this time. */
    static final Duration REPLY_TIMEOUT =
            ServiceOptions.DEFAULT.requestTimeout().plus(ServiceLimits.TIMEOUT_DELAY.duration());

    private Requests() {}

    static KvReply call(KvCluster cluster, GraderClient<KvRequest> client, int server, long number, KvCommand command) {
        return call(cluster, client, server, client.request(number, command));
    }

    /** Sends a request once, and fails the run unless the server replies. */
    static KvReply call(KvCluster cluster, GraderClient<KvRequest> client, int server, KvRequest request) {
        Optional<KvReply> reply = cluster.call(client, server, request, REPLY_TIMEOUT);
        Text facts = Text.of("kv-tests.no-reply", cluster.address(server), REPLY_TIMEOUT.toMillis());
        cluster.require(reply.isPresent(), LIVENESS, facts);
        return reply.get();
    }

    /** Sends a write that a test needs as its preparation, and fails the run unless it succeeds. */
    static void prepare(KvCluster cluster, GraderClient<KvRequest> client, int server, KvRequest request) {
        ErrorCode error = call(cluster, client, server, request).getError();
        boolean isStalled = error == ErrorCode.TIMEOUT || error == ErrorCode.NOT_LEADER;
        cluster.require(
                error == ErrorCode.OK,
                isStalled ? LIVENESS : LINEARIZABILITY,
                () -> Text.of("kv-tests.preparation-failed", cluster.address(server), describe(request), error)
                        .breaking(isStalled ? "general.progress" : "general.linearizable"));
    }

    /** Lets a scripted Raft confirm all reads and apply its log, and returns the reply that must have arrived by then. */
    static KvReply complete(ServerUnderTest n1, PendingResult<KvReply> pending) {
        n1.awaitReaction();
        n1.confirmLeadership();
        n1.applyNext(Long.MAX_VALUE);
        n1.require(pending.isDone(), LIVENESS, Text.of("kv-tests.no-reply-when-applied"));
        return pending.result().orElseThrow();
    }

    /** Sends three Appends to the key {@code k} of {@code server} at once. Their replies are added to the returned list. */
    static List<KvReply> sendThreeAppends(KvCluster cluster, GraderClient<KvRequest> client, int server) {
        List<KvReply> replies = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            KvCommand append = KvCommands.command(Operation.APPEND, "k", "lost" + i);
            client.send(cluster.address(server), client.request(i, append), replies::add);
        }
        return replies;
    }

    /** Fails the run unless all commands are executed within {@code timeout}. */
    static void awaitAll(KvCluster cluster, List<PendingResult<KvResult>> pending, Duration timeout, Text facts) {
        cluster.await(timeout, () -> pending.stream().allMatch(PendingResult::isDone));
        cluster.require(pending.stream().allMatch(StoreClient::isExecuted), LIVENESS, facts);
    }

    static boolean hasValue(KvReply reply, String value) {
        return reply.getError() == ErrorCode.OK
                && reply.getValue().toStringUtf8().equals(value);
    }

    static Text describe(KvRequest request) {
        Text command = ScriptedClients.describe(request.getCommand());
        return Text.of("kv-spec.command-of-client", request.getSequence(), request.getClientId(), command);
    }

    static String describe(KvReply reply) {
        return reply.getError() + " \"" + abbreviate(reply.getValue().toStringUtf8()) + '"';
    }

    private static String abbreviate(String value) {
        return value.length() <= 2_000 ? value : value.substring(0, 20) + "… (" + value.length() + ")";
    }
}
