// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.campaign;

import io.multiraft.grader.campaign.JqwikThread;
import io.multiraft.grader.check.raft.RaftTriggerEvents;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.SimRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.RandomGenerator;

/**
 * Generates random faults for a group of Raft servers. One schedule in five is naive: its faults are partitions,
 * crashes and an unreliable network at random times. The other schedules are directed: many of their faults occur in
 * situations in which bugs are likely to show, such as a leader that crashes just after it has appended an entry. Each
 * directed schedule uses only a few randomly chosen kinds of faults, because many kinds at once would hide each other's
 * effects (swarm testing).
 *
 * <p>Each kind is an {@code Arbitrary} of jqwik, which can only be used on the {@link JqwikThread}.
 */
public class FaultGenerator {
    /** Selects all clients. */
    protected static final String CLIENTS = "clients";

    /** Selects all servers except the leader. */
    protected static final String FOLLOWERS = "followers";

    /** One millisecond. All times are in microseconds. */
    public static final long MS = 1_000;

    // selectors of nodes, see Effect
    protected static final String LEADER = "leader";
    static final String NOT_LEADER = "!leader";
    static final List<String> ALL = List.of("all");

    /** Inside an {@link Effect.When}: the node for which the event was announced. */
    public static final String TRIGGERING_NODE = "subject";

    static final String NOT_TRIGGERING_NODE = "!subject";

    private static final Effect LEADER_ISOLATED = Effect.Cut.twoWay(List.of(LEADER), List.of(NOT_LEADER));
    private static final Effect TRIGGERING_NODE_ISOLATED =
            Effect.Cut.twoWay(List.of(TRIGGERING_NODE), List.of(NOT_TRIGGERING_NODE));

    /** How many of 1,000 schedules are naive. */
    private static final int NAIVE_PERMILLE = 200;

    /** Delays messages by up to 15 ms, and one in 20 by up to 400 ms. Loses 2 % of the messages, and duplicates 2 %. */
    private static final NetworkModel SLOW_NETWORK = new NetworkModel(500, 15_000, 20, 20, 50, 400_000);

    /** Duplicates 5 % of the messages, and loses 1 %. */
    private static final NetworkModel DUPLICATING_NETWORK = new NetworkModel(200, 5_000, 10, 50, 10, 150_000);

    private static final DiskModel SLOW_DISK = new DiskModel(1_000, 15_000);

    /** The genSize parameter of jqwik's generators, with its usual value. */
    private static final int JQWIK_GEN_SIZE = 1000;

    private final List<String> methods;
    private final List<String> faultTriggeringEvents;
    private final boolean hasCommands;
    private final boolean hasCrashes;
    private final Map<Integer, List<RandomGenerator<List<Fault>>>> directedKindsByGroupSize = new LinkedHashMap<>();
    private final Map<Integer, List<RandomGenerator<List<Fault>>>> naiveKindsByGroupSize = new LinkedHashMap<>();

    /**
     * Creates a generator.
     *
     * @param methods RPCs whose messages may be delayed or duplicated
     * @param faultTriggeringEvents events for which a fault may wait, see {@link RaftTriggerEvents}
     * @param hasCommands whether clients propose commands
     * @param hasCrashes whether servers may crash
     */
    protected FaultGenerator(
            List<String> methods, List<String> faultTriggeringEvents, boolean hasCommands, boolean hasCrashes) {
        this.methods = methods;
        this.faultTriggeringEvents = faultTriggeringEvents;
        this.hasCommands = hasCommands;
        this.hasCrashes = hasCrashes;
    }

    /** The random faults of a schedule for a group of {@code nodes} servers. */
    public List<Fault> randomFaults(int nodes, SimRandom random) {
        return random.chancePermille(NAIVE_PERMILLE)
                ? randomNaiveFaults(nodes, random)
                : randomDirectedFaults(nodes, random);
    }

    private List<Fault> randomNaiveFaults(int nodes, SimRandom random) {
        List<RandomGenerator<List<Fault>>> kinds =
                naiveKindsByGroupSize.computeIfAbsent(nodes, size -> generators(naiveKinds(size)));
        return draw(kinds, 1 + random.nextInt(14), random);
    }

