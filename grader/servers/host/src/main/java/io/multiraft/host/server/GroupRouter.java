// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import com.google.common.collect.Maps;
import io.grpc.MethodDescriptor;
import io.multiraft.host.membership.KnownGroups;
import io.multiraft.host.rpc.DescribeRequest;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.Members;
import io.multiraft.raft.rpc.MemberList;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lets a node find a group whose members have changed. The node keeps the addresses that it was given, for example by
 * an old configuration. If it calls any present or former member of such a group, the call goes to the group's leader.
 * Calls of Raft, and calls to groups whose members have never changed, go where the node sends them.
 *
 * <p>To learn members and leaders, the router regularly asks the groups that the node calls. The config servers also
 * reply with the members of all other groups, so a group is found even if none of its first servers is left.
 *
 * <p>A restore from a backup takes a group back to an earlier term, and perhaps to earlier members. So if the known
 * leader stays silent, the router also asks the former members, and believes any server that says that it leads.
 */
final class GroupRouter extends ForwardingNodeContext {
    private static final String TIMER = "host/router";

    /** How often a group whose members have changed is asked while it is in use, so that a new leader is found soon. */
    private static final Duration CHANGED_INTERVAL = Duration.ofMillis(100);

    private static final Duration UNCHANGED_INTERVAL = Duration.ofSeconds(1);

    /** A group is in use for this long after a call. Afterwards, it is asked at this interval, or not at all. */
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(5);

    /** After this time without a reply of the known leader, the group may have been restored from a backup. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(2);

    private static final CallOptions CALL_OPTIONS = CallOptions.DEFAULT.withDeadline(Duration.ofSeconds(2));

    private final List<Address> configServers;
    private final Consumer<KnownGroup> onChange;

    /** The group of each address that the node has called, or that is known to be or to have been a member. */
    private final Map<Address, Group> groups = new HashMap<>();

    /** The groups that the timer may have to ask. The timer is set if and only if there are any. */
    private final Set<Group> watched = new LinkedHashSet<>();

    /** What is known about one group. Until a server has replied, that is a single address. */
    private static final class Group {
        private KnownGroup known;
        private long term;
        private Optional<Address> leader = Optional.empty();
        /** Whether the group must be asked while it is not in use, because no other group knows its members. */
        private boolean isAlwaysWatched;

        /** Whether the group is known to be part of the node's cluster, and has not merely replied at some address. */
        private boolean isOfOwnCluster;

        /** Whether the group has gone back to earlier members. The node may know only later ones. */
        private boolean isRestored;

        /** When the group was first asked after the last reply of its leader; {@code Long.MAX_VALUE} if it was not. */
        private long silentSinceMicros = Long.MAX_VALUE;

        private long inUseUntilMicros;
        private long askedAtMicros = Long.MIN_VALUE / 2;

        Group(KnownGroup known) {
            this.known = known;
        }

        static Group at(Address address) {
            MemberList.Builder members = MemberList.newBuilder().addVoters(address.text());
            return new Group(KnownGroup.newBuilder().setMembers(members).build());
        }

        List<Address> voters() {
            return Members.of(known.getMembers()).voters();
        }

        boolean hasChanged() {
            return isRestored || KnownGroups.hasChanged(known);
        }

        Address receiverInsteadOf(Address peer) {
            if (!hasChanged()) {
                return peer;
            }
            List<Address> voters = voters();
            return leader.filter(voters::contains).orElse(voters.contains(peer) ? peer : voters.get(0));
        }

        /** Whether the router knows the servers of this group, and not only the addresses that a configuration lists. */
        boolean isIdentified() {
            return known.getDirectoriesCount() > 0;
        }
    }

    /**
     * Orders the groups that know {@code address} by their right to it, the strongest last. Another cluster may have taken
     * over the address of a former member. Among equals, a present member wins over a former one.
     */
    private static Comparator<Group> byRightTo(Address address) {
        return Comparator.comparing(Group::isIdentified)
                .thenComparing(group -> group.isIdentified() && group.isOfOwnCluster)
                .thenComparing(group -> group.isIdentified() && group.hasChanged())
                .thenComparing(group -> group.isIdentified() && group.voters().contains(address));
    }

    /**
     * Creates a router.
     *
     * @param configServers are asked even if the node does not call them, as a group that waits for a bucket need not
     * @param onChange is called whenever the router learns later members of a group
     */
    GroupRouter(NodeContext context, List<Address> configServers, Consumer<KnownGroup> onChange) {
        super(context);
        this.configServers = configServers;
        this.onChange = onChange;
    }

    @Override
    public <Q, R> void call(
            Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
        Address receiver = peer;
        if (!RaftServiceGrpc.SERVICE_NAME.equals(rpc.getServiceName())) {
            configServers.forEach(this::use);
            receiver = use(peer).receiverInsteadOf(peer);
        }
        super.call(receiver, rpc, request, options, onReply);
    }

