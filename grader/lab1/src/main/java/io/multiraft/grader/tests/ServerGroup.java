// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.check.raft.RaftMonitor;
import io.multiraft.grader.lab1.campaign.ReplicaGroup;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.GroupObserver;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.storage.MemoryStorage.Image;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A group of servers that replicate one log, under the control of a scenario. All Raft oracles check the group.
 * Methods identify a server by its number, starting at 1.
 */
public class ServerGroup extends SystemUnderTest {
    /** Within this time a leader must be elected, or a command must be committed. */
    static final long TIMEOUT_MICROS = RaftLimits.CATCH_UP.value();

    /** A leader is established if no election starts for this time, which is longer than a heartbeat interval. */
    private static final Duration STABLE_TIME = Duration.ofMillis(100);

    private static final Duration LONG_SILENCE = Duration.ofSeconds(12);

    /** A server that is cut off from an idle group has applied all but so many of its committed entries. */
    private static final int UNAPPLIED_ENTRIES = 2;

    final ReplicaGroup group;
    final RaftMonitor monitor;
    final List<Address> members;
    private final RaftTraffic traffic = new RaftTraffic();
    /** How many faults isolate each server. A server that receives nothing counts as isolated. */
    private final Map<Integer, Integer> isolationCounts = new HashMap<>();

    /** The only group in {@code simulation}: {@code n1}, {@code n2}, … */
    ServerGroup(Simulation simulation, int size, boolean persistenceRequired) {
        this(simulation, ReplicaGroup.createObserved(simulation, size, persistenceRequired));
        simulation.addObserver(traffic);
    }

    private ServerGroup(Simulation simulation, ReplicaGroup group) {
        super(simulation);
        this.group = group;
        this.members = group.servers();
        this.monitor = group.monitor();
    }

    /** One of several groups in {@code simulation}. */
    static ServerGroup oneOfSeveral(Simulation simulation, ReplicaGroup group) {
        ServerGroup created = new ServerGroup(simulation, group);
        simulation.addObserver(new GroupObserver(group.servers(), created.traffic));
        return created;
    }

    // ---- leaders --------------------------------------------------------------------------------------------------

    /** Number of servers. */
    public int size() {
        return members.size();
    }

    /** The servers that are up, not paused and not isolated. */
    public List<Integer> reachable() {
        return IntStream.rangeClosed(1, size())
                .filter(node ->
                        simulation.node(address(node)).isRunning() && isolationCounts.getOrDefault(node, 0) == 0)
                .boxed()
                .toList();
    }

    /**
     * Waits until a reachable server is an established leader: it leads the highest term of the reachable servers, and
     * none of them starts an election. This does not work for a group of one server, because a leader without followers
     * sends no messages.
     *
     * @return the number of the leader
     */
    public int awaitLeader() {
        long deadline = simulation.nowMicros() + TIMEOUT_MICROS;
        while (simulation.nowMicros() < deadline) {
            Optional<Integer> previous = leader();
            long term = previous.map(this::termLedBy).orElse(0L);
            run(STABLE_TIME);
            Optional<Integer> leader = leader();
            if (leader.isPresent() && leader.equals(previous) && termLedBy(leader.get()) == term) {
                return leader.get();
            }
        }
        Text facts = Text.of(
                "raft.no-stable-leader", TIMEOUT_MICROS / 1_000_000, reachableNames(), size(), monitor.highestTerm());
        throw new Violation(Property.LIVENESS, Text.sentences(facts, explainStall()));
    }

    /**
     * The reachable server that is the leader of the highest term among the reachable servers; empty if there is none,
     * or if it has sent no request recently.
     */
    final Optional<Integer> leader() {
        long highestTerm = highestReachableTerm();
        long earliest = simulation.nowMicros() - STABLE_TIME.toNanos() / 1_000;
        return reachable().stream()
                .filter(node -> highestTerm > 0
                        && termLedBy(node) == highestTerm
                        && traffic.of(address(node)).lastSentAsLeaderMicros >= earliest)
                .findFirst();
    }

    private long highestReachableTerm() {
        return reachable().stream()
                .mapToLong(node -> traffic.of(address(node)).candidateTerm)
                .max()
                .orElse(0);
    }

    /** The highest term in which {@code n<node>} was leader; 0 if it never was. */
    public long termLedBy(int node) {
        return traffic.of(address(node)).leaderTerm;
    }

