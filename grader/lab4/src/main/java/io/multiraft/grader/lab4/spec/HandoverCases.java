// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.lab4.spec.ShardCases.ALL_LEAVE;
import static io.multiraft.grader.lab4.spec.ShardCases.APPEND;
import static io.multiraft.grader.lab4.spec.ShardCases.DELETE;
import static io.multiraft.grader.lab4.spec.ShardCases.ELECT_OTHER;
import static io.multiraft.grader.lab4.spec.ShardCases.GET;
import static io.multiraft.grader.lab4.spec.ShardCases.GROUP_2;
import static io.multiraft.grader.lab4.spec.ShardCases.GROUP_3;
import static io.multiraft.grader.lab4.spec.ShardCases.OTHER_SERVER;
import static io.multiraft.grader.lab4.spec.ShardCases.RESTART_ALL;
import static io.multiraft.grader.lab4.spec.ShardCases.SEND_CHUNKS_ONLY;
import static io.multiraft.grader.lab4.spec.ShardCases.SERVER;
import static io.multiraft.grader.lab4.spec.ShardCases.START;
import static io.multiraft.grader.lab4.spec.ShardCases.command;
import static io.multiraft.grader.lab4.spec.ShardCases.finish;
import static io.multiraft.grader.lab4.spec.ShardCases.move;
import static io.multiraft.grader.lab4.spec.ShardCases.neighbour;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.ADOPT;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.CRASH_CONFIG_SERVER;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.LOSE_REQUESTS;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.SETTLE;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.TOGGLE_COMMITS;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.USE_BUCKETS;

import com.google.common.collect.Maps;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab4.campaign.ShardDimensions;
import io.multiraft.grader.lab4.spec.ShardStep.AddVersions;
import io.multiraft.grader.lab4.spec.ShardStep.Answer;
import io.multiraft.grader.lab4.spec.ShardStep.AwaitBuckets;
import io.multiraft.grader.lab4.spec.ShardStep.AwaitDeletions;
import io.multiraft.grader.lab4.spec.ShardStep.Fill;
import io.multiraft.grader.lab4.spec.ShardStep.KeepOnly;
import io.multiraft.grader.lab4.spec.ShardStep.Leave;
import io.multiraft.grader.lab4.spec.ShardStep.Outage;
import io.multiraft.grader.lab4.spec.ShardStep.Pull;
import io.multiraft.grader.lab4.spec.ShardStep.Rejoin;
import io.multiraft.grader.lab4.spec.ShardStep.ReplyToAll;
import io.multiraft.grader.lab4.spec.ShardStep.ToggleLag;
import io.multiraft.grader.lab4.spec.ShardStep.Unavailable;
import io.multiraft.grader.lab4.spec.ShardStep.Wait;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Pick;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.shard.ShardOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The {@link Cases} of a {@link ShardModelTest} that vary the circumstances of a handover: a change of the configuration
 * at each of its stages, outages that last longer than any timeout, and sizes above the usual batch limits. Version 1
 * gives buckets 0, 1 and 2 to groups 1, 2 and 3, and so on in turn.
 */
final class HandoverCases {
    record Case(Situation situation, List<ShardStep> steps) {}

    /** A handover between groups 1 and 2. Each of its {@code stages} takes it a little further. */
    private record Script(int bucket, int fromGid, int toGid, ShardStep write, List<List<ShardStep>> stages) {
        List<ShardStep> upTo(int stage, List<ShardStep> cause) {
            List<ShardStep> steps = Cases.concat(START, List.of(write), cause);
            stages.subList(0, stage).forEach(steps::addAll);
            return steps;
        }
    }

    /** More than ten minutes, and more than 500 attempts that time out. */
    private static final int SILENT_SECONDS = 620;

    /** More than 1,000 attempts that get a reply. */
    private static final int NOT_YET_SECONDS = 110;

    /** More than a day. */
    private static final int PAUSE_SECONDS = 90_000;

    private static final int MANY_RECORDS = 1_100;
    private static final int MANY_VERSIONS = 300;
    static final int MANY_BUCKETS = 130;
    private static final int MANY_GROUPS = 12;

