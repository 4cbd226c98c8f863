// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.common.collect.Iterators;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.multiraft.grader.check.Diagnosis;
import io.multiraft.grader.check.Diagnosis.Action;
import io.multiraft.grader.check.Diagnosis.WrongAction;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.HandledEvent;
import io.multiraft.grader.check.RunAnalyzer;
import io.multiraft.grader.check.kv.ServiceTrait;
import io.multiraft.grader.lab2.spec.GroupMember.TransferredSnapshot;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.raft.StateMachine;
import io.multiraft.storage.MemoryStorage.Image;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the event in which a server of a {@link ServiceModelTest} has stored a wrong state, or has taken an incomplete
 * snapshot. The judge notices both only after a restart, or on the server that has installed the snapshot.
 */
final class ServiceAnalyzer implements RunAnalyzer {

    /** A server after an event, with the latest snapshots that it has taken and installed. */
    private record StoredState(
            HandledEvent event,
            Image storage,
            long appliedIndex,
            Optional<TransferredSnapshot> taken,
            Optional<TransferredSnapshot> installed,
            Optional<StoredState> previous) {
        boolean isStart() {
            return event.input() instanceof NodeEvent.Start;
        }

        boolean isInstallation() {
            return installed.isPresent() && !installed.equals(previous.flatMap(StoredState::installed));
        }

        /** This state and the earlier ones, the latest first. */
        Stream<StoredState> backwards() {
            return Stream.iterate(this, Objects::nonNull, state -> state.previous.orElse(null));
        }

        int recordCount() {
            return Iterators.size(storage.scan(StateMachine.KEYSPACE));
        }

        Optional<String> localKeyspace() {
            return storage.toMap().keySet().stream()
                    .filter(name -> !name.equals(StateMachine.KEYSPACE) && !name.equals(GroupMember.SNAPSHOT_KEYSPACE))
                    .findFirst();
        }

        WrongAction wrong(Text facts) {
            return new WrongAction(event, Action.UNKNOWN, facts);
        }
    }

    private final Map<Address, GroupMember> members;
    private final RestartedCopies copies;
    private final Map<String, StoredState> latest = new TreeMap<>();

    ServiceAnalyzer(List<GroupMember> members, RestartedCopies copies) {
        this.members = Maps.uniqueIndex(members, GroupMember::address);
        this.copies = copies;
    }

    @Override
    public void onEvent(HandledEvent event) {
        GroupMember member = members.get(event.node().address());
        latest.compute(
                member.address().text(),
                (server, previous) -> new StoredState(
                        event,
                        event.node().currentImage(),
                        member.appliedIndex(),
                        member.takenSnapshot(),
                        member.installedSnapshot(),
                        Optional.ofNullable(previous)));
    }

    @Override
    public Optional<Diagnosis> explain(Finding finding) {
        if (!finding.facts().has(ServiceTrait.ABOUT_STATE)) {
            return Optional.empty();
        }
        return finding.valuesOf(Argument.Type.SERVER)
                .findFirst()
                .map(server -> latest.get(server.toString()))
                .flatMap(end -> end.backwards()
                        .filter(state -> state.isStart() || state.isInstallation())
                        .findFirst()
                        .flatMap(this::firstMistakeUpTo)
                        .filter(wrong -> !wrong.event().equals(end.event)))
                .map(Diagnosis::of);
    }

    /** The action since which the stored state has been wrong; empty if it is right at {@code end}. */
    private Optional<WrongAction> firstMistakeUpTo(StoredState end) {
        Optional<WrongAction> first = Optional.empty();
        Optional<StoredState> next = Optional.of(end);
        while (next.isPresent()) {
            StoredState state = next.get();
            SimNode server = state.event.node();
            Optional<Text> difference = copies.differenceAfterRestart(server, state.storage);
            if (difference.isEmpty()) {
                break;
            } else if (state.isInstallation()) {
                return Optional.of(mistakeOfSender(state)
                        .orElseGet(() -> state.wrong(Text.of("kv-spec.not-installed", server, difference.get()))));
            } else if (state.isStart()) {
                // the crash may have discarded the last writes
                next = state.backwards()
                        .skip(1)
                        .filter(earlier -> earlier.storage.sameAs(state.storage))
                        .findFirst();
            } else {
                next = state.previous;
                first = next.filter(before -> before.appliedIndex < state.appliedIndex)
                        .map(before -> state.wrong(
                                Text.of("kv-spec.not-saved", server, state.appliedIndex, difference.get())));
            }
        }
        return first;
    }

    private Optional<WrongAction> mistakeOfSender(StoredState installation) {
        return Streams.findLast(latest.values().stream()
                        .filter(end -> !end.event.node().equals(installation.event.node()))
                        .flatMap(StoredState::backwards)
                        .filter(state -> state.taken.equals(installation.installed)))
                .flatMap(taking -> firstMistakeUpTo(taking).or(() -> omissionIn(taking, installation)));
    }

    /** A snapshot may leave out local records, so it is suspected only if the receiver has stored what it got. */
    private static Optional<WrongAction> omissionIn(StoredState taking, StoredState installation) {
        TransferredSnapshot snapshot = taking.taken.orElseThrow();
        int sent = snapshot.records().size();
        SimNode sender = taking.event.node();
        if (snapshot.lastIncludedIndex() != taking.appliedIndex || sent != installation.recordCount()) {
            return Optional.empty();
        } else if (sent < taking.recordCount()) {
            return Optional.of(taking.wrong(
                    Text.of("kv-spec.incomplete-snapshot", sender, taking.appliedIndex, sent, taking.recordCount())));
        }
        return Streams.findLast(taking.backwards()
                        .takeWhile(state -> state.localKeyspace().isPresent()))
                .map(first -> first.wrong(Text.of(
                        "kv-spec.other-keyspace", sender, first.localKeyspace().orElseThrow())));
    }
}
