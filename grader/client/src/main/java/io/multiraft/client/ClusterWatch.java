// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import io.multiraft.host.rpc.DescribeRequest;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What a connection learns about its cluster from replies. Runs on the event loop; any thread may read the results. */
final class ClusterWatch implements Node {
    static final Duration INTERVAL = Duration.ofMillis(100);

    private final Optional<ServerProbe.Group> group;
    private final Optional<SharedConfig> config;

    /** The ids of the cluster and of the directories of {@link #group}, which survive replacements and restores. */
    private final Set<String> ids = new HashSet<>();

    private final Map<Address, Boolean> isOwnByServer = new HashMap<>();
    private final AvailabilityTracker tracker = new AvailabilityTracker();
    private NodeContext context;
    private volatile Availability availability = Availability.UNKNOWN;
    private volatile Optional<String> problem = Optional.empty();

    /** {@code group} is empty if the program creates the clients, so that the library does not know their cluster. */
    ClusterWatch(Optional<ServerProbe.Group> group, Optional<SharedConfig> config) {
        this.group = group;
        this.config = config;
        group.map(ServerProbe.Group::view).ifPresent(this::recognize);
    }

    Availability availability() {
        return availability;
    }

    /** Why no command can be sent safely; empty if there is no such reason. */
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
        for (Address member : group.map(ServerProbe.Group::members).orElse(List.of())) {
            context.call(
                    member,
                    GroupServiceGrpc.getDescribeMethod(),
                    DescribeRequest.getDefaultInstance(),
                    CallOptions.DEFAULT,
                    view -> {});
        }
        publish();
    }

    private void publish() {
        tracker.expire(context.nowMicros());
        config.flatMap(SharedConfig::latest)
                .ifPresent(latest -> availability = tracker.evaluate(latest.buckets(), context.nowMicros()));
        problem = findProblem();
        context.setTimer("publish", INTERVAL, this::publish);
    }

    private Optional<String> findProblem() {
        if (isOwnByServer.isEmpty() || isOwnByServer.containsValue(true)) {
            return Optional.empty();
        }
        Address server = isOwnByServer.keySet().iterator().next();
        return Optional.of("another cluster answers at " + server + ", and no server of this connection's cluster"
                + " does: start it with its own data, or connect again to use the other one");
    }

    /** Takes note of how {@code server} describes itself, and returns whether it may get commands. */
    boolean admit(Address server, GroupView view) {
        if (checksServers() && view.hasGroup()) {
            isOwnByServer.put(server, recognize(view));
        }
        return isOwnByServer.getOrDefault(server, !checksServers());
    }

    /**
     * Returns whether a server belongs to this connection's cluster, and if so, remembers its ids. A shard server belongs
     * to the cluster of its config servers.
     */
    private boolean recognize(GroupView view) {
        String kind = group.orElseThrow().kind();
        KnownGroup known = view.getName().equals(kind)
                ? view.getGroup()
                : view.getOtherGroupsOrDefault(kind, KnownGroup.getDefaultInstance());
        if (known.getCluster().isEmpty()) {
            return config.isPresent() && view.getOwnsBuckets();
        }
        boolean isOwn = ids.isEmpty()
                || ids.contains(known.getCluster())
                || !Collections.disjoint(ids, known.getDirectoriesList());
        if (isOwn) {
            ids.add(known.getCluster());
            ids.addAll(known.getDirectoriesList());
        }
        return isOwn;
    }

    void forget(Address server) {
        isOwnByServer.remove(server);
    }

    void noteAttempt(SessionCommand command) {
        tracker.noteAttempt(command, context.nowMicros());
    }

    void noteReply(SessionCommand command, ErrorCode error) {
        tracker.noteReply(command, error, context.nowMicros());
    }
}
