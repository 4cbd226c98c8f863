// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab3;

import io.multiraft.config.Config;
import io.multiraft.config.Rebalancer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Distributes the buckets evenly and moves as few of them as possible. */
final class Rebalancing implements Rebalancer {

    @Override
    public List<Long> rebalance(List<Long> buckets, Set<Long> gids) {
        // region 3A: distribute the buckets evenly, with the fewest moves
        if (gids.isEmpty()) {
            return Collections.nCopies(buckets.size(), Config.UNASSIGNED);
        }
        SortedMap<Long, Integer> remainingQuotas = quotas(buckets, gids);
        // leave each bucket with its owner until the owner has reached its quota ...
        Queue<Integer> bucketsToMove = new ArrayDeque<>();
        for (int bucket = 0; bucket < buckets.size(); bucket++) {
            if (!takeFromQuota(remainingQuotas, buckets.get(bucket))) {
                bucketsToMove.add(bucket);
            }
        }
        // ... and assign the other buckets to the groups that have not reached their quotas
        List<Long> owners = new ArrayList<>(buckets);
        for (long gid : remainingQuotas.keySet()) {
            while (takeFromQuota(remainingQuotas, gid)) {
                owners.set(bucketsToMove.remove(), gid);
            }
        }
        return owners;
        // endregion
    }

    // region 3A
    /**
     * The number of buckets that each group will own, by gid. With n buckets and g groups, it is ⌊n/g⌋, and one more
     * for the n mod g groups that already own the most.
     */
    private static SortedMap<Long, Integer> quotas(List<Long> buckets, Set<Long> gids) {
        Map<Long, Integer> owned = new HashMap<>();
        gids.forEach(gid -> owned.put(gid, 0));
        buckets.forEach(gid -> owned.computeIfPresent(gid, (owner, count) -> count + 1));
        // ties are broken by gid, so that the iteration order of the set does not matter
        List<Long> byBucketsOwned = new ArrayList<>(gids);
        byBucketsOwned.sort(
                Comparator.<Long, Integer>comparing(owned::get).reversed().thenComparing(gid -> gid));
        int minQuota = buckets.size() / gids.size();
        int groupsWithOneMore = buckets.size() % gids.size();
        SortedMap<Long, Integer> quotas = new TreeMap<>();
        for (int i = 0; i < byBucketsOwned.size(); i++) {
            quotas.put(byBucketsOwned.get(i), i < groupsWithOneMore ? minQuota + 1 : minQuota);
        }
        return quotas;
    }

    /** Reduces the remaining quota of {@code gid} by one. Returns false if the group has no quota left. */
    private static boolean takeFromQuota(SortedMap<Long, Integer> remainingQuotas, Long gid) {
        int remaining = remainingQuotas.getOrDefault(gid, 0);
        if (remaining > 0) {
            remainingQuotas.put(gid, remaining - 1);
        }
        return remaining > 0;
    }
    // endregion
}