    private Group use(Address address) {
        Group group = groups.computeIfAbsent(address, Group::at);
        group.inUseUntilMicros = nowMicros() + micros(IDLE_INTERVAL);
        watch(group);
        askIfDue(group);
        return group;
    }

    private void watch(Group group) {
        if (watched.add(group) && watched.size() == 1) {
            setTimer(TIMER, CHANGED_INTERVAL, this::askWatchedGroups);
        }
    }

    private void askWatchedGroups() {
        watched.removeIf(group -> !groups.containsValue(group) || !(group.isAlwaysWatched || isInUse(group)));
        watched.forEach(this::askIfDue);
        if (!watched.isEmpty()) {
            setTimer(TIMER, CHANGED_INTERVAL, this::askWatchedGroups);
        }
    }

    private boolean isInUse(Group group) {
        return nowMicros() < group.inUseUntilMicros;
    }

    private void askIfDue(Group group) {
        Duration whileInUse = group.hasChanged() ? CHANGED_INTERVAL : UNCHANGED_INTERVAL;
        if (nowMicros() - group.askedAtMicros >= micros(isInUse(group) ? whileInUse : IDLE_INTERVAL)) {
            group.askedAtMicros = nowMicros();
            group.silentSinceMicros = Math.min(group.silentSinceMicros, nowMicros());
            for (Address voter : serversToAsk(group)) {
                super.call(
                        voter,
                        GroupServiceGrpc.getDescribeMethod(),
                        DescribeRequest.getDefaultInstance(),
                        CALL_OPTIONS,
                        view -> handleView(voter, view));
            }
        }
    }

    private boolean isSilent(Group group) {
        return nowMicros() - group.silentSinceMicros >= micros(MAX_SILENCE);
    }

    /** What seems a restore may be a deposed leader that is cut off, so the later members are still asked afterwards. */
    private Set<Address> serversToAsk(Group group) {
        Set<Address> servers = new LinkedHashSet<>(group.voters());
        if (group.isRestored || (group.hasChanged() && isSilent(group))) {
            servers.addAll(Maps.filterValues(groups, group::equals).keySet());
        }
        return servers;
    }

    /** After a silence, any leader is believed. Otherwise, only one that is not outdated counts as a sign of life. */
    private void handleLeaderView(Group group, GroupView view) {
        boolean hasKnownMembers = view.getGroup().getMembers().equals(group.known.getMembers());
        if (isSilent(group)) {
            group.isRestored |= !hasKnownMembers;
            group.known = view.getGroup();
            group.term = view.getTerm();
            group.silentSinceMicros = Long.MAX_VALUE;
        } else if (hasKnownMembers && view.getTerm() >= group.term) {
            group.silentSinceMicros = Long.MAX_VALUE;
        }
    }

    private void handleView(Address asked, GroupView view) {
        if (!view.hasGroup()) {
            return;
        }
        view.getOtherGroupsMap().values().forEach(this::learn);
        Group group = merge(view.getGroup(), false);
        assign(asked, group); // the node may know the server by another name
        if (view.getLeader().equals(view.getAddress())) {
            handleLeaderView(group, view);
        }
        if (view.getTerm() >= group.term && !view.getLeader().isEmpty()) {
            group.term = view.getTerm();
            group.leader = Optional.of(new Address(view.getLeader()));
        }
        group.isAlwaysWatched = !view.getOwnsBuckets();
        watch(group);
    }

    /** Takes note of {@code known}, unless later members of this group are known. */
    void learn(KnownGroup known) {
        if (KnownGroups.hasChanged(known)) {
            merge(known, true);
        }
    }

    private Group merge(KnownGroup known, boolean isOfOwnCluster) {
        Optional<Group> existing = groups.values().stream()
                .filter(group -> KnownGroups.isSameGroup(group.known, known))
                .findFirst();
        Group group = existing.orElseGet(() -> new Group(known));
        group.isOfOwnCluster |= isOfOwnCluster;
        if (existing.isEmpty()
                || known.getMembers().getIndex() > group.known.getMembers().getIndex()) {
            group.known = known;
            onChange.accept(known);
        }
        known.getAddressesList().forEach(address -> assign(new Address(address), group));
        return group;
    }

    private void assign(Address address, Group group) {
        Group previous = groups.getOrDefault(address, group);
        if (group.equals(previous)
                || KnownGroups.isLost(previous.known, group.known.getGeneration())
                || byRightTo(address).compare(group, previous) >= 0) {
            groups.put(address, group);
            group.inUseUntilMicros = Math.max(group.inUseUntilMicros, previous.inUseUntilMicros);
            if (isInUse(group)) {
                watch(group);
            }
        }
    }

    private static long micros(Duration duration) {
        return duration.toNanos() / 1_000;
    }
}
