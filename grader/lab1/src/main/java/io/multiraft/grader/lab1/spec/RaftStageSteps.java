// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.RaftStep.PrevEntry.AFTER_LAST_MATCH;
import static io.multiraft.grader.lab1.spec.RaftStep.PrevEntry.LAST_MATCH;

import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab1.campaign.RaftDimensions;
import io.multiraft.grader.lab1.spec.RaftStep.RequestVoteAndLose;
import io.multiraft.grader.lab1.spec.RaftStepGenerator.Kind;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Draw;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.QueuePosition;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Draws the steps of a {@link RaftModelTest} at a {@link RaftStage}, in rounds that may begin with an election. */
final class RaftStageSteps {
    private static final int ROUNDS = 3;
    private static final int MAX_STEPS_OF_ROUND = 14;

    /** A candidate with a higher term and the same log. */
    private static final RaftStep RIVAL = RequestVoteAndLose.withSameLog(Pick.FIRST, /* termOffset= */ 1);

    private static final RaftStep ALL_REPLY = RaftStep.AllReply.exceptFirst(0);
    private static final RaftStep MAJORITY_REPLIES = RaftStep.AllReply.exceptFirst(RaftStep.ALL);
    private static final RaftStep PROPOSE = new RaftStep.Propose(RaftStep.CommandSize.USUAL);
    private static final RaftStep NEXT_HEARTBEAT = new RaftStep.Wait(60);

    /** Commands of the usual size, with which each snapshot begins. */
    private static final RaftStep FIRST_ENTRIES = new RaftStep.AppendEntries(
            new RaftStep.Leader(/* isNew= */ true, Pick.FIRST, /* isOldest= */ false),
            /* newEntries= */ 3,
            /* commits= */ true,
            RaftStep.PrevEntry.NONE,
            RaftStep.Portion.WHOLE);

    private final RaftStage stage;
    private final RaftStepGenerator generator;
    private final SimRandom random;

    RaftStageSteps(RaftStage stage, long seed) {
        this.stage = stage;
        this.generator = new RaftStepGenerator(stage.profile(), seed);
        this.random = SimRandom.of(seed, stage.name().hashCode());
    }

    List<RaftStep> draw(Situation situation) {
        List<RaftStep> steps = new ArrayList<>();
        if (stage != RaftStage.TIMEOUTS && situation.get(RaftDimensions.FIRST_TERM) > 0) {
            steps.add(new RaftStep.RaiseTerms(situation.get(RaftDimensions.FIRST_TERM)));
        }
        if (stage == RaftStage.REPEATED_TRANSFERS) {
            return Cases.concat(steps, drawTransfers());
        }
        if (sendsSnapshots()) {
            steps.add(FIRST_ENTRIES);
            steps.add(new RaftStep.FillLog(RaftDimensions.TRAILING_ENTRIES + 4, /* lags= */ true));
            steps.add(new RaftStep.Compact());
        }
        List<Kind> kinds = stage.kinds();
        for (int round = 0; round < ROUNDS; round++) {
            if (stage.needsLeader()) {
                steps.addAll(List.of(RIVAL, RaftStep.Wait.LONGEST, generator.drawStep(Kind.ALL_REPLY)));
                steps.addAll(drawFirstStepsOfLeader(situation.get(RaftDimensions.SERVERS) - 1));
            }
            if (stage == RaftStage.COMPACTED_LOG && random.nextBoolean()) {
                steps.addAll(List.of(drawRequestOfNewLeader(LAST_MATCH), drawRequestOfNewLeader(AFTER_LAST_MATCH)));
            }
            for (int i = random.nextInt(MAX_STEPS_OF_ROUND); i >= 0; i--) {
                Kind kind = kinds.get(random.nextInt(kinds.size()));
                steps.add(drawStep(kind));
                if (kind == Kind.RESTART && random.nextBoolean()) { // shows which vote the server has saved
                    steps.add(RequestVoteAndLose.withSameLog(new Pick(Draw.number(random)), /* termOffset= */ 0));
                }
            }
        }
        steps.add(RaftStep.Wait.LONGEST);
        return steps;
    }

