// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The state that exists only while a server leads. */
final class Leader {
    final Map<Address, ProgressEntry> progress = new TreeMap<>();
    final long blankIndex;
    long heartbeatAt;

    Leader(List<Address> followers, long blankIndex) {
        this.blankIndex = blankIndex;
        followers.forEach(follower -> progress.put(follower, new ProgressEntry(blankIndex)));
    }

    long quorumAccepted(long ownLastIndex, int quorum) {
        List<Long> indices = new ArrayList<>(List.of(ownLastIndex));
        progress.values().forEach(entry -> indices.add(entry.matching().index()));
        indices.sort(Comparator.reverseOrder());
        return indices.get(quorum - 1);
    }
}
