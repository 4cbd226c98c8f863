// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab3;

import io.multiraft.config.Config;
import java.util.*;

/** Homeless buckets go to the poorest group; then the richest gives to the poorest until they are level. */
final class Levelling {
    private record Pile(long gid, Deque<Integer> buckets) {
        int size() {
            return buckets.size();
        }
    }

    static List<Long> level(List<Long> owners, Set<Long> gids) {
        if (gids.isEmpty()) {
            return new ArrayList<>(Collections.nCopies(owners.size(), Config.UNASSIGNED));
        }
        Map<Long, Pile> piles = new LinkedHashMap<>();
        for (long gid : new TreeSet<>(gids)) {
            piles.put(gid, new Pile(gid, new ArrayDeque<>()));
        }
        List<Integer> homeless = new ArrayList<>();
        for (int bucket = 0; bucket < owners.size(); bucket++) {
            Pile pile = piles.get(owners.get(bucket));
            if (pile == null) {
                homeless.add(bucket);
            } else {
                pile.buckets().add(bucket);
            }
        }
        var bySize = new TreeSet<>(Comparator.comparingInt(Pile::size).thenComparingLong(Pile::gid));
        bySize.addAll(piles.values());
        for (int bucket : homeless) {
            Pile poorest = bySize.removeFirst();
            poorest.buckets().add(bucket);
            bySize.add(poorest);
        }
        while (bySize.last().size() - bySize.first().size() > 1) {
            Pile richest = bySize.removeLast();
            Pile poorest = bySize.removeFirst();
            poorest.buckets().add(richest.buckets().removeLast());
            bySize.add(richest);
            bySize.add(poorest);
        }
        List<Long> result = new ArrayList<>(owners);
        bySize.forEach(pile -> pile.buckets().forEach(bucket -> result.set(bucket, pile.gid())));
        return result;
    }
}
