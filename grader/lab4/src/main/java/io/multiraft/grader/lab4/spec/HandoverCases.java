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
import static io.multiraft.grader.lab4.spec.ShardCases.beginMove;
import static io.multiraft.grader.lab4.spec.ShardCases.command;
import static io.multiraft.grader.lab4.spec.ShardCases.finish;
import static io.multiraft.grader.lab4.spec.ShardCases.move;
import static io.multiraft.grader.lab4.spec.ShardCases.neighbour;
import static io.multiraft.grader.lab4.spec.ShardStep.steps;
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

    /** A handover between groups 1 and 2. Each of its {@code stages} takes it a little further. */
    private record Script(int bucket, int fromGid, int toGid, ShardStep write, List<ShardStep> stages) {
        ShardStep upTo(int stage, ShardStep cause) {
            return steps(START, write, cause, steps(stages.subList(0, stage)));
        }

        Script withStages(ShardStep... added) {
            return new Script(bucket, fromGid, toGid, write, Cases.concat(stages, List.of(added)));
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

    /** The group has only one server, because followers would only make the long cases slower. */
    static final Situation ONE_SERVER = SMALL.with(ShardDimensions.SERVERS, 1).with(ShardDimensions.BUCKETS, 6);

    private static final ShardStep FILL = new Fill(/* bucket= */ 1, /* records= */ 2, /* valueBytes= */ 0);
    private static final ShardStep PULL_ONE_CHUNK = new Pull(GROUP_2, SERVER, /* chunks= */ 1);
    private static final ShardStep REPLY_ONCE =
            new ReplyToAll(Optional.empty(), /* rounds= */ 1, new Answer(2, /* refusesDelete= */ true));

    static final ShardStep SEND_MANY_BUCKETS =
            new ReplyToAll(Optional.empty(), /* rounds= */ MANY_BUCKETS, new Answer(100, /* refusesDelete= */ true));
    private static final Script GAIN = new Script(/* bucket= */ 1, /* fromGid= */ 2, /* toGid= */ 1, FILL, List.of());
    private static final Script LOSS = new Script(/* bucket= */ 0, /* fromGid= */ 1, /* toGid= */ 2, APPEND, List.of());

    static final ShardStep LONG_SILENCE = longOutage(Unavailable.NEIGHBOURS, SILENT_SECONDS);

    private static final Map<ShardTestProfile, List<ShardCase>> CASES =
            Maps.toMap(List.of(ShardTestProfile.values()), HandoverCases::of);

    private HandoverCases() {}

    static Stream<ShardCase> ofRun(ShardTestProfile profile, long seed) {
        return Cases.ofRun(CASES.get(profile), ShardCases.runsForAllCases(profile), seed);
    }

    private static List<ShardCase> of(ShardTestProfile profile) {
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
     * Reads a bucket that the group has just lost, because a Get that bypasses the log has its own check of the owner.
     * A write to another bucket comes first. Otherwise, the Get could count as one from before the loss.
     */
    private static ShardCase aFrozenCopyAnswersNoGet(ShardTestProfile profile) {
        Script script = outgoing(profile);
        ShardStep frozen = script.upTo(/* stage= */ 1, move(script.bucket(), script.toGid()));
        return ShardCase.of(ONE_SERVER, frozen, USE_BUCKETS, GET);
    }

    /** The group adopts the version, installs a chunk, proposes the last one, installs it, and gets OK for its Delete. */
    private static Script incoming(ShardTestProfile profile) {
        ShardStep confirm = new ReplyToAll(Optional.empty(), /* rounds= */ 1, Answer.chunksOf(2));
        Script script = GAIN.withStages(
                ADOPT, REPLY_ONCE, steps(TOGGLE_COMMITS, REPLY_ONCE), steps(TOGGLE_COMMITS, Wait.FOR_CONFIG_POLL));
        return profile.hasDeletion() ? script.withStages(steps(TOGGLE_COMMITS, confirm)) : script;
    }

    /** The group adopts the version, sends a chunk, sends the others, and proposes the deletion. */
    private static Script outgoing(ShardTestProfile profile) {
        Script script = LOSS.withStages(ADOPT, steps(PULL_ONE_CHUNK, REPLY_ONCE), SETTLE);
        return profile.hasDeletion() ? script.withStages(steps(TOGGLE_COMMITS, DELETE)) : script;
    }

    /**
     * The configuration changes while group 2 refuses a deletion. If the bucket moves on to group 3, that handover ends
     * first. The requests in flight are lost, so the group must still know what to ask for.
     */
    static List<ShardCase> theConfigurationChangesDuringADeletion() {
        ShardStep end = steps(
                new Pull(GROUP_3, SERVER, /* chunks= */ 6),
                new AwaitDeletions(GROUP_3),
                LOSE_REQUESTS,
                new AwaitDeletions(GROUP_2));
        return theConfigurationChangesDuringAHandover(GAIN.withStages(steps(ADOPT, SEND_CHUNKS_ONLY)), end);
    }

    /** Each cause of a handover meets each change at each stage. The failovers take turns, so that all pairs occur. */
    private static List<ShardCase> theConfigurationChangesDuringAHandover(Script script, ShardStep end) {
        ShardStep othersLeave = new KeepOnly(script.toGid());
        List<ShardStep> causes =
                List.of(move(script.bucket(), script.toGid()), othersLeave, steps(ALL_LEAVE, othersLeave));
        List<ShardStep> changes = List.of(
                new Leave(1),
                new Leave(2),
                ALL_LEAVE,
                new Rejoin(1, /* servers= */ 2),
                new Rejoin(2, /* servers= */ 1),
                new Rejoin(2, /* servers= */ 5),
                new KeepOnly(script.fromGid()),
                new KeepOnly(3));
        List<ShardCase> cases = new ArrayList<>();
        for (int cause = 0; cause < causes.size(); cause++) {
            for (int stage = 1; stage <= script.stages().size(); stage++) {
                for (int change = 0; change < changes.size(); change++) {
                    ShardStep fault = withFailover(changes.get(change), new Pick(cause + stage + change));
                    cases.add(ShardCase.of(SMALL, script.upTo(stage, causes.get(cause)), fault, end));
                }
            }
        }
        return cases;
    }

    /** After {@code change}, the leader stays, or all servers restart, or a server takes over from a snapshot. */
    private static ShardStep withFailover(ShardStep change, Pick failover) {
        ShardStep adoption = steps(change, Wait.FOR_CONFIG_POLL, ADOPT);
        ShardStep lag = new ToggleLag(OTHER_SERVER, /* catchesUpWithSnapshot= */ true);
        return failover.from(List.of(adoption, steps(adoption, RESTART_ALL), steps(lag, adoption, lag, ELECT_OTHER)));
    }

    /** The config server crashes before the first chunk or after it, and perhaps another leader must continue. */
    static ShardCase aHandoverEndsWithoutTheConfigServer(long seed) {
        int stage = 1 + Math.floorMod(seed, 2);
        ShardStep next = Math.floorMod(seed, 4) < 2 ? Wait.FOR_CONFIG_POLL : ELECT_OTHER;
        ShardStep start = incoming(ShardTestProfile.AVAILABILITY).upTo(stage, new Leave(2));
        return ShardCase.of(SMALL, start, CRASH_CONFIG_SERVER, next, LOSE_REQUESTS, new AwaitBuckets(GROUP_2));
    }

    /**
     * States with several unfinished handovers at once. The group has a pending deletion, and a frozen copy of which it
     * has sent a part. Then it gains a bucket, or all buckets, or loses all to a group that leaves, or to nobody.
     */
    private static List<ShardStep> unfinishedHandovers() {
        ShardStep deletion = steps(APPEND, command(Operation.APPEND, 3), FILL, beginMove(4, 1), SEND_CHUNKS_ONLY);
        ShardStep start = steps(START, deletion, beginMove(0, 2), PULL_ONE_CHUNK, REPLY_ONCE);
        ShardStep onlyGroup2Replies =
                new ReplyToAll(Optional.of(GROUP_3), /* rounds= */ 1, new Answer(1, /* refusesDelete= */ true));
        return List.of(
                steps(start, beginMove(1, 1)),
                steps(START, FILL, new KeepOnly(1), ADOPT, onlyGroup2Replies),
                steps(start, new KeepOnly(2), new KeepOnly(3), ADOPT),
                steps(start, ALL_LEAVE, ADOPT));
    }

    /**
     * Interrupts each kind of unfinished handover for a long time. A pause of the group expires a timeout that reads
     * the clock, and the outage after it one that counts attempts or polls.
     */
    private static List<ShardCase> handoversOutlastLongOutages(ShardTestProfile profile) {
        List<ShardCase> cases = new ArrayList<>();
        for (ShardStep state : unfinishedHandovers()) {
            cases.add(withOutage(state, Unavailable.NEIGHBOURS, SILENT_SECONDS, profile));
            cases.add(withOutage(state, Unavailable.CHUNKS, NOT_YET_SECONDS, profile));
        }
        cases.add(withOutage(START, Unavailable.CONFIG_SERVER, SILENT_SECONDS, profile));
        return cases;
    }

    private static ShardCase withOutage(ShardStep state, Unavailable what, int seconds, ShardTestProfile profile) {
        return ShardCase.of(ONE_SERVER, state, longOutage(what, seconds), USE_BUCKETS, checks(profile));
    }

    private static ShardStep longOutage(Unavailable what, int seconds) {
        return steps(new Outage(what, 5), new Outage(Unavailable.GROUP, PAUSE_SECONDS), new Outage(what, seconds));
    }

    private static List<ShardCase> largeHandoversEnd(ShardTestProfile profile) {
        Situation largeChunks = ONE_SERVER.with(ShardDimensions.CHUNK_BYTES, ShardOptions.DEFAULT.chunkBytes());
        ShardStep sendAll = new ReplyToAll(Optional.empty(), /* rounds= */ 3, Answer.chunksOf(Integer.MAX_VALUE));
        List<ShardCase> cases = new ArrayList<>();
        for (Fill fill : List.of(
                new Fill(1, MANY_RECORDS, /* valueBytes= */ 10),
                new Fill(1, /* records= */ 3, KvLimits.DEFAULT.maxValueBytes()))) {
            ShardStep passage = steps(fill, beginMove(1, 1), sendAll, SETTLE, USE_BUCKETS, move(1, 3));
            cases.add(ShardCase.of(largeChunks, START, passage, finish(profile)));
        }
        for (ShardStep state : unfinishedHandovers().subList(2, 4)) {
            cases.add(ShardCase.of(ONE_SERVER, state, new AddVersions(MANY_VERSIONS), ADOPT, checks(profile)));
        }
        cases.add(manyBucketsMoveBetweenManyGroups(largeChunks, profile));
        return cases;
    }

    /** One version gives the group nearly all buckets, and another takes them away. It restarts after each. */
    private static ShardCase manyBucketsMoveBetweenManyGroups(Situation situation, ShardTestProfile profile) {
        ShardStep gain = steps(new KeepOnly(1), ADOPT, SEND_MANY_BUCKETS, RESTART_ALL, SETTLE);
        ShardStep loss = steps(new KeepOnly(2), ADOPT, RESTART_ALL, SETTLE);
        List<ShardStep> deletions = new ArrayList<>();
        for (int gid = 2; profile.hasDeletion() && gid <= MANY_GROUPS; gid++) {
            deletions.add(new AwaitDeletions(neighbour(gid)));
        }
        Situation large =
                situation.with(ShardDimensions.BUCKETS, MANY_BUCKETS).with(ShardDimensions.GROUPS, MANY_GROUPS);
        return ShardCase.of(large, START, gain, loss, steps(deletions));
    }

    /** All handovers must end. Then all buckets move to the group, where their content is checked. */
    private static ShardStep checks(ShardTestProfile profile) {
        return steps(finish(profile), new KeepOnly(1), SETTLE, USE_BUCKETS);
    }
}
