// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import io.multiraft.host.rpc.DescribeRequest;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.transport.RequiredCluster;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What a connection learns about its cluster from replies. Runs on the event loop; any thread may read the results. */
final class ClusterWatch implements Node {
    static final Duration INTERVAL = Duration.ofMillis(100);

    private final Optional<ServerProbe.Group> group;
    private final Optional<SharedConfig> config;

    /** The servers with an open stream, which they have accepted. */
    private final Set<Address> ownServers = new HashSet<>();

    /** The servers that have refused the last stream, because they belong to another cluster. */
    private final Set<Address> foreignServers = new HashSet<>();

    private final AvailabilityTracker tracker = new AvailabilityTracker();
    private NodeContext context;
    private volatile Availability availability = Availability.UNKNOWN;
    private volatile Optional<String> problem = Optional.empty();

    /** {@code group} is empty if the program creates the clients, so that the library does not know their cluster. */
    ClusterWatch(Optional<ServerProbe.Group> group, Optional<SharedConfig> config) {
        this.group = group;
        this.config = config;
    }

    Availability availability() {
        return availability;
    }

    /** Why no server will execute a command; empty if there is no such reason. */
    Optional<String> problem() {
        return problem;
    }

    /** Whether a server must describe itself before it gets commands. */
    boolean checksServers() {
        return group.isPresent();
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        config.ifPresent(shared -> shared.start(context, services));
        // the host follows the members of a group from the first call on
        group.ifPresent(known -> known.members().forEach(this::askForDescription));
        publish();
    }

    private void askForDescription(Address server) {
        DescribeRequest request = DescribeRequest.getDefaultInstance();
        context.call(server, GroupServiceGrpc.getDescribeMethod(), request, CallOptions.DEFAULT, view -> {});
    }

    private void publish() {
        tracker.expire(context.nowMicros());
        config.flatMap(SharedConfig::latest)
                .ifPresent(latest -> availability = tracker.evaluate(latest.buckets(), context.nowMicros()));
        problem = findProblem();
        // commands may never go to these servers again, so nothing else would notice that the other cluster has stopped
        List.copyOf(foreignServers).forEach(this::askForDescription);
        context.setTimer("publish", INTERVAL, this::publish);
    }

    private Optional<String> findProblem() {
        if (!checksServers() || foreignServers.isEmpty() || !ownServers.isEmpty()) {
            return Optional.empty();
        }
        Address server = foreignServers.iterator().next();
        return Optional.of("another cluster answers at " + server + ", and no server of this connection's cluster"
                + " does: start it with its own data, or connect again to use the other one");
    }

    void noteDescription(Address server) {
        ownServers.add(server);
        foreignServers.remove(server);
    }

    void noteFailure(Address server, Throwable cause) {
        if (RequiredCluster.refusingDirectory(cause).isPresent()) {
            foreignServers.add(server);
        } else {
            foreignServers.remove(server);
        }
    }

    void forget(Address server) {
        ownServers.remove(server);
    }

    void noteAttempt(SessionCommand command) {
        tracker.noteAttempt(command, context.nowMicros());
    }

    void noteReply(SessionCommand command, ErrorCode error) {
        tracker.noteReply(command, error, context.nowMicros());
    }
}