    /**
     * Waits for a leader. Then, for {@code time}, it must remain leader, and all reachable servers must follow it;
     * {@code why} completes "because …".
     */
    public void expectStableLeader(Duration time, Text why) {
        int leader = awaitLeader();
        long term = termLedBy(leader);
        List<Long> requestsBefore =
                IntStream.rangeClosed(1, size()).mapToObj(this::requestsSentTo).toList();
        run(time);
        require(
                highestReachableTerm() == term,
                Property.LIVENESS,
                Text.sentences(
                        Text.of("raft.leader-deposed", address(leader), term, why, highestReachableTerm()),
                        monitor.firstCandidateOf(term + 1)
                                .map(server -> Text.of("raft.first-candidate", term + 1, server))
                                .orElse(Text.EMPTY)));
        Text heartbeatsStopped = Text.of("raft.heartbeats-stopped", address(leader), term, STABLE_TIME.toMillis());
        require(leader().isPresent(), Property.LIVENESS, heartbeatsStopped);
        for (int node : reachable()) {
            long replyTerm = traffic.of(address(node)).lastReplyTerm;
            Text facts = replyTerm == 0
                    ? Text.of("raft.follower-silent", address(node), address(leader), term)
                    : Text.of("raft.follower-in-other-term", address(node), address(leader), term, replyTerm);
            boolean hasGotRequests = requestsSentTo(node) > requestsBefore.get(node - 1);
            require(
                    node == leader || replyTerm == term,
                    Property.LIVENESS,
                    facts.breaking(hasGotRequests ? "1A.7" : "1A.12"));
        }
    }

    /** Like {@link #expectStableLeader(Duration, Text)}, with words that are not in the catalogue. */
    public void expectStableLeader(Duration time, String why) {
        expectStableLeader(time, Text.verbatim(why));
    }

    private Text reachableNames() {
        return reachable().isEmpty()
                ? Text.of("raft.no-servers")
                : Text.list(reachable().stream().map(this::address).toList());
    }

    /** The highest term that had a leader. */
    public long leaderTerm() {
        return monitor.leaderTerm();
    }

    /** The highest term in which a server was a candidate or the leader. */
    public long highestTerm() {
        return monitor.highestTerm();
    }

    /** Number of leaders elected so far; each term has at most one. */
    public int leadersElected() {
        return monitor.countTermsWithLeader();
    }

    /** The server after {@code node}; the first one follows the last. */
    public int nodeAfter(int node) {
        return node % members.size() + 1;
    }

    /** All servers except {@code nodes}. */
    public int[] others(int... nodes) {
        return IntStream.rangeClosed(1, size())
                .filter(node -> IntStream.of(nodes).noneMatch(each -> each == node))
                .toArray();
    }

    /** The address of a server. */
    public final Address address(int node) {
        return members.get(node - 1);
    }

    /** Number of servers that have applied the entry at {@code index}. */
    public int countApplied(long index) {
        return (int) members.stream()
                .filter(member -> monitor.appliedIndex(member) >= index)
                .count();
    }

    /** The highest index that {@code n<node>} has applied. */
    public long lastApplied(int node) {
        return monitor.appliedIndex(address(node));
    }

    /** The highest index that any server has reported as committed or applied. */
    public long commitIndex() {
        return monitor.committedIndex();
    }

    /**
     * Waits until all running servers have applied all committed entries. A new leader cannot commit entries of older
     * terms before it has an entry of its own term. So in labs 2 and 3, this method sends a new command every second
     * until the servers have caught up.
     */
    public void awaitAllCaughtUp() {
        long deadline = simulation.nowMicros() + TIMEOUT_MICROS;
        while (!await(Duration.ofSeconds(1), this::isCaughtUp) && simulation.nowMicros() < deadline) {
            requestNewEntry();
        }
        Supplier<Text> facts = () -> Text.of("raft.not-caught-up", TIMEOUT_MICROS / 1_000_000, state());
        require(isCaughtUp(), Property.LIVENESS, facts);
    }

    /** Sends the leader a command, so that it appends an entry. Does nothing in labs 1 and 4. */
    void requestNewEntry() {}

    /** Whether all running servers have applied all committed entries. */
    final boolean isCaughtUp() {
        return members.stream()
                .filter(member -> simulation.node(member).isRunning())
                .allMatch(member -> monitor.appliedIndex(member) >= monitor.committedIndex());
    }

