// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.host.rpc.StatusReply;
import io.multiraft.node.Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Lets a running cluster record the removal of a server, also if the program that removed it does not know the folder. */
final class RemovalRecorder {
    private final LocalMembers file;

    /** For each server, the highest {@code members_index} at which it is known to have been a member. */
    private final Map<String, Long> lastSeen = new HashMap<>();

    RemovalRecorder(LocalMembers file) {
        this.file = file;
    }

    /** A server that is about to join is no member either, so only one that was seen as a member counts as removed. */
    void observe(Address server, StatusReply status) {
        status.getMembersList().forEach(member -> lastSeen.merge(member, status.getMembersIndex(), Math::max));
        if (status.getMembersIndex() == 0) {
            return; // the members have never changed
        }
        for (Address other : file.groupOf(server).map(file::servers).orElse(List.of())) {
            Long seenAtIndex = lastSeen.get(other.text());
            if (seenAtIndex != null && seenAtIndex < status.getMembersIndex()) {
                file.remove(other);
            }
        }
    }
}
