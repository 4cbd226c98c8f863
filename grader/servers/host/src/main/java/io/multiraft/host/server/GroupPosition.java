// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import io.multiraft.node.Address;
import java.util.List;
import java.util.stream.Stream;

/**
 * Where a server belongs in its group.
 *
 * @param id distinguishes the server from the other members in names, from 1
 * @param address the server's own address
 * @param members the servers with which the group began. For a server that joins later: any members of the running
 *     group, without its own address
 */
public record GroupPosition(int id, Address address, List<Address> members) {
    public GroupPosition {
        members = List.copyOf(members);
    }

    /** One of the first servers of a group; {@code id} is its position in {@code members}, from 1. */
    public static GroupPosition of(int id, List<Address> members) {
        return new GroupPosition(id, members.get(id - 1), members);
    }

    /** Whether the server joins a running group. */
    public boolean joins() {
        return !members.contains(address);
    }

    /** The {@link #members} and the server itself, as a replicated service expects them. */
    public List<Address> membersWithSelf() {
        return Stream.concat(members.stream(), Stream.of(address)).distinct().toList();
    }
}
