// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.node.Address;
import io.multiraft.shard.rpc.Chunk;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The leader's progress in sending one snapshot. */
final class SendTask {
    final SnapKey key;
    Chunk chunk;
    Address server;
    int attempt;
    boolean inFlight;
    long sentAtMicros;
    boolean destroying;
    private final Set<Address> tried = new HashSet<>();

    SendTask(SnapKey key, Address server) {
        this.key = key;
        this.server = server;
    }

    void onAccepted(Address receiver) {
        inFlight = false;
        server = receiver;
        tried.clear();
    }

    /** Chooses a server that has not had its turn in this round, and prefers the one that the hint names. */
    void onFailure(List<Address> servers, String hint) {
        inFlight = false;
        tried.add(server);
        if (tried.containsAll(servers)) {
            tried.clear();
        }
        List<Address> candidates = new ArrayList<>(servers);
        Collections.rotate(candidates, -servers.indexOf(server));
        candidates.removeIf(candidate -> candidate.equals(server) || tried.contains(candidate));
        if (!candidates.isEmpty()) {
            server = candidates.stream()
                    .filter(candidate -> candidate.text().equals(hint))
                    .findFirst()
                    .orElse(candidates.get(0));
        }
    }
}
