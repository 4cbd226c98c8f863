// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import com.google.common.collect.Maps;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab1.campaign.RaftDimensions;
import io.multiraft.grader.lab1.spec.RaftStep.AllReply;
import io.multiraft.grader.lab1.spec.RaftStep.CommandSize;
import io.multiraft.grader.lab1.spec.RaftStep.Compact;
import io.multiraft.grader.lab1.spec.RaftStep.CompactEarlier;
import io.multiraft.grader.lab1.spec.RaftStep.FillLog;
import io.multiraft.grader.lab1.spec.RaftStep.FinishWork;
import io.multiraft.grader.lab1.spec.RaftStep.Propose;
import io.multiraft.grader.lab1.spec.RaftStep.Read;
import io.multiraft.grader.lab1.spec.RaftStep.RepeatRequest;
import io.multiraft.grader.lab1.spec.RaftStep.Reply;
import io.multiraft.grader.lab1.spec.RaftStep.RequestVoteAndLose;
import io.multiraft.grader.lab1.spec.RaftStep.Restart;
import io.multiraft.grader.lab1.spec.RaftStep.Wait;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.QueuePosition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The {@link Cases} of a {@link RaftModelTest}. */
public final class RaftCases {
    private static final Pick PEER = Pick.FIRST;
    private static final Pick OTHER_PEER = new Pick(1);
    private static final Pick OLDEST_LATE_REPLY = Pick.FIRST;

    /** The first peer lacks more entries than a compacted log may keep. */
    private static final RaftStep FILL_LOG = new FillLog(RaftDimensions.TRAILING_ENTRIES + 4, /* lags= */ true);

    private static final RaftStep ALL_REPLY = AllReply.exceptFirst(0);
    private static final RaftStep OTHERS_REPLY = AllReply.exceptFirst(1);
    private static final RaftStep PROPOSE = new Propose(CommandSize.SHORT);
    private static final RaftStep READ = new Read(/* hasFollowUp= */ false);
    private static final Reply REPLY = new Reply(PEER, QueuePosition.LATEST, RaftStep.ALL, /* isLate= */ false);
    private static final Reply OLDEST_REPLY = new Reply(PEER, QueuePosition.OLDEST, RaftStep.ALL, /* isLate= */ false);
    private static final Reply LATE_REPLY = new Reply(PEER, QueuePosition.LATEST, RaftStep.ALL, /* isLate= */ true);
    private static final RaftStep DELIVER_LATE_REPLY = new RaftStep.DeliverLateReply(OLDEST_LATE_REPLY);
    private static final List<RaftStep> ELECTION = List.of(Wait.LONGEST, ALL_REPLY);

    private static final Map<RaftTestProfile, List<Case>> CASES =
            Maps.toMap(List.of(RaftTestProfile.values()), RaftCases::of);

    /** {@code needs} has the values that differ from the usual {@link #situation}. */
    record Case(List<RaftStep> steps, Situation needs) {
        Case(List<RaftStep> steps) {
            this(steps, Situation.EMPTY);
        }
    }

    private RaftCases() {}

    public static Stream<Case> ofRun(RaftTestProfile profile, long seed) {
        int runs = switch (profile) {
            case READS -> 128;
            case ELECTION -> 256;
            case COMPACTION -> 1_024;
            default -> 512;
        };
        return Cases.ofRun(CASES.get(profile), runs, seed);
    }

    /** Only the steps compact the log and propose commands. The peers reply slowly, so they send conflict hints. */
    static Situation situation(RaftTestProfile profile, long seed) {
        return profile.dimensions()
                .draw(seed)
                .with(RaftDimensions.SERVERS, 3)
                .with(RaftDimensions.HEARTBEAT_MILLIS, 50)
                .with(RaftDimensions.COMMAND_BYTES, 0)
                .with(RaftDimensions.CALLBACKS, false)
                .with(RaftDimensions.HINTS, true)
                .with(RaftDimensions.ENTRIES_PER_COMPACTION, 0);
    }

