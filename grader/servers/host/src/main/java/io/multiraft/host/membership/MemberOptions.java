// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.multiraft.host.rpc.Code;
import io.multiraft.node.Address;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a server was told about itself when it was started.
 *
 * @param kind kv, config or shard
 * @param peers the other members of its group
 * @param configLink present if the server belongs to a group that owns buckets
 * @param firstStart whether the user has stated that the server has never been a member of its group
 * @param joins whether the server was started to join a running group; {@code peers} are then only asked first
 * @param code what it runs in each layer that stores data
 * @param formerGroups the groups that have left, if this is a config server
 */
public record MemberOptions(
        String kind,
        Address address,
        Set<Address> peers,
        Optional<ConfigLink> configLink,
        boolean firstStart,
        boolean joins,
        Map<String, Code> code,
        FormerGroups formerGroups) {
    /** The name of the server's group, which is unique within a cluster. */
    String group() {
        return kind + configLink.map(link -> " " + link.gid()).orElse("");
    }
}
