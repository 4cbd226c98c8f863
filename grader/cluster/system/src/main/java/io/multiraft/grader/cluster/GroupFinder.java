// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigLayers;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardLayers;
import java.util.List;
import java.util.Optional;

/**
 * Finds the servers of the group that a user means.
 *
 * @param local present if the cluster is one of {@code ./lab cluster up}, which also knows groups that have left
 */
public record GroupFinder(Destination destination, Optional<LocalMembers> local, GrpcCalls calls) {
    /**
     * Some servers of the group.
     *
     * @param choice {@code config} or a gid
     * @param member a present or former member; identifies the group if there is no {@code choice}
     * @throws IllegalArgumentException if the arguments do not identify a group
     */
    public List<Address> find(Optional<String> choice, Optional<Address> member) {
        if (!destination.isSharded()) {
            if (choice.isPresent()) {
                throw new IllegalArgumentException(Text.format("group.single-group"));
            }
            return destination.servers();
        }
        List<Address> configServers = destination.servers();
        if (choice.isEmpty()) {
            return findByMember(
                    configServers,
                    member.orElseThrow(() -> new IllegalArgumentException(Text.format("group.no-choice"))));
        } else if (choice.get().equals(ConfigLayers.KIND)) {
            return configServers;
        } else if (!choice.get().matches("\\d{1,18}")) {
            throw new IllegalArgumentException(Text.format("group.invalid-choice", choice.get()));
        }
        long gid = Long.parseLong(choice.get());
        return local.map(members -> members.servers(ShardLayers.KIND + " " + gid))
                .filter(servers -> !servers.isEmpty())
                .or(() ->
                        Optional.ofNullable(latestConfig(configServers).groups().get(gid)))
                .orElseThrow(() -> new IllegalArgumentException(Text.format("group.unknown-group", gid)));
    }

    private List<Address> findByMember(List<Address> configServers, Address member) {
        Optional<List<Address>> localGroup =
                local.flatMap(members -> members.groupOf(member).map(members::servers));
        if (localGroup.isPresent()) {
            return localGroup.get();
        } else if (CurrentMembers.hasEverHad(configServers, member, calls)) {
            return configServers;
        }
        return latestConfig(configServers).groups().values().stream()
                .filter(servers -> CurrentMembers.hasEverHad(servers, member, calls))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(Text.format("group.unknown-server", member)));
    }

    private Config latestConfig(List<Address> configServers) {
        return calls.poll(
                        new ShardedStatusQuery(configServers, calls)::latestWithCurrentMembers,
                        found -> found.isPresent() || !calls.isUndecided())
                .orElseThrow(() -> new CannotRunException(Text.format("group.no-configuration")));
    }

    /** Throws a {@link GroupChangeException} if clients would take {@code server} for a member of another group. */
    public void requireUnused(Address server, String group) {
        Optional<Text> conflict = local.flatMap(members -> members.groupOf(server))
                .filter(other -> !other.equals(group))
                .map(other -> Text.of("group.address-of-other-group", server, other))
                .or(() -> destination.isSharded()
                        ? CurrentMembers.knownTo(destination.servers(), calls).findOtherGroupOf(server, group)
                        : Optional.empty());
        if (conflict.isPresent()) {
            throw GroupChangeException.refused(conflict.get());
        }
    }
}