    private static List<Case> of(RaftTestProfile profile) {
        List<List<RaftStep>> traffic = List.of(
                List.of(),
                List.of(PROPOSE),
                List.of(new RepeatRequest(/* back= */ 0)),
                List.of(RequestVoteAndLose.withSameLog(PEER, /* termOffset= */ 0)));
        return switch (profile) {
            case ELECTION -> aVoteArrivesAfterTheDefeat();
            case PERSISTENCE -> List.of();
            case REPLICATION ->
                Cases.concat(
                        aLeaderFinishesItsWorkUnderTraffic(List.of(FILL_LOG), List.of(PROPOSE), traffic),
                        aConflictHintArrivesLate());
            case COMPACTION ->
                Cases.concat(
                        theServiceCompactsTwice(),
                        aLeaderFinishesItsWorkUnderTraffic(
                                List.of(FILL_LOG, new Compact()),
                                List.of(PROPOSE),
                                List.of(List.of(), List.of(PROPOSE), List.of(PROPOSE, new Compact()))),
                        aReplyToAChunkArrivesInEachRole(),
                        chunksAreLostForALongTime(),
                        aReplyToAnOlderSnapshotArrives());
            case READS ->
                Cases.concat(
                        aLeaderFinishesItsWorkUnderTraffic(
                                List.of(FILL_LOG), List.of(READ), List.of(List.of(), List.of(PROPOSE), List.of(READ))),
                        aLeaderFinishesItsWorkUnderTraffic(
                                List.of(FILL_LOG),
                                List.of(PROPOSE, OTHERS_REPLY, READ, PROPOSE),
                                List.of(List.of(), List.of(PROPOSE), List.of(READ))),
                        aLeaderFinishesItsWorkUnderTraffic(
                                List.of(FILL_LOG, new Compact()), List.of(READ), List.of(List.of(READ))),
                        aCallbackBeginsTheNextRead());
        };
    }

    /** A new leader gets {@code work}. Its requests are lost in different phases of repairing the first peer's log. */
    private static List<Case> aLeaderFinishesItsWorkUnderTraffic(
            List<RaftStep> start, List<RaftStep> work, List<List<RaftStep>> kinds) {
        List<Case> cases = new ArrayList<>();
        for (List<RaftStep> traffic : kinds) {
            for (int rounds : List.of(1, 3)) {
                for (boolean hasBareMajority : List.of(false, true)) {
                    RaftStep finish = new FinishWork(traffic, hasBareMajority);
                    cases.add(new Case(Cases.concat(
                            start, ELECTION, Collections.nCopies(rounds, ALL_REPLY), work, List.of(finish))));
                }
            }
        }
        return cases;
    }

    /** A rejection arrives when the follower has acknowledged some entries, and its hint leads back to them. */
    private static List<Case> aConflictHintArrivesLate() {
        List<RaftStep> start = Cases.concat(List.of(FILL_LOG), ELECTION, List.of(new Wait(60), LATE_REPLY, ALL_REPLY));
        List<RaftStep> end = List.of(OLDEST_REPLY, DELIVER_LATE_REPLY, new Wait(60));
        Situation smallRequests = Situation.EMPTY.with(RaftDimensions.PAYLOAD_BYTES, 64);
        return Stream.of(new Wait(2), new Wait(60), Wait.LONGEST)
                .map(delay -> new Case(Cases.concat(start, List.of(delay), end), smallRequests))
                .toList();
    }

    /** The callback of a read begins the next one. A single server confirms both without any message. */
    private static List<Case> aCallbackBeginsTheNextRead() {
        List<RaftStep> steps = Cases.concat(
                ELECTION, List.of(PROPOSE, ALL_REPLY, new Read(/* hasFollowUp= */ true), ALL_REPLY, ALL_REPLY));
        return Stream.of(1, 3)
                .map(servers -> new Case(steps, Situation.EMPTY.with(RaftDimensions.SERVERS, servers)))
                .toList();
    }

    /** A vote arrives when another server has won the same election. This needs five servers. */
    private static List<Case> aVoteArrivesAfterTheDefeat() {
        List<Case> cases = new ArrayList<>();
        for (int winner = 1; winner <= 3; winner++) {
            RaftStep heartbeat = RaftStep.AppendEntries.emptyFrom(
                    new RaftStep.Leader(/* isNew= */ false, new Pick(winner), /* isOldest= */ false));
            RaftStep rival = new RaftStep.RequestVote(
                    new Pick(winner), /* termOffset= */ 0, /* missingEntries= */ 0, /* reachesPeers= */ true);
            cases.add(new Case(
                    List.of(Wait.LONGEST, LATE_REPLY, rival, heartbeat, DELIVER_LATE_REPLY),
                    Situation.EMPTY.with(RaftDimensions.SERVERS, 5)));
        }
        return cases;
    }

