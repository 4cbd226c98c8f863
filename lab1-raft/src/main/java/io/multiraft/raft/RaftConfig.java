// SPDX-License-Identifier: Apache-2.0
package io.multiraft.raft;

import io.multiraft.node.Address;
import java.util.List;

/**
 * The configuration with which a server of a Raft group starts.
 *
 * @param members the addresses of all servers, including this one ({@link io.multiraft.node.NodeContext#self}). In
 *     optional step 1G, they are the voters until the log names others, and a server that joins is not among them
 * @param options timeouts and size limits
 */
public record RaftConfig(List<Address> members, RaftOptions options) {

    public RaftConfig {
        members = List.copyOf(members);
        if (members.stream().distinct().count() != members.size() || members.isEmpty()) {
            throw new IllegalArgumentException(
                    "a group must have at least one member, and no member may be listed twice: " + members);
        }
    }
}
