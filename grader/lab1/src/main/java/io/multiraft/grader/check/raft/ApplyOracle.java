// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.harness.StateHash;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks the State Machine Safety Property: all servers apply the same command at the same index, in order, without
 * gaps or repetitions. Also checks states that were not reached by applying commands, but restored from a snapshot or
 * from disk: they must be the result of the same commands.
 */
final class ApplyOracle extends RaftOracle {

    /** A command, and the first server that applied it. */
    private record AppliedCommand(ByteString command, Address server, long event) {}

    /** A restored state, represented by its hash; it came from a snapshot or from disk. */
    private record RestoredState(Address node, boolean isSnapshot, StateHash hash) {}

    /** The applied commands by index. There is a gap if no server was seen to apply the entries of a snapshot. */
    private final Map<Long, AppliedCommand> commands = new HashMap<>();

    /** The hash of the state after each command before the first gap; the first command has index 1. */
    private final List<Long> hashes = new ArrayList<>();

    private final Map<Address, Long> appliedIndex = new HashMap<>();

    /** By index: restored states that cannot be verified yet, because no server was seen to apply that index. */
    private final ListMultimap<Long, RestoredState> unverifiedStates = ArrayListMultimap.create();

    /** For each server that has applied nothing since its restart or its snapshot: the rule that says where it continues. */
    private final Map<Address, String> ruleOfNextIndex = new HashMap<>();

    private final Simulation simulation;
    private final ObservedGroup group;
    private int snapshotsInstalled;

    ApplyOracle(Simulation simulation, ObservedGroup group) {
        this.group = group;
        this.simulation = simulation;
    }

    long highestAppliedIndex() {
        return hashes.size();
    }

    long appliedIndex(Address node) {
        return appliedIndex.getOrDefault(node, 0L);
    }

    Optional<ByteString> commandAt(long index) {
        return Optional.ofNullable(commands.get(index)).map(AppliedCommand::command);
    }

    /** The server that was the first to apply the command at {@code index}. */
    Address firstServerAt(long index) {
        return commands.get(index).server();
    }

    int snapshotsInstalled() {
        return snapshotsInstalled;
    }

    @Override
    void onReport(SimNode node, String kind, long number, Object detail) {
        if (kind.equals("booted")) {
            long before = appliedIndex(node.address());
            // from lab 2 on, the code under test stores the applied index itself, and reports contain no hashes
            Violation.require(
                    number <= before || !(detail instanceof StateHash),
                    Property.STATE_MACHINE_SAFETY,
                    () -> Text.of("raft.state-ahead-after-restart", node, before, number));
            appliedIndex.put(node.address(), number);
            ruleOfNextIndex.put(node.address(), node.incarnation() > 1 ? "1C.5" : "1B.7");
            checkRestoredState(node.address(), false, number, detail);
        } else if (kind.equals("installed")) {
            snapshotsInstalled++;
            long before = appliedIndex(node.address());
            Supplier<Text> installedOlderSnapshot =
                    () -> Text.of("raft.installed-older-snapshot", node, before, number);
            Violation.require(number >= before, Property.STATE_MACHINE_SAFETY, installedOlderSnapshot);
            Violation.require(
                    !RaftHarness.WRONG_STATE.equals(detail),
                    Property.STATE_MACHINE_SAFETY,
                    () -> wrongStateInstalled(node.address(), number));
            appliedIndex.put(node.address(), number);
            ruleOfNextIndex.put(node.address(), "1D.7");
            checkRestoredState(node.address(), true, number, detail);
        }
    }

    private void checkRestoredState(Address node, boolean isSnapshot, long index, Object detail) {
        if (!(detail instanceof StateHash hash)) {
            return; // from lab 2 on, reports contain no hashes; other oracles check the state
        }
        RestoredState state = new RestoredState(node, isSnapshot, hash);
        if (index <= hashes.size()) {
            verify(index, state);
        } else {
            unverifiedStates.put(index, state);
        }
    }

    private void verify(long index, RestoredState state) {
        StateHash expected = new StateHash(
                index == 0 ? StateHash.INITIAL : hashes.get((int) index - 1),
                StateHash.ofSlots(slot -> commandInSlot(index, slot)));
        Violation.require(
                state.hash().equals(expected),
                Property.STATE_MACHINE_SAFETY,
                () -> state.isSnapshot()
                        ? wrongStateInstalled(state.node(), index)
                        : Text.of("raft.wrong-state-loaded", state.node(), index));
    }

    /** A scripted leader sends the right records. In a real group, the sender can be at fault as well as the receiver. */
    private Text wrongStateInstalled(Address node, long index) {
        Text facts = Text.of("raft.wrong-state-installed", node, index);
        return group.hasScriptedMembers() ? facts.breaking("1D.6", "1D.5") : facts.breaking("general.same-state");
    }

    /** The command that {@code slot} of the state machine in {@code RaftHarness} contains after {@code index}. */
    private Optional<ByteString> commandInSlot(long index, int slot) {
        long last = index - Math.floorMod(index - slot, StateHash.SLOTS);
        for (long each = last; each >= 1; each -= StateHash.SLOTS) {
            ByteString command = commands.get(each).command();
            if (!command.isEmpty()) {
                return Optional.of(command);
            }
        }
        return Optional.empty();
    }

    @Override
    void onApplied(SimNode node, long index, ByteString command) {
        long expected = appliedIndex(node.address()) + 1;
        String rule = Objects.requireNonNullElse(ruleOfNextIndex.remove(node.address()), "1B.7");
        Supplier<Text> appliedOutOfOrder = () ->
                Text.of("raft.applied-out-of-order", node, index, expected).breaking(rule);
        Violation.require(index == expected, Property.APPLY_ORDER, appliedOutOfOrder);
        appliedIndex.put(node.address(), index);
        AppliedCommand before =
                commands.putIfAbsent(index, new AppliedCommand(command, node.address(), simulation.eventCount()));
        if (before == null) {
            extendHashes();
        } else if (!before.command().equals(command)) {
            Text applied = describe(command);
            Text other = describe(before.command());
            Text facts = Text.of(
                            "raft.applied-different-commands",
                            node,
                            applied,
                            index,
                            before.server(),
                            other,
                            before.event())
                    .breaking(group.ruleOfSameLog());
            throw new Violation(Property.STATE_MACHINE_SAFETY, facts);
        }
    }

    /** Computes the hashes up to the first gap, and verifies the restored states that have waited for them. */
    private void extendHashes() {
        while (commands.containsKey(hashes.size() + 1L)) {
            long index = hashes.size() + 1L;
            long hash = hashes.isEmpty() ? StateHash.INITIAL : hashes.getLast();
            hashes.add(StateHash.next(hash, index, commands.get(index).command()));
            unverifiedStates.removeAll(index).forEach(state -> verify(index, state));
        }
    }

    static Text describe(ByteString command) {
        if (command.isEmpty()) {
            return Text.of("raft.empty-command");
        }
        ByteString head = command.substring(0, Math.min(24, command.size()));
        return head.isValidUtf8()
                ? Text.of("raft.quoted-command", head.toStringUtf8().strip())
                : Text.of("raft.binary-command", command.size());
    }
}
