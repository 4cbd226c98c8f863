// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.lab4.spec.ShardStep.steps;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.ADOPT;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.ALL_JOIN;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.CRASH_CONFIG_SERVER;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.KEEP_CLIENT_CONFIG;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.LOSE_REQUESTS;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.SETTLE;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.TOGGLE_COMMITS;

import com.google.common.collect.Maps;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab4.campaign.ShardDimensions;
import io.multiraft.grader.lab4.spec.ShardStep.AdvanceNeighbour;
import io.multiraft.grader.lab4.spec.ShardStep.Answer;
import io.multiraft.grader.lab4.spec.ShardStep.AskAgain;
import io.multiraft.grader.lab4.spec.ShardStep.AwaitBuckets;
import io.multiraft.grader.lab4.spec.ShardStep.AwaitDeletions;
import io.multiraft.grader.lab4.spec.ShardStep.Change;
import io.multiraft.grader.lab4.spec.ShardStep.ChangeLeader;
import io.multiraft.grader.lab4.spec.ShardStep.Command;
import io.multiraft.grader.lab4.spec.ShardStep.Configure;
import io.multiraft.grader.lab4.spec.ShardStep.CrashInNeighbours;
import io.multiraft.grader.lab4.spec.ShardStep.Delete;
import io.multiraft.grader.lab4.spec.ShardStep.DeliverLateReply;
import io.multiraft.grader.lab4.spec.ShardStep.Pull;
import io.multiraft.grader.lab4.spec.ShardStep.Reply;
import io.multiraft.grader.lab4.spec.ShardStep.ReplyToAll;
import io.multiraft.grader.lab4.spec.ShardStep.ToggleLag;
import io.multiraft.grader.lab4.spec.ShardStep.Wait;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.QueuePosition;
import io.multiraft.kv.rpc.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The {@link Cases} of a {@link ShardModelTest}. Version 1 gives the buckets to the groups 1, 2 and 3 in turn, so group 1
 * begins with the buckets 0, 3 and 6. A call {@code move(3, 2)} moves bucket 3 to group 2.
 */
final class ShardCases {
    private static final int BUCKETS = 7;
    private static final int LAST_BUCKET = BUCKETS - 1;

    /** Two groups and four buckets, and nothing unusual. */
    static final Situation TWO_GROUPS = Situation.EMPTY
            .with(ShardDimensions.SERVERS, 3)
            .with(ShardDimensions.GROUPS, 2)
            .with(ShardDimensions.GID_BASE, 0L)
            .with(ShardDimensions.BUCKETS, 4)
            .with(ShardDimensions.NUMBER_BASE, 0L)
            .with(ShardDimensions.CHUNK_BYTES, 40)
            .with(ShardDimensions.VALUE_BYTES, 0)
            .with(ShardDimensions.KEYS, ShardDimensions.KeyShape.SHORT);

    static final Situation SITUATION = TWO_GROUPS
            .with(ShardDimensions.GROUPS, 3)
            .with(ShardDimensions.BUCKETS, BUCKETS)
            .with(ShardDimensions.CHUNK_BYTES, 1_000)
            .with(ShardDimensions.EARLIER_VERSIONS, 0)
            .with(ShardDimensions.KEYS, ShardDimensions.KeyShape.PLAIN);

    static final Pick GROUP_2 = neighbour(2);
    static final Pick GROUP_3 = neighbour(3);

    /** The first leader of group 1, which is the group under test. */
    static final Pick SERVER = Pick.FIRST;

    static final Pick OTHER_SERVER = new Pick(1);
    private static final Pick CLIENT = Pick.FIRST;
    private static final Pick OTHER_CLIENT = new Pick(1);
    private static final Pick KEY = Pick.FIRST;
    private static final Pick OLDEST_LATE_REPLY = Pick.FIRST;
    private static final Optional<Pick> LEADER = Optional.empty();

    // How many uncommitted entries a new leader has.
    private static final Pick KEEPS_NO_ENTRY = Pick.FIRST;
    private static final Pick KEEPS_ONE_ENTRY = new Pick(1);

    /** For a component of a step that has no effect. */
    private static final Pick UNUSED = Pick.FIRST;

    private static final int MILLIS_AFTER_COMMAND = 3;

