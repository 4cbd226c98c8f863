// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.config;

import io.multiraft.config.Config;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Quantity;
import io.multiraft.grader.check.Violation;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks that buckets are distributed evenly over the groups, with as few moves as possible. */
public final class BalanceChecker {
    private BalanceChecker() {}

    /**
     * Checks the result of a rebalancing.
     *
     * @param oldOwners the owner of each bucket before the rebalancing; some of these groups may have left
     * @param gids the groups among which the buckets must be distributed
     * @param newOwners the owner of each bucket after the rebalancing
     * @param description what was done; messages start with it
     * @throws Violation if the result is wrong
     */
    public static void check(List<Long> oldOwners, Collection<Long> gids, List<Long> newOwners, String description) {
        Violation.unless(
                newOwners.size() == oldOwners.size(),
                Property.CONFIG_BALANCE,
                () -> description + ": the result has " + newOwners.size() + " buckets instead of " + oldOwners.size()
                        + ".");
        if (gids.isEmpty()) {
            Violation.unless(
                    newOwners.stream().allMatch(owner -> owner == Config.UNASSIGNED),
                    Property.CONFIG_BALANCE,
                    () -> description + ": there are no groups, so all buckets must be unassigned, but the owners are "
                            + abbreviate(newOwners) + ".");
            return;
        }
        checkBalanced(gids, newOwners, description);
        long moves = countMoves(oldOwners, newOwners);
        long minimalMoves = minimalMoves(oldOwners, gids);
        Violation.unless(
                moves == minimalMoves,
                Property.CONFIG_MINIMAL_MOVES,
                () -> description + ": " + Quantity.of(moves, "bucket") + " changed "
                        + (moves == 1 ? "its" : "their") + " owner, but " + minimalMoves
                        + (minimalMoves == 1 ? " is" : " are") + " enough. The owners were " + abbreviate(oldOwners)
                        + " and are now "
                        + abbreviate(newOwners)
                        + ".");
    }

    private static void checkBalanced(Collection<Long> gids, List<Long> newOwners, String description) {
        Map<Long, Integer> owned = new TreeMap<>();
        gids.forEach(gid -> owned.put(gid, 0));
        for (Long owner : newOwners) {
            Violation.unless(
                    owned.containsKey(owner),
                    Property.CONFIG_BALANCE,
                    () -> description + ": a bucket "
                            + (owner == Config.UNASSIGNED ? "is unassigned" : "is owned by group " + owner)
                            + ", but the groups are "
                            + abbreviate(List.copyOf(owned.keySet())) + ".");
            owned.merge(owner, 1, Integer::sum);
        }
        Map.Entry<Long, Integer> least = Collections.min(owned.entrySet(), Map.Entry.comparingByValue());
        Map.Entry<Long, Integer> most = Collections.max(owned.entrySet(), Map.Entry.comparingByValue());
        Violation.unless(
                most.getValue() - least.getValue() <= 1,
                Property.CONFIG_BALANCE,
                () -> description + ": group " + most.getKey() + " owns " + Quantity.of(most.getValue(), "bucket")
                        + " and group " + least.getKey() + " owns " + least.getValue()
                        + ". These numbers may differ by at most 1.");
    }

    private static long countMoves(List<Long> oldOwners, List<Long> newOwners) {
        long moves = 0;
        for (int bucket = 0; bucket < oldOwners.size(); bucket++) {
            moves += oldOwners.get(bucket).equals(newOwners.get(bucket)) ? 0 : 1;
        }
        return moves;
    }

    /**
     * The smallest number of moves that leads to a balanced distribution. Some groups may have to own one bucket more
     * than the others. The number of moves is smallest if these are the groups that already own the most buckets.
     */
    static long minimalMoves(List<Long> oldOwners, Collection<Long> gids) {
        Map<Long, Integer> owned = new HashMap<>();
        gids.forEach(gid -> owned.put(gid, 0));
        oldOwners.forEach(owner -> owned.computeIfPresent(owner, (gid, buckets) -> buckets + 1));
        int minBucketsPerGroup = oldOwners.size() / owned.size();
        int groupsWithOneMore = oldOwners.size() % owned.size();
        List<Integer> descending = owned.values().stream()
                .sorted((left, right) -> Integer.compare(right, left))
                .toList();
        long unmoved = 0;
        for (int i = 0; i < descending.size(); i++) {
            unmoved += Math.min(descending.get(i), i < groupsWithOneMore ? minBucketsPerGroup + 1 : minBucketsPerGroup);
        }
        return oldOwners.size() - unmoved;
    }

    private static String abbreviate(List<Long> owners) {
        return owners.size() <= 40
                ? owners.toString()
                : owners.subList(0, 40).toString().replace("]", ", … (" + owners.size() + " in total)]");
    }
}
