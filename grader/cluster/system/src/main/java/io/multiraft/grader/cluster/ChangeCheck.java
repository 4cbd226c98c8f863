// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.config.Config;
import io.multiraft.grader.cluster.StatusQuery.ServerStatus;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardLayers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Asks the groups that a change of the configuration concerns. Silence is only a reason for a warning here;
 * {@link ReceiverCheck} refuses a change that would give buckets to a silent group.
 */
final class ChangeCheck {

    private ChangeCheck() {}

    /** Why {@code servers} cannot be the group {@code gid}, if those that reply show it. */
    static Optional<String> findWrongAddress(long gid, List<Address> servers, CurrentMembers members, GrpcCalls calls) {
        List<ServerStatus> statuses = StatusQuery.query(servers, calls).servers();
        List<ServerStatus> withoutFormerMembers = statuses.stream()
                .filter(each -> each.reachable()
                        || members.changedGroupOf(new Address(each.address())).isEmpty())
                .toList();
        return findOtherServer(gid, statuses)
                .or(() -> servers.stream()
                        .flatMap(server -> members.findOtherGroupOf(server, ShardLayers.KIND + " " + gid).stream())
                        .findFirst()
                        .map(Text::shown))
                .or(() -> findNonMember(gid, withoutFormerMembers));
    }

    /** Describes a server that replies, but does not belong to the group {@code gid}. */
    static Optional<String> findOtherServer(long gid, List<ServerStatus> servers) {
        return servers.stream()
                .filter(each -> each.reachable() && !isMember(gid, each))
                .findFirst()
                .map(other -> Text.format("cluster.server-of-other-group", other.address(), other.server(), gid));
    }

    /** Whether {@code server} has replied as a member of the group {@code gid}. */
    static boolean isMember(long gid, ServerStatus server) {
        return server.reachable() && server.server().startsWith(ShardLayers.KIND + " " + gid + "-");
    }

    private static Optional<String> findNonMember(long gid, List<ServerStatus> servers) {
        return servers.stream()
                .filter(each -> each.reachable() && each.members().contains(each.address()))
                .findFirst()
                .flatMap(member -> servers.stream()
                        .filter(each -> !each.reachable() && !member.members().contains(each.address()))
                        .findFirst()
                        .map(silent -> Text.format(
                                "cluster.not-a-member", silent.address(), gid, Addresses.format(member.members()))));
    }

    /** A line for each group that has joined, or must transfer buckets, but does not answer or has no successor. */
    static List<String> warnings(Config before, Config after, GrpcCalls calls) {
        List<String> warnings = new ArrayList<>();
        concernedGroups(before, after).forEach((gid, servers) -> {
            List<String> silent = StatusQuery.query(servers, calls).servers().stream()
                    .filter(each -> !each.reachable())
                    .map(ServerStatus::address)
                    .toList();
            boolean lacksMajority = 2 * silent.size() >= servers.size();
            if (!silent.isEmpty() && (lacksMajority || !before.groups().containsKey(gid))) {
                warnings.add(Text.sentences(
                                Text.of("cluster.silent-servers", Addresses.format(silent), gid),
                                lacksMajority ? Text.of("cluster.buckets-wait") : Text.EMPTY,
                                Text.of("cluster.if-address-is-wrong"))
                        .shown());
            }
        });
        warnings.addAll(ofLastGroups(before, after));
        return warnings;
    }

    static List<String> ofLastGroups(Config before, Config after) {
        return after.groups().isEmpty()
                ? concernedGroups(before, after).keySet().stream()
                        .map(gid -> Text.format("cluster.last-group-has-left", gid))
                        .toList()
                : List.of();
    }

    private static SortedMap<Long, List<Address>> concernedGroups(Config before, Config after) {
        SortedMap<Long, List<Address>> groups = new TreeMap<>(before.groups());
        groups.putAll(after.groups());
        Set<Long> transferring = BlockedBuckets.movedBuckets(before, after).keySet();
        groups.keySet().removeIf(gid -> before.groups().containsKey(gid) && !transferring.contains(gid));
        return groups;
    }
}