    static final ShardStep START = steps(ALL_JOIN, ADOPT);
    static final ShardStep ALL_LEAVE = new Configure(Change.ALL_LEAVE, UNUSED, UNUSED, /* pauseMillis= */ 0);
    static final ShardStep RESTART_ALL = new ShardStep.Restart(Optional.empty(), /* reappliedEntries= */ 0);
    static final ShardStep ELECT_SERVER = new ChangeLeader(SERVER, KEEPS_NO_ENTRY, /* previousKnows= */ true);
    static final ShardStep ELECT_OTHER = new ChangeLeader(OTHER_SERVER, KEEPS_NO_ENTRY, /* previousKnows= */ true);
    static final ShardStep DEPOSE = new ChangeLeader(OTHER_SERVER, KEEPS_NO_ENTRY, /* previousKnows= */ false);
    private static final ShardStep NEIGHBOURS_LEAVE = new ShardStep.KeepOnly(GroupUnderTest.GID);
    static final ShardStep SEND_CHUNKS_ONLY =
            new ReplyToAll(Optional.empty(), /* rounds= */ 3, new Answer(100, /* refusesDelete= */ true));
    static final ShardStep DELETE = deleteFrom(GROUP_2);
    private static final ShardStep REPEAT_LATEST_REQUEST = new AskAgain(/* back= */ 0);
    private static final ShardStep REPEAT_EARLIER_REQUEST = new AskAgain(/* back= */ 1);
    static final ShardStep GET = command(Operation.GET, /* bucket= */ 0);
    static final ShardStep APPEND = command(Operation.APPEND, /* bucket= */ 0);

    /** Something that the leader proposes at {@code start}, once {@code preparation} has made it possible. */
    private record Proposal(ShardStep preparation, ShardStep start) {}

    private static final Map<ShardTestProfile, List<ShardCase>> CASES = Maps.toMap(
            List.of(ShardTestProfile.values()),
            profile -> of(profile).stream()
                    .map(steps -> ShardCase.of(SITUATION, steps))
                    .toList());

    private ShardCases() {}

    static Stream<ShardCase> ofRun(ShardTestProfile profile, long seed) {
        return Cases.ofRun(CASES.get(profile), runsForAllCases(profile), seed);
    }

    static int runsForAllCases(ShardTestProfile profile) {
        return switch (profile) {
            case AVAILABILITY -> 32;
            case ROUTING, GARBAGE -> 64;
            case MIGRATION -> 128;
        };
    }

    private static List<ShardStep> of(ShardTestProfile profile) {
        return switch (profile) {
            case ROUTING -> ofRouting();
            case MIGRATION ->
                Cases.concat(
                        handoversEndUnderTraffic(profile),
                        aServerThatMissedHandoversGetsTheSameRequests(profile),
                        aLateReplyChangesNothing(profile),
                        aLateConfigurationIsNotAdoptedTwice(),
                        aReelectedLeaderContinues(),
                        handoversEndAfterANeighbourChangesItsAddresses(profile));
            case AVAILABILITY -> handoversEndDespiteFaultsElsewhere(profile);
            case GARBAGE ->
                Cases.concat(
                        handoversEndUnderTraffic(profile),
                        aServerThatMissedHandoversGetsTheSameRequests(profile),
                        aLateReplyChangesNothing(profile),
                        handoversEndDespiteFaultsElsewhere(profile),
                        proposalsOverlapInEachOrder(),
                        handoversEndAfterANeighbourChangesItsAddresses(profile));
        };
    }

    private static List<ShardStep> ofRouting() {
        List<ShardStep> cases = new ArrayList<>();
        for (ShardTraffic traffic : List.of(ShardTraffic.READS, ShardTraffic.WRITES, ShardTraffic.STATUS_REQUESTS)) {
            cases.add(theFirstVersionIsAdoptedUnderTraffic(traffic));
        }
        for (ShardStep command : List.of(GET, APPEND)) {
            for (boolean bySnapshot : List.of(false, true)) {
                cases.add(aServerThatMissedTheFirstVersionAcceptsWhatItRejected(command, bySnapshot));
                cases.add(aServerThatMissedAWriteUsesTheNewValue(command, bySnapshot));
            }
        }
        cases.add(aDeposedLeaderReturnsNoStaleValue());
        return cases;
    }

