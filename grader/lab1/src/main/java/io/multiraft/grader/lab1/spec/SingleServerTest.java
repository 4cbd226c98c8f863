// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.ScriptedServer.SELF;

import com.google.protobuf.MessageLite;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A model-based test of the server {@code n1}, whose peers are {@link ScriptedRaftPeer}s. Messages arrive in order. */
public abstract class SingleServerTest<S> extends ModelBasedTest<S> {
    /** Such a sentence belongs to the event before it. */
    static final String NEW_ROLE = "raft-spec.new-role";

    final Simulation simulation;
    final List<ScriptedRaftPeer> peers = new ArrayList<>();
    private final Map<Address, ScriptedPeer> endpoints = new HashMap<>();
    private Role role = Role.FOLLOWER;
    private long term;

    SingleServerTest(long seed) {
        simulation = new Simulation(seed, NetworkModel.IN_ORDER, DiskModel.FAST);
    }

    @Override
    public final Optional<Simulation> simulation() {
        return Optional.of(simulation);
    }

    /** Adds the peers from {@code n2} to {@code n<last>}, with empty logs. */
    final void addPeers(int last) {
        for (int number = 2; number <= last; number++) {
            Address address = RaftHarness.address(number);
            endpoints.put(address, simulation.addScriptedPeer(address));
            peers.add(new ScriptedRaftPeer(address, LogModel.EMPTY));
        }
    }

    final ScriptedPeer endpoint(Address peer) {
        return endpoints.get(peer);
    }

    /** The receiver of a request of n1 sends its reply. */
    final void sendReply(Message request, MessageLite reply) {
        endpoint(request.to()).reply(new ScriptedPeer.Incoming<>(request, null), reply);
    }

    /** The caller records the restart, which says enough about the new role. */
    final void crashAndRestart(int survivingWritesPermille) {
        simulation.powerOff(simulation.node(SELF), survivingWritesPermille);
        role = Role.FOLLOWER;
        simulation.powerOn(simulation.node(SELF));
    }

    /** Adds a change of the role that n1 reports to the events, whether or not the change is right. */
    final void recordRole(RaftStatus status) {
        if (role == Role.LEADER && status.role() == Role.FOLLOWER && status.term() == term) {
            record(Text.of("raft-spec.steps-down", term));
        } else if (status.role() != role || (status.term() != term && role != Role.FOLLOWER)) {
            forgetFailedElection();
            record(Text.of(NEW_ROLE, JudgedServer.name(status.role()), status.term()));
        }
        role = status.role();
        term = status.term();
    }

    /** Of several elections in a row, the trace has all, and the events only the last. */
    private void forgetFailedElection() {
        Text election = Text.of(NEW_ROLE, JudgedServer.name(Role.CANDIDATE), term);
        if (!sentences().isEmpty() && sentences().getLast().equals(election)) {
            sentences().removeLast();
        }
    }
}