    /** The reply to a chunk, in the term of the chunk or in a higher one, finds a leader, a follower or a candidate. */
    private static List<Case> aReplyToAChunkArrivesInEachRole() {
        RaftStep deposition = RequestVoteAndLose.withSameLog(OTHER_PEER, /* termOffset= */ 1);
        RaftStep higherTerm = new RaftStep.ReplyInHigherTerm(REPLY);
        List<List<RaftStep>> endings = List.of(
                List.of(higherTerm),
                List.of(PROPOSE, higherTerm),
                List.of(deposition, higherTerm),
                List.of(LATE_REPLY, PROPOSE, deposition, DELIVER_LATE_REPLY),
                List.of(LATE_REPLY, deposition, Wait.LONGEST, DELIVER_LATE_REPLY),
                List.of(deposition, Wait.LONGEST, new RaftStep.ReplyInHigherTerm(OLDEST_REPLY)));
        List<Case> cases = new ArrayList<>();
        for (int rounds = 1; rounds <= 3; rounds++) {
            for (List<RaftStep> ending : endings) {
                List<RaftStep> steps = Cases.concat(
                        List.of(FILL_LOG, new Compact()), ELECTION, Collections.nCopies(rounds, ALL_REPLY), ending);
                for (int chunkBytes : List.of(64, 4_000)) { // many chunks, or a single one
                    cases.add(new Case(steps, Situation.EMPTY.with(RaftDimensions.PAYLOAD_BYTES, chunkBytes)));
                }
            }
        }
        return cases;
    }

    /** Only heartbeats arrive for a long time. If its pauses grow without a limit, the leader then continues too late. */
    private static List<Case> chunksAreLostForALongTime() {
        return Stream.of(30, 40)
                .map(seconds -> new Case(Cases.concat(
                        List.of(FILL_LOG, new Compact()),
                        ELECTION,
                        List.of(ALL_REPLY, new RaftStep.LongWait(seconds, /* answersHeartbeats= */ true)))))
                .toList();
    }

    /** A chunk is lost, and the late done for the previous snapshot arrives, whose last chunk had the same offset. */
    private static List<Case> aReplyToAnOlderSnapshotArrives() {
        RaftStep lag = new RaftStep.LeaveBehind(PEER);
        RaftStep finish = new FinishWork(List.of(), /* hasBareMajority= */ false);
        List<RaftStep> steps = Cases.concat(
                ELECTION,
                List.of(lag, new RaftStep.DelayChunkReply(PEER, RaftStep.ALL), finish),
                List.of(lag, new RaftStep.ReplaceChunkReply(PEER, OLDEST_LATE_REPLY), finish));
        return Stream.of(64, 4_000) // many chunks, or a single one
                .map(chunkBytes -> new Case(steps, Situation.EMPTY.with(RaftDimensions.PAYLOAD_BYTES, chunkBytes)))
                .toList();
    }

    /** The service compacts twice. The second index is higher than the first, the same, lower, or 0. */
    private static List<Case> theServiceCompactsTwice() {
        List<RaftStep> sendsSnapshot =
                Cases.concat(ELECTION, List.of(ALL_REPLY, PROPOSE, OTHERS_REPLY, PROPOSE, OTHERS_REPLY));
        List<List<RaftStep>> changes = List.of(
                List.of(),
                List.of(new Restart(/* keepsRelaxedWrites= */ true)),
                List.of(RaftStepGenerator.WHOLE_SNAPSHOT),
                sendsSnapshot,
                Cases.concat(sendsSnapshot, List.of(new Compact())));
        List<Case> cases = new ArrayList<>();
        for (List<RaftStep> change : changes) {
            for (int back : List.of(1, 2, 5, RaftStep.ALL)) {
                cases.add(new Case(Cases.concat(
                        List.of(FILL_LOG, new CompactEarlier(2)), change, List.of(new CompactEarlier(back)))));
            }
        }
        return cases;
    }
}