    private static ShardStep theFirstVersionIsAdoptedUnderTraffic(ShardTraffic traffic) {
        return steps(traffic, START);
    }

    private static ShardStep aServerThatMissedTheFirstVersionAcceptsWhatItRejected(
            ShardStep command, boolean bySnapshot) {
        return steps(command, missedByServer(START, bySnapshot), command);
    }

    private static ShardStep aServerThatMissedAWriteUsesTheNewValue(ShardStep command, boolean bySnapshot) {
        return steps(START, command, missedByServer(APPEND, bySnapshot), command);
    }

    /** {@link #SERVER} is a follower that lags during {@code missed}. Then it catches up, and leads again. */
    private static ShardStep missedByServer(ShardStep missed, boolean bySnapshot) {
        ShardStep toggleLag = new ToggleLag(SERVER, bySnapshot);
        return steps(ELECT_OTHER, toggleLag, missed, toggleLag, ELECT_SERVER);
    }

    private static ShardStep aDeposedLeaderReturnsNoStaleValue() {
        ShardStep getAtDeposedLeader = command(OTHER_CLIENT, Operation.GET, /* bucket= */ 0, Optional.of(SERVER));
        return steps(START, DEPOSE, APPEND, getAtDeposedLeader);
    }

    /** The group adopts a version, pulls a bucket and has its copy deleted. Each first request is lost. */
    private static List<ShardStep> handoversEndUnderTraffic(ShardTestProfile profile) {
        ShardStep loss = steps(START, completeMove(3, 2));
        ShardStep gain = steps(beginMove(1, 1), LOSE_REQUESTS, new AwaitBuckets(GROUP_2));
        ShardStep deletion = steps(gainWithoutDeletion(2), LOSE_REQUESTS, new AwaitDeletions(GROUP_3));
        return Stream.of(ShardTraffic.values())
                .filter(traffic -> traffic != ShardTraffic.DELETES || profile.hasDeletion())
                .map(traffic ->
                        profile.hasDeletion() ? steps(loss, DELETE, traffic, deletion) : steps(loss, traffic, gain))
                .toList();
    }

    /** The handovers with one neighbour must not depend on the other neighbour, or on one server. */
    private static List<ShardStep> handoversEndDespiteFaultsElsewhere(ShardTestProfile profile) {
        List<ShardStep> cases = new ArrayList<>();
        for (int gid : List.of(2, 3)) {
            Pick running = neighbour(gid);
            int otherGid = gid == 2 ? 3 : 2;
            // the other neighbour has enough buckets to use up a limit for the requests in flight
            ShardStep start = steps(
                    START, forBuckets(LAST_BUCKET, bucket -> move(bucket, otherGid)), completeMove(LAST_BUCKET, gid));
            ShardStep finish = profile.hasDeletion()
                    ? steps(new AwaitBuckets(running), new AwaitDeletions(running))
                    : new AwaitBuckets(running);
            // the first server of each neighbour crashes if group 2 is the running one, and otherwise the second
            ShardStep crash = new CrashInNeighbours(/* server= */ running);
            for (ShardStep fault : List.of(ELECT_OTHER, crash)) {
                cases.add(steps(start, NEIGHBOURS_LEAVE, ADOPT, fault, LOSE_REQUESTS, finish));
            }
            if (profile.hasDeletion()) {
                ShardStep gains = forBuckets(LAST_BUCKET, bucket -> steps(beginMove(bucket, 1), SEND_CHUNKS_ONLY));
                cases.add(steps(start, gains, beginMove(LAST_BUCKET, 1), finish));
                ShardStep gainAll = steps(NEIGHBOURS_LEAVE, ADOPT, SEND_CHUNKS_ONLY);
                cases.add(steps(start, gainAll, crash, ELECT_OTHER, LOSE_REQUESTS, new AwaitDeletions(running)));
            }
        }
        return cases;
    }

