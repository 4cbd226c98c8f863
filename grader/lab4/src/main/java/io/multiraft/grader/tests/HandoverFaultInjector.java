// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import static io.multiraft.grader.tests.HandoverRun.NEW_GID;
import static io.multiraft.grader.tests.HandoverRun.PREVIOUS_GID;

import io.multiraft.grader.tests.HandoverFault.Party;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.RaftOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Applies a {@link HandoverFault} to a cluster, and knows which servers it has taken out of service. */
final class HandoverFaultInjector {
    /** With this clock rate, the longest election timeout of a server ends before the shortest one of the others. */
    private static final int FAST_CLOCK_PERMILLE = 4_000;

    private static final int NORMAL_CLOCK_PERMILLE = 1_000;
    private static final int SLOW_CLOCK_PERMILLE = 400;
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

    /** Long enough for the messages on their way to be lost. */
    private static final Duration DOWNTIME = Duration.ofMillis(10);

    private final ShardCluster cluster;
    private final HandoverFault fault;
    private final Consumer<Text> story;
    private final List<Address> failedServers = new ArrayList<>();
    private OptionalInt deposedLeader = OptionalInt.empty();
    private boolean hasOutage;

    HandoverFaultInjector(ShardCluster cluster, HandoverFault fault, Consumer<Text> story) {
        this.cluster = cluster;
        this.fault = fault;
        this.story = story;
    }

    /** Gives {@link HandoverFault#firstLeader} a head start. If another server wins, the faults still work. */
    void electFirstLeaders() {
        List<ServerGroup> groups =
                List.of(cluster.configServers(), cluster.group(PREVIOUS_GID), cluster.group(NEW_GID));
        for (ServerGroup group : groups) {
            int favourite = Math.min(fault.firstLeader(), group.size());
            group.crash(favourite); // a timer that is set already would keep its time
            group.setClockRate(favourite, FAST_CLOCK_PERMILLE);
            group.restart(favourite);
        }
        cluster.await(ELECTION_TIMEOUT, () -> groups.stream().allMatch(group -> group.leaderTerm() > 0));
        groups.forEach(group -> group.setClockRate(Math.min(fault.firstLeader(), group.size()), NORMAL_CLOCK_PERMILLE));
    }

    /** The servers that are down, or cut off from a majority of their group. */
    List<Address> failedServers() {
        return failedServers;
    }

    /** Whether {@code party} is down or without a leader. */
    boolean hasOutageOf(Party party) {
        return hasOutage && fault.party() == party;
    }

    private List<ServerGroup> targets() {
        return switch (fault.party()) {
            case PREVIOUS_OWNER -> List.of(cluster.group(PREVIOUS_GID));
            case NEW_OWNER -> List.of(cluster.group(NEW_GID));
            case BOTH_OWNERS -> List.of(cluster.group(PREVIOUS_GID), cluster.group(NEW_GID));
        };
    }

    private Text partyName() {
        return switch (fault.party()) {
            case PREVIOUS_OWNER -> Text.of("handover.servers-of-group", PREVIOUS_GID);
            case NEW_OWNER -> Text.of("handover.servers-of-group", NEW_GID);
            case BOTH_OWNERS -> Text.of("handover.servers-of-both-groups");
        };
    }

    /** A clause that says what {@link #inject} would do now. */
    Text describe() {
        ServerGroup first = targets().get(0);
        Text minority = Text.list(targets().stream()
                .flatMap(group -> IntStream.of(minorityOf(group)).mapToObj(group::address))
                .toList());
        return switch (fault.kind()) {
            case NEW_LEADER -> Text.of("handover.fault.new-leader", first.address(leaderOf(first)));
            case RESTART -> Text.of("handover.fault.restart", partyName());
            case LEADER_IN_MINORITY -> Text.of("handover.fault.leader-in-minority", minority);
            case FOLLOWERS_IN_MINORITY -> Text.of("handover.fault.followers-in-minority", minority);
            case DOWN -> Text.of("handover.fault.down", partyName());
            case NO_LEADER -> Text.of("handover.fault.no-leader", partyName());
            case LEAVE_AND_REJOIN -> Text.of("handover.fault.leave-and-rejoin", NEW_GID);
            case REJOIN_AND_LEAVE -> Text.of("handover.fault.rejoin-and-leave", PREVIOUS_GID, NEW_GID);
        };
    }

