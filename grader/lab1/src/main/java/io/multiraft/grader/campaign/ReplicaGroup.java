// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.campaign;

import io.multiraft.grader.check.raft.RaftMonitor;
import io.multiraft.grader.harness.RaftHarness;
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
    List<Address> followers() {
        return servers.stream()
                .filter(server -> leader().isPresent() && !leader().get().equals(server))
                .toList();
    }

    /** Whether all servers have applied all committed entries. */
    boolean isCaughtUp() {
        return areCaughtUp(servers);
    }

    /** Whether all servers have applied the entries that the current leader knows to be committed. */
    boolean hasAppliedAnnouncedEntries() {
        return servers.stream().allMatch(server -> monitor.appliedIndex(server) >= monitor.announcedIndex());
    }

    boolean areCaughtUp(List<Address> someServers) {
        return someServers.stream().allMatch(server -> monitor.appliedIndex(server) >= monitor.committedIndex());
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
