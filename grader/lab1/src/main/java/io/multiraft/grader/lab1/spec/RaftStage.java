// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.RaftStepGenerator.Kind.ALL_REPLY;
import static io.multiraft.grader.lab1.spec.RaftStepGenerator.Kind.APPEND_ENTRIES;
import static io.multiraft.grader.lab1.spec.RaftStepGenerator.Kind.COMPACT;
import static io.multiraft.grader.lab1.spec.RaftStepGenerator.Kind.DELIVER_LATE_REPLY;
import static io.multiraft.grader.lab1.spec.RaftStepGenerator.Kind.INSTALL_SNAPSHOT;
import static io.multiraft.grader.lab1.spec.RaftStepGenerator.Kind.PROPOSE;
import static io.multiraft.grader.lab1.spec.RaftStepGenerator.Kind.REPEAT_REQUEST;
import static io.multiraft.grader.lab1.spec.RaftStepGenerator.Kind.REPLY;
import static io.multiraft.grader.lab1.spec.RaftStepGenerator.Kind.REPLY_IN_HIGHER_TERM;
import static io.multiraft.grader.lab1.spec.RaftStepGenerator.Kind.REQUEST_VOTE;
import static io.multiraft.grader.lab1.spec.RaftStepGenerator.Kind.RESTART;
import static io.multiraft.grader.lab1.spec.RaftStepGenerator.Kind.WAIT;
import static java.util.Map.entry;

import com.google.common.collect.ImmutableMap;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab1.campaign.RaftDimensions;
import io.multiraft.grader.lab1.spec.RaftStepGenerator.Kind;
import io.multiraft.raft.Role;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * What a server can handle after a task of lab 1. Each stage has the kinds of steps that a {@link RaftModelTest} draws,
 * with weights that favour the rules of the task.
 */
public enum RaftStage {
    /** Step 1A: only time passes. */
    TIMEOUTS(RaftTestProfile.ELECTION, Map.of(WAIT, 1)),
    /** Other candidates ask for votes. */
    VOTES(RaftTestProfile.ELECTION, Map.of(WAIT, 2, REQUEST_VOTE, 3, REPEAT_REQUEST, 1)),
    /** Other leaders send heartbeats. */
    FOLLOWING(RaftTestProfile.ELECTION, Map.of(WAIT, 3, REQUEST_VOTE, 2, APPEND_ENTRIES, 3, REPEAT_REQUEST, 1)),
    /** The server gets replies, and wins or loses its elections. */
    VOTE_REPLIES(
            RaftTestProfile.ELECTION,
            Map.of(WAIT, 3, REQUEST_VOTE, 2, REPLY, 8, DELIVER_LATE_REPLY, 2, REPLY_IN_HIGHER_TERM, 1)),
    /** Step 1B: the server gets entries only from its own service, and nobody acknowledges them. */
    PROPOSALS(RaftTestProfile.REPLICATION, Map.of(PROPOSE, 4, REQUEST_VOTE, 4, APPEND_ENTRIES, 1, WAIT, 1)),
    /** The same for a server that sends these entries. */
    SENDING(RaftTestProfile.REPLICATION, Map.of(PROPOSE, 8, WAIT, 2, REPLY_IN_HIGHER_TERM, 1)),
    /** The followers reply, but the server need not repair their logs. */
    ACKNOWLEDGEMENTS(
            RaftTestProfile.REPLICATION, Map.of(PROPOSE, 4, REPLY, 6, ALL_REPLY, 1, DELIVER_LATE_REPLY, 2, WAIT, 2)),
    /** The server is a follower, and gets nothing but entries. */
    ENTRIES(RaftTestProfile.REPLICATION, Map.of(APPEND_ENTRIES, 4, REPEAT_REQUEST, 1)),
    /** Its leaders change often. */
    CONFLICTS(RaftTestProfile.REPLICATION, Map.of(APPEND_ENTRIES, 6, REPEAT_REQUEST, 2, REQUEST_VOTE, 3, WAIT, 1)),
    /** Step 1C: the server restarts with an empty log. */
    SAVED_VOTES(
            RaftTestProfile.PERSISTENCE,
            Map.of(RESTART, 3, REQUEST_VOTE, 5, APPEND_ENTRIES, 1, WAIT, 3, REPLY_IN_HIGHER_TERM, 3)),
    /** Step 1D: a server without peers compacts its log. */
    COMPACTING(RaftTestProfile.COMPACTION, Map.of(PROPOSE, 3, COMPACT, 3, RESTART, 1)),
    /** A follower compacts its log. */
    COMPACTED_LOG(
            RaftTestProfile.COMPACTION,
            Map.of(APPEND_ENTRIES, 6, COMPACT, 3, RESTART, 1, REPEAT_REQUEST, 1, REQUEST_VOTE, 2, WAIT, 1)),
    /** A follower gets the chunks of several snapshots. */
    CHUNKS(RaftTestProfile.COMPACTION, Map.of(INSTALL_SNAPSHOT, 10, REPEAT_REQUEST, 2, RESTART, 1)),
    /** It gets entries between the chunks. */
    INSTALLING(
            RaftTestProfile.COMPACTION,
            Map.ofEntries(
                    entry(INSTALL_SNAPSHOT, 5),
                    entry(APPEND_ENTRIES, 5),
                    entry(REPEAT_REQUEST, 2),
                    entry(REQUEST_VOTE, 2),
                    entry(COMPACT, 1),
                    entry(RESTART, 1),
                    entry(WAIT, 1))),
    /** A leader begins to send a snapshot, but need not finish the transfer. */
    FIRST_CHUNK(
            RaftTestProfile.COMPACTION,
            Map.ofEntries(
                    entry(ALL_REPLY, 6),
                    entry(REPLY, 3),
                    entry(DELIVER_LATE_REPLY, 1),
                    entry(WAIT, 4),
                    entry(PROPOSE, 2),
                    entry(COMPACT, 1),
                    entry(REPLY_IN_HIGHER_TERM, 1))),
    /** It sends all chunks, to a follower that may lose some of them. */
    TRANSFER(
            RaftTestProfile.COMPACTION,
            Map.of(ALL_REPLY, 6, REPLY, 8, DELIVER_LATE_REPLY, 2, WAIT, 2, PROPOSE, 1, COMPACT, 1)),

