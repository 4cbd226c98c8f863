// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab1.campaign.RaftDimensions;
import io.multiraft.grader.lab1.campaign.RaftDimensions.Length;
import io.multiraft.grader.lab1.spec.RaftStep.AllReply;
import io.multiraft.grader.lab1.spec.RaftStep.AppendEntries;
import io.multiraft.grader.lab1.spec.RaftStep.ChunkOffset;
import io.multiraft.grader.lab1.spec.RaftStep.CommandSize;
import io.multiraft.grader.lab1.spec.RaftStep.Compact;
import io.multiraft.grader.lab1.spec.RaftStep.DeliverLateReply;
import io.multiraft.grader.lab1.spec.RaftStep.InstallSnapshot;
import io.multiraft.grader.lab1.spec.RaftStep.Leader;
import io.multiraft.grader.lab1.spec.RaftStep.Portion;
import io.multiraft.grader.lab1.spec.RaftStep.PrevEntry;
import io.multiraft.grader.lab1.spec.RaftStep.Propose;
import io.multiraft.grader.lab1.spec.RaftStep.ProposeBeforeElection;
import io.multiraft.grader.lab1.spec.RaftStep.ProposeRegularly;
import io.multiraft.grader.lab1.spec.RaftStep.Read;
import io.multiraft.grader.lab1.spec.RaftStep.RepeatRequest;
import io.multiraft.grader.lab1.spec.RaftStep.Reply;
import io.multiraft.grader.lab1.spec.RaftStep.ReplyInHigherTerm;
import io.multiraft.grader.lab1.spec.RaftStep.RequestVote;
import io.multiraft.grader.lab1.spec.RaftStep.RequestVoteAndLose;
import io.multiraft.grader.lab1.spec.RaftStep.Restart;
import io.multiraft.grader.lab1.spec.RaftStep.Wait;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.spec.Draw;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.QueuePosition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Draws the steps of a {@link RaftModelTest}: single random steps, and sequences that lead to rare situations. */
final class RaftStepGenerator {
    /** The kinds of {@link RaftStep}, with their weights in the profiles of the steps 1A, 1B, 1C, 1D and 2D. */
    enum Kind {
        REQUEST_VOTE(2, 1, 2, 1, 1),
        APPEND_ENTRIES(1, 3, 3, 3, 1),
        INSTALL_SNAPSHOT(0, 0, 0, 4, 0),
        REPEAT_REQUEST(1, 2, 1, 2, 0),
        REPLY(2, 2, 1, 1, 2),
        ALL_REPLY(1, 2, 2, 2, 1),
        REPLY_IN_HIGHER_TERM(1, 1, 1, 1, 1),
        DELIVER_LATE_REPLY(1, 1, 1, 1, 2),
        WAIT(3, 2, 2, 2, 1),
        PROPOSE(0, 2, 1, 1, 1),
        RESTART(0, 0, 2, 1, 0),
        COMPACT(0, 0, 0, 2, 0),
        READ(0, 0, 0, 0, 3);

        private final ImmutableMap<RaftTestProfile, Integer> weights;

        Kind(int... weights) {
            List<RaftTestProfile> profiles = List.of(RaftTestProfile.values());
            this.weights = Maps.toMap(profiles, profile -> weights[profiles.indexOf(profile)]);
        }
    }

