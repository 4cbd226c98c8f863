// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import static io.multiraft.grader.check.Violation.require;

import io.multiraft.config.Config;
import io.multiraft.config.Rebalancer;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.check.Demand;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.config.BalanceChecker;
import io.multiraft.grader.lab3.campaign.ConfigDimensions;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.tests.ConfigCallText;
import io.multiraft.grader.tests.ConfigTrial;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/** Tests the rebalancer, a pure function of two arguments: the owner of each bucket, and the set of groups. */
final class Lab3RebalanceTests {
    private static final Limit MANY_BUCKETS = new Limit("3A.6", Config.MAX_BUCKETS);
    private static final Limit MANY_GROUPS = new Limit("3A.6", 1_000);

    /** So many consecutive runs share the {@link SmallRebalancerInputs}. */
    private static final int ASSIGNMENT_RUNS = 200;

    /** Reports a wrong result with the smallest input found, unless it depends on earlier calls. */
    private static List<Long> rebalanceAndCheck(Rebalancer rebalancer, List<Long> before, Set<Long> gids, Text action) {
        RebalancerInput input = new RebalancerInput(List.copyOf(before), List.copyOf(gids));
        try {
            return check(rebalancer, before, gids, action);
        } catch (RuntimeException e) {
            throw input.smallestFailure(smaller ->
                            check(rebalancer, smaller.newOwners(), smaller.newGids(), Text.of("config.rebalancing")))
                    .orElse(e);
        }
    }

    private static void checkReverseOrder(Rebalancer rebalancer, RebalancerInput input) {
        List<Long> reversed = new ArrayList<>(input.gids());
        Collections.reverse(reversed);
        List<Long> first = List.copyOf(rebalancer.rebalance(input.newOwners(), input.newGids()));
        List<Long> again = rebalancer.rebalance(input.newOwners(), new LinkedHashSet<>(reversed));
        expectSameResult(first, again, reversed);
    }

    private static void expectSameResult(List<Long> first, List<Long> again, List<Long> order) {
        require(
                first.equals(again),
                Property.DETERMINISM,
                () -> Text.of(
                        "config.result-varies",
                        ConfigCallText.gids(first.toArray()),
                        ConfigCallText.gids(again.toArray()),
                        order));
    }

    private static List<Long> rebalance(Rebalancer rebalancer, List<Long> before, Set<Long> gids) {
        try {
            return rebalancer.rebalance(before, gids);
        } catch (UnsupportedOperationException e) {
            throw e; // the list that refuses a change may be an argument, or one of the rebalancer's own
        } catch (RuntimeException e) {
            throw Demand.by(gids.isEmpty() ? "3A.3" : "3A.1").unmetBy(e);
        }
    }

    private static List<Long> check(Rebalancer rebalancer, List<Long> before, Set<Long> gids, Text action) {
        List<Long> beforeCopy = List.copyOf(before);
        Set<Long> gidsCopy = Set.copyOf(gids);
        List<Long> after = rebalance(rebalancer, before, gids);
        UnaryOperator<Text> inContext = problem -> Text.of("config.wrong-rebalancing", action, problem);
        require(
                beforeCopy.equals(before) && gidsCopy.equals(gids),
                Property.DETERMINISM,
                () -> inContext.apply(Text.of("config.arguments-modified")));
        require(
                after != null && after.stream().noneMatch(Objects::isNull),
                Property.CONFIG_BALANCE,
                () -> inContext.apply(Text.of("config.null-result", after)));
        BalanceChecker.check(beforeCopy, gidsCopy, after, inContext);
        return after;
    }

    private static Set<Long> gids(long first, int count) {
        Set<Long> gids = new LinkedHashSet<>();
        LongStream.range(first, first + count).forEach(gids::add);
        return gids;
    }

    /**
     * Unboxes a gid, so that the caller boxes it again. Then equal gids above 127 are different objects, as in a real
     * server, and a rebalancer that compares them with {@code ==} fails the test.
     */
    private static long unboxed(Long boxed) {
        return boxed;
    }

    private static List<Long> unassignedBuckets(int buckets) {
        return new ArrayList<>(Collections.nCopies(buckets, Config.UNASSIGNED));
    }

