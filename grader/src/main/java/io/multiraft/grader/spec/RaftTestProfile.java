// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.spec.RaftStep.Kind;
import java.util.ArrayList;
import java.util.List;

/**
 * What can happen in the model-based tests of a Raft server, for each step of lab 1 and for step 2D. A kind of step
 * that is listed several times is drawn more often.
 */
public enum RaftTestProfile {
    /** Step 1A: elections and heartbeats, with empty logs. */
    ELECTION(
            Kind.REQUEST_VOTE,
            Kind.REQUEST_VOTE,
            Kind.APPEND_ENTRIES,
            Kind.REPEAT_REQUEST,
            Kind.REPLY,
            Kind.REPLY,
            Kind.ALL_REPLY,
            Kind.REPLY_IN_HIGHER_TERM,
            Kind.DELIVER_LATE_REPLY,
            Kind.WAIT,
            Kind.WAIT,
            Kind.WAIT),

    /** Step 1B: also log entries. */
    REPLICATION(
            Kind.REQUEST_VOTE,
            Kind.APPEND_ENTRIES,
            Kind.APPEND_ENTRIES,
            Kind.APPEND_ENTRIES,
            Kind.REPEAT_REQUEST,
            Kind.REPEAT_REQUEST,
            Kind.REPLY,
            Kind.REPLY,
            Kind.ALL_REPLY,
            Kind.ALL_REPLY,
            Kind.REPLY_IN_HIGHER_TERM,
            Kind.DELIVER_LATE_REPLY,
            Kind.WAIT,
            Kind.WAIT,
            Kind.PROPOSE,
            Kind.PROPOSE),

    /** Step 1C: also restarts. */
    PERSISTENCE(
            Kind.REQUEST_VOTE,
            Kind.REQUEST_VOTE,
            Kind.APPEND_ENTRIES,
            Kind.APPEND_ENTRIES,
            Kind.APPEND_ENTRIES,
            Kind.REPEAT_REQUEST,
            Kind.REPLY,
            Kind.ALL_REPLY,
            Kind.ALL_REPLY,
            Kind.REPLY_IN_HIGHER_TERM,
            Kind.DELIVER_LATE_REPLY,
            Kind.WAIT,
            Kind.WAIT,
            Kind.PROPOSE,
            Kind.RESTART,
            Kind.RESTART),

    /** Step 1D: also compaction and snapshots. */
    COMPACTION(
            Kind.REQUEST_VOTE,
            Kind.APPEND_ENTRIES,
            Kind.APPEND_ENTRIES,
            Kind.APPEND_ENTRIES,
            Kind.INSTALL_SNAPSHOT,
            Kind.INSTALL_SNAPSHOT,
            Kind.INSTALL_SNAPSHOT,
            Kind.INSTALL_SNAPSHOT,
            Kind.REPEAT_REQUEST,
            Kind.REPEAT_REQUEST,
            Kind.REPLY,
            Kind.ALL_REPLY,
            Kind.ALL_REPLY,
            Kind.REPLY_IN_HIGHER_TERM,
            Kind.DELIVER_LATE_REPLY,
            Kind.WAIT,
            Kind.WAIT,
            Kind.PROPOSE,
            Kind.RESTART,
            Kind.COMPACT,
            Kind.COMPACT),

    /** Step 2D: log entries and read indices, but no restarts and no snapshots. */
    READS(
            Kind.REQUEST_VOTE,
            Kind.APPEND_ENTRIES,
            Kind.REPLY,
            Kind.REPLY,
            Kind.ALL_REPLY,
            Kind.REPLY_IN_HIGHER_TERM,
            Kind.DELIVER_LATE_REPLY,
            Kind.DELIVER_LATE_REPLY,
            Kind.WAIT,
            Kind.PROPOSE,
            Kind.READ,
            Kind.READ,
            Kind.READ);