    private List<Fault> randomDirectedFaults(int nodes, SimRandom random) {
        return drawFromFew(
                directedKindsByGroupSize.computeIfAbsent(nodes, size -> generators(directedKinds(size))), random);
    }

    /** Chooses up to five of the {@code kinds}, and draws up to ten times from them. Each draw gives one or more faults. */
    public static List<Fault> drawFromFew(List<RandomGenerator<List<Fault>>> kinds, SimRandom random) {
        List<RandomGenerator<List<Fault>>> chosenKinds = new ArrayList<>();
        for (int i = random.nextInt(5); i >= 0; i--) {
            chosenKinds.add(kinds.get(random.nextInt(kinds.size())));
        }
        return draw(chosenKinds, 1 + random.nextInt(10), random);
    }

    private static List<Fault> draw(List<RandomGenerator<List<Fault>>> kinds, int draws, SimRandom random) {
        Random jqwikRandom = new Random(random.nextLong());
        List<Fault> faults = new ArrayList<>();
        for (int i = 0; i < draws; i++) {
            faults.addAll(
                    kinds.get(random.nextInt(kinds.size())).next(jqwikRandom).value());
        }
        return faults;
    }

    public static List<RandomGenerator<List<Fault>>> generators(List<Arbitrary<List<Fault>>> kinds) {
        return kinds.stream().map(each -> each.generator(JQWIK_GEN_SIZE)).toList();
    }

    public static NetworkModel randomNetwork(SimRandom random) {
        return switch (random.nextInt(4)) {
            case 0 -> NetworkModel.RELIABLE;
            case 1 -> NetworkModel.UNRELIABLE;
            case 2 -> SLOW_NETWORK;
            default -> DUPLICATING_NETWORK;
        };
    }

    public static DiskModel randomDisk(SimRandom random) {
        return random.chancePermille(700) ? DiskModel.FAST : SLOW_DISK;
    }

    // ---- kinds of faults ------------------------------------------------------------------------------------------

    private List<Arbitrary<List<Fault>>> naiveKinds(int nodes) {
        List<Arbitrary<List<Fault>>> kinds =
                new ArrayList<>(List.of(randomPartition(nodes), oneWayCut(nodes), singleFault(unreliableNetwork())));
        if (hasCrashes) {
            kinds.add(crashRandomNodes(nodes));
        }
        return kinds;
    }

    /** All kinds of directed faults. A kind that is in the list twice is chosen twice as often. */
    protected List<Arbitrary<List<Fault>>> directedKinds(int nodes) {
        List<Arbitrary<List<Fault>>> kinds = new ArrayList<>(List.of(
                singleFault(Arbitraries.just(LEADER_ISOLATED)),
                singleFault(Arbitraries.just(LEADER_ISOLATED)),
                oneWayLeaderCut(),
                randomPartition(nodes),
                bridge(nodes),
                singleFault(pause(leaderOrAnyNode(nodes))),
                singleFault(clockRate(leaderOrAnyNode(nodes), 600, 800, 1300, 1800)),
                delayMessages(nodes),
                delayMessages(nodes),
                duplicateMessages(nodes),
                duplicateMessages(nodes),
                singleFault(unreliableNetwork()),
                isolateOnEvent(),
                isolateOnEvent()));
        if (hasCommands) {
            kinds.add(leaderReachesOnePeer(nodes));
            kinds.add(leaderReachesOnePeer(nodes));
            kinds.add(isolateSuccessiveLeaders());
            kinds.add(singleFault(slowDisk(nodes)));
        }
        if (hasCrashes) {
            kinds.add(singleFault(downtime(), crash(Arbitraries.just(LEADER))));
            kinds.add(crashOnEvent());
            kinds.add(crashOnEvent());
            kinds.add(quickRestart(nodes));
            kinds.add(powerLoss(startTime(), Arbitraries.just(allServers(nodes)), nodes));
            kinds.add(figure8(nodes));
        }
        return kinds;
    }

    public static Arbitrary<Long> between(long min, long max) {
        return Arbitraries.longs().between(min, max).withDistribution(RandomDistribution.uniform());
    }

    static Arbitrary<Long> startTime() {
        return between(300 * MS, 16_000 * MS);
    }

