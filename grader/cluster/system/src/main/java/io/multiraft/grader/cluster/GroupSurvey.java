// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.collect.Maps;
import io.multiraft.host.membership.KnownGroups;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import io.multiraft.shard.ShardLayers;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What the servers of one group have said about it at about the same time.
 *
 * @param views the replies of the admitted servers, by address
 */
record GroupSurvey(Map<Address, GroupView> views) {
    /** The group with the latest committed members that any server knows; empty if none has replied. */
    Optional<KnownGroup> group() {
        return views.values().stream()
                .map(GroupView::getGroup)
                .max(Comparator.comparingLong(group -> group.getMembers().getIndex()));
    }

    /** The server that says it leads; that with the highest term if there are several. */
    Optional<Address> leader() {
        return views.keySet().stream()
                .filter(server -> isLeader(server, views.get(server)))
                .max(Comparator.comparingLong(server -> views.get(server).getTerm()));
    }

    static boolean isLeader(Address server, GroupView view) {
        return view.getLeader().equals(server.text());
    }

    /** The one among {@code candidates} that has applied the most entries; among equals, that with the longest log. */
    Optional<Address> mostUpToDate(List<Address> candidates) {
        return candidates.stream()
                .filter(views::containsKey)
                .max(Comparator.comparing(
                        views::get,
                        Comparator.comparingLong(GroupView::getLastApplied)
                                .thenComparingLong(GroupView::getLastIndex)));
    }

    /** Whether the surveyed servers have the directories of {@code known}. */
    boolean isOf(KnownGroup known) {
        return group().filter(found -> KnownGroups.isSameGroup(known, found)).isPresent();
    }

    /** Whether {@code servers} include a majority of the group's voters. */
    boolean isMajority(Set<Address> servers) {
        return group().filter(found -> Members.of(found.getMembers()).isMajority(servers))
                .isPresent();
    }

    /** What the surveyed config servers have stored about the group {@code gid}. */
    Optional<KnownGroup> shardGroup(long gid) {
        return Optional.ofNullable(otherGroups().get(nameOf(gid)));
    }

    /** The surveyed config servers to which the group {@code gid} last came with other directories than its own. */
    Set<Address> refusing(long gid) {
        return Maps.filterValues(views, view -> view.getRefusedGroupsList().contains(nameOf(gid)))
                .keySet();
    }

    static String nameOf(long gid) {
        return ShardLayers.KIND + " " + gid;
    }

    /** The {@link #otherGroups} and the surveyed one. */
    Map<String, KnownGroup> allGroups() {
        Map<String, KnownGroup> groups = otherGroups();
        views.values().forEach(view -> groups.merge(view.getName(), view.getGroup(), KnownGroups::newer));
        return groups;
    }

    /** The other groups, by name, as far as any server knows. */
    Map<String, KnownGroup> otherGroups() {
        Map<String, KnownGroup> groups = new TreeMap<>();
        views.values()
                .forEach(view -> view.getOtherGroupsMap()
                        .forEach((name, group) -> groups.merge(name, group, KnownGroups::newer)));
        return groups;
    }
}
