// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import com.google.common.collect.Streams;
import com.google.common.io.Files;
import io.multiraft.host.StageLatencies;
import io.multiraft.host.membership.Membership;
import io.multiraft.host.rpc.ServerRole;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.host.rpc.StatusServiceGrpc;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import java.io.File;
import java.nio.file.Path;

/** A server's node together with its {@code StatusService}. */
final class StatusReportingNode implements Node {

    /** Name of the task that returns an encoded {@link StatusReply}. */
    static final String STATUS = "server/status";

    private final Node node;
    private final ServerDefinition definition;
    private final Path dataDirectory;
    private final StageLatencies stageLatencies;
    private final Membership membership;

    StatusReportingNode(
            Node node,
            ServerDefinition definition,
            Path dataDirectory,
            StageLatencies stageLatencies,
            Membership membership) {
        this.node = node;
        this.membership = membership;
        this.definition = definition;
        this.dataDirectory = dataDirectory;
        this.stageLatencies = stageLatencies;
    }

    @Override
    public void start(NodeContext context, Services services) {
        node.start(context, services);
        services.handle(StatusServiceGrpc.getStatusMethod(), request -> status());
        services.handle(
                StatusServiceGrpc.getMeasureStagesMethod(), request -> stageLatencies.reset(request.getEnabled()));
        services.handleTask(STATUS, (none, reply) -> reply.send(status().toByteString()));
    }

    private StatusReply status() {
        RaftStatus raft = definition.status().get();
        Runtime runtime = Runtime.getRuntime();
        return membership
                .describe(StatusReply.newBuilder())
                .setKind(definition.identity().kind())
                .setId(definition.identity().id())
                .setRole(roleOf(raft.role()))
                .setTerm(raft.term())
                .setLeader(raft.leader().map(Address::text).orElse(""))
                .setCommitIndex(raft.commitIndex())
                .setLastApplied(raft.lastApplied())
                .setFirstIndex(raft.firstIndex())
                .setLastIndex(raft.lastIndex())
                .setDiskBytes(totalFileBytes(dataDirectory))
                .setMemoryBytes(runtime.totalMemory() - runtime.freeMemory())
                .setProcessId(ProcessHandle.current().pid())
                .build();
    }

    private static ServerRole roleOf(Role role) {
        return switch (role) {
            case FOLLOWER -> ServerRole.FOLLOWER;
            case CANDIDATE -> ServerRole.CANDIDATE;
            case LEADER -> ServerRole.LEADER;
        };
    }

    /** Total size of the files in a directory. Files that LevelDB removes in the meantime count as empty. */
    private static long totalFileBytes(Path directory) {
        return Streams.stream(Files.fileTraverser().breadthFirst(directory.toFile()))
                .mapToLong(File::length)
                .sum();
    }
}
