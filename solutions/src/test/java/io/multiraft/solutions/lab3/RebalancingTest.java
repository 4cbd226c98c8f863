// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab3;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.config.Config;
import io.multiraft.config.Rebalancer;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which buckets the reference moves. The graded tests of step 3A check that they are as few as possible. */
class RebalancingTest {
    private final Rebalancer rebalancer = new Rebalancing();

    /** Each digit is a gid. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # owners before, groups, owners afterwards
            0000000000, 1,     1111111111
            1111111111, 12,    1111122222
            1111111111, '',    0000000000
            1112223334, 24,    2242224444
            000,        12345, 123
            333,        12345, 312
            # 3 buckets move, because group 1 keeps four; 4 buckets would move if group 3 got four
            2222211111, 123,   2223311113
            """)
    void bucketsAreDividedEvenlyAmongTheGroups(String before, String groups, String after) {
        assertThat(rebalancer.rebalance(owners(before), new TreeSet<>(owners(groups))))
                .isEqualTo(owners(after));
    }

    @Test
    void theGroupsWithTheMostBucketsKeepOneMoreThanTheOthers() {
        // 1 bucket moves, because group 2 or 3 keeps four; 2 buckets would move if group 1 got four
        List<Long> before = owners("1122223333");
        assertThat(countMoves(before, rebalancer.rebalance(before, gids(3)))).isEqualTo(1);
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
        assertThat(countMoves(first, second)).isEqualTo(Collections.frequency(first, 1_000L));
        assertThat(millis).as("CPU time of both calls in milliseconds").isLessThan(1_000);
    }

    /** The CPU time of this thread, which does not depend on the load of the machine. */
    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private static Set<Long> gids(int count) {
        return new TreeSet<>(LongStream.rangeClosed(1, count).boxed().toList());
    }

    private static int countMoves(List<Long> before, List<Long> after) {
        return (int) IntStream.range(0, before.size())
                .filter(bucket -> !before.get(bucket).equals(after.get(bucket)))
                .count();
    }

    private static List<Long> owners(String digits) {
        return digits.chars().mapToObj(digit -> (long) (digit - '0')).toList();
    }
}