    /** The duration of a fault: shorter than an election, about as long as one, or longer. */
    public static Arbitrary<Long> duration() {
        return Arbitraries.oneOf(
                between(50 * MS, 500 * MS), between(300 * MS, 1_500 * MS), between(1_000 * MS, 4_000 * MS));
    }

    static String nodeName(int number) {
        return "n" + number;
    }

    protected static List<String> allServers(int nodes) {
        return IntStream.rangeClosed(1, nodes)
                .mapToObj(FaultGenerator::nodeName)
                .toList();
    }

    protected static Arbitrary<String> anyNode(int nodes) {
        return Arbitraries.integers()
                .between(1, nodes)
                .withDistribution(RandomDistribution.uniform())
                .map(FaultGenerator::nodeName);
    }

    private static Arbitrary<String> leaderOrAnyNode(int nodes) {
        return Arbitraries.oneOf(Arbitraries.just(LEADER), anyNode(nodes), anyNode(nodes));
    }

    private static Arbitrary<List<String>> someNodes(int nodes, int atMost) {
        return anyNode(nodes)
                .set()
                .ofMinSize(1)
                .ofMaxSize(Math.max(1, Math.min(atMost, nodes)))
                .map(ArrayList::new);
    }

    /** A kind that consists of one fault: {@code effect} at a random time. */
    protected static Arbitrary<List<Fault>> singleFault(Arbitrary<? extends Effect> effect) {
        return singleFault(duration(), effect);
    }

    private static Arbitrary<List<Fault>> singleFault(Arbitrary<Long> duration, Arbitrary<? extends Effect> effect) {
        return singleFault(startTime(), duration, effect);
    }

    public static Arbitrary<List<Fault>> singleFault(
            Arbitrary<Long> startTime, Arbitrary<Long> duration, Arbitrary<? extends Effect> effect) {
        return fault(startTime, duration, effect).map(List::of);
    }

    public static Arbitrary<Fault> fault(
            Arbitrary<Long> startTime, Arbitrary<Long> duration, Arbitrary<? extends Effect> effect) {
        return Combinators.combine(startTime, duration, effect).as(Fault::new);
    }

    private static Arbitrary<List<Fault>> oneWayLeaderCut() {
        return singleFault(Arbitraries.of(
                Effect.Cut.oneWay(List.of(LEADER), List.of(NOT_LEADER)),
                Effect.Cut.oneWay(List.of(NOT_LEADER), List.of(LEADER))));
    }

    private static Arbitrary<List<Fault>> oneWayCut(int nodes) {
        return singleFault(
                Combinators.combine(someNodes(nodes, 2), someNodes(nodes, 3)).as(Effect.Cut::oneWay));
    }

    private static Arbitrary<List<Fault>> randomPartition(int nodes) {
        return singleFault(someNodes(nodes, nodes / 2 + 1).map(side -> {
            List<String> other = new ArrayList<>(allServers(nodes));
            other.removeAll(side);
            return Effect.Cut.twoWay(side, other);
        }));
    }

    /** Two parts of the group cannot reach each other, but both can reach the one server that is in neither part. */
    private static Arbitrary<List<Fault>> bridge(int nodes) {
        return singleFault(Arbitraries.integers().between(0, nodes - 1).map(shift -> {
            List<String> left = new ArrayList<>();
            List<String> right = new ArrayList<>();
            for (int i = 1; i < nodes; i++) {
                (i <= (nodes - 1) / 2 ? left : right).add(nodeName((i + shift) % nodes + 1));
            }
            return Effect.Cut.twoWay(left, right);
        }));
    }

    public static Arbitrary<Effect> pause(Arbitrary<String> target) {
        return target.map(node -> new Effect.Pause(List.of(node)));
    }

    public static Arbitrary<Effect> clockRate(Arbitrary<String> target, Integer... permille) {
        return Combinators.combine(target, Arbitraries.of(permille))
                .as((node, rate) -> new Effect.ClockRate(List.of(node), rate));
    }

    public static Arbitrary<Effect> crash(Arbitrary<String> target) {
        return Combinators.combine(target, survivingWritesPermille())
                .as((node, survivingWritesPermille) -> new Effect.Crash(List.of(node), survivingWritesPermille));
    }