    private static final int MAX_STEPS = 30;
    private static final int STEPS_OF_LONG_RUN = 200;
    private static final int ELECTION_PERMILLE = 60;
    private static final List<Long> WAIT_MILLIS = List.of(2L, 10L, 40L, 60L, 120L, 190L, 300L, Wait.LONGEST.millis());
    private static final List<PrevEntry> PREV_ENTRIES = List.of(
            PrevEntry.LAST_MATCH,
            PrevEntry.LAST_MATCH,
            PrevEntry.LAST_MATCH,
            PrevEntry.LAST_OF_LOG,
            PrevEntry.BEFORE_LAST_MATCH,
            PrevEntry.AFTER_LAST_MATCH,
            PrevEntry.HALFWAY_TO_LAST_MATCH,
            PrevEntry.NONE);
    private static final List<Portion> PORTIONS =
            List.of(Portion.WHOLE, Portion.WHOLE, Portion.NOTHING, Portion.ONE_ENTRY, Portion.HALF);
    private static final List<ChunkOffset> OFFSETS = List.of(
            ChunkOffset.EXPECTED,
            ChunkOffset.EXPECTED,
            ChunkOffset.EXPECTED,
            ChunkOffset.EXPECTED,
            ChunkOffset.START,
            ChunkOffset.TOO_HIGH,
            ChunkOffset.TOO_LOW);

    /** The peers elect a new leader, which sends the server a snapshot with two new entries in a single chunk. */
    static final RaftStep WHOLE_SNAPSHOT =
            new InstallSnapshot(new Leader(true, Pick.FIRST, false), 2, 0, ChunkOffset.START, RaftStep.ALL);

    private final RaftTestProfile profile;
    private final SimRandom random;
    private final List<RaftStep> steps = new ArrayList<>();

    RaftStepGenerator(RaftTestProfile profile, long seed) {
        this.profile = profile;
        this.random = Draw.streamOf(seed);
    }

    List<RaftStep> drawSteps(Situation situation) {
        if (situation.get(RaftDimensions.FIRST_TERM) > 0) {
            steps.add(new RaftStep.RaiseTerms(situation.get(RaftDimensions.FIRST_TERM)));
        }
        if (situation.get(RaftDimensions.FIRST_COMMANDS) > 0) {
            if (situation.get(RaftDimensions.SERVERS) <= 2) {
                addElection();
            }
            steps.add(new RaftStep.FillLog(situation.get(RaftDimensions.FIRST_COMMANDS), random.nextBoolean()));
        }
        Length length = situation.get(RaftDimensions.LENGTH);
        addRandomSteps(length == Length.LONG_RUN ? STEPS_OF_LONG_RUN : 1 + random.nextInt(MAX_STEPS));
        if (length == Length.LONG_WAIT) {
            if (random.chancePermille(800)) {
                addElection();
            }
            if (profile.hasEntries()) {
                steps.add(new Propose(CommandSize.USUAL));
            }
            steps.add(new RaftStep.LongWait(random.nextInt(20, 40), random.nextBoolean()));
        }
        return steps;
    }

