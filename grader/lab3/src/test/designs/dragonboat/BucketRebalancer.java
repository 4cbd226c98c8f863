// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab3;

import io.multiraft.config.Config;
import io.multiraft.config.Rebalancer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Gives each group a quota, and moves only the buckets that do not fit into the quota of their owner. */
final class BucketRebalancer implements Rebalancer {
    @Override
    public List<Long> rebalance(List<Long> buckets, Set<Long> gids) {
        List<Long> owners = new ArrayList<>(buckets);
        if (gids.isEmpty()) {
            Collections.fill(owners, Config.UNASSIGNED);
            return owners;
        }
        Map<Long, Integer> vacancies = quotas(owners, gids);
        Deque<Integer> released = new ArrayDeque<>();
        for (int bucket = 0; bucket < owners.size(); bucket++) {
            if (vacancies.getOrDefault(owners.get(bucket), 0) > 0) {
                vacancies.merge(owners.get(bucket), -1, Integer::sum);
            } else {
                released.addLast(bucket);
            }
        }
        vacancies.forEach((gid, count) -> {
            for (int i = 0; i < count; i++) {
                owners.set(released.removeFirst(), gid);
            }
        });
        return owners;
    }

    private static Map<Long, Integer> quotas(List<Long> owners, Set<Long> gids) {
        Map<Long, Integer> loads = new TreeMap<>();
        gids.forEach(gid -> loads.put(gid, 0));
        owners.forEach(owner -> loads.computeIfPresent(owner, (gid, load) -> load + 1));
        List<Long> ranking = new ArrayList<>(loads.keySet());
        ranking.sort(Comparator.<Long>comparingInt(loads::get).reversed().thenComparing(Comparator.naturalOrder()));

        int share = owners.size() / ranking.size();
        int extras = owners.size() % ranking.size();
        Map<Long, Integer> quotas = new TreeMap<>();
        for (int rank = 0; rank < ranking.size(); rank++) {
            quotas.put(ranking.get(rank), rank < extras ? share + 1 : share);
        }
        return quotas;
    }
}