    @Graded(step = "3A", points = 6, rules = "3A.1 3A.2 3A.5", runs = 5)
    void bucketsStayBalancedWhileGroupsJoinAndLeave(ConfigTrial trial) {
        Rebalancer rebalancer = trial.rebalancer();
        for (long base : new long[] {0, 100, 1_000, 5_000_000_000L}) {
            for (int buckets : new int[] {10, 1, 7, 64}) {
                List<Long> owners = unassignedBuckets(buckets);
                for (int groups = 1; groups <= 12; groups++) {
                    owners = rebalanceAndCheck(
                            rebalancer, owners, gids(base + 1, groups), Text.of("config.group-joins", base + groups));
                }
                for (int groups = 11; groups >= 0; groups--) {
                    owners = rebalanceAndCheck(
                            rebalancer,
                            owners,
                            gids(base + 1 + (12 - groups) / 2, groups),
                            Text.of("config.group-leaves", groups));
                }
            }
        }
    }

    @Graded(step = "3A", points = 8, rules = "3A.1 3A.2 3A.5", runs = ASSIGNMENT_RUNS)
    void anyAssignmentIsBalancedWithAsFewMovesAsPossible(ConfigTrial trial) {
        SimRandom random = trial.random();
        int buckets = 1 + random.nextInt(random.chancePermille(500) ? 12 : random.chancePermille(800) ? 200 : 1_200);
        long base = random.chancePermille(500) ? 0 : random.nextLong(1L << 40);
        Set<Long> gids = new LinkedHashSet<>();
        int groups = random.nextInt(random.chancePermille(700) ? 8 : 60);
        for (int i = 0; i < groups; i++) {
            gids.add(base + 1 + random.nextInt(100));
        }
        List<Long> possibleOwners = new ArrayList<>(gids);
        possibleOwners.add(Config.UNASSIGNED);
        possibleOwners.add(base + 500); // a group that has left
        List<Long> owners = new ArrayList<>();
        // a few groups own most buckets, as after a series of Move commands
        int favouredCount = 1 + random.nextInt(possibleOwners.size());
        for (int bucket = 0; bucket < buckets; bucket++) {
            int choices = random.chancePermille(800) ? favouredCount : possibleOwners.size();
            owners.add(unboxed(possibleOwners.get(random.nextInt(choices))));
        }
        Text action = gids.size() <= 8
                ? Text.of("config.rebalancing-over-groups", buckets, Text.list(gids))
                : Text.of("config.rebalancing-over-many", buckets, gids.size());
        rebalanceAndCheck(trial.rebalancer(), owners, gids, action);
        checkGrowingAndShrinking(trial.rebalancer(), ConfigDimensions.OF_REBALANCER.draw(trial.seed()));
        checkSmallInputs(trial);
    }

    private static void checkSmallInputs(ConfigTrial trial) {
        Rebalancer rebalancer = trial.rebalancer();
        Consumer<RebalancerInput> check = input -> {
            trial.reportProgress();
            check(rebalancer, input.newOwners(), input.newGids(), Text.of("config.rebalancing"));
        };
        List<RebalancerInput> inputs = SmallRebalancerInputs.ALL;
        for (int i : Cases.positionsOfRun(inputs.size(), ASSIGNMENT_RUNS, trial.seed())) {
            Optional<RuntimeException> failure = inputs.get(i).failure(check);
            if (failure.isPresent()) {
                inputs.subList(0, i + 1).forEach(check); // throws at the smallest input of all runs that fails
                throw failure.get();
            }
        }
    }

    /** The groups join in three steps, and then leave in three steps, those with the lowest gids first. */
    private static void checkGrowingAndShrinking(Rebalancer rebalancer, Situation situation) {
        long end = situation.get(ConfigDimensions.GID_BASE) + 1 + situation.get(ConfigDimensions.GROUPS);
        int all = situation.get(ConfigDimensions.GROUPS);
        List<Long> owners = unassignedBuckets(situation.get(ConfigDimensions.BUCKETS));
        for (int groups : new int[] {1, all - 1, all, all - 1, all / 2, 1}) {
            Text action = Text.of("config.rebalancing-over-many", owners.size(), groups);
            owners = rebalanceAndCheck(rebalancer, owners, gids(end - groups, groups), action);
        }
    }