    private void addRandomSteps(int count) {
        List<Kind> kinds = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            kinds.addAll(Collections.nCopies(kind.weights.get(profile), kind));
        }
        int end = steps.size() + count;
        while (steps.size() < end) {
            if (random.chancePermille(ELECTION_PERMILLE)) {
                addElection();
            } else {
                steps.add(drawStep(kinds.get(random.nextInt(kinds.size()))));
            }
        }
    }

    /** Steps that usually make the server a leader with some entries. With single random steps, this would be rare. */
    private void addElection() {
        int laggingPeer = random.nextInt(2);
        steps.add(Wait.LONGEST);
        steps.add(drawStep(Kind.ALL_REPLY));
        for (int i = random.nextInt(profile.hasSnapshots() ? 6 : 4); i > 0 && profile.hasEntries(); i--) {
            steps.add(drawStep(Kind.PROPOSE));
            steps.add(replyFromAllExcept(laggingPeer));
        }
        if (profile.hasSnapshots() && random.nextBoolean()) {
            steps.add(drawStep(Kind.COMPACT));
            steps.add(drawStep(Kind.WAIT));
            for (int i = random.nextInt(5); i > 0; i--) {
                steps.add(reply(new Draw(laggingPeer, Draw.number(random), Draw.number(random))));
            }
            if (random.nextBoolean()) {
                addInterruptedTransfer(laggingPeer);
            }
        }
    }

    /**
     * The server loses its leadership while it sends a snapshot, and is elected again. The follower still has the
     * chunks of the first transfer, and the server may still have state from its earlier term.
     */
    private void addInterruptedTransfer(int laggingPeer) {
        for (int i = random.nextInt(5); i > 0; i--) {
            steps.add(new Reply(new Pick(laggingPeer), QueuePosition.LATEST, RaftStep.ALL, false));
        }
        if (random.nextBoolean()) {
            steps.add(drawStep(Kind.PROPOSE));
            steps.add(replyFromAllExcept(laggingPeer));
            steps.add(drawStep(Kind.COMPACT));
        }
        steps.add(random.nextBoolean() ? drawStep(Kind.REQUEST_VOTE) : WHOLE_SNAPSHOT);
        steps.add(Wait.LONGEST);
        steps.add(replyFromAllExcept(laggingPeer));
    }

    private static RaftStep replyFromAllExcept(int peer) {
        return new AllReply(peer, 2, false);
    }

    // ==== From numbers to records ====================================================================================

    RaftStep drawStep(Kind kind) {
        Draw draw = Draw.next(random);
        int choice = draw.choice();
        int amount = draw.amount();
        return switch (kind) {
            case REQUEST_VOTE ->
                profile.hasEntries() && choice % 3 > 0
                        ? new RequestVoteAndLose(
                                new Pick(draw.selector()), amount % 4 - 1, choice / 9 % 5 - 2, choice / 3 % 3 == 0)
                        : new RequestVote(new Pick(draw.selector()), amount % 4 - 1, choice % 3, amount % 3 != 0);
            case APPEND_ENTRIES ->
                new AppendEntries(
                        leader(draw),
                        amount % 4,
                        amount % 5 < 3,
                        new Pick(choice).from(PREV_ENTRIES),
                        new Pick(choice / 10).from(PORTIONS));
            case INSTALL_SNAPSHOT ->
                new InstallSnapshot(
                        leader(draw),
                        amount % 3,
                        amount % 7 == 0 ? 1 : 0,
                        new Pick(choice).from(OFFSETS),
                        new Pick(choice / 10).from(List.of(RaftStep.ALL, 1, 2, 3)));
            case REPEAT_REQUEST -> new RepeatRequest(choice % 6);
            case REPLY -> reply(draw);
            case REPLY_IN_HIGHER_TERM -> new ReplyInHigherTerm(reply(draw));
            case ALL_REPLY ->
                new AllReply(draw.selector() % 2, new Pick(amount).from(List.of(2, 0, 1, 0)), choice % 4 == 0);
            case DELIVER_LATE_REPLY -> new DeliverLateReply(new Pick(choice));
            case WAIT -> new Wait(new Pick(amount).from(WAIT_MILLIS));
            case PROPOSE -> proposal(draw);
            case RESTART -> new Restart(choice % 2 == 0);
            case COMPACT -> new Compact();
            case READ -> new Read(choice % 4 == 0);
        };
    }

    private static Leader leader(Draw draw) {
        return new Leader(draw.selector() % 10 == 0, new Pick(draw.selector() / 10), draw.selector() % 4 == 1);
    }

    private static Reply reply(Draw draw) {
        QueuePosition request = new Pick(draw.choice()).from(List.of(QueuePosition.values()));
        int keptRecords = draw.choice() / 3 % 5 == 0 ? draw.amount() / 4 % 3 : RaftStep.ALL;
        return new Reply(new Pick(draw.selector()), request, keptRecords, draw.amount() % 4 == 0);
    }

    private static RaftStep proposal(Draw draw) {
        CommandSize large = draw.amount() % 2 == 0 ? CommandSize.LARGEST : CommandSize.TOO_LARGE;
        Propose single = new Propose(draw.choice() % 5 == 0 ? large : CommandSize.USUAL);
        return switch (draw.amount() % 10) {
            case 0 -> new ProposeRegularly();
            case 1 -> new ProposeBeforeElection(new Pick(draw.selector()), single);
            default -> single;
        };
    }
}
