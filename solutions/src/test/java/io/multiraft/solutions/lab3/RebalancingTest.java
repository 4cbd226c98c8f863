// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab3;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.config.Config;
import io.multiraft.config.Rebalancer;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class RebalancingTest {
    private final Rebalancer rebalancer = new Rebalancing();

    // ---- examples ---------------------------------------------------------------------------------------------------

    @Test
    void theFirstGroupGetsAllBuckets() {
        assertThat(rebalance("0000000000", 1)).isEqualTo("1111111111");
    }

    @Test
    void aSecondGroupGetsHalfOfThem() {
        assertThat(rebalance("1111111111", 1, 2)).isEqualTo("1111122222");
    }

    @Test
    void theGroupsWithTheMostBucketsKeepOneMoreThanTheOthers() {
        // 3 buckets move, because group 1 keeps four; 4 buckets would move if group 3 got four
        assertThat(rebalance("2222211111", 1, 2, 3)).isEqualTo("2223311113");
        // 1 bucket moves, because group 2 or 3 keeps four; 2 buckets would move if group 1 got four
        assertThat(countMoves("1122223333", rebalance("1122223333", 1, 2, 3))).isEqualTo(1);
    }

    @Test
    void whenTheLastGroupLeavesAllBucketsAreUnassigned() {
        assertThat(rebalance("1111111111")).isEqualTo("0000000000");
    }

    @Test
    void withMoreGroupsThanBucketsSomeGroupsOwnNone() {
        assertThat(rebalance("000", 1, 2, 3, 4, 5)).isEqualTo("123");
        assertThat(rebalance("333", 1, 2, 3, 4, 5)).isEqualTo("312");
    }

    @Test
    void bucketsOfLeavingGroupsGoToTheRemainingGroups() {
        assertThat(rebalance("1112223334", 2, 4)).isEqualTo("2242224444");
    }

    @Test
    void largeGidsAreComparedByValue() {
        long gid = 1_000_000_007L;
        List<Long> buckets =
                List.of(Long.valueOf(gid), Long.valueOf(gid + 1), Long.valueOf(gid), Long.valueOf(gid + 1));
        assertThat(rebalancer.rebalance(buckets, Set.of(gid, gid + 1))).isEqualTo(buckets);
    }

    @Test
    void aVeryLargeClusterIsRebalancedWithinASecond() {
        List<Long> buckets = Collections.nCopies(Config.MAX_BUCKETS, Config.UNASSIGNED);
        long before = cpuNanos();
        List<Long> first = rebalancer.rebalance(buckets, gids(1_000));
        List<Long> second = rebalancer.rebalance(first, gids(999));
        long millis = (cpuNanos() - before) / 1_000_000;
        assertThat(countMoves(first, second)).isEqualTo(fewestMoves(first, gids(999)));
        assertThat(millis).as("CPU time of both calls in milliseconds").isLessThan(1_000);
    }

    // ---- properties -------------------------------------------------------------------------------------------------

    @Property(seed = "20261125")
    void bucketsAreSpreadEvenlyWithTheFewestMoves(
            @ForAll("buckets") List<Long> buckets, @ForAll("gids") Set<Long> gids) {
        List<Long> owners = rebalancer.rebalance(buckets, gids);
        assertThat(isBalanced(owners, gids)).as("%s", owners).isTrue();
        assertThat(countMoves(buckets, owners)).isEqualTo(fewestMoves(buckets, gids));
        assertThat(rebalancer.rebalance(owners, gids))
                .as("rebalancing again changes nothing")
                .isEqualTo(owners);
    }

    @Property(seed = "20261125")
    void theOrderOfGroupsDoesNotMatter(
            @ForAll("buckets") List<Long> buckets, @ForAll("gids") Set<Long> gids, @ForAll Random random) {
        List<Long> shuffled = new ArrayList<>(gids);
        Collections.shuffle(shuffled, random);
        List<Long> owners = rebalancer.rebalance(buckets, new TreeSet<>(gids));
        assertThat(rebalancer.rebalance(buckets, new LinkedHashSet<>(shuffled))).isEqualTo(owners);
        assertThat(rebalancer.rebalance(buckets, new HashSet<>(shuffled))).isEqualTo(owners);
        assertThat(rebalancer.rebalance(buckets, Set.copyOf(shuffled))).isEqualTo(owners);
    }

    @Property(tries = 300, seed = "20261125")
    void everyStepOfALongHistoryMovesAsFewBucketsAsPossible(
            @ForAll @IntRange(min = 1, max = 40) int nBuckets,
            @ForAll @Size(max = 30) List<@LongRange(min = 1, max = 12) Long> joiningOrLeaving) {
        List<Long> buckets = Collections.nCopies(nBuckets, Config.UNASSIGNED);
        Set<Long> gids = new TreeSet<>();
        for (Long gid : joiningOrLeaving) {
            if (!gids.remove(gid)) {
                gids.add(gid);
            }
            List<Long> owners = rebalancer.rebalance(buckets, gids);
            assertThat(isBalanced(owners, gids)).isTrue();
            assertThat(countMoves(buckets, owners)).isEqualTo(fewestMoves(buckets, gids));
            buckets = owners;
        }
    }

    // ---- the formula for the minimal number of moves ----------------------------------------------------------------

    /** Compares the formula with an exhaustive search in all cases with up to six buckets and three groups. */
    @Test
    void theFormulaAgreesWithAnExhaustiveSearch() {
        for (int nBuckets = 1; nBuckets <= 6; nBuckets++) {
            for (int nGroups = 0; nGroups <= 3; nGroups++) {
                Set<Long> gids = gids(nGroups);
                List<List<Long>> balanced = assignments(nBuckets, nGroups).stream()
                        .filter(each -> isBalanced(each, gids))
                        .toList();
                // gids above nGroups stand for groups that have left
                for (List<Long> buckets : assignments(nBuckets, 4)) {
                    int minimum = balanced.stream()
                            .mapToInt(each -> countMoves(buckets, each))
                            .min()
                            .orElseThrow();
                    assertThat(fewestMoves(buckets, gids)).isEqualTo(minimum);
                }
            }
        }
    }

    /**
     * The minimal number of buckets that must change their owner: all buckets whose owner is not in {@code gids}, and
     * the buckets that a group owns beyond {@code minQuota}. Up to {@code groupsWithOneMore} groups that exceed
     * {@code minQuota} can keep one extra bucket, which saves one move per group.
     */
    private static int fewestMoves(List<Long> buckets, Set<Long> gids) {
        if (gids.isEmpty()) {
            return (int)
                    buckets.stream().filter(gid -> gid != Config.UNASSIGNED).count();
        }
        int minQuota = buckets.size() / gids.size();
        int groupsWithOneMore = buckets.size() % gids.size();
        int withoutRemainingOwner =
                (int) buckets.stream().filter(gid -> !gids.contains(gid)).count();
        int beyondQuota = gids.stream()
                .mapToInt(gid -> Math.max(0, Collections.frequency(buckets, gid) - minQuota))
                .sum();
        int groupsBeyondQuota = (int) gids.stream()
                .filter(gid -> Collections.frequency(buckets, gid) > minQuota)
                .count();
        return withoutRemainingOwner + beyondQuota - Math.min(groupsWithOneMore, groupsBeyondQuota);
    }

    private static boolean isBalanced(List<Long> owners, Set<Long> gids) {
        if (gids.isEmpty()) {
            return owners.stream().allMatch(gid -> gid == Config.UNASSIGNED);
        }
        List<Integer> counts =
                gids.stream().map(gid -> Collections.frequency(owners, gid)).toList();
        return gids.containsAll(owners) && Collections.max(counts) - Collections.min(counts) <= 1;
    }

    private static int countMoves(List<Long> before, List<Long> after) {
        return (int) IntStream.range(0, before.size())
                .filter(bucket -> !before.get(bucket).equals(after.get(bucket)))
                .count();
    }

    /** All assignments of buckets to the gids from 0 (unassigned) to {@code maxGid}. */
    private static List<List<Long>> assignments(int nBuckets, int maxGid) {
        List<List<Long>> all = List.of(List.of());
        for (int bucket = 0; bucket < nBuckets; bucket++) {
            all = all.stream()
                    .flatMap(prefix -> LongStream.rangeClosed(0, maxGid).mapToObj(gid -> {
                        List<Long> longer = new ArrayList<>(prefix);
                        longer.add(gid);
                        return longer;
                    }))
                    .map(List::copyOf)
                    .toList();
        }
        return all;
    }

    // ---- helpers ----------------------------------------------------------------------------------------------------

    @Provide
    Arbitrary<List<Long>> buckets() {
        return Arbitraries.longs().between(0, 9).list().ofMinSize(1).ofMaxSize(60);
    }

    @Provide
    Arbitrary<Set<Long>> gids() {
        return Arbitraries.longs().between(1, 12).set().ofMaxSize(12);
    }

    /** The CPU time of this thread, which does not depend on the load of the machine. */
    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private static Set<Long> gids(int count) {
        return new TreeSet<>(LongStream.rangeClosed(1, count).boxed().toList());
    }

    /** Rebalances the buckets. In {@code buckets} and in the result, each digit is the gid of one bucket's owner. */
    private String rebalance(String buckets, long... gids) {
        Set<Long> groups = new TreeSet<>(LongStream.of(gids).boxed().toList());
        StringBuilder digits = new StringBuilder();
        rebalancer.rebalance(owners(buckets), groups).forEach(digits::append);
        return digits.toString();
    }

    private static int countMoves(String before, String after) {
        return countMoves(owners(before), owners(after));
    }

    private static List<Long> owners(String digits) {
        return digits.chars().mapToObj(digit -> (long) (digit - '0')).toList();
    }
}
