// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.diagnosis;

import io.multiraft.node.Address;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.TransferError;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The requests and replies of each handover, as the servers under test have sent and received them. */
final class Exchanges {
    /** The requests of one method for one handover. */
    static final class Exchange {
        final Set<Address> repliers = new HashSet<>();
        int requests;

        /** Null before the first reply. */
        TransferError lastReply;

        int successes;
        int needlessRefusals;

        void addReply(Address server, TransferError error) {
            repliers.add(server);
            lastReply = error;
            successes += error == TransferError.OK ? 1 : 0;
        }
    }

    private record Key(String rpc, Handover handover) {}

    private final Map<Key, Exchange> exchanges = new HashMap<>();

    Exchange of(String rpc, Handover handover) {
        return exchanges.computeIfAbsent(new Key(rpc, handover), key -> new Exchange());
    }
}