    /**
     * Bucket 0 moves to group 2, back, and away again. A server leads, misses some of these phases, catches up, and leads
     * again. It gets the same requests each time, and must then finish the handovers.
     */
    private static List<ShardStep> aServerThatMissedHandoversGetsTheSameRequests(ShardTestProfile profile) {
        ShardStep pull = new Pull(GROUP_2, SERVER, /* chunks= */ 1);
        ShardStep loss = profile.hasDeletion() ? steps(completeMove(0, 2), DELETE) : steps(beginMove(0, 2), pull);
        ShardStep writeElsewhere = new AdvanceNeighbour(
                GROUP_2,
                /* maxVersions= */ 0,
                /* appends= */ 1,
                /* bucket= */ Pick.FIRST,
                /* clients= */ Pick.FIRST,
                /* keys= */ new Pick(2));
        List<ShardStep> phases =
                List.of(loss, steps(SETTLE, writeElsewhere, beginMove(0, 1)), steps(SETTLE, APPEND), loss);
        List<ShardStep> requests = List.of(REPEAT_EARLIER_REQUEST, REPEAT_LATEST_REQUEST, APPEND, GET);
        ShardStep toggleLag = new ToggleLag(SERVER, /* catchesUpWithSnapshot= */ true);
        ShardStep start = steps(START, KEEP_CLIENT_CONFIG, APPEND);
        ShardStep finish = steps(REPEAT_LATEST_REQUEST, ELECT_SERVER, steps(requests.reversed()), finish(profile));
        List<ShardStep> cases = new ArrayList<>();
        for (int first = 0; first < phases.size(); first++) {
            for (int end = first + 1; end <= phases.size(); end++) {
                ShardStep seen = steps(phases.subList(0, first));
                ShardStep missed = steps(phases.subList(first, end));
                cases.add(steps(start, seen, steps(requests), ELECT_OTHER, toggleLag, missed, toggleLag, finish));
            }
        }
        return cases;
    }

    /** The reply to a Pull, or in step 4D to a Delete, arrives when its sender has moved on. */
    private static List<ShardStep> aLateReplyChangesNothing(ShardTestProfile profile) {
        ShardStep request = profile.hasDeletion() ? gainWithoutDeletion(1) : beginMove(1, 1);
        ShardStep write = command(Operation.APPEND, /* bucket= */ 1);
        ShardStep start = steps(START, request, reply(GROUP_2, /* isLate= */ true), ELECT_OTHER);
        ShardStep arrival = steps(new DeliverLateReply(OLDEST_LATE_REPLY), LOSE_REQUESTS, ELECT_SERVER);
        return Stream.of(
                        Wait.FOR_CONFIG_POLL,
                        steps(SETTLE, ELECT_SERVER),
                        steps(SETTLE, write, completeMove(1, 2), ELECT_SERVER, request),
                        steps(SETTLE, beginMove(1, 3), ELECT_SERVER))
                .map(interlude -> steps(start, interlude, arrival, finish(profile), write))
                .toList();
    }

    /** The leader is elected again, twice, while it has an uncommitted entry. It keeps that entry, or loses it. */
    private static List<ShardStep> aReelectedLeaderContinues() {
        ShardStep reelect = new ChangeLeader(SERVER, KEEPS_ONE_ENTRY, /* previousKnows= */ true);
        ShardStep keeps = steps(TOGGLE_COMMITS, APPEND, reelect, SETTLE);
        ShardStep loses = steps(TOGGLE_COMMITS, move(3, 2), Wait.FOR_CONFIG_POLL, ELECT_OTHER, ELECT_SERVER, SETTLE);
        return List.of(steps(START, keeps, keeps), steps(START, loses, keeps));
    }

    /** Group 2 joins again with other addresses, while it has a copy that group 1 must pull, or must have deleted. */
    private static List<ShardStep> handoversEndAfterANeighbourChangesItsAddresses(ShardTestProfile profile) {
        ShardStep rejoin = new ShardStep.Rejoin(/* gid= */ 2, /* servers= */ 3);
        ShardStep start = profile.hasDeletion()
                ? steps(NEIGHBOURS_LEAVE, ADOPT, SEND_CHUNKS_ONLY, Wait.FOR_CONFIG_POLL, rejoin, ADOPT)
                : steps(ALL_LEAVE, ADOPT, rejoin, ADOPT, Configure.NEXT_JOIN, ADOPT);
        return Stream.of(LOSE_REQUESTS, ELECT_OTHER, RESTART_ALL)
                .map(next -> steps(START, start, next, finish(profile)))
                .toList();
    }

