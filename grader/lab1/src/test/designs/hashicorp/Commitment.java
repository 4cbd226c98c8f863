// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** Finds the highest index that a majority has stored during one leadership. */
final class Commitment {
    private final Map<Address, Long> matchIndexes = new TreeMap<>();
    private final long startIndex;
    private final LongConsumer onCommit;

    /** The start index is that of the leader's first entry; nothing is committed until a majority has it. */
    Commitment(List<Address> voters, long startIndex, LongConsumer onCommit) {
        voters.forEach(voter -> matchIndexes.put(voter, 0L));
        this.startIndex = startIndex;
        this.onCommit = onCommit;
    }

    long matchIndex(Address server) {
        return matchIndexes.get(server);
    }

    void match(Address server, long index) {
        if (index <= matchIndex(server)) {
            return;
        }
        matchIndexes.put(server, index);
        List<Long> ascending = matchIndexes.values().stream().sorted().toList();
        long quorumIndex = ascending.get((ascending.size() - 1) / 2);
        if (quorumIndex >= startIndex) {
            onCommit.accept(quorumIndex);
        }
    }
}
