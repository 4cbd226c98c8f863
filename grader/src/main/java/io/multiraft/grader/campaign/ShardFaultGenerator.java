// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.campaign;

import static io.multiraft.grader.campaign.FaultGenerator.MS;
import static io.multiraft.grader.campaign.FaultGenerator.between;
import static io.multiraft.grader.campaign.FaultGenerator.downtime;
import static io.multiraft.grader.campaign.FaultGenerator.duration;

import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.sim.SimRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.RandomGenerator;

/**
 * Generates random faults for the sharded store. They affect single servers, whole groups, the links between groups, or
 * the config servers. As in {@link FaultGenerator}, each schedule uses only a few kinds of faults. Groups are selected
 * by the names that {@link SimulatedShardSystem} defines.
 *
 * <p>Each kind is an {@code Arbitrary} of jqwik, which can only be used on the {@link JqwikThread}.
 */
final class ShardFaultGenerator {
    private static final String CONFIG = "config";
    private static final String GROUPS = "groups";

    private record Deployment(List<Long> gids, int nodesPerGroup) {}

    private final ShardProfile profile;
    private final Map<Deployment, List<RandomGenerator<List<Fault>>>> kindsByDeployment = new LinkedHashMap<>();

    ShardFaultGenerator(ShardProfile profile) {
        this.profile = profile;
    }

    /**
     * Draws the faults of a schedule for groups of {@code nodes} servers each. Chooses up to five kinds at random, then
     * draws up to ten times from these kinds; each draw gives one or more faults.
     */
    List<Fault> randomFaults(List<Long> gids, int nodes, SimRandom random) {
        List<RandomGenerator<List<Fault>>> allKinds = kindsByDeployment.computeIfAbsent(
                new Deployment(gids, nodes), each -> FaultGenerator.generators(kinds(gids, nodes)));
        List<RandomGenerator<List<Fault>>> chosenKinds = new ArrayList<>();
        for (int i = random.nextInt(5); i >= 0; i--) {
            chosenKinds.add(allKinds.get(random.nextInt(allKinds.size())));
        }
        return FaultGenerator.draw(chosenKinds, 1 + random.nextInt(10), random);
    }

    private List<Arbitrary<List<Fault>>> kinds(List<Long> gids, int nodes) {
        List<Arbitrary<List<Fault>>> all = new ArrayList<>(List.of(
                isolateLeader(gids),
                isolateLeaderFromFollowers(gids),
                crash(anySelector(gids, "-leader")),
                crash(anyGroup(gids)),
                powerLoss(gids, nodes),
                crash(Arbitraries.just(GROUPS)),
                singleFault(FaultGenerator.pause(anySelector(gids, "-leader"))),
                singleFault(FaultGenerator.clockRate(anyServer(gids, nodes), 600, 1300, 1800)),
                cutOffConfigServers(gids),
                cutOffConfigServers(gids),
                crash(Arbitraries.of(CONFIG, "config-leader")),
                loseReplies(gids),
                singleFault(FaultGenerator.unreliableNetwork()),
                delayMessages(gids),
                duplicateMessages(gids),
                crashOnEvent(Arbitraries.just(FaultGenerator.TRIGGERING_NODE)),
                when(FaultGenerator.isolateTriggeringNode(shortDelay()))));
        if (profile.hasMigrations()) {
            all.add(cutBetweenGroups(gids));
            all.add(cutBetweenGroups(gids));
            all.add(crashGroupOnEvent(gids));
            all.add(crashGroupOnEvent(gids));
            all.add(delayMessages(gids));
            all.add(duplicateMessages(gids));
            all.add(crashOnEvent(Arbitraries.just(FaultGenerator.TRIGGERING_NODE)));
        }
        return all;
    }

    private static Arbitrary<Long> startTime() {
        return between(700 * MS, 9_000 * MS);
    }

    private static Arbitrary<List<Fault>> singleFault(Arbitrary<? extends Effect> effect) {
        return FaultGenerator.singleFault(startTime(), duration(), effect);
    }

    private static Arbitrary<String> anyGroup(List<Long> gids) {
        return anySelector(gids, "");
    }

    private static Arbitrary<String> anySelector(List<Long> gids, String suffix) {
        return Arbitraries.of(gids.stream().map(gid -> "g" + gid + suffix).toList());
    }

    private static Arbitrary<String> anyServer(List<Long> gids, int nodes) {
        return Combinators.combine(
                        anyGroup(gids),
                        Arbitraries.integers().between(1, nodes).withDistribution(RandomDistribution.uniform()))
                .as((group, number) -> group + "-" + number);
    }

