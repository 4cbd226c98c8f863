// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import com.google.common.collect.Streams;
import com.google.common.io.Files;
import io.multiraft.host.Host;
import io.multiraft.host.membership.Membership;
import io.multiraft.host.rpc.GroupServiceGrpc;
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
import java.time.Duration;

/**
 * A server's node together with its {@code StatusService} and its health. Its services are healthy while the server
 * is a member, has a leader, and has caught up.
 */
final class StatusReportingNode implements Node {

    /** Name of the task that returns an encoded {@link StatusReply}. */
    static final String STATUS = "server/status";

    private static final Duration HEALTH_INTERVAL = Duration.ofMillis(100);

    /** With pre-vote, a follower remembers a dead leader for as long as no other one can be elected. */
    private static final int MAX_SILENT_INTERVALS = 10;

    private static final int MAX_LAGGING_INTERVALS = 10;

    private final Node node;
    private final ServerDefinition definition;
    private final Path dataDirectory;
    private final Host host;
    private final Membership membership;
    private final CatchUp catchUp = new CatchUp();

    private long laggingIntervals;
    private long silentIntervals = MAX_SILENT_INTERVALS;

    StatusReportingNode(Node node, ServerDefinition definition, Path dataDirectory, Host host, Membership membership) {
        this.node = node;
        this.membership = membership;
        this.definition = definition;
        this.dataDirectory = dataDirectory;
        this.host = host;
    }

    void recordRequestOfLeader() {
        silentIntervals = 0;
    }

    @Override
    public void start(NodeContext context, Services services) {
        node.start(context, services);
        services.handle(StatusServiceGrpc.getStatusMethod(), request -> status());
        services.handle(
                StatusServiceGrpc.getMeasureStagesMethod(),
                request -> host.stageLatencies().reset(request.getEnabled()));
        services.handleTask(STATUS, (none, reply) -> reply.send(status().toByteString()));
        host.setServing(StatusServiceGrpc.SERVICE_NAME, true);
        host.setServing(GroupServiceGrpc.SERVICE_NAME, true);
        reportHealth(context);
    }

    private void reportHealth(NodeContext context) {
        RaftStatus status = definition.status().get();
        boolean hasCaughtUp = catchUp.observe(status.lastApplied(), status.commitIndex(), context.nowMicros());
        laggingIntervals = hasCaughtUp ? 0 : laggingIntervals + 1;
        boolean hasLeader = silentIntervals++ < MAX_SILENT_INTERVALS || status.role() == Role.LEADER;
        boolean isServing = hasLeader && laggingIntervals < MAX_LAGGING_INTERVALS && !membership.isRemoved();
        definition.services().forEach(service -> host.setServing(service.getName(), isServing));
        context.setTimer("host/health", HEALTH_INTERVAL, () -> reportHealth(context));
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
