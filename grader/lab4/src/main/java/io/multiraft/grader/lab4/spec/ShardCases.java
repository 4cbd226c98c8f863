// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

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

    static final List<ShardStep> START = List.of(ALL_JOIN, ADOPT);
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
    private record Proposal(List<ShardStep> preparation, List<ShardStep> start) {}

    private static final Map<ShardTestProfile, List<List<ShardStep>>> CASES =
            Maps.toMap(List.of(ShardTestProfile.values()), ShardCases::of);

    private ShardCases() {}

    static Stream<List<ShardStep>> ofRun(ShardTestProfile profile, long seed) {
        return Cases.ofRun(CASES.get(profile), runsForAllCases(profile), seed);
    }

    static int runsForAllCases(ShardTestProfile profile) {
        return switch (profile) {
            case AVAILABILITY -> 32;
            case ROUTING, GARBAGE -> 64;
            case MIGRATION -> 128;
        };
    }

    private static List<List<ShardStep>> of(ShardTestProfile profile) {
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

    private static List<List<ShardStep>> ofRouting() {
        List<List<ShardStep>> cases = new ArrayList<>();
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

    private static List<ShardStep> theFirstVersionIsAdoptedUnderTraffic(ShardTraffic traffic) {
        return Cases.concat(List.of(traffic), START);
    }

    private static List<ShardStep> aServerThatMissedTheFirstVersionAcceptsWhatItRejected(
            ShardStep command, boolean bySnapshot) {
        return Cases.concat(List.of(command), missedByServer(START, bySnapshot), List.of(command));
    }

    private static List<ShardStep> aServerThatMissedAWriteUsesTheNewValue(ShardStep command, boolean bySnapshot) {
        return Cases.concat(START, List.of(command), missedByServer(List.of(APPEND), bySnapshot), List.of(command));
    }

    /** {@link #SERVER} is a follower that lags during {@code steps}. Then it catches up, and leads again. */
    private static List<ShardStep> missedByServer(List<ShardStep> steps, boolean bySnapshot) {
        ShardStep startLagging = new ToggleLag(SERVER, bySnapshot);
        ShardStep catchUp = new ToggleLag(SERVER, bySnapshot);
        return Cases.concat(List.of(ELECT_OTHER, startLagging), steps, List.of(catchUp, ELECT_SERVER));
    }

    private static List<ShardStep> aDeposedLeaderReturnsNoStaleValue() {
        ShardStep getAtDeposedLeader = command(OTHER_CLIENT, Operation.GET, /* bucket= */ 0, Optional.of(SERVER));
        return Cases.concat(START, List.of(DEPOSE, APPEND, getAtDeposedLeader));
    }

    /** The group adopts a version, pulls a bucket and has its copy deleted. Each first request is lost. */
    private static List<List<ShardStep>> handoversEndUnderTraffic(ShardTestProfile profile) {
        List<ShardStep> loss = List.of(move(3, 2), SETTLE);
        List<ShardStep> gain = List.of(move(1, 1), ADOPT, LOSE_REQUESTS, new AwaitBuckets(GROUP_2));
        List<ShardStep> deletion = List.of(
                move(2, 1), ADOPT, SEND_CHUNKS_ONLY, Wait.FOR_CONFIG_POLL, LOSE_REQUESTS, new AwaitDeletions(GROUP_3));
        return Stream.of(ShardTraffic.values())
                .filter(traffic -> traffic != ShardTraffic.DELETES || profile.hasDeletion())
                .<List<ShardStep>>map(traffic -> profile.hasDeletion()
                        ? Cases.concat(START, loss, List.of(DELETE, traffic), deletion)
                        : Cases.concat(START, loss, List.of(traffic), gain))
                .toList();
    }

    /** The handovers with one neighbour must not depend on the other neighbour, or on one server. */
    private static List<List<ShardStep>> handoversEndDespiteFaultsElsewhere(ShardTestProfile profile) {
        List<List<ShardStep>> cases = new ArrayList<>();
        for (int gid : List.of(2, 3)) {
            Pick running = neighbour(gid);
            int otherGid = gid == 2 ? 3 : 2;
            // the other neighbour has enough buckets to use up a limit for the requests in flight
            List<ShardStep> start = Cases.concat(
                    START,
                    IntStream.range(0, BUCKETS)
                            .mapToObj(bucket -> move(bucket, bucket == LAST_BUCKET ? gid : otherGid))
                            .toList(),
                    List.of(SETTLE));
            List<ShardStep> finish = profile.hasDeletion()
                    ? List.of(new AwaitBuckets(running), new AwaitDeletions(running))
                    : List.of(new AwaitBuckets(running));
            // the first server of each neighbour crashes if group 2 is the running one, and otherwise the second
            ShardStep crash = new CrashInNeighbours(/* server= */ running);
            for (ShardStep fault : List.of(ELECT_OTHER, crash)) {
                cases.add(Cases.concat(start, List.of(NEIGHBOURS_LEAVE, ADOPT, fault, LOSE_REQUESTS), finish));
            }
            if (profile.hasDeletion()) {
                List<ShardStep> gains = IntStream.range(0, LAST_BUCKET)
                        .boxed()
                        .flatMap(bucket -> Stream.of(move(bucket, 1), ADOPT, SEND_CHUNKS_ONLY))
                        .toList();
                cases.add(Cases.concat(start, gains, List.of(move(LAST_BUCKET, 1), ADOPT), finish));
                cases.add(Cases.concat(
                        start,
                        List.of(
                                NEIGHBOURS_LEAVE,
                                ADOPT,
                                SEND_CHUNKS_ONLY,
                                crash,
                                ELECT_OTHER,
                                LOSE_REQUESTS,
                                new AwaitDeletions(running))));
            }
        }
        return cases;
    }

    /**
     * Bucket 0 moves to group 2, back, and away again. A server leads, misses some of these phases, catches up, and leads
     * again. It gets the same requests each time, and must then finish the handovers.
     */
    private static List<List<ShardStep>> aServerThatMissedHandoversGetsTheSameRequests(ShardTestProfile profile) {
        ShardStep pull = new Pull(GROUP_2, SERVER, /* chunks= */ 1);
        List<ShardStep> loss =
                profile.hasDeletion() ? List.of(move(0, 2), SETTLE, DELETE) : List.of(move(0, 2), ADOPT, pull);
        ShardStep writeElsewhere = new AdvanceNeighbour(
                GROUP_2,
                /* maxVersions= */ 0,
                /* appends= */ 1,
                /* bucket= */ Pick.FIRST,
                /* clients= */ Pick.FIRST,
                /* keys= */ new Pick(2));
        List<List<ShardStep>> phases =
                List.of(loss, List.of(SETTLE, writeElsewhere, move(0, 1), ADOPT), List.of(SETTLE, APPEND), loss);
        List<ShardStep> requests = List.of(REPEAT_EARLIER_REQUEST, REPEAT_LATEST_REQUEST, APPEND, GET);
        ShardStep startLagging = new ToggleLag(SERVER, /* catchesUpWithSnapshot= */ true);
        ShardStep catchUp = new ToggleLag(SERVER, /* catchesUpWithSnapshot= */ true);
        List<List<ShardStep>> cases = new ArrayList<>();
        for (int first = 0; first < phases.size(); first++) {
            for (int end = first + 1; end <= phases.size(); end++) {
                List<ShardStep> steps = Cases.concat(START, List.of(KEEP_CLIENT_CONFIG, APPEND));
                phases.subList(0, first).forEach(steps::addAll);
                steps.addAll(Cases.concat(requests, List.of(ELECT_OTHER, startLagging)));
                phases.subList(first, end).forEach(steps::addAll);
                cases.add(Cases.concat(
                        steps,
                        List.of(catchUp, REPEAT_LATEST_REQUEST, ELECT_SERVER),
                        requests.reversed(),
                        finish(profile)));
            }
        }
        return cases;
    }

    /** The reply to a Pull, or in step 4D to a Delete, arrives when its sender has moved on. */
    private static List<List<ShardStep>> aLateReplyChangesNothing(ShardTestProfile profile) {
        List<ShardStep> request = profile.hasDeletion()
                ? List.of(move(1, 1), ADOPT, SEND_CHUNKS_ONLY, Wait.FOR_CONFIG_POLL)
                : List.of(move(1, 1), ADOPT);
        List<List<ShardStep>> interludes = List.of(
                List.of(ELECT_OTHER, Wait.FOR_CONFIG_POLL),
                List.of(ELECT_OTHER, SETTLE, ELECT_SERVER),
                Cases.concat(
                        List.of(
                                ELECT_OTHER,
                                SETTLE,
                                command(Operation.APPEND, /* bucket= */ 1),
                                move(1, 2),
                                SETTLE,
                                ELECT_SERVER),
                        request),
                List.of(ELECT_OTHER, SETTLE, move(1, 3), ADOPT, ELECT_SERVER));
        return interludes.stream()
                .<List<ShardStep>>map(interlude -> Cases.concat(
                        START,
                        request,
                        List.of(reply(GROUP_2, /* isLate= */ true)),
                        interlude,
                        List.of(new DeliverLateReply(OLDEST_LATE_REPLY), LOSE_REQUESTS, ELECT_SERVER),
                        finish(profile),
                        List.of(command(Operation.APPEND, /* bucket= */ 1))))
                .toList();
    }

    /** The leader is elected again, twice, while it has an uncommitted entry. It keeps that entry, or loses it. */
    private static List<List<ShardStep>> aReelectedLeaderContinues() {
        ShardStep reelect = new ChangeLeader(SERVER, KEEPS_ONE_ENTRY, /* previousKnows= */ true);
        List<ShardStep> keeps = List.of(TOGGLE_COMMITS, APPEND, reelect, SETTLE);
        List<ShardStep> loses =
                List.of(TOGGLE_COMMITS, move(3, 2), Wait.FOR_CONFIG_POLL, ELECT_OTHER, ELECT_SERVER, SETTLE);
        return List.of(Cases.concat(START, keeps, keeps), Cases.concat(START, loses, keeps));
    }

    /** Group 2 joins again with other addresses, while it has a copy that group 1 must pull, or must have deleted. */
    private static List<List<ShardStep>> handoversEndAfterANeighbourChangesItsAddresses(ShardTestProfile profile) {
        ShardStep rejoin = new ShardStep.Rejoin(/* gid= */ 2, /* servers= */ 3);
        List<ShardStep> start = profile.hasDeletion()
                ? List.of(NEIGHBOURS_LEAVE, ADOPT, SEND_CHUNKS_ONLY, Wait.FOR_CONFIG_POLL, rejoin, ADOPT)
                : List.of(ALL_LEAVE, ADOPT, rejoin, ADOPT, Configure.NEXT_JOIN, ADOPT);
        List<List<ShardStep>> cases = new ArrayList<>();
        for (ShardStep next : List.of(LOSE_REQUESTS, ELECT_OTHER, RESTART_ALL)) {
            cases.add(Cases.concat(START, start, List.of(next), finish(profile)));
        }
        return cases;
    }

    /** A server gets the result of a query when another leader has adopted that version. */
    private static List<List<ShardStep>> aLateConfigurationIsNotAdoptedTwice() {
        List<ShardStep> start = List.of(CRASH_CONFIG_SERVER, Wait.FOR_CONFIG_POLL, move(3, 2), ELECT_OTHER, ADOPT);
        return Stream.of(List.of(Wait.FOR_RETRY, ELECT_SERVER), List.of(ELECT_SERVER, Wait.FOR_RETRY))
                .<List<ShardStep>>map(order -> Cases.concat(START, start, order, List.of(move(0, 2), SETTLE)))
                .toList();
    }

    /** The leader makes each pair of proposals while it cannot commit. Each proposal also times out, or is lost. */
    private static List<List<ShardStep>> proposalsOverlapInEachOrder() {
        Proposal deletion = new Proposal(List.of(move(3, 2), SETTLE), List.of(DELETE));
        // a group that pulls adopts no version, so that preparation comes last
        List<Proposal> proposals = List.of(
                new Proposal(List.of(), List.of(APPEND)),
                new Proposal(List.of(), List.of(move(0, 3), Wait.FOR_CONFIG_POLL)),
                deletion,
                new Proposal(
                        List.of(move(2, 1), ADOPT, SEND_CHUNKS_ONLY, Wait.FOR_CONFIG_POLL),
                        List.of(reply(GROUP_3, /* isLate= */ false))),
                new Proposal(List.of(move(1, 1), ADOPT), List.of(reply(GROUP_2, /* isLate= */ false))));
        List<List<ShardStep>> cases = new ArrayList<>();
        for (Proposal first : proposals) {
            for (Proposal second : proposals) {
                List<ShardStep> preparation = proposals.stream()
                        .filter(List.of(first, second)::contains)
                        .flatMap(each -> each.preparation().stream())
                        .toList();
                cases.add(withoutCommits(preparation, Cases.concat(first.start(), second.start())));
            }
            cases.add(withoutCommits(
                    first.preparation(), Cases.concat(first.start(), List.of(Wait.FOR_TIMEOUT), first.start())));
            cases.add(withoutCommits(
                    first.preparation(),
                    Cases.concat(first.start(), List.of(ELECT_OTHER, ELECT_SERVER), first.start())));
        }
        cases.add(withoutCommits(
                Cases.concat(List.of(move(0, 3)), deletion.preparation()), List.of(DELETE, deleteFrom(GROUP_3))));
        return cases;
    }

    private static List<ShardStep> withoutCommits(List<ShardStep> preparation, List<ShardStep> steps) {
        return Cases.concat(START, preparation, List.of(TOGGLE_COMMITS), steps, finish(ShardTestProfile.GARBAGE));
    }

    static List<ShardStep> finish(ShardTestProfile profile) {
        return profile.hasDeletion()
                ? List.of(SETTLE, new AwaitDeletions(GROUP_2), new AwaitDeletions(GROUP_3))
                : List.of(SETTLE);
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