    private static final int MAX_STEPS = 30;
    private static final int CHOICES = 1_000;
    private static final int ELECTION_PERMILLE = 60;

    private static final RaftStep LONGEST_WAIT = new RaftStep(Kind.WAIT, 0, 0, RaftModelTest.LONGEST_WAIT_INDEX);

    /** The peers elect a new leader, which sends the server a snapshot with two new entries in a single chunk. */
    private static final RaftStep WHOLE_SNAPSHOT = new RaftStep(Kind.INSTALL_SNAPSHOT, 0, 4, 2);

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list
    private final List<Kind> kinds;

    RaftTestProfile(Kind... kinds) {
        this.kinds = List.of(kinds);
    }

    /** Whether logs contain entries. */
    boolean hasEntries() {
        return this != ELECTION;
    }

    /** Whether the server must survive restarts. */
    boolean hasRestarts() {
        return kinds.contains(Kind.RESTART);
    }

    /** Whether logs are compacted. */
    boolean hasSnapshots() {
        return this == COMPACTION;
    }

    List<RaftStep> drawSteps(SimRandom random) {
        List<RaftStep> steps = new ArrayList<>();
        int count = 1 + random.nextInt(MAX_STEPS);
        while (steps.size() < count) {
            if (random.chancePermille(ELECTION_PERMILLE)) {
                addElection(steps, random);
            } else {
                steps.add(drawStep(kinds.get(random.nextInt(kinds.size())), random));
            }
        }
        return steps;
    }

    /** Steps that usually make the server a leader with some entries. With single random steps, this would be rare. */
    private void addElection(List<RaftStep> steps, SimRandom random) {
        int laggingPeer = random.nextInt(2);
        steps.add(LONGEST_WAIT);
        steps.add(drawStep(Kind.ALL_REPLY, random));
        for (int i = random.nextInt(hasSnapshots() ? 6 : 4); i > 0 && hasEntries(); i--) {
            steps.add(drawStep(Kind.PROPOSE, random));
            steps.add(replyFromAllExcept(laggingPeer));
        }
        if (hasSnapshots() && random.nextBoolean()) {
            steps.add(drawStep(Kind.COMPACT, random));
            steps.add(drawStep(Kind.WAIT, random));
            for (int i = random.nextInt(5); i > 0; i--) {
                steps.add(new RaftStep(Kind.REPLY, laggingPeer, random.nextInt(CHOICES), random.nextInt(CHOICES)));
            }
            if (random.nextBoolean()) {
                addInterruptedTransfer(steps, random, laggingPeer);
            }
        }
    }

    /**
     * The server loses its leadership while it sends a snapshot, and is elected again. The follower still has the
     * chunks of the first transfer, and the server may still have state from its earlier term.
     */
    private static void addInterruptedTransfer(List<RaftStep> steps, SimRandom random, int laggingPeer) {
        for (int i = random.nextInt(5); i > 0; i--) {
            steps.add(replyToLatestRequest(laggingPeer));
        }
        if (random.nextBoolean()) {
            steps.add(drawStep(Kind.PROPOSE, random));
            steps.add(replyFromAllExcept(laggingPeer));
            steps.add(drawStep(Kind.COMPACT, random));
        }
        steps.add(random.nextBoolean() ? drawStep(Kind.REQUEST_VOTE, random) : WHOLE_SNAPSHOT);
        steps.add(LONGEST_WAIT);
        steps.add(replyFromAllExcept(laggingPeer));
    }

    private static RaftStep replyFromAllExcept(int peer) {
        return new RaftStep(Kind.ALL_REPLY, peer, 1, 0);
    }

    private static RaftStep replyToLatestRequest(int peer) {
        return new RaftStep(Kind.REPLY, peer, 4, 1);
    }

    private static RaftStep drawStep(Kind kind, SimRandom random) {
        return new RaftStep(kind, random.nextInt(CHOICES), random.nextInt(CHOICES), random.nextInt(CHOICES));
    }
}