    private static final Situation SMALL =
            ShardCases.SITUATION.with(ShardDimensions.BUCKETS, 3).with(ShardDimensions.CHUNK_BYTES, 1);

    /** Followers would only make the long cases slower. */
    static final Situation ONE_SERVER = SMALL.with(ShardDimensions.SERVERS, 1).with(ShardDimensions.BUCKETS, 6);

    private static final ShardStep FILL = new Fill(/* bucket= */ 1, /* records= */ 2, /* valueBytes= */ 0);
    private static final ShardStep PULL_ONE_CHUNK = new Pull(GROUP_2, SERVER, /* chunks= */ 1);
    private static final ShardStep REPLY_ONCE =
            new ReplyToAll(Optional.empty(), /* rounds= */ 1, new Answer(2, /* refusesDelete= */ true));

    static final ShardStep SEND_MANY_BUCKETS =
            new ReplyToAll(Optional.empty(), /* rounds= */ MANY_BUCKETS, new Answer(100, /* refusesDelete= */ true));
    static final List<ShardStep> LONG_SILENCE = longOutage(Unavailable.NEIGHBOURS, SILENT_SECONDS);

    private static final Map<ShardTestProfile, List<Case>> CASES =
            Maps.toMap(List.of(ShardTestProfile.values()), HandoverCases::of);

    private HandoverCases() {}

    static Stream<Case> ofRun(ShardTestProfile profile, long seed) {
        return Cases.ofRun(CASES.get(profile), ShardCases.runsForAllCases(profile), seed);
    }

    private static List<Case> of(ShardTestProfile profile) {
        return switch (profile) {
            case ROUTING, AVAILABILITY -> List.of();
            case MIGRATION, GARBAGE ->
                Cases.concat(
                        theConfigurationChangesDuringAHandover(incoming(profile), checks(profile)),
                        theConfigurationChangesDuringAHandover(outgoing(profile), checks(profile)),
                        handoversOutlastLongOutages(profile),
                        largeHandoversEnd(profile),
                        List.of(aFrozenCopyAnswersNoGet(profile)));
        };
    }

    /**
     * A Get that does not go through the log has its own check of the owner. The write to another bucket comes first,
     * because the Get could otherwise count as one from before the loss of the bucket.
     */
    private static Case aFrozenCopyAnswersNoGet(ShardTestProfile profile) {
        Script script = outgoing(profile);
        List<ShardStep> frozen = script.upTo(/* stage= */ 1, List.of(move(script.bucket(), script.toGid())));
        return new Case(ONE_SERVER, Cases.concat(frozen, List.of(USE_BUCKETS, GET)));
    }

    /** The group adopts the version, installs a chunk, proposes the last one, installs it, and gets OK for its Delete. */
    private static Script incoming(ShardTestProfile profile) {
        ShardStep confirm = new ReplyToAll(Optional.empty(), /* rounds= */ 1, Answer.chunksOf(2));
        List<List<ShardStep>> stages = List.of(
                List.of(ADOPT),
                List.of(REPLY_ONCE),
                List.of(TOGGLE_COMMITS, REPLY_ONCE),
                List.of(TOGGLE_COMMITS, Wait.FOR_CONFIG_POLL),
                List.of(TOGGLE_COMMITS, confirm));
        return new Script(
                /* bucket= */ 1,
                /* fromGid= */ 2,
                /* toGid= */ 1,
                FILL,
                profile.hasDeletion() ? stages : stages.subList(0, 4));
    }

    /** The group adopts the version, sends a chunk, sends the others, and proposes the deletion. */
    private static Script outgoing(ShardTestProfile profile) {
        List<List<ShardStep>> stages = List.of(
                List.of(ADOPT), List.of(PULL_ONE_CHUNK, REPLY_ONCE), List.of(SETTLE), List.of(TOGGLE_COMMITS, DELETE));
        return new Script(
                /* bucket= */ 0,
                /* fromGid= */ 1,
                /* toGid= */ 2,
                APPEND,
                profile.hasDeletion() ? stages : stages.subList(0, 3));
    }

