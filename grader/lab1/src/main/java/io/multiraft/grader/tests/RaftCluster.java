// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftOptions;
import io.multiraft.storage.MemoryStorage.Image;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** A group of Raft servers under the control of a scenario. Commands are proposed directly to the servers. */
public class RaftCluster extends ServerGroup {
    private final Map<Address, Long> compactionIntervals = new HashMap<>();
    private int commandCount;

    /** Boots {@code size} servers. */
    RaftCluster(
            Simulation simulation,
            RaftFactory factory,
            int size,
            long entriesPerCompaction,
            boolean persistenceRequired) {
        super(simulation, size, persistenceRequired);
        RaftConfig config = new RaftConfig(members, RaftOptions.DEFAULT);
        for (Address member : members) {
            // creates the factory at each boot, because a test may have changed the interval
            simulation.addNode(
                    member,
                    report -> RaftHarness.nodeFactory(
                                    factory,
                                    config,
                                    compactionIntervals.getOrDefault(member, entriesPerCompaction),
                                    members.indexOf(member))
                            .create(report));
        }
    }

    /** A group whose servers the subclass boots. */
    RaftCluster(Simulation simulation, int size) {
        super(simulation, size, true);
    }

    /** From its next boot on, {@code n<node>} compacts its log every {@code entries} entries. */
    public void setEntriesPerCompaction(int node, long entries) {
        compactionIntervals.put(address(node), entries);
    }

    // ---- commands -------------------------------------------------------------------------------------------------

    /** Proposes a command of the given size to {@code n<node>}; empty if it is not the leader. */
    public Optional<RaftHarness.ProposedEntry> propose(int node, int bytes) {
        List<RaftHarness.ProposedEntry> accepted = new ArrayList<>();
        submit(node, command(bytes), accepted::add);
        simulation.runUntil(simulation.nowMicros() + 100_000, () -> !accepted.isEmpty());
        return accepted.stream().findFirst();
    }

    /** Proposes a short command to {@code n<node>}; empty if it is not the leader. */
    public Optional<RaftHarness.ProposedEntry> propose(int node) {
        return propose(node, 10);
    }