    /** Each round is a transfer to the first peer, in which one reply is delayed, and an earlier one arrives. */
    private List<RaftStep> drawTransfers() {
        List<Kind> kinds = stage.kinds();
        List<RaftStep> steps = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            if (round == 0 || random.chancePermille(200)) {
                steps.addAll(List.of(RIVAL, RaftStep.Wait.LONGEST, ALL_REPLY, ALL_REPLY));
            }
            steps.add(new RaftStep.LeaveBehind(Pick.FIRST));
            steps.add(new RaftStep.ReplaceChunkReply(Pick.FIRST, new Pick(Draw.number(random))));
            for (int i = random.nextBoolean() ? 0 : random.nextInt(MAX_STEPS_OF_ROUND); i > 0; i--) {
                steps.add(drawStep(kinds.get(random.nextInt(kinds.size()))));
            }
            steps.add(
                    new RaftStep.DelayChunkReply(Pick.FIRST, random.nextBoolean() ? RaftStep.ALL : random.nextInt(3)));
            steps.add(new RaftStep.FinishWork(List.of(), /* hasBareMajority= */ false));
        }
        return steps;
    }

    /** Its entries are not committed, so the next leader may have others at their indexes. */
    private RaftStep drawRequestOfNewLeader(RaftStep.PrevEntry prev) {
        var leader = new RaftStep.Leader(/* isNew= */ true, new Pick(Draw.number(random)), /* isOldest= */ false);
        return new RaftStep.AppendEntries(
                leader, /* newEntries= */ 2, /* commits= */ false, prev, RaftStep.Portion.WHOLE);
    }

    private boolean sendsSnapshots() {
        return stage == RaftStage.FIRST_CHUNK || stage == RaftStage.TRANSFER;
    }

    /** Leads to situations that single random steps rarely reach. */
    private List<RaftStep> drawFirstStepsOfLeader(int followers) {
        if (sendsSnapshots()) {
            return random.nextBoolean()
                    ? List.of(ALL_REPLY, ALL_REPLY, ALL_REPLY)
                    : List.of(PROPOSE, MAJORITY_REPLIES, MAJORITY_REPLIES, new RaftStep.Compact(), NEXT_HEARTBEAT);
        }
        if (stage == RaftStage.SENDING) {
            return List.of(new RaftStep.AcceptHeartbeats());
        }
        if (stage != RaftStage.ACKNOWLEDGEMENTS || random.nextBoolean()) {
            return List.of();
        }
        // the followers acknowledge only the first of two entries, or only the heartbeat after an entry; a leader may
        // send the entry as late as with its next heartbeat, so each follower answers two requests
        List<RaftStep> replies = random.nextBoolean()
                ? Cases.concat(List.of(PROPOSE), firstReplies(followers, /* areLate= */ false))
                : Cases.concat(firstReplies(followers, /* areLate= */ true), List.of(NEXT_HEARTBEAT, ALL_REPLY));
        return Cases.concat(List.of(ALL_REPLY, PROPOSE, NEXT_HEARTBEAT), replies, List.of(RaftStep.Wait.LONGEST));
    }

    private static List<RaftStep> firstReplies(int followers, boolean areLate) {
        return IntStream.range(0, 2 * followers)
                .<RaftStep>mapToObj(
                        peer -> new RaftStep.Reply(new Pick(peer), QueuePosition.OLDEST, RaftStep.ALL, areLate))
                .toList();
    }

    private RaftStep drawStep(Kind kind) {
        RaftStep step = generator.drawStep(kind);
        if (step instanceof RaftStep.AppendEntries request && !stage.receivesEntries()) {
            return RaftStep.AppendEntries.emptyFrom(request.leader());
        } else if (kind == Kind.COMPACT && random.nextBoolean()) {
            return new RaftStep.CompactEarlier(random.nextInt(1, 4));
        } else if (step instanceof RaftStep.Propose proposal && random.chancePermille(200)) {
            return new RaftStep.ProposeAtOnce(proposal);
        }
        return step;
    }
}