    /**
     * The configuration changes while group 2 refuses a deletion. If the bucket moves on to group 3, that handover ends
     * first. The requests in flight are lost, so the group must still know what to ask for.
     */
    static List<Case> theConfigurationChangesDuringADeletion() {
        List<ShardStep> end = List.of(
                new Pull(GROUP_3, SERVER, /* chunks= */ 6),
                new AwaitDeletions(GROUP_3),
                LOSE_REQUESTS,
                new AwaitDeletions(GROUP_2));
        return theConfigurationChangesDuringAHandover(
                new Script(
                        /* bucket= */ 1,
                        /* fromGid= */ 2,
                        /* toGid= */ 1,
                        FILL,
                        List.of(List.of(ADOPT, SEND_CHUNKS_ONLY))),
                end);
    }

    /** Each cause of a handover meets each change at each stage. The failovers take turns, so that all pairs occur. */
    private static List<Case> theConfigurationChangesDuringAHandover(Script script, List<ShardStep> end) {
        List<List<ShardStep>> causes = List.of(
                List.of(move(script.bucket(), script.toGid())),
                List.of(new KeepOnly(script.toGid())),
                List.of(ALL_LEAVE, new KeepOnly(script.toGid())));
        List<ShardStep> changes = List.of(
                new Leave(1),
                new Leave(2),
                ALL_LEAVE,
                new Rejoin(1, /* servers= */ 2),
                new Rejoin(2, /* servers= */ 1),
                new Rejoin(2, /* servers= */ 5),
                new KeepOnly(script.fromGid()),
                new KeepOnly(3));
        List<Case> cases = new ArrayList<>();
        for (int cause = 0; cause < causes.size(); cause++) {
            for (int stage = 1; stage <= script.stages().size(); stage++) {
                for (int change = 0; change < changes.size(); change++) {
                    List<ShardStep> fault = withFailover(changes.get(change), new Pick(cause + stage + change));
                    cases.add(new Case(SMALL, Cases.concat(script.upTo(stage, causes.get(cause)), fault, end)));
                }
            }
        }
        return cases;
    }

    /** After {@code change}, the leader stays, or all servers restart, or a server takes over from a snapshot. */
    private static List<ShardStep> withFailover(ShardStep change, Pick failover) {
        List<ShardStep> adoption = List.of(change, Wait.FOR_CONFIG_POLL, ADOPT);
        ShardStep lag = new ToggleLag(OTHER_SERVER, /* catchesUpWithSnapshot= */ true);
        return failover.from(List.of(
                adoption,
                Cases.concat(adoption, List.of(RESTART_ALL)),
                Cases.concat(List.of(lag), adoption, List.of(lag, ELECT_OTHER))));
    }

    /** The config server crashes before the first chunk or after it, and perhaps another leader must continue. */
    static Case aHandoverEndsWithoutTheConfigServer(long seed) {
        int stage = 1 + Math.floorMod(seed, 2);
        ShardStep next = Math.floorMod(seed, 4) < 2 ? Wait.FOR_CONFIG_POLL : ELECT_OTHER;
        List<ShardStep> start = incoming(ShardTestProfile.AVAILABILITY).upTo(stage, List.of(new Leave(2)));
        return new Case(
                SMALL,
                Cases.concat(start, List.of(CRASH_CONFIG_SERVER, next, LOSE_REQUESTS, new AwaitBuckets(GROUP_2))));
    }

    /**
     * States with several unfinished handovers at once. The group has a pending deletion, and a frozen copy of which it
     * has sent a part. Then it gains a bucket, or all buckets, or loses all to a group that leaves, or to nobody.
     */
    private static List<List<ShardStep>> unfinishedHandovers() {
        List<ShardStep> start = Cases.concat(
                START,
                List.of(APPEND, command(Operation.APPEND, 3), FILL, move(4, 1), ADOPT, SEND_CHUNKS_ONLY),
                List.of(move(0, 2), ADOPT, PULL_ONE_CHUNK, REPLY_ONCE));
        ShardStep onlyGroup2Replies =
                new ReplyToAll(Optional.of(GROUP_3), /* rounds= */ 1, new Answer(1, /* refusesDelete= */ true));
        return List.of(
                Cases.concat(start, List.of(move(1, 1), ADOPT)),
                Cases.concat(START, List.of(FILL, new KeepOnly(1), ADOPT, onlyGroup2Replies)),
                Cases.concat(start, List.of(new KeepOnly(2), new KeepOnly(3), ADOPT)),
                Cases.concat(start, List.of(ALL_LEAVE, ADOPT)));
    }