    /**
     * Proposes {@code count} commands to {@code n<node>} at the same time; returns the entries of the accepted ones.
     */
    public List<RaftHarness.ProposedEntry> proposeBurst(int node, int count, int bytes) {
        List<RaftHarness.ProposedEntry> accepted = new ArrayList<>();
        List<ByteString> results = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            simulation.submit(address(node), RaftHarness.PROPOSE, command(bytes), result -> {
                results.add(result);
                RaftHarness.decodeProposedEntry(result).ifPresent(accepted::add);
            });
        }
        await(Duration.ofSeconds(1), () -> results.size() == count);
        return accepted;
    }

    /**
     * Proposes a command to every server that is up, without waiting.
     *
     * @return the servers that accept their command as leader; the set grows while the simulation runs
     */
    public Set<Integer> proposeToAll() {
        Set<Integer> accepted = new TreeSet<>();
        for (int node = 1; node <= size(); node++) {
            int proposer = node;
            submit(node, command(10), entry -> accepted.add(proposer));
        }
        return accepted;
    }

    private void submit(int node, ByteString command, Consumer<RaftHarness.ProposedEntry> onAccepted) {
        Consumer<ByteString> onResult =
                result -> RaftHarness.decodeProposedEntry(result).ifPresent(onAccepted);
        simulation.submit(address(node), RaftHarness.PROPOSE, command, onResult);
    }

    private ByteString command(int bytes) {
        String name = "command " + ++commandCount + " ";
        return ByteString.copyFromUtf8(name + "x".repeat(Math.max(0, bytes - name.length())));
    }

    /** {@code cluster.commit(5).onServers(3)} commits 5 commands and waits until 3 servers have applied them. */
    public Commit commit(int count) {
        return new Commit(count);
    }

    /** Commands that are to be committed one after the other; see {@link #commit}. */
    public final class Commit {
        private final int count;
        private int commandBytes = 10;

        private Commit(int count) {
            this.count = count;
        }

        /** Sets the size of each command. */
        public Commit ofBytes(int bytes) {
            commandBytes = bytes;
            return this;
        }

        /**
         * Commits the commands. Each one is committed, and applied by at least {@code serverCount} servers, before the
         * next is proposed.
         *
         * @return the index of the last command
         */
        public long onServers(int serverCount) {
            long index = 0;
            for (int i = 0; i < count; i++) {
                index = commitOne(commandBytes, serverCount);
            }
            return index;
        }
    }

    /** Proposes one command to the reachable servers in turn, until {@code serverCount} servers have applied it. */
    private long commitOne(int commandBytes, int serverCount) {
        long deadline = simulation.nowMicros() + TIMEOUT_MICROS;
        ByteString command = command(commandBytes);
        List<RaftHarness.ProposedEntry> accepted = new ArrayList<>();
        Map<Integer, Long> requestsBefore = Maps.toMap(reachable(), this::requestsSentTo);
        Set<Integer> leaders = new HashSet<>();
        int next = leader().orElse(1);
        while (simulation.nowMicros() < deadline) {
            next = reachable().contains(next) ? next : nextReachable(next);
            submit(next, command, accepted::add);
            long proposeUntil = simulation.nowMicros() + 50_000;
            simulation.runUntil(proposeUntil, () -> !accepted.isEmpty());
            if (!accepted.isEmpty()) {
                leaders.add(next);
                long index = accepted.getLast().index();
                long waitUntil = Math.min(deadline, simulation.nowMicros() + 2_000_000);
                boolean applied = simulation.runUntil(
                        waitUntil, () -> countApplied(index) >= serverCount && command.equals(commandAt(index)));
                if (applied) {
                    return index;
                }
                accepted.clear();
            }
            int previous = next;
            next = leader().filter(leader -> leader != previous).orElse(nextReachable(previous));
        }
        throw new Violation(
                Property.LIVENESS,
                Text.sentences(
                        Text.of("raft.command-not-applied", TIMEOUT_MICROS / 1_000_000, serverCount),
                        explainServersWithoutRequest(requestsBefore, leaders, serverCount),
                        state(),
                        explainStall()));
    }

    /** Names the servers to which the {@code leaders} have sent nothing, if the others are fewer than {@code needed}. */
    private Text explainServersWithoutRequest(Map<Integer, Long> requestsBefore, Set<Integer> leaders, int needed) {
        List<Address> withoutRequest = requestsBefore.keySet().stream()
                .filter(node -> !leaders.contains(node) && requestsSentTo(node) == requestsBefore.get(node))
                .map(this::address)
                .toList();
        return !leaders.isEmpty() && requestsBefore.size() - withoutRequest.size() < needed
                ? Text.of("raft.servers-not-called", Text.list(withoutRequest)).breaking(ruleOfRecipients())
                : Text.EMPTY;
    }

    /** The rule that says to which servers a leader must send requests. */
    String ruleOfRecipients() {
        return "1A.12";
    }

    private int nextReachable(int node) {
        int next = nodeAfter(node);
        while (!reachable().contains(next) && next != node) {
            next = nodeAfter(next);
        }
        return next;
    }

    /** Waits until the group has recovered from its faults, and checks that it then sends little more than heartbeats. */
    public void expectFewRequestsWhileIdle() {
        awaitLeader();
        run(Duration.ofSeconds(2));

        for (int node : reachable()) {
            long term = highestTerm();
            long before = requestsSentTo(node);
            run(Duration.ofSeconds(1));
            long count = requestsSentTo(node) - before;
            require(
                    highestTerm() != term || RaftLimits.IDLE_REQUESTS.admits("lab1.cost.idle-requests", count),
                    Property.RPC_BUDGET,
                    Text.of("raft.no-rest", address(node), count, RaftLimits.IDLE_REQUESTS.value()));
        }
    }

    /** Whether the entry applied at {@code index} has a client's command. A leader's no-op is empty. */
    public boolean isClientCommand(long index) {
        return !commandAt(index).isEmpty();
    }

    private ByteString commandAt(long index) {
        return monitor.commandAt(index).orElse(ByteString.EMPTY);
    }

    // ---- budgets --------------------------------------------------------------------------------------------------

    @Override
    long stateMachineBytes(Image image) {
        return RaftHarness.stateBytes(image);
    }
}