    @Graded(step = "3A", points = 6, rules = "3A.4", runs = 60)
    void theResultDoesNotDependOnTheOrderOfTheGroups(ConfigTrial trial) {
        SimRandom random = trial.random();
        Random shuffleRandom = new Random(random.nextLong());
        List<Long> gids = new ArrayList<>();
        long base = random.chancePermille(500) ? 0 : random.nextLong(1L << 40);
        // in a hash table, multiples of a power of two can share a slot; they are then iterated in insertion order
        long[] strides = {1, 17, 16, 64, 1L << 33};
        long stride = strides[random.nextInt(strides.length)];
        int groups = 2 + random.nextInt(9);
        for (int i = 0; i < groups; i++) {
            gids.add(base + 1 + i * stride);
        }
        List<Long> owners = unassignedBuckets(5 + random.nextInt(40));
        if (random.chancePermille(200)) { // a tie among counts from 128 on, which are different objects if boxed
            int count = 128 + random.nextInt(3) * 64;
            gids.forEach(gid -> owners.addAll(Collections.nCopies(count, unboxed(gid))));
        } else {
            owners.replaceAll(none ->
                    random.chancePermille(200) ? Config.UNASSIGNED : unboxed(gids.get(random.nextInt(gids.size()))));
        }
        Rebalancer rebalancer = trial.rebalancer();
        Text action = Text.of("config.rebalancing");
        List<Long> first = List.copyOf(rebalanceAndCheck(rebalancer, owners, new LinkedHashSet<>(gids), action));
        new RebalancerInput(owners, gids)
                .smallestFailure(input -> checkReverseOrder(rebalancer, input))
                .ifPresent(failure -> {
                    throw failure;
                });
        for (int i = 0; i < 6; i++) {
            Collections.shuffle(gids, shuffleRandom);
            // a new rebalancer must compute the same result as one that has been used before
            List<Long> again = rebalanceAndCheck(
                    random.chancePermille(500) ? rebalancer : trial.rebalancer(),
                    owners,
                    new LinkedHashSet<>(gids),
                    action);
            expectSameResult(first, again, gids);
            rebalanceAndCheck(rebalancer, first, Set.copyOf(gids.subList(0, 1 + random.nextInt(gids.size()))), action);
        }
    }

    @Graded(step = "3A", points = 5, rules = "3A.1 3A.3", runs = 3)
    void thereCanBeMoreGroupsThanBucketsOrNoGroups(ConfigTrial trial) {
        Rebalancer rebalancer = trial.rebalancer();
        for (int buckets : new int[] {1, 3, 10}) {
            List<Long> owners = rebalanceAndCheck(
                    rebalancer, unassignedBuckets(buckets), gids(1, 2), Text.of("config.groups-join", 2));
            owners = rebalanceAndCheck(rebalancer, owners, gids(1, buckets + 1), Text.of("config.one-group-more"));
            owners =
                    rebalanceAndCheck(rebalancer, owners, gids(1, 3 * buckets + 5), Text.of("config.many-groups-more"));
            owners = rebalanceAndCheck(
                    rebalancer, owners, gids(buckets, 2 * buckets + 6), Text.of("config.still-more-groups"));
            owners = rebalanceAndCheck(rebalancer, owners, Set.of(), Text.of("config.all-groups-leave"));
            rebalanceAndCheck(rebalancer, owners, gids(900, 1), Text.of("config.first-group-again"));
        }
    }

    @Graded(step = "3A", points = 5, rules = "3A.1 3A.6", runs = 1)
    void manyBucketsAreBalancedOverManyGroups(ConfigTrial trial) {
        Rebalancer rebalancer = trial.rebalancer();
        int groups = (int) MANY_GROUPS.value();
        List<Long> owners = unassignedBuckets((int) MANY_BUCKETS.value());
        owners = rebalanceAndCheck(rebalancer, owners, gids(1, groups - 1), Text.of("config.groups-join", groups - 1));
        owners = rebalanceAndCheck(rebalancer, owners, gids(1, groups), Text.of("config.group-joins", groups));
        rebalanceAndCheck(
                rebalancer, owners, gids(groups / 2 + 1, groups / 2), Text.of("config.groups-leave", groups / 2));
    }
}