    private static Arbitrary<List<Fault>> isolateLeader(List<Long> gids) {
        return singleFault(
                anySelector(gids, "-leader").map(target -> Effect.Cut.twoWay(List.of(target), List.of("!" + target))));
    }

    /** The leader of a group cannot reach its followers, but all other nodes can reach it. */
    private static Arbitrary<List<Fault>> isolateLeaderFromFollowers(List<Long> gids) {
        return singleFault(anyGroup(gids)
                .map(group -> Effect.Cut.twoWay(List.of(group + "-leader"), List.of(group + "-followers"))));
    }

    private static Arbitrary<List<Fault>> crash(Arbitrary<String> targets) {
        return FaultGenerator.singleFault(startTime(), downtime(), FaultGenerator.crash(targets));
    }

    /** All servers of a group crash at the same time, and restart at different times. */
    private static Arbitrary<List<Fault>> powerLoss(List<Long> gids, int nodes) {
        Arbitrary<List<String>> servers = anyGroup(gids)
                .map(group -> IntStream.rangeClosed(1, nodes)
                        .mapToObj(number -> group + "-" + number)
                        .toList());
        return FaultGenerator.powerLoss(startTime(), servers, nodes);
    }

    /** Some or all nodes cannot reach the config servers, or do not receive their replies. */
    private static Arbitrary<List<Fault>> cutOffConfigServers(List<Long> gids) {
        Arbitrary<String> targets =
                Arbitraries.oneOf(anyGroup(gids), anySelector(gids, "-leader"), Arbitraries.of(GROUPS, "all"));
        return singleFault(
                Combinators.combine(targets, Arbitraries.of(CONFIG, "config-leader"), Arbitraries.of(true, false))
                        .as((target, config, bothWays) -> new Effect.Cut(List.of(config), List.of(target), bothWays)));
    }

    /** Requests of clients arrive at a group, but its replies are lost. */
    private static Arbitrary<List<Fault>> loseReplies(List<Long> gids) {
        return singleFault(anyGroup(gids).map(group -> Effect.Cut.oneWay(List.of(group), List.of("clients"))));
    }

    private static Arbitrary<List<Fault>> cutBetweenGroups(List<Long> gids) {
        return singleFault(Combinators.combine(anyGroup(gids), anyGroup(gids), Arbitraries.of(true, false))
                .as((from, to, bothWays) ->
                        new Effect.Cut(List.of(from), List.of(from.equals(to) ? GROUPS : to), bothWays)));
    }

    private static Arbitrary<String> anyGroupOrAll(List<Long> gids) {
        return Arbitraries.oneOf(anyGroup(gids), Arbitraries.just("all"));
    }

    /** Delays messages for so long that the configuration may have changed when they arrive. */
    private Arbitrary<List<Fault>> delayMessages(List<Long> gids) {
        return FaultGenerator.singleFault(
                startTime(),
                Arbitraries.just(2_000 * MS),
                Combinators.combine(
                                Arbitraries.of(profile.methods()),
                                Arbitraries.of(true, false),
                                anyGroupOrAll(gids),
                                Arbitraries.of(1, 2, 4),
                                between(200 * MS, 5_000 * MS))
                        .as((method, replies, target, count, delay) ->
                                FaultGenerator.delay(List.of(target), method, replies, count, delay)));
    }

    /** Duplicates requests or replies that are sent by the servers of one group, or by all nodes. */
    private Arbitrary<List<Fault>> duplicateMessages(List<Long> gids) {
        return FaultGenerator.singleFault(
                startTime(),
                Arbitraries.just(2_000 * MS),
                FaultGenerator.duplicateMessages(profile.methods(), anyGroupOrAll(gids), 5_000 * MS));
    }

    private Arbitrary<List<Fault>> when(Arbitrary<Fault> then) {
        return FaultGenerator.when(startTime(), profile.faultTriggeringEvents(), then);
    }

    /**
     * A delay that is so short that a command proposed at the trigger event is not committed yet, or has only just been
     * committed.
     */
    private static Arbitrary<Long> shortDelay() {
        return Arbitraries.of(0L, 200L, 200L, 1_000L, 3 * MS);
    }

    private Arbitrary<List<Fault>> crashOnEvent(Arbitrary<String> targets) {
        return when(FaultGenerator.fault(shortDelay(), downtime(), FaultGenerator.crash(targets)));
    }

    private Arbitrary<List<Fault>> crashGroupOnEvent(List<Long> gids) {
        return crashOnEvent(Arbitraries.oneOf(anyGroup(gids), Arbitraries.just(GROUPS)));
    }
}