    /** A server gets the result of a query when another leader has adopted that version. */
    private static List<ShardStep> aLateConfigurationIsNotAdoptedTwice() {
        ShardStep start = steps(START, CRASH_CONFIG_SERVER, Wait.FOR_CONFIG_POLL, move(3, 2), ELECT_OTHER, ADOPT);
        return List.of(
                steps(start, Wait.FOR_RETRY, ELECT_SERVER, completeMove(0, 2)),
                steps(start, ELECT_SERVER, Wait.FOR_RETRY, completeMove(0, 2)));
    }

    /** The leader makes each pair of proposals while it cannot commit. Each proposal also times out, or is lost. */
    private static List<ShardStep> proposalsOverlapInEachOrder() {
        Proposal deletion = new Proposal(completeMove(3, 2), DELETE);
        // a group that pulls adopts no version, so that preparation comes last
        List<Proposal> proposals = List.of(
                new Proposal(steps(), APPEND),
                new Proposal(steps(), steps(move(0, 3), Wait.FOR_CONFIG_POLL)),
                deletion,
                new Proposal(gainWithoutDeletion(2), reply(GROUP_3, /* isLate= */ false)),
                new Proposal(beginMove(1, 1), reply(GROUP_2, /* isLate= */ false)));
        List<ShardStep> cases = new ArrayList<>();
        for (Proposal first : proposals) {
            for (Proposal second : proposals) {
                List<ShardStep> preparations = proposals.stream()
                        .filter(List.of(first, second)::contains)
                        .map(Proposal::preparation)
                        .toList();
                cases.add(withoutCommits(steps(preparations), first.start(), second.start()));
            }
            cases.add(withoutCommits(first.preparation(), first.start(), Wait.FOR_TIMEOUT, first.start()));
            cases.add(withoutCommits(first.preparation(), first.start(), ELECT_OTHER, ELECT_SERVER, first.start()));
        }
        cases.add(withoutCommits(steps(move(0, 3), deletion.preparation()), DELETE, deleteFrom(GROUP_3)));
        return cases;
    }

    private static ShardStep withoutCommits(ShardStep preparation, ShardStep... proposals) {
        return steps(START, preparation, TOGGLE_COMMITS, steps(proposals), finish(ShardTestProfile.GARBAGE));
    }

    static ShardStep finish(ShardTestProfile profile) {
        return profile.hasDeletion() ? steps(SETTLE, new AwaitDeletions(GROUP_2), new AwaitDeletions(GROUP_3)) : SETTLE;
    }

    private static ShardStep forBuckets(int count, IntFunction<ShardStep> step) {
        return steps(IntStream.range(0, count).mapToObj(step).toList());
    }

    /** The group receives a bucket, and asks for the deletion of its copy, which is refused at first. */
    static ShardStep gainWithoutDeletion(int bucket) {
        return steps(beginMove(bucket, 1), SEND_CHUNKS_ONLY, Wait.FOR_CONFIG_POLL);
    }

    /** All groups adopt a version that moves a bucket. */
    static ShardStep beginMove(int bucket, int gid) {
        return steps(move(bucket, gid), ADOPT);
    }

    /** A bucket moves, and arrives at its new owner. */
    static ShardStep completeMove(int bucket, int gid) {
        return steps(move(bucket, gid), SETTLE);
    }

    static ShardStep move(int bucket, int gid) {
        return new Configure(Change.MOVE, new Pick(gid - 1), new Pick(bucket), /* pauseMillis= */ 0);
    }

    static Command command(Operation operation, int bucket) {
        return command(CLIENT, operation, bucket, LEADER);
    }

    private static Command command(Pick client, Operation operation, int bucket, Optional<Pick> server) {
        boolean hasValue = operation != Operation.GET;
        return new Command(client, operation, new Pick(bucket), KEY, hasValue, server, MILLIS_AFTER_COMMAND);
    }

    /** The neighbours begin with group 2. */
    static Pick neighbour(int gid) {
        return new Pick(gid - 2);
    }

    private static ShardStep deleteFrom(Pick neighbour) {
        return new Delete(neighbour, SERVER, /* prefersLaggingServer= */ false);
    }

    private static ShardStep reply(Pick neighbour, boolean isLate) {
        return new Reply(neighbour, QueuePosition.LATEST, Answer.chunksOf(100), isLate);
    }
}