    private static Effect crashLosingUnsyncedWrites(String target) {
        return new Effect.Crash(List.of(target), 0);
    }

    private static Arbitrary<Effect> slowDisk(int nodes) {
        return Combinators.combine(leaderOrAnyNode(nodes), between(10 * MS, 80 * MS))
                .as((target, sync) -> new Effect.SlowDisk(List.of(target), sync));
    }

    public static Arbitrary<Effect> unreliableNetwork() {
        return Combinators.combine(Arbitraries.of(50, 150, 300), Arbitraries.of(0, 50, 200), between(0, 300))
                .as((loss, duplicated, slow) ->
                        new Effect.UnreliableNetwork(loss, duplicated, slow.intValue(), 700 * MS));
    }

    /**
     * Delays messages for so long that they often arrive in a later term: either requests that the target sends, or the
     * replies to its requests.
     */
    private Arbitrary<List<Fault>> delayMessages(int nodes) {
        return singleFault(
                Arbitraries.just(1_500 * MS),
                Combinators.combine(
                                Arbitraries.of(methods),
                                Arbitraries.of(true, false),
                                leaderOrAnyNode(nodes),
                                Arbitraries.of(1, 2, 4),
                                between(200 * MS, 4_000 * MS))
                        .as((method, replies, target, count, delay) -> replies
                                ? Effect.Delay.ofReplies(ALL, List.of(target), method, count, delay)
                                : Effect.Delay.ofRequests(List.of(target), ALL, method, count, delay)));
    }

    /** Duplicates requests or replies that the leader or a random server sends. */
    private Arbitrary<List<Fault>> duplicateMessages(int nodes) {
        return singleFault(
                Arbitraries.just(1_500 * MS), duplicateMessages(methods, leaderOrAnyNode(nodes), 4_000 * MS));
    }

    public static Arbitrary<Effect> duplicateMessages(
            List<String> methods, Arbitrary<String> sender, long maxDelayMicros) {
        return Combinators.combine(
                        Arbitraries.of(methods),
                        Arbitraries.of(true, false),
                        sender,
                        Arbitraries.of(2, 5, 10),
                        Arbitraries.oneOf(between(2 * MS, 60 * MS), between(100 * MS, maxDelayMicros)))
                .as((method, replies, node, count, delay) ->
                        delay(List.of(node), method, replies, count, delay).asDuplicates());
    }

    /** Delays requests or replies that {@code senders} send. */
    public static Effect.Delay delay(
            List<String> senders, String method, boolean replies, int count, long delayMicros) {
        return replies
                ? Effect.Delay.ofReplies(senders, ALL, method, count, delayMicros)
                : Effect.Delay.ofRequests(senders, ALL, method, count, delayMicros);
    }

    /**
     * Waits until a randomly chosen event has occurred once or several times, and then begins the fault {@code then}.
     * Gives up after 4 s.
     */
    public static Arbitrary<List<Fault>> when(Arbitrary<Long> startTime, List<String> events, Arbitrary<Fault> then) {
        return singleFault(
                startTime,
                Arbitraries.just(4_000 * MS),
                Combinators.combine(Arbitraries.of(events), Arbitraries.of(0, 0, 1, 3), then)
                        .as(Effect.When::new));
    }

    private Arbitrary<List<Fault>> isolateOnEvent() {
        return when(startTime(), faultTriggeringEvents, isolateTriggeringNode(Arbitraries.of(0L, 500L, 3 * MS)));
    }

    public static Arbitrary<Fault> isolateTriggeringNode(Arbitrary<Long> delay) {
        return fault(delay, duration(), Arbitraries.just(TRIGGERING_NODE_ISOLATED));
    }

    private Arbitrary<List<Fault>> crashOnEvent() {
        return when(
                startTime(),
                faultTriggeringEvents,
                fault(Arbitraries.of(0L, 200L, 3 * MS), downtime(), crash(Arbitraries.just(TRIGGERING_NODE))));
    }

    public static Arbitrary<Long> downtime() {
        return Arbitraries.oneOf(between(1 * MS, 100 * MS), between(100 * MS, 700 * MS), between(500 * MS, 3_000 * MS));
    }