    /** The pause ends a timeout that reads the clock, and the outage after it one that counts attempts or polls. */
    private static List<Case> handoversOutlastLongOutages(ShardTestProfile profile) {
        List<Case> cases = new ArrayList<>();
        List<List<ShardStep>> states = unfinishedHandovers();
        for (List<ShardStep> state : states) {
            cases.add(withOutage(state, Unavailable.NEIGHBOURS, SILENT_SECONDS, profile));
            cases.add(withOutage(state, Unavailable.CHUNKS, NOT_YET_SECONDS, profile));
        }
        cases.add(withOutage(START, Unavailable.CONFIG_SERVER, SILENT_SECONDS, profile));
        return cases;
    }

    private static Case withOutage(List<ShardStep> state, Unavailable what, int seconds, ShardTestProfile profile) {
        return new Case(
                ONE_SERVER, Cases.concat(state, longOutage(what, seconds), List.of(USE_BUCKETS), checks(profile)));
    }

    private static List<ShardStep> longOutage(Unavailable what, int seconds) {
        return List.of(new Outage(what, 5), new Outage(Unavailable.GROUP, PAUSE_SECONDS), new Outage(what, seconds));
    }

    private static List<Case> largeHandoversEnd(ShardTestProfile profile) {
        Situation largeChunks = ONE_SERVER.with(ShardDimensions.CHUNK_BYTES, ShardOptions.DEFAULT.chunkBytes());
        ShardStep sendAll = new ReplyToAll(Optional.empty(), /* rounds= */ 3, Answer.chunksOf(Integer.MAX_VALUE));
        List<Case> cases = new ArrayList<>();
        for (Fill fill : List.of(
                new Fill(1, MANY_RECORDS, /* valueBytes= */ 10),
                new Fill(1, /* records= */ 3, KvLimits.DEFAULT.maxValueBytes()))) {
            List<ShardStep> passage = List.of(fill, move(1, 1), ADOPT, sendAll, SETTLE, USE_BUCKETS, move(1, 3));
            cases.add(new Case(largeChunks, Cases.concat(START, passage, finish(profile))));
        }
        for (List<ShardStep> state : unfinishedHandovers().subList(2, 4)) {
            cases.add(new Case(
                    ONE_SERVER, Cases.concat(state, List.of(new AddVersions(MANY_VERSIONS), ADOPT), checks(profile))));
        }
        cases.add(manyBucketsMoveBetweenManyGroups(largeChunks, profile));
        return cases;
    }

    /** One version gives the group nearly all buckets, and another takes them away. It restarts after each. */
    private static Case manyBucketsMoveBetweenManyGroups(Situation situation, ShardTestProfile profile) {
        List<ShardStep> steps = Cases.concat(
                START,
                List.of(
                        new KeepOnly(1),
                        ADOPT,
                        SEND_MANY_BUCKETS,
                        RESTART_ALL,
                        SETTLE,
                        new KeepOnly(2),
                        ADOPT,
                        RESTART_ALL,
                        SETTLE));
        for (int gid = 2; profile.hasDeletion() && gid <= MANY_GROUPS; gid++) {
            steps.add(new AwaitDeletions(neighbour(gid)));
        }
        return new Case(
                situation.with(ShardDimensions.BUCKETS, MANY_BUCKETS).with(ShardDimensions.GROUPS, MANY_GROUPS), steps);
    }

    /** All handovers must end. Then all buckets move to the group, where their content is checked. */
    private static List<ShardStep> checks(ShardTestProfile profile) {
        return Cases.concat(finish(profile), List.of(new KeepOnly(1), SETTLE, USE_BUCKETS));
    }
}