    /**
     * Fails the run if an entry after {@code index} is committed within {@code time}; {@code why} completes
     * "because …".
     */
    public void expectNothingCommittedAfter(long index, Duration time, Text why) {
        run(time);
        Text facts = Text.of("raft.committed-in-minority", index, why, commitIndex());
        require(commitIndex() <= index, Property.STATE_MACHINE_SAFETY, facts);
    }

    /** Like {@link #expectNothingCommittedAfter(long, Duration, Text)}, with words that are not in the catalogue. */
    public void expectNothingCommittedAfter(long index, Duration time, String why) {
        expectNothingCommittedAfter(index, time, Text.verbatim(why));
    }

    /**
     * Repeats {@code command} until {@code n<node>}, which is down or isolated, can catch up only with a snapshot. For
     * most servers, this is the case as soon as they have been told to compact the entries that it lacks.
     */
    public void leaveBehind(int node, Runnable command) {
        awaitCompaction(lastApplied(node) + UNAPPLIED_ENTRIES + 1, command);
    }

    /** Repeats {@code command} until the reachable servers have compacted the entry at {@code index}, or should have. */
    public void awaitCompaction(long index, Runnable command) {
        group.awaitCompaction(
                simulation, reachable().stream().map(this::address).toList(), index, command);
    }

    /** Number of snapshots installed so far. */
    public int snapshotsInstalled() {
        return monitor.snapshotsInstalled();
    }

    // ---- faults ---------------------------------------------------------------------------------------------------

    /** Cuts all links between each of {@code nodes} and the other servers, in both directions. */
    public void isolate(int... nodes) {
        for (int node : nodes) {
            isolationCounts.merge(node, 1, Integer::sum);
            for (int other : others(node)) {
                cutLink(node, other);
                cutLink(other, node);
            }
        }
    }

    /** Restores the links that one call of {@link #isolate} has cut. */
    public void rejoin(int... nodes) {
        for (int node : nodes) {
            isolationCounts.merge(node, -1, Integer::sum);
            for (int other : others(node)) {
                simulation.heal(address(node), address(other));
                simulation.heal(address(other), address(node));
            }
        }
    }

    /** Isolates the leader until the others have elected a new one, and waits until the whole group has a leader again. */
    public void replaceLeader() {
        int leader = awaitLeader();
        isolate(leader);
        awaitLeader();
        rejoin(leader);
        awaitLeader();
    }

    /**
     * The replies of one follower after the other are lost for longer than the usual timeouts. The leader stays, so it
     * keeps whatever it has concluded from that. {@code command} commits a command while a follower is silent.
     */
    public void silenceEachFollower(Runnable command) {
        for (int follower : others(awaitLeader())) {
            dropMessagesFrom(follower);
            command.run();
            run(LONG_SILENCE);
            healNetwork();
            command.run();
            run(RaftLimits.CATCH_UP.duration()); // a leader that backs off may notice the follower only now
        }
    }

    /** Drops all messages that {@code n<node>} sends to other servers. It still receives theirs. */
    public void dropMessagesFrom(int node) {
        for (int other : others(node)) {
            cutLink(node, other);
        }
    }

    /** Drops all messages from other servers to {@code n<node>}. They still receive its messages. */
    public void dropMessagesTo(int node) {
        isolationCounts.merge(node, 1, Integer::sum);
        for (int other : others(node)) {
            cutLink(other, node);
        }
    }

    /** Cuts one direction of a link. */
    public void cutLink(int from, int to) {
        simulation.cut(address(from), address(to));
    }

    /** Ends all faults: restores the network, and restarts or resumes servers. */
    public void heal() {
        isolationCounts.clear();
        simulation.healAll();
    }

    /** Restores the network. Servers that are down stay down. */
    public void healNetwork() {
        isolationCounts.clear();
        simulation.healNetwork();
    }

    /** From now on the network loses, duplicates and delays messages with these probabilities; 0: never. */
    public void setMessageFaults(int lossPermille, int duplicatePermille, int delayPermille, Duration maxDelay) {
        simulation.makeUnreliable(new Effect.UnreliableNetwork(
                lossPermille, duplicatePermille, delayPermille, maxDelay.toNanos() / 1_000));
    }

    /** Crashes servers. */
    public void crash(int... nodes) {
        for (int node : nodes) {
            simulation.powerOff(simulation.node(address(node)), 0);
        }
    }

    /** Restarts servers that are down. */
    public void restart(int... nodes) {
        for (int node : nodes) {
            simulation.powerOn(simulation.node(address(node)));
        }
    }

    /** Whether a server is up; a paused server is up, too. */
    public boolean isUp(int node) {
        return simulation.node(address(node)).isUp();
    }

