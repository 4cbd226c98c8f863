// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.GrpcCalls;
import io.multiraft.grader.cluster.StatusQuery;
import io.multiraft.host.rpc.StageLatency;
import io.multiraft.host.rpc.StagesReply;
import io.multiraft.host.rpc.StagesRequest;
import io.multiraft.host.rpc.StatusServiceGrpc;
import io.multiraft.host.transport.Channels;
import io.multiraft.node.Address;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Shows how long the stages of the event loops take in the clients and in each server. */
record StageTable(LabClients clients, List<StatusQuery.ServerStatus> servers) {
    private static final int TIMEOUT_SECONDS = 5;

    /** Starts to measure in the clients and in all servers that are reachable. */
    static StageTable start(Destination target, LabClients clients) {
        List<List<Address>> groups;
        try (GrpcCalls calls = new GrpcCalls()) {
            groups = target.groups(calls);
        }
        List<StatusQuery.ServerStatus> servers = groups.stream()
                .flatMap(group -> StatusQuery.query(group).servers().stream())
                .filter(StatusQuery.ServerStatus::reachable)
                .toList();
        StageTable table = new StageTable(clients, servers);
        table.resetTimers(true);
        return table;
    }

    /** Ends the measurement, and prints its results. */
    void print(PrintWriter out) {
        resetTimers(false).forEach((name, reply) -> {
            out.printf("%n%-24s %11s %9s %9s %9s%n", name, "count", "p50 ms", "p99 ms", "max ms");
            for (StageLatency stage : reply.getStagesList()) {
                out.printf(
                        Locale.ROOT,
                        "  %-22s %,11d %9.3f %9.3f %9.3f%n",
                        stage.getStage(),
                        stage.getCount(),
                        stage.getP50Micros() / 1e3,
                        stage.getP99Micros() / 1e3,
                        stage.getMaxMicros() / 1e3);
            }
        });
    }

    /** Resets the stage latencies of the clients and all servers, and returns what they had measured, by table heading. */
    private Map<String, StagesReply> resetTimers(boolean enable) {
        Map<String, StagesReply> replies = new LinkedHashMap<>();
        replies.put("clients", clients.host().resetStageLatencies(enable).join());
        for (StatusQuery.ServerStatus server : servers) {
            try {
                replies.put(server.server() + " (" + server.role() + ")", resetTimer(server.address(), enable));
            } catch (StatusRuntimeException e) {
                replies.put(server.server() + " (no reply)", StagesReply.getDefaultInstance());
            }
        }
        return replies;
    }

    private static StagesReply resetTimer(String address, boolean enable) {
        ManagedChannel channel =
                Channels.open(new Address(address)).orElseThrow(Status.UNAVAILABLE::asRuntimeException);
        try {
            return StatusServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .measureStages(StagesRequest.newBuilder().setEnabled(enable).build());
        } finally {
            channel.shutdownNow();
        }
    }
}
