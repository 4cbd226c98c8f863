// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.multiraft.grader.check.Diagnosis;
import io.multiraft.grader.check.Diagnosis.WrongAction;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.HandledEvent;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.RunAnalyzer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Argument;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.node.port.NodeEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the event in which a server of lab 1 has removed entries that it had confirmed, or has promised something that it
 * had not saved. The oracles notice both only in a later message, or after a crash.
 */
public final class RaftAnalyzer implements RunAnalyzer {

    private static final Set<Property> ABOUT_VOTES = Set.of(Property.VOTE_ONCE, Property.ELECTION_SAFETY);
    private static final Set<Property> ABOUT_LOGS = Set.of(
            Property.DURABILITY, Property.LOG_MATCHING, Property.LEADER_COMPLETENESS, Property.STATE_MACHINE_SAFETY);

    /** Limits the copies of a server that are started for each of its incarnations. */
    private static final int MAX_COPIES = 50;

    /** A server from one start to its next crash. */
    private static final class Incarnation {
        final List<Promise> promises = new ArrayList<>();
        Optional<WrongAction> missingEntry = Optional.empty();
        long term;

        /** The highest index that the server has confirmed to the leader of {@link #term}. */
        long confirmedIndex;
    }

    private final boolean isPersistenceRequired;
    private final Simulation simulation;
    private final ListMultimap<String, Incarnation> incarnations = ArrayListMultimap.create();

    public RaftAnalyzer(Simulation simulation, boolean isPersistenceRequired) {
        this.simulation = simulation;
        this.isPersistenceRequired = isPersistenceRequired;
    }

    @Override
    public void onEvent(HandledEvent event) {
        List<Incarnation> ofServer = incarnations.get(event.node().address().text());
        if (event.input() instanceof NodeEvent.Start || ofServer.isEmpty()) {
            ofServer.add(new Incarnation());
        }
        Promise.in(event, simulation.nowMicros()).ifPresent(promise -> add(promise, ofServer.getLast()));
    }

    private static void add(Promise promise, Incarnation server) {
        StatusReply status = promise.status();
        long earlier = status.getTerm() == server.term ? server.confirmedIndex : 0;
        server.term = status.getTerm();
        server.confirmedIndex = Math.max(earlier, promise.index());
        if (server.missingEntry.isEmpty() && !promise.isVote() && status.getLastIndex() < server.confirmedIndex) {
            server.missingEntry = Optional.of(promise.lacksEntries(earlier));
        }
        // of a series of heartbeats, the first and the last one are enough
        int size = server.promises.size();
        if (size >= 2 && server.promises.subList(size - 2, size).stream().allMatch(promise::repeats)) {
            server.promises.remove(size - 1);
        }
        server.promises.add(promise);
    }

    @Override
    public Optional<Diagnosis> explain(Finding finding) {
        boolean isAboutVotes =
                ABOUT_VOTES.contains(finding.property()) || finding.rules().contains("1C.1");
        if (!isAboutVotes && !ABOUT_LOGS.contains(finding.property())) {
            return Optional.empty();
        }
        List<WrongAction> found = new ArrayList<>();
        for (Object server : finding.valuesOf(Argument.Type.SERVER).toList()) {
            List<Incarnation> all = incarnations.get(server.toString());
            for (int i = 0; i < all.size(); i++) {
                all.get(i).missingEntry.filter(entry -> !isAboutVotes).ifPresent(found::add);
                // what is not saved does no harm before a restart, or before an oracle has tried one
                if (isPersistenceRequired
                        && (i < all.size() - 1 || finding.kind().endsWith("-not-saved"))) {
                    firstUnsaved(all.get(i), isAboutVotes).ifPresent(found::add);
                }
            }
        }
        return found.stream()
                .min(Comparator.comparingLong(wrong -> wrong.event().number()))
                .map(Diagnosis::of);
    }

    /** The promise since which the storage has been wrong without interruption. */
    private static Optional<WrongAction> firstUnsaved(Incarnation server, boolean isAboutVotes) {
        return server.promises.reversed().stream()
                .filter(promise -> promise.isVote() == isAboutVotes)
                .limit(MAX_COPIES)
                .map(Promise::checkStorage)
                .takeWhile(Optional::isPresent)
                .reduce(Optional.empty(), (later, earlier) -> earlier);
    }
}