    /** How many of 1,000 writes that have not been synced to disk survive a crash. */
    static Arbitrary<Integer> survivingWritesPermille() {
        return Arbitraries.of(0, 0, 500, 999, 1000);
    }

    private static Arbitrary<List<Fault>> crashRandomNodes(int nodes) {
        return singleFault(
                downtime(),
                Combinators.combine(someNodes(nodes, nodes), survivingWritesPermille())
                        .as(Effect.Crash::new));
    }

    /** A server crashes, and restarts so quickly that the term has usually not changed. */
    private static Arbitrary<List<Fault>> quickRestart(int nodes) {
        return singleFault(
                between(1 * MS, 40 * MS), leaderOrAnyNode(nodes).map(FaultGenerator::crashLosingUnsyncedWrites));
    }

    /** The given servers crash at the same time, and restart at different times. */
    public static Arbitrary<List<Fault>> powerLoss(
            Arbitrary<Long> startTime, Arbitrary<List<String>> servers, int count) {
        return Combinators.combine(startTime, servers, downtime().list().ofSize(count), survivingWritesPermille())
                .as((at, names, downtimes, surviving) -> IntStream.range(0, count)
                        .mapToObj(i ->
                                new Fault(at, downtimes.get(i), new Effect.Crash(List.of(names.get(i)), surviving)))
                        .toList());
    }

    /**
     * Just after a leader has appended an entry, its messages reach at most one peer. Soon after that, the leader
     * crashes or is isolated.
     */
    private Arbitrary<List<Fault>> leaderReachesOnePeer(int nodes) {
        Effect outage = hasCrashes ? crashLosingUnsyncedWrites(TRIGGERING_NODE) : TRIGGERING_NODE_ISOLATED;
        String event = RaftTriggerEvents.LEADER_APPENDED;
        return Combinators.combine(startTime(), anyNode(nodes), duration(), duration())
                .as((at, peer, cutTime, outageTime) -> List.of(
                        when(at, 3_000 * MS, event, reachOnly(peer, cutTime)),
                        when(at, 3_000 * MS, event, new Fault(20 * MS, outageTime, outage))));
    }

    private static Fault when(long atMicros, long forMicros, String event, Fault then) {
        return new Fault(atMicros, forMicros, new Effect.When(event, /* skip= */ 0, then));
    }

    /** The triggering node can send messages only to {@code peer}. */
    private static Fault reachOnly(String peer, long forMicros) {
        return new Fault(0, forMicros, Effect.Cut.oneWay(List.of(TRIGGERING_NODE), List.of("!" + peer)));
    }

    /** Isolates one leader after the other, so that the logs have conflicting entries of several terms. */
    private static Arbitrary<List<Fault>> isolateSuccessiveLeaders() {
        return Combinators.combine(startTime(), Arbitraries.integers().between(2, 5), between(400 * MS, 900 * MS))
                .as((at, count, period) -> IntStream.range(0, count)
                        .mapToObj(i -> new Fault(at + i * period, period * 3 / 2, LEADER_ISOLATED))
                        .toList());
    }

    /**
     * Tries to reproduce Figure 8 (a) to (d) of the Raft paper: each new leader replicates an entry to at most one
     * peer, and crashes.
     */
    private static Arbitrary<List<Fault>> figure8(int nodes) {
        return Combinators.combine(
                        between(500 * MS, 8_000 * MS),
                        anyNode(nodes).list().ofSize(4),
                        between(300 * MS, 900 * MS).list().ofSize(4))
                .as((at, peers, downtimes) -> {
                    List<Fault> faults = new ArrayList<>();
                    for (int i = 0; i < 4; i++) {
                        long begin = at + i * (800 * MS);
                        Fault crash = new Fault(15 * MS, downtimes.get(i), crashLosingUnsyncedWrites(TRIGGERING_NODE));
                        faults.add(when(
                                begin, 800 * MS, RaftTriggerEvents.LEADER_ELECTED, reachOnly(peers.get(i), 400 * MS)));
                        faults.add(when(begin, 800 * MS, RaftTriggerEvents.LEADER_APPENDED, crash));
                    }
                    return faults;
                });
    }
}
