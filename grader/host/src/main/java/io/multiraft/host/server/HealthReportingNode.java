// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import io.multiraft.host.Host;
import io.multiraft.host.membership.Membership;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.StatusServiceGrpc;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import java.time.Duration;

/** A server's node, whose services are healthy while the server is a member, has a leader, and has caught up. */
final class HealthReportingNode implements Node {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** With pre-vote, a follower remembers a dead leader for as long as no other one can be elected. */
    private static final int MAX_SILENT_INTERVALS = 10;

    private static final int MAX_LAGGING_INTERVALS = 10;

    private final Node node;
    private final ServerDefinition definition;
    private final Membership membership;
    private final Host host;
    private final CatchUp catchUp = new CatchUp();
    private long laggingIntervals;
    private long silentIntervals = MAX_SILENT_INTERVALS;

    HealthReportingNode(Node node, ServerDefinition definition, Membership membership, Host host) {
        this.node = node;
        this.definition = definition;
        this.membership = membership;
        this.host = host;
    }

    void recordRequestOfLeader() {
        silentIntervals = 0;
    }

    @Override
    public void start(NodeContext context, Services services) {
        node.start(context, services);
        host.setServing(StatusServiceGrpc.SERVICE_NAME, true);
        host.setServing(GroupServiceGrpc.SERVICE_NAME, true);
        report(context);
    }

    private void report(NodeContext context) {
        RaftStatus status = definition.status().get();
        boolean hasCaughtUp = catchUp.observe(status.lastApplied(), status.commitIndex(), context.nowMicros());
        laggingIntervals = hasCaughtUp ? 0 : laggingIntervals + 1;
        boolean hasLeader = silentIntervals++ < MAX_SILENT_INTERVALS || status.role() == Role.LEADER;
        boolean isServing = hasLeader && laggingIntervals < MAX_LAGGING_INTERVALS && !membership.isRemoved();
        definition.services().forEach(service -> host.setServing(service.getName(), isServing));
        context.setTimer("host/health", INTERVAL, () -> report(context));
    }
}
