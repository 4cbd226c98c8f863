// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.collect.Maps;
import io.multiraft.config.Config;
import io.multiraft.grader.text.Text;
import io.multiraft.host.membership.KnownGroups;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds the servers of groups whose members may have changed. A configuration always lists the addresses with which a
 * group has joined; the config servers know the later ones apart from it.
 */
public record CurrentMembers(Map<String, KnownGroup> changedGroups) {

    /** Asks {@code configServers} which groups have changed. */
    public static CurrentMembers knownTo(List<Address> configServers, UnaryCalls calls) {
        return knownTo(new GroupClient(configServers, calls).survey());
    }

    static CurrentMembers knownTo(GroupSurvey configServers) {
        return new CurrentMembers(Maps.filterValues(configServers.allGroups(), KnownGroups::hasChanged));
    }

    /** The members of the group of {@code named} if one of these replies that they have changed; otherwise {@code named}. */
    public static List<Address> of(List<Address> named, UnaryCalls calls) {
        return new GroupClient(named, calls)
                .survey()
                .group()
                .filter(KnownGroups::hasChanged)
                .map(CurrentMembers::addressesOf)
                .orElse(named);
    }

    /** Whether one of {@code named} replies that {@code server} is or was a member of its group. */
    public static boolean hasEverHad(List<Address> named, Address server, UnaryCalls calls) {
        return named.contains(server)
                || new GroupClient(named, calls)
                        .survey()
                        .group()
                        .filter(group -> group.getAddressesList().contains(server.text()))
                        .isPresent();
    }

    /** The members of the group {@code gid}, which has joined with the addresses {@code joined}. */
    public List<Address> of(long gid, List<Address> joined) {
        KnownGroup changed = changedGroups.get(GroupSurvey.nameOf(gid));
        return changed == null ? joined : addressesOf(changed);
    }

    /** {@code config} with the members that its groups have now. */
    public Config in(Config config) {
        SortedMap<Long, List<Address>> groups = new TreeMap<>(config.groups());
        groups.replaceAll(this::of);
        return new Config(config.version(), config.buckets(), groups);
    }

    /** The name of the changed group that has or had {@code server} as a member. */
    Optional<String> changedGroupOf(Address server) {
        return changedGroups.keySet().stream()
                .filter(name -> changedGroups.get(name).getAddressesList().contains(server.text()))
                .findFirst();
    }

    /** Why the group {@code name} cannot have {@code server}: clients take this address for that of another group. */
    public Optional<Text> findOtherGroupOf(Address server, String name) {
        return changedGroupOf(server)
                .filter(other -> !other.equals(name))
                .map(other -> Text.of("group.address-of-other-group", server, other));
    }

    private static List<Address> addressesOf(KnownGroup group) {
        return Members.of(group.getMembers()).all();
    }
}