    /** Crashes all servers. */
    public void crashAll() {
        IntStream.rangeClosed(1, size()).forEach(this::crash);
    }

    /** Restarts all servers that are down. */
    public void restartAll() {
        IntStream.rangeClosed(1, size()).forEach(this::restart);
    }

    /** Pauses a server's process, or resumes it. */
    public void setPaused(int node, boolean paused) {
        simulation.setPaused(simulation.node(address(node)), paused);
    }

    /** Sets the speed of a server's clock; 1000 permille is normal. */
    public void setClockRate(int node, int permille) {
        simulation.setClockRate(simulation.node(address(node)), permille);
    }

    /** Sets how long each disk sync of a server takes; zero restores the default. */
    public void setDiskSyncTime(int node, Duration syncTime) {
        simulation.setSyncTime(simulation.node(address(node)), syncTime.toNanos() / 1_000);
    }

    /** Until the network is healed, each reply of {@code n<node>} to the RPC {@code method} arrives late. */
    public void delayReplies(int node, String method, Duration delay) {
        simulation
                .faults()
                .beginLasting(Effect.Delay.ofReplies(
                        List.of(address(node).text()),
                        List.of("all"),
                        method,
                        Integer.MAX_VALUE,
                        delay.toNanos() / 1_000));
    }

    // ---- budgets --------------------------------------------------------------------------------------------------

    /** Number of requests sent so far, without those of scripted clients. */
    public long requestsSent() {
        return traffic.requestCount();
    }

    /** Bytes of requests and replies sent so far, without those of scripted clients. */
    public long bytesSent() {
        return traffic.totalBytes();
    }

    /** Number of requests sent to {@code n<node>} so far, including lost ones. */
    public long requestsSentTo(int node) {
        return traffic.of(address(node)).incomingRequests;
    }

    /** Bytes of requests sent to {@code n<node>} so far, including lost ones. */
    public long bytesSentTo(int node) {
        return traffic.of(address(node)).incomingRequestBytes;
    }

    /** How often {@code n<node>} has rejected an AppendEntries of the current term because its log did not match. */
    public long rejectionsBy(int node) {
        return traffic.of(address(node)).rejections;
    }

    /** Whether all rejections that {@link #rejectionsBy} counts carried a conflict hint (Raft §5.3), and some named a term. */
    public boolean sendsConflictHints(int node) {
        return traffic.of(address(node)).rejectionsWithoutHint == 0 && traffic.of(address(node)).hasHintedTerm;
    }

    /** Number of snapshot chunks sent to {@code n<node>} so far. A snapshot that fits into one chunk does not count. */
    public long snapshotChunksSentTo(int node) {
        return traffic.of(address(node)).incomingPartialSnapshots;
    }

    /**
     * Bytes that Raft stores on a server: everything except the records of the state machine. A server may keep the
     * snapshot chunks that it has received, so outside of the keyspaces {@code raft} and {@code data}, up to the size
     * of one snapshot is not counted.
     */
    public final long raftStateBytes(int node) {
        Image image = simulation.node(address(node)).currentImage();
        long snapshotBytes = members.stream()
                .mapToLong(member -> stateMachineBytes(simulation.node(member).currentImage()))
                .max()
                .orElseThrow();
        long inData = Math.max(0, image.sizeBytes("data") - stateMachineBytes(image));
        long elsewhere = image.toMap().keySet().stream()
                .filter(keyspace -> !keyspace.equals("raft") && !keyspace.equals("data"))
                .mapToLong(keyspace -> keyspace.length() + image.sizeBytes(keyspace))
                .sum();
        return image.sizeBytes("raft") + inData + Math.max(0, elsewhere - snapshotBytes);
    }

    /** The size of the records of the state machine in a server's storage. */
    long stateMachineBytes(Image image) {
        return image.sizeBytes("data");
    }

    @Override
    final Text explainStall() {
        return simulation.activityOf(members);
    }

    /** The leader, the reachable servers, and the indices that messages and applied entries have shown. */
    final Text state() {
        Text leadership = leader().map(leader -> Text.of("raft.reachable-leader", address(leader), termLedBy(leader)))
                // a server without peers sends nothing that would show its role
                .orElse(Text.of(size() == 1 ? "raft.only-one-server" : "raft.no-reachable-leader"));
        return Text.of("raft.group-state", leadership, reachableNames(), commitIndex(), group.appliedIndices());
    }
}
