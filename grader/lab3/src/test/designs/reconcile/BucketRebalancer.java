// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab3;

import io.multiraft.config.Config;
import io.multiraft.config.Rebalancer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Quotas by present load; hash scores decide ties and which buckets a group gives up. */
final class BucketRebalancer implements Rebalancer {
    private static long score(long gid, long bucket) {
        long z = gid * 0x9E3779B97F4A7C15L + bucket * 0xC2B2AE3D27D4EB4FL;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        return z ^ (z >>> 27);
    }

    @Override
    public List<Long> rebalance(List<Long> buckets, Set<Long> gids) {
        int n = buckets.size();
        List<Long> result = new ArrayList<>(Collections.nCopies(n, Config.UNASSIGNED));
        if (gids.isEmpty()) {
            return result;
        }
        Map<Long, List<Integer>> held = new TreeMap<>();
        gids.forEach(gid -> held.put(gid, new ArrayList<>()));
        List<Integer> free = new ArrayList<>();
        for (int b = 0; b < n; b++) {
            held.getOrDefault(buckets.get(b), free).add(b);
        }
        List<Long> order = new ArrayList<>(held.keySet());
        order.sort(Comparator.<Long>comparingInt(g -> -held.get(g).size()).thenComparingLong(g -> score(g, -1)));
        ArrayDeque<long[]> hungry = new ArrayDeque<>();
        for (int rank = 0; rank < order.size(); rank++) {
            long gid = order.get(rank);
            int quota = n / order.size() + (rank < n % order.size() ? 1 : 0);
            List<Integer> mine = held.get(gid);
            mine.sort(Comparator.comparingLong(b -> score(gid, b)));
            for (int i = 0; i < mine.size(); i++) {
                if (i < quota) {
                    result.set(mine.get(i), gid);
                } else {
                    free.add(mine.get(i));
                }
            }
            if (mine.size() < quota) {
                hungry.add(new long[] {gid, quota - mine.size()});
            }
        }
        for (int b : free) {
            long[] next = hungry.poll();
            result.set(b, next[0]);
            if (--next[1] > 0) {
                hungry.add(next);
            }
        }
        return result;
    }
}
