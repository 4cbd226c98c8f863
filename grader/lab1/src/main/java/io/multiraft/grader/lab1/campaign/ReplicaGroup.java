// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.campaign;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.raft.RaftMonitor;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.harness.RaftStatusTask;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A group of simulated servers that replicate one log.
 *
 * @param monitor checks the group's Raft messages
 */
public record ReplicaGroup(List<Address> servers, RaftMonitor monitor) {
    private static final int MAX_COMPACTION_ROUNDS = 40;
    private static final long PAUSE_GROWTH_MICROS = 20_000;
    private static final long STATUS_TIMEOUT_MICROS = 100_000;

    /**
     * Creates the only group of {@code simulation}, and observes it. The caller must add its servers to the simulation.
     *
     * @param checkDurability whether terms, votes and entries that a server has confirmed must survive its crashes
     */
    public static ReplicaGroup createObserved(Simulation simulation, int size, boolean checkDurability) {
        RaftMonitor monitor = new RaftMonitor(simulation, size, checkDurability);
        simulation.addObserver(monitor);
        return new ReplicaGroup(
                IntStream.rangeClosed(1, size).mapToObj(RaftHarness::address).toList(), monitor);
    }

    /** The leader, if it is known. In a group of one, this is the only server, although it sends no messages. */
    public Optional<Address> leader() {
        return servers.size() == 1 ? Optional.of(servers.get(0)) : monitor.leader();
    }

    /** The leader, unless it {@linkplain RaftMonitor#isDeposed is deposed}. */
    public Optional<Address> leaderOfMajority() {
        return leader().filter(leader -> !monitor.isDeposed(leader));
    }

    /** All servers except the leader; none if the leader is not known. */
    public List<Address> followers() {
        return servers.stream()
                .filter(server -> leader().isPresent() && !leader().get().equals(server))
                .toList();
    }

    /** Whether all servers have applied all committed entries. */
    public boolean isCaughtUp() {
        return areCaughtUp(servers);
    }

    /** Whether all servers have applied the entries that the current leader knows to be committed. */
    public boolean hasAppliedAnnouncedEntries() {
        return servers.stream().allMatch(server -> monitor.appliedIndex(server) >= monitor.announcedIndex());
    }

    boolean areCaughtUp(List<Address> someServers) {
        return someServers.stream().allMatch(server -> monitor.appliedIndex(server) >= monitor.committedIndex());
    }

    /**
     * Lets time pass and repeats {@code command}, until the {@code running} servers have removed the entry at
     * {@code index} from their logs. A server may keep applied entries, and a leader may postpone a compaction for 10 s
     * (rules 1D.1 and 2C.3). Gives up after more commands and more time than these rules allow.
     */
    public void awaitCompaction(Simulation simulation, List<Address> running, long index, Runnable command) {
        for (int round = 0; round < MAX_COMPACTION_ROUNDS; round++) {
            if (running.stream().allMatch(server -> firstIndex(simulation, server) > index)) {
                return;
            }
            simulation.runUntil(simulation.nowMicros() + round * PAUSE_GROWTH_MICROS);
            command.run();
        }
    }

    /** The first index in the log of {@code server}; 0 if the server does not tell it in time. */
    private static long firstIndex(Simulation simulation, Address server) {
        long[] firstIndex = {0};
        simulation.submit(
                server,
                RaftStatusTask.NAME,
                ByteString.EMPTY,
                status -> firstIndex[0] = RaftStatusTask.decode(status).getFirstIndex());
        simulation.runUntil(simulation.nowMicros() + STATUS_TIMEOUT_MICROS, () -> firstIndex[0] > 0);
        return firstIndex[0];
    }

    /** A measure of progress: it rises whenever an entry is committed or applied. */
    long progress() {
        return monitor.committedIndex()
                + servers.stream().mapToLong(monitor::appliedIndex).sum();
    }

    /** The leader, the commit index and the applied indices, in sentences. */
    Text state() {
        return Text.of("raft.group-progress", monitor.leadership(), monitor.committedIndex(), appliedIndices());
    }

    /** What each server has applied, for example {@code n1=3 n2=0}. */
    public String appliedIndices() {
        return servers.stream()
                .map(server -> server + "=" + monitor.appliedIndex(server))
                .collect(Collectors.joining(" "));
    }
}