    void inject() {
        ServerGroup first = targets().get(0);
        switch (fault.kind()) {
            case NEW_LEADER -> {
                deposedLeader = OptionalInt.of(leaderOf(first));
                replaceLeader(first);
            }
            case RESTART -> {
                targets().forEach(ServerGroup::crashAll);
                cluster.run(DOWNTIME);
                targets().forEach(ServerGroup::restartAll);
            }
            case LEADER_IN_MINORITY, FOLLOWERS_IN_MINORITY -> targets().forEach(this::cutOffMinority);
            case DOWN -> beginOutage(first);
            case NO_LEADER -> {
                beginOutage(first);
                first.isolate(first.others());
                first.restartAll();
            }
            case LEAVE_AND_REJOIN -> {
                cluster.leave(NEW_GID);
                cluster.join(NEW_GID);
            }
            case REJOIN_AND_LEAVE -> {
                replaceGroup(NEW_GID, PREVIOUS_GID);
                replaceGroup(PREVIOUS_GID, NEW_GID);
            }
        }
    }

    private void replaceGroup(long leavingGid, long joiningGid) {
        cluster.joinWithoutRebalance(joiningGid);
        cluster.leave(leavingGid);
    }

    private static int leaderOf(ServerGroup group) {
        return group.group.leader().map(group.members::indexOf).orElse(0) + 1;
    }

    private void replaceLeader(ServerGroup group) {
        int leader = leaderOf(group);
        group.isolate(leader);
        cluster.await(ELECTION_TIMEOUT, () -> leaderOf(group) != leader);
        group.rejoin(leader);
    }

    private int[] minorityOf(ServerGroup group) {
        int leader = leaderOf(group);
        IntStream first =
                fault.kind() == HandoverFault.Kind.LEADER_IN_MINORITY ? IntStream.of(leader) : IntStream.empty();
        return IntStream.concat(first, IntStream.of(group.others(leader)))
                .limit(group.size() / 2)
                .toArray();
    }

    private void cutOffMinority(ServerGroup group) {
        int[] minority = minorityOf(group);
        for (int inside : minority) {
            failedServers.add(group.address(inside));
            for (int outside : group.others(minority)) {
                group.cutLink(inside, outside);
                group.cutLink(outside, inside);
            }
        }
    }

    private void beginOutage(ServerGroup group) {
        hasOutage = true;
        failedServers.addAll(group.members);
        group.crashAll();
    }

    /** Brings {@code party} back if it is down or without a leader. */
    void endOutageOf(Party party) {
        if (hasOutageOf(party)) {
            story.accept(Text.of("handover.outage-ends", partyName()));
            hasOutage = false;
            failedServers.clear();
            targets().get(0).heal();
        }
    }

    /** Gives a deposed leader a head start in another election, because it may remember its unfinished work. */
    void reelectDeposedLeader() {
        ServerGroup group = targets().get(0);
        if (deposedLeader.isPresent() && deposedLeader.getAsInt() != leaderOf(group)) {
            // the others are slowed down instead, because a fast follower would not wait for the next heartbeat
            int[] rivals = group.others(deposedLeader.getAsInt(), leaderOf(group));
            IntStream.of(rivals).forEach(rival -> group.setClockRate(rival, SLOW_CLOCK_PERMILLE));
            cluster.run(RaftOptions.DEFAULT.heartbeatInterval().multipliedBy(2));
            replaceLeader(group);
            IntStream.of(rivals).forEach(rival -> group.setClockRate(rival, NORMAL_CLOCK_PERMILLE));
            story.accept(Text.of("handover.another-election", group.address(leaderOf(group))));
        }
    }
}