    /** It sends one follower several snapshots, and replies to the earlier ones arrive late. */
    REPEATED_TRANSFERS(RaftTestProfile.COMPACTION, Map.of(REPLY, 4, DELIVER_LATE_REPLY, 1, WAIT, 1, PROPOSE, 1));

    private final RaftTestProfile profile;
    private final ImmutableMap<Kind, Integer> weights;

    RaftStage(RaftTestProfile profile, Map<Kind, Integer> weights) {
        this.profile = profile;
        this.weights = ImmutableMap.copyOf(weights);
    }

    RaftTestProfile profile() {
        return profile;
    }

    /** Each kind of step, as often as its weight says. */
    List<Kind> kinds() {
        return weights.keySet().stream()
                .sorted()
                .flatMap(kind -> Collections.nCopies(weights.get(kind), kind).stream())
                .toList();
    }

    /** Whether the stage is about a leader, so that the server must win elections. */
    boolean needsLeader() {
        return weights.containsKey(PROPOSE);
    }

    /** Whether other leaders may send the server entries, and not only heartbeats. */
    boolean receivesEntries() {
        return this == ENTRIES || this == CONFLICTS || profile == RaftTestProfile.COMPACTION;
    }

    /** Whether the steps can lead into a later task. A run then ends at its gap. */
    boolean canReachGap() {
        return this == ACKNOWLEDGEMENTS || this == FIRST_CHUNK;
    }

    /** A leader that cannot commit yet must not get acknowledgements. */
    boolean permits(RaftStep step, Role role) {
        return !((this == PROPOSALS || this == SENDING) && role == Role.LEADER && step instanceof RaftStep.AllReply);
    }

    Situation restrict(Situation drawn) {
        int servers = drawn.get(RaftDimensions.SERVERS);
        int payload = drawn.get(RaftDimensions.PAYLOAD_BYTES);
        // two such commands exceed a small payload, even for a server that counts only the bytes of the commands
        int commandBytes = needsLeader() && payload <= 200 ? payload * 2 / 3 : drawn.get(RaftDimensions.COMMAND_BYTES);
        // with the pauses of RaftStep.FinishWork, a leader needs conflict hints and the usual heartbeat interval
        Situation paced = this == REPEATED_TRANSFERS
                ? drawn.with(RaftDimensions.HINTS, true).with(RaftDimensions.HEARTBEAT_MILLIS, 50)
                : drawn;
        return paced.with(RaftDimensions.COMMAND_BYTES, commandBytes)
                .with(
                        RaftDimensions.SERVERS,
                        switch (this) {
                            case COMPACTING -> 1;
                            case VOTE_REPLIES, ACKNOWLEDGEMENTS -> servers;
                            default -> Math.max(3, servers);
                        });
    }
}
