// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.config;

import static io.multiraft.grader.check.Violation.require;

import com.google.common.base.Joiner;
import io.multiraft.config.Config;
import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.text.Text;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Checks that buckets are distributed evenly over the groups, with as few moves as possible. */
public final class BalanceChecker {
    private BalanceChecker() {}

    /**
     * Checks the result of a rebalancing.
     *
     * @param oldOwners the owner of each bucket before the rebalancing; some of these groups may have left
     * @param gids the groups among which the buckets must be distributed
     * @param newOwners the owner of each bucket after the rebalancing
     * @param inContext turns a clause that says what is wrong into a message that also says what was done
     * @throws Violation if the result is wrong
     */
    public static void check(
            List<Long> oldOwners, Collection<Long> gids, List<Long> newOwners, UnaryOperator<Text> inContext) {
        Optional<Text> invalid = whyInvalid(oldOwners.size(), gids, newOwners);
        require(invalid.isEmpty(), Property.CONFIG_BALANCE, () -> inContext.apply(invalid.orElseThrow()));
        if (gids.isEmpty()) {
            return;
        }
        checkBalance(countBuckets(newOwners, gids), inContext);
        long moves = IntStream.range(0, oldOwners.size())
                .filter(bucket -> !oldOwners.get(bucket).equals(newOwners.get(bucket)))
                .count();
        long minimum = minimalMoves(oldOwners, gids);
        Efficiency.require(
                moves <= minimum,
                Property.CONFIG_MINIMAL_MOVES,
                () -> inContext.apply(Text.of(
                        "config.too-many-moves", moves, minimum, abbreviate(oldOwners), abbreviate(newOwners))));
    }

    /** An invalid result leaves a bucket without a group that can serve it, so it fails every test. */
    private static Optional<Text> whyInvalid(int nBuckets, Collection<Long> gids, List<Long> owners) {
        if (owners.size() != nBuckets) {
            return Optional.of(Text.of("config.wrong-result-size", owners.size(), nBuckets));
        } else if (gids.isEmpty()) {
            return owners.stream().allMatch(owner -> owner == Config.UNASSIGNED)
                    ? Optional.empty()
                    : Optional.of(Text.of("config.owners-without-groups", abbreviate(owners)));
        }
        Set<Long> sortedGids = new TreeSet<>(gids);
        for (long owner : owners) {
            if (!sortedGids.contains(owner)) {
                Text groups = abbreviate(List.copyOf(sortedGids));
                return Optional.of(
                        owner == Config.UNASSIGNED
                                ? Text.of("config.unassigned-bucket", groups, owners.indexOf(owner))
                                : Text.of("config.unknown-owner", owner, groups, owners.indexOf(owner)));
            }
        }
        return Optional.empty();
    }

    /** The number of buckets of each group in {@code gids}. */
    private static Map<Long, Integer> countBuckets(List<Long> owners, Collection<Long> gids) {
        Map<Long, Integer> owned = new TreeMap<>();
        gids.forEach(gid -> owned.put(gid, 0));
        owners.forEach(owner -> owned.computeIfPresent(owner, (gid, buckets) -> buckets + 1));
        return owned;
    }

    private static void checkBalance(Map<Long, Integer> owned, UnaryOperator<Text> inContext) {
        Map.Entry<Long, Integer> least = Collections.min(owned.entrySet(), Map.Entry.comparingByValue());
        Map.Entry<Long, Integer> most = Collections.max(owned.entrySet(), Map.Entry.comparingByValue());
        Efficiency.require(
                most.getValue() - least.getValue() <= 1,
                Property.CONFIG_BALANCE,
                () -> inContext.apply(Text.of(
                        "config.unbalanced", most.getKey(), most.getValue(), least.getKey(), least.getValue())));
    }

    /**
     * The smallest number of moves that leads to a balanced distribution. Some groups may have to own one bucket more
     * than the others. The number of moves is smallest if these are the groups that already own the most buckets.
     */
    static long minimalMoves(List<Long> oldOwners, Collection<Long> gids) {
        Map<Long, Integer> owned = countBuckets(oldOwners, gids);
        int minBucketsPerGroup = oldOwners.size() / owned.size();
        int groupsWithOneMore = oldOwners.size() % owned.size();
        List<Integer> descending =
                owned.values().stream().sorted(Comparator.reverseOrder()).toList();
        long unmoved = 0;
        for (int i = 0; i < descending.size(); i++) {
            unmoved += Math.min(descending.get(i), i < groupsWithOneMore ? minBucketsPerGroup + 1 : minBucketsPerGroup);
        }
        return oldOwners.size() - unmoved;
    }

    private static Text abbreviate(List<Long> owners) {
        return owners.size() <= 40
                ? Text.verbatim(owners)
                : Text.of("config.long-list", Joiner.on(", ").join(owners.subList(0, 40)), owners.size());
    }
}
