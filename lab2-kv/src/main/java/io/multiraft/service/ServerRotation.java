// SPDX-License-Identifier: Apache-2.0
package io.multiraft.service;

import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses the server that a client tries after a failed attempt: the one whose last turn was longest ago.
 *
 * <p>It is not enough to take the next server in the list. If that server is cut off together with a deposed leader,
 * its leader hint sends the client back, and the client never asks the majority.
 */
public final class ServerRotation {
    private static final long NEVER = 0;

    private final Map<Address, Long> lastTurns = new HashMap<>();
    private long turns;

    /**
     * Returns the server for the next attempt. Both {@code failed} and that server have had their turn afterwards.
     * Servers that have never had one are taken in the order of the list, beginning after {@code failed}.
     *
     * @param servers all servers of the group, at least one. One rotation can serve several groups
     */
    public Address next(List<Address> servers, Address failed) {
        lastTurns.put(failed, ++turns);
        List<Address> candidates = new ArrayList<>(servers);
        Collections.rotate(candidates, -(servers.indexOf(failed) + 1));
        candidates.sort(Comparator.comparingLong(server -> lastTurns.getOrDefault(server, NEVER)));
        Address next = candidates.get(0);
        lastTurns.put(next, ++turns);
        return next;
    }
}
