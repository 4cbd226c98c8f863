// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.shard.ShardLimits.DELETE_REQUESTS;
import static io.multiraft.grader.check.shard.ShardLimits.DELETE_REQUEST_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.IDLE_REQUESTS;
import static io.multiraft.grader.check.shard.ShardLimits.MANY_CHUNKS;
import static io.multiraft.grader.check.shard.ShardLimits.WAITING_REQUESTS;
import static io.multiraft.grader.check.shard.ShardLimits.WAITING_TIME;
import static io.multiraft.grader.lab4.spec.ShardCases.ALL_LEAVE;
import static io.multiraft.grader.lab4.spec.ShardCases.APPEND;
import static io.multiraft.grader.lab4.spec.ShardCases.DELETE;
import static io.multiraft.grader.lab4.spec.ShardCases.ELECT_OTHER;
import static io.multiraft.grader.lab4.spec.ShardCases.ELECT_SERVER;
import static io.multiraft.grader.lab4.spec.ShardCases.GROUP_2;
import static io.multiraft.grader.lab4.spec.ShardCases.RESTART_ALL;
import static io.multiraft.grader.lab4.spec.ShardCases.SEND_CHUNKS_ONLY;
import static io.multiraft.grader.lab4.spec.ShardCases.START;
import static io.multiraft.grader.lab4.spec.ShardCases.beginMove;
import static io.multiraft.grader.lab4.spec.ShardCases.command;
import static io.multiraft.grader.lab4.spec.ShardCases.completeMove;
import static io.multiraft.grader.lab4.spec.ShardCases.gainWithoutDeletion;
import static io.multiraft.grader.lab4.spec.ShardCases.move;
import static io.multiraft.grader.lab4.spec.ShardStep.steps;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.ADOPT;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.ALL_JOIN;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.ANSWER_NOT_YET;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.ANSWER_PUSHES_NOT_YET;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.AWAIT_DELETED_COPIES;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.AWAIT_MANY_CHUNKS;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.AWAIT_PROPOSAL;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.AWAIT_PROPOSED_CHUNKS;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.AWAIT_PUSHES;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.AWAIT_SENT_COPIES;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.CHECK_STATUS;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.CRASH_CONFIG_SERVER;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.DELETE_ALL;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.DELETE_WITHOUT_LEADER;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.GETS_ONE_BUCKET;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.GROUP_JOINS;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.KEEP_CLIENT_CONFIG;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.LIMIT_QUERIES;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.LOSE_REQUESTS;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.NEIGHBOURS_WRITE;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.NEIGHBOUR_JOINS;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.PUSH_EARLY;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.READ_UNCONFIRMED;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.REPEAT_DELETE;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.SEND_EQUAL_COMMAND;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.SEND_READS_THROUGH_LOG;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.SETTLE;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.STALL_COMMITS;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.TOGGLE_COMMITS;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.USE_BUCKETS;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.WRITE_ALL_KEYS;

import com.google.common.collect.Lists;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab4.campaign.ShardDimensions;
import io.multiraft.grader.lab4.campaign.ShardDimensions.KeyShape;
import io.multiraft.grader.lab4.spec.ShardStep.Answer;
import io.multiraft.grader.lab4.spec.ShardStep.AskAgain;
import io.multiraft.grader.lab4.spec.ShardStep.ChangeLeader;
import io.multiraft.grader.lab4.spec.ShardStep.Configure;
import io.multiraft.grader.lab4.spec.ShardStep.Fill;
import io.multiraft.grader.lab4.spec.ShardStep.KeepOnly;
import io.multiraft.grader.lab4.spec.ShardStep.Outage;
import io.multiraft.grader.lab4.spec.ShardStep.Pull;
import io.multiraft.grader.lab4.spec.ShardStep.ToggleLag;
import io.multiraft.grader.lab4.spec.ShardStep.Unavailable;
import io.multiraft.grader.lab4.spec.ShardStep.UseForeignBucket;
import io.multiraft.grader.lab4.spec.ShardStep.UseOwnBucket;
import io.multiraft.grader.lab4.spec.ShardStep.Wait;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.QueuePosition;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.kv.rpc.Operation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The inputs of the {@link ShardModelTest} with which the rules of a task are checked, simplest first. None needs a later
 * task. As in the {@link ShardCases}, version 1 usually gives the buckets to the groups 1, 2 and 3 in turn.
 *
 * <p>The graded tests of a step also execute the fixed inputs of its checks, so that code with all points passes them.
 */
public final class ShardStageInputs {
    static final Situation USUAL = ShardCases.SITUATION.with(ShardDimensions.BUCKETS, 5);

    /** The second server begins to lag, or catches up with a snapshot. */
    static final ShardStep TOGGLE_LAG = new ToggleLag(new Pick(1), true);

    private static final ShardStep NEIGHBOUR_ADOPTS = neighbourAppends(0);
    private static final ShardStep PULL = new Pull(GROUP_2, Pick.FIRST, 1);
    static final ShardStep ONE_CHUNK = new ShardStep.ReplyToAll(Optional.empty(), 1, Answer.chunksOf(1));
    static final ShardStep LATE_REPLY =
            new ShardStep.Reply(GROUP_2, QueuePosition.OLDEST, Answer.chunksOf(100), /* isLate= */ true);
    static final ShardStep DELIVER_LATE_REPLY = new ShardStep.DeliverLateReply(Pick.FIRST);

    /** The neighbours leave, and the group receives all of their buckets. */
    static final ShardStep GAIN_ALL = steps(new KeepOnly(1), SETTLE);

    /** The neighbours leave, and the group begins to wait for all of their buckets. */
    private static final ShardStep AWAIT_ALL = steps(new KeepOnly(1), ADOPT);

    private final ShardStage stage;
    private final Implementations implementations;
    private final long seed;
    private final List<RandomSteps<?>> inputs = new ArrayList<>();

    /** A graded test omits the random inputs and those with one server, because it has such inputs of its own. */
    private final boolean isGraded;

    private ShardStageInputs(ShardStage stage, Implementations implementations, long seed, boolean isGraded) {
        this.stage = stage;
        this.implementations = implementations;
        this.seed = seed;
        this.isGraded = isGraded;
        switch (stage) {
            case POLLING -> addPolling();
            case FIRST_CONFIG -> addFirstConfig();
            case OWNERSHIP -> addOwnership();
            case KEYS -> addKeys();
            case VERSIONS -> addVersions();
            case SENDING -> addSending();
            case REQUESTING -> addRequesting();
            case INSTALLING -> addInstalling();
            case STORING -> addStoring();
            case UNASSIGNED -> addUnassigned();
            case NO_OP -> addNoOp();
            case SERVING -> addServing();
            case INDEPENDENT_HANDOVERS -> addIndependentHandovers();
            case DELETING -> addDeleting();
            case ASKING_TO_DELETE -> addAskingToDelete();
        }
    }

    /** The inputs for a group. */
    public static List<RandomSteps<?>> of(ShardStage stage, Implementations implementations, long seed) {
        return new ShardStageInputs(stage, implementations, seed, /* isGraded= */ false).inputs;
    }

    /** The inputs for a group that belong to the run of a graded test with this seed. */
    public static Stream<RandomSteps<?>> ofRun(ShardTestProfile profile, Implementations implementations, long seed) {
        List<RandomSteps<?>> all = Stream.of(ShardStage.values())
                .filter(stage -> stage.profile() == profile)
                .flatMap(stage ->
                        new ShardStageInputs(stage, implementations, seed, /* isGraded= */ true).inputs.stream())
                .toList();
        return Cases.ofRun(all, ShardCases.runsForAllCases(profile), seed);
    }

    /**
     * A single short input that shows whether the task of {@code stage} works at all. If both groups join, version 1
     * gives buckets 0 and 2 to the group under test, and the others to group 2.
     */
    public static RandomSteps<?> simplestOf(ShardStage stage, Implementations implementations, long seed) {
        return ShardModelTest.of(
                stage.profile(), ShardCase.of(ShardCases.TWO_GROUPS, simplestSteps(stage)), implementations, seed);
    }

    private static ShardStep simplestSteps(ShardStage stage) {
        return switch (stage) {
            case POLLING -> steps(TOGGLE_COMMITS, NEIGHBOUR_JOINS, AWAIT_PROPOSAL, LIMIT_QUERIES);
            case FIRST_CONFIG -> steps(NEIGHBOUR_JOINS, ADOPT, new Wait(10), CRASH_CONFIG_SERVER, RESTART_ALL);
            case OWNERSHIP ->
                steps(NEIGHBOUR_JOINS, ADOPT, new UseForeignBucket(Operation.PUT), new UseForeignBucket(Operation.GET));
            // no chunk arrives, so the group must stop before version 5, which takes away a bucket that it waits for
            case VERSIONS ->
                steps(ALL_JOIN, ADOPT, move(0, 2), move(2, 2), move(0, 1), beginMove(0, 2), new Wait(1_000));
            case SENDING -> steps(ALL_JOIN, ADOPT, put(0), put(1), put(2), completeMove(0, 2));
            case REQUESTING -> steps(ALL_JOIN, ADOPT, beginMove(1, 1), new ShardStep.AwaitRequests(/* servers= */ 2));
            // no client uses the bucket afterwards, so it does not matter yet whether the group stores the data
            case INSTALLING -> steps(ALL_JOIN, ADOPT, new Fill(1, 4, 0), completeMove(1, 1));
            case DELETING -> steps(simplestSteps(ShardStage.SENDING), DELETE_ALL);
            default -> throw new IllegalArgumentException(stage + " has no simplest input");
        };
    }

    /** Each {@code number} has its own client, and its own key in bucket 0. */
    private static ShardStep put(int number) {
        Pick own = new Pick(number);
        return new ShardStep.Command(own, Operation.PUT, Pick.FIRST, own, true, Optional.empty(), 10);
    }

    /** The input in which a group loses a bucket between the arrival and the execution of commands. */
    public static RandomSteps<?> withLateCommands(boolean storesKey, Implementations implementations, long seed) {
        Situation oneBucket =
                ShardCases.SITUATION.with(ShardDimensions.GROUPS, 2).with(ShardDimensions.BUCKETS, 1);
        return ShardModelTest.of(
                ShardTestProfile.ROUTING, ShardCase.of(oneBucket, new LateCommands(storesKey)), implementations, seed);
    }

    /** The inputs in which a chunk arrives again after clients have written to its bucket. */
    public static List<RandomSteps<?>> withRepeatedChunks(Implementations implementations, long seed) {
        return inputsOf(RepeatedMessageCases.ofChunks(), ShardTestProfile.MIGRATION, implementations, seed);
    }

    /** The inputs in which a Delete arrives again after its bucket has returned. */
    public static List<RandomSteps<?>> withRepeatedDeletes(Implementations implementations, long seed) {
        return inputsOf(RepeatedMessageCases.ofDeletes(), ShardTestProfile.GARBAGE, implementations, seed);
    }

    private static List<RandomSteps<?>> inputsOf(
            List<ShardCase> cases, ShardTestProfile profile, Implementations implementations, long seed) {
        return Lists.transform(cases, each -> ShardModelTest.of(profile, each, implementations, seed));
    }

    private void add(ShardCase input) {
        if (!isGraded || input.situation().get(ShardDimensions.SERVERS) > 1) {
            inputs.add(ShardModelTest.of(stage.profile(), input, implementations, seed + inputs.size()));
        }
    }

    private void add(Situation situation, ShardStep... steps) {
        add(ShardCase.of(situation, steps));
    }

    private void add(ShardStep... steps) {
        add(USUAL, steps);
    }

    /** Adds steps that begin when the group has adopted version 1. */
    private void addAfterStart(ShardStep... later) {
        add(START, steps(later));
    }

    /** Adds two inputs, because a Get must meet the same checks whether or not the service sends it through the log. */
    private void addWithEachKindOfRead(ShardStep... steps) {
        add(steps);
        add(SEND_READS_THROUGH_LOG, steps(steps));
    }

    private static ShardStep eachOperation(int bucket) {
        return steps(Stream.of(Operation.GET, Operation.PUT, Operation.APPEND, Operation.DELETE)
                .<ShardStep>map(operation -> command(operation, bucket))
                .toList());
    }

    /** Adds inputs with the permitted random steps of the model-based test, and then with the steps {@code end}. */
    private void addRandom(int count, ShardStep... end) {
        for (int i = 0; i < count && !isGraded; i++) {
            Situation situation = USUAL.with(ShardDimensions.BUCKETS, 2 + i % 2)
                    .with(ShardDimensions.KEYS, KeyShape.SHORT)
                    .with(ShardDimensions.CHUNK_BYTES, new Pick(i).from(List.of(40, 1, 500)))
                    .with(ShardDimensions.LENGTH, ShardDimensions.Length.SHORT)
                    .with(ShardDimensions.SILENCE, false);
            List<ShardStep> drawn = new ShardStepGenerator(stage.profile(), situation, seed + i).drawSteps();
            add(situation, steps(drawn.stream().filter(stage::permits).toList()), ELECT_SERVER, steps(end));
        }
    }

    /** Group 2 adopts all versions that it can, and executes so many Appends in its first bucket. */
    static ShardStep neighbourAppends(int count) {
        return new ShardStep.AdvanceNeighbour(GROUP_2, 10, count, Pick.FIRST, Pick.FIRST, Pick.FIRST);
    }

    // ==== 4A =========================================================================================================

    private void addPolling() {
        add(TOGGLE_COMMITS, Wait.FOR_RETRY, ALL_JOIN, AWAIT_PROPOSAL, Wait.FOR_RETRY);
        add(TOGGLE_COMMITS, ALL_JOIN, AWAIT_PROPOSAL, ELECT_OTHER, ELECT_SERVER, AWAIT_PROPOSAL);
        add(TOGGLE_COMMITS, ALL_JOIN, AWAIT_PROPOSAL, Wait.FOR_TIMEOUT, ELECT_SERVER, AWAIT_PROPOSAL);
        add(TOGGLE_COMMITS, new Outage(Unavailable.CONFIG_SERVER, 20), ALL_JOIN, AWAIT_PROPOSAL);
        add(TOGGLE_COMMITS, LIMIT_QUERIES);
        // neither an outage nor an election may start a second series of polls
        ShardStep elections = steps(Collections.nCopies(6, steps(ELECT_OTHER, ELECT_SERVER, Wait.FOR_CONFIG_POLL)));
        add(TOGGLE_COMMITS, new Outage(Unavailable.CONFIG_SERVER, 20), elections, Wait.FOR_TIMEOUT, LIMIT_QUERIES);
    }

    private void addFirstConfig() {
        for (int buckets : List.of(1, 4, 258)) {
            ShardStep adoption = steps(TOGGLE_LAG, GETS_ONE_BUCKET, ADOPT, CHECK_STATUS, TOGGLE_LAG);
            add(USUAL.with(ShardDimensions.BUCKETS, buckets), RESTART_ALL, adoption, RESTART_ALL, CHECK_STATUS);
        }
        // the configuration is in the log twice
        add(TOGGLE_COMMITS, GETS_ONE_BUCKET, Wait.FOR_TIMEOUT, Wait.FOR_RETRY, ADOPT, CHECK_STATUS);
    }

    private void addOwnership() {
        ShardStep otherKey =
                new ShardStep.Command(Pick.FIRST, Operation.PUT, new Pick(1), new Pick(1), true, Optional.empty(), 3);
        add(APPEND, command(Operation.GET, 0));
        add(
                GETS_ONE_BUCKET,
                ADOPT,
                command(Operation.PUT, 1),
                otherKey,
                command(Operation.APPEND, 2),
                command(Operation.DELETE, 4),
                command(Operation.GET, 2));
        add(ShardTraffic.READS, NEIGHBOUR_JOINS, ADOPT);
        for (ShardStep last :
                List.of(new UseOwnBucket(Operation.GET), new UseOwnBucket(Operation.DELETE), READ_UNCONFIRMED)) {
            add(GETS_ONE_BUCKET, ADOPT, last);
            add(KEEP_CLIENT_CONFIG, GETS_ONE_BUCKET, ADOPT, last);
            add(new ShardStep.AddVersions(2), KEEP_CLIENT_CONFIG, GETS_ONE_BUCKET, ADOPT, last);
        }
        add(GETS_ONE_BUCKET, ADOPT, new UseOwnBucket(Operation.PUT));
        add(GETS_ONE_BUCKET, ADOPT, new UseOwnBucket(Operation.APPEND));
        addWithEachKindOfRead(eachOperation(1), GETS_ONE_BUCKET, ADOPT, eachOperation(1));
    }

    private void addKeys() {
        for (int buckets : List.of(4, 1_001, 258)) {
            for (KeyShape shape : List.of(KeyShape.SHORT, KeyShape.NESTED)) {
                add(
                        USUAL.with(ShardDimensions.BUCKETS, buckets).with(ShardDimensions.KEYS, shape),
                        GROUP_JOINS,
                        ADOPT,
                        WRITE_ALL_KEYS,
                        RESTART_ALL,
                        USE_BUCKETS);
            }
        }
        addRandom(6, Configure.NEXT_JOIN, ADOPT, USE_BUCKETS);
        ShardStep start = steps(GROUP_JOINS, ADOPT);
        ShardStep retry = new ShardStep.Retry(Pick.FIRST, false, Optional.empty(), 3);
        addWithEachKindOfRead(start, APPEND, SEND_EQUAL_COMMAND, retry, RESTART_ALL, retry, USE_BUCKETS);
        add(start, TOGGLE_COMMITS, APPEND, SEND_EQUAL_COMMAND, retry, TOGGLE_COMMITS, USE_BUCKETS);
        // a new leader proposes the first configuration again
        add(TOGGLE_LAG, start, APPEND, new ShardStep.ElectLaggingServer(true), retry, USE_BUCKETS);
    }

    // ==== 4B =========================================================================================================

    private void addVersions() {
        ShardStep use = steps(CHECK_STATUS, APPEND, command(Operation.GET, 0));
        ShardStep twoMoves = steps(move(0, 3), beginMove(1, 3), CHECK_STATUS);
        addAfterStart(APPEND, beginMove(0, 2), use, twoMoves, beginMove(0, 1), use, RESTART_ALL);
        addAfterStart(ALL_LEAVE, ADOPT, CHECK_STATUS);
        // a new leader proposes a version that the group has adopted
        addAfterStart(TOGGLE_LAG, move(0, 2), beginMove(3, 2), new ShardStep.ElectLaggingServer(true), CHECK_STATUS);
        addAfterStart(TOGGLE_COMMITS, move(0, 2), Wait.FOR_TIMEOUT, Wait.FOR_RETRY, ADOPT, CHECK_STATUS);
        addAfterStart(move(1, 1), beginMove(1, 2), Wait.FOR_RETRY, CHECK_STATUS);
        add(USUAL.with(ShardDimensions.GID_BASE, (1L << 32) - 1), ALL_JOIN, move(0, 2), beginMove(1, 1), CHECK_STATUS);
        addAfterStart(new ShardStep.AddVersions(130), beginMove(0, 2), CHECK_STATUS);
        addRandom(6, ADOPT, CHECK_STATUS);
        addWithEachKindOfRead(
                START, APPEND, beginMove(0, 2), USE_BUCKETS, eachOperation(0), beginMove(1, 1), eachOperation(1));
    }

    private void addSending() {
        addAfterStart(APPEND, TOGGLE_COMMITS, move(0, 2), NEIGHBOUR_ADOPTS, PULL, SETTLE, RESTART_ALL, new AskAgain(0));
        addAfterStart(command(Operation.DELETE, 0), move(0, 2), completeMove(3, 2));
        addAfterStart(APPEND, move(0, 2), beginMove(1, 1), AWAIT_SENT_COPIES);
        addAfterStart(APPEND, move(0, 2), beginMove(0, 1), AWAIT_SENT_COPIES);
        addAfterStart(APPEND, ALL_LEAVE, ADOPT, TOGGLE_COMMITS, new KeepOnly(2), NEIGHBOUR_ADOPTS, PULL);
        addAfterStart(APPEND, beginMove(0, 2), PULL, steps(Collections.nCopies(12, new AskAgain(0))));
        for (int chunkBytes : List.of(1, 60, 500)) {
            for (KeyShape shape : List.of(KeyShape.SHORT, KeyShape.NESTED)) {
                add(
                        USUAL.with(ShardDimensions.BUCKETS, 2)
                                .with(ShardDimensions.CHUNK_BYTES, chunkBytes)
                                .with(ShardDimensions.KEYS, shape),
                        GROUP_JOINS,
                        ADOPT,
                        WRITE_ALL_KEYS,
                        new KeepOnly(2),
                        SETTLE);
            }
        }
        addRandom(6);
        addAfterStart(USE_BUCKETS, new KeepOnly(2), ADOPT, new OvertakenReply("Push"), SETTLE);
        // a follower that has not adopted the version gets the request for the second chunk
        add(
                USUAL.with(ShardDimensions.CHUNK_BYTES, 1),
                START,
                steps(put(0), put(1), TOGGLE_LAG, put(1), beginMove(0, 2)),
                steps(PULL, new Pull(GROUP_2, new Pick(1), 1), TOGGLE_LAG, SETTLE));
    }

    private void addRequesting() {
        ShardStep requests = ShardStep.AwaitRequests.TO_ALL_SERVERS;
        addAfterStart(beginMove(1, 1), requests, ELECT_OTHER, LOSE_REQUESTS, requests);
        addAfterStart(move(1, 3), move(4, 3), AWAIT_ALL, requests);
        addAfterStart(beginMove(1, 1), ANSWER_NOT_YET);
        addAfterStart(APPEND, beginMove(0, 2), AWAIT_PUSHES);
        addAfterStart(APPEND, beginMove(0, 2), ANSWER_PUSHES_NOT_YET);
        addAfterStart(TOGGLE_COMMITS, move(1, 1), NEIGHBOUR_ADOPTS, PUSH_EARLY);
        addAfterStart(beginMove(1, 1), AWAIT_PROPOSED_CHUNKS);
        addAfterStart(beginMove(1, 1), new Outage(Unavailable.CHUNKS, ShardStepGenerator.OUTAGE_SECONDS), requests);
        add(
                HandoverCases.ONE_SERVER.with(ShardDimensions.GROUPS, 2),
                START,
                AWAIT_ALL,
                HandoverCases.LONG_SILENCE,
                requests);
    }

    /** The order of the chunks. {@link #addStoring} looks at their data. */
    private void addInstalling() {
        ShardStep fill = new Fill(1, 3, 0);
        ShardStep outdated = new ShardStep.ElectLaggingServer(true);
        addAfterStart(fill, beginMove(1, 1), ONE_CHUNK, CHECK_STATUS, RESTART_ALL, SETTLE, RESTART_ALL, CHECK_STATUS);
        // each record and each session is a chunk
        ShardStep manyChunks = steps(new Fill(1, (int) MANY_CHUNKS.value() / 2, 0), beginMove(1, 1), AWAIT_MANY_CHUNKS);
        addAfterStart(manyChunks);
        addAfterStart(beginMove(4, 1), new Outage(Unavailable.NEIGHBOURS, 20), SETTLE, manyChunks);
        addAfterStart(GAIN_ALL, new KeepOnly(2), GAIN_ALL);
        // a new leader proposes a chunk that is installed, or that belongs to an earlier handover
        addAfterStart(fill, beginMove(1, 1), TOGGLE_LAG, SETTLE, outdated, SETTLE);
        addAfterStart(beginMove(1, 1), TOGGLE_LAG, SETTLE, completeMove(1, 3), beginMove(1, 1), outdated, SETTLE);
        addAfterStart(completeMove(0, 2), new Fill(0, 3, 0), beginMove(0, 1), ONE_CHUNK, new AskAgain(0), SETTLE);
        // a leader that has been deposed and does not know it gets GONE, because the bucket has replaced the copy
        ShardStep pauses =
                new ShardStep.LimitRequests(Answer.chunksOf(100), WAITING_TIME.amount(), WAITING_REQUESTS.value());
        addAfterStart(beginMove(1, 1), ShardCases.DEPOSE, SETTLE, completeMove(1, 2), pauses);
    }

    private void addStoring() {
        ShardStep retry = new ShardStep.Retry(new Pick(1), false, Optional.empty(), 3);
        addAfterStart(neighbourAppends(1), completeMove(1, 1), retry, USE_BUCKETS);
        ShardStep again = new AskAgain(0);
        ShardStep comeBack = steps(APPEND, completeMove(0, 2), neighbourAppends(3), beginMove(0, 1));
        addAfterStart(comeBack, ONE_CHUNK, again, SETTLE, again, USE_BUCKETS);
        ShardStep roundTrip =
                steps(GAIN_ALL, USE_BUCKETS, new KeepOnly(2), SETTLE, NEIGHBOURS_WRITE, GAIN_ALL, USE_BUCKETS);
        addAfterStart(roundTrip);
        addAfterStart(new Fill(1, 2, 300), completeMove(1, 1), USE_BUCKETS);
        addAfterStart(GAIN_ALL, new OutdatedChunk());
        addRandom(6, roundTrip);
        addAfterStart(new Fill(1, 2, 0), new Fill(4, 2, 0), AWAIT_ALL, new OvertakenReply("Pull"), SETTLE, USE_BUCKETS);
        // if the group pushes, the OK for the first handover of a bucket arrives during its third one
        ShardStep loss = steps(APPEND, beginMove(0, 2), NEIGHBOUR_ADOPTS, Wait.FOR_CONFIG_POLL);
        ShardStep gain = steps(LATE_REPLY, SETTLE, completeMove(0, 1));
        addAfterStart(loss, gain, loss, LOSE_REQUESTS, DELIVER_LATE_REPLY, SETTLE);
        RepeatedMessageCases.ofChunks().forEach(this::add);
        RepeatedMessageCases.ofPulls().forEach(this::add);
        // two clients have equal sessions, and each repeats its command when the bucket has returned
        ShardStep retries = steps(retry, new ShardStep.Retry(Pick.FIRST, false, Optional.empty(), 3));
        addAfterStart(APPEND, SEND_EQUAL_COMMAND, completeMove(0, 2), completeMove(0, 1), retries, USE_BUCKETS);
    }

    /** The only bucket has three owners in a row, and none in between. Then it goes to the group. */
    private void addUnassigned() {
        for (List<Integer> owners : Cases.sequences(List.of(1, 2, 3), 3)) {
            List<ShardStep> ownerships = owners.stream()
                    .map(gid -> steps(new KeepOnly(gid), SETTLE, USE_BUCKETS, neighbourAppends(1), ALL_LEAVE))
                    .toList();
            if (owners.get(0) < 3 && owners.get(2) > 1) {
                add(
                        USUAL.with(ShardDimensions.BUCKETS, 1),
                        steps(ownerships),
                        ADOPT,
                        RESTART_ALL,
                        GAIN_ALL,
                        USE_BUCKETS);
            }
        }
        addAfterStart(ALL_LEAVE, ADOPT, new ShardStep.Rejoin(2, 1), ADOPT, Configure.NEXT_JOIN, SETTLE);
        addAfterStart(APPEND, move(0, 2), move(0, 3), ALL_LEAVE, GAIN_ALL, USE_BUCKETS);
        addAfterStart(APPEND, ALL_LEAVE, ADOPT, TOGGLE_COMMITS, new KeepOnly(2), NEIGHBOUR_ADOPTS, PULL, SETTLE);
        addRandom(6, GAIN_ALL, USE_BUCKETS);
    }

    private void addNoOp() {
        ShardStep keepsEntry = new ChangeLeader(Pick.FIRST, new Pick(1), true);
        addAfterStart(TOGGLE_COMMITS, APPEND, keepsEntry, SETTLE, TOGGLE_COMMITS, APPEND, keepsEntry, SETTLE);
        addAfterStart(new Outage(Unavailable.NEIGHBOURS, 20));
        addAfterStart(new KeepOnly(2), SETTLE, TOGGLE_COMMITS, APPEND, keepsEntry, SETTLE);
        addAfterStart(STALL_COMMITS);
    }

    // ==== 4C and 4D ==================================================================================================

    private void addServing() {
        addWithEachKindOfRead(START, new Fill(1, 3, 0), beginMove(1, 1), ONE_CHUNK, eachOperation(1), USE_BUCKETS);
        // the small buckets arrive while a large one is still incomplete
        addAfterStart(new Fill(4, 15, 0), AWAIT_ALL, ONE_CHUNK, USE_BUCKETS, ONE_CHUNK, USE_BUCKETS);
    }

    private void addIndependentHandovers() {
        addAfterStart(AWAIT_ALL, new ShardStep.AwaitBuckets(GROUP_2), USE_BUCKETS);
        addAfterStart(
                AWAIT_ALL, CRASH_CONFIG_SERVER, ELECT_OTHER, new ShardStep.AwaitBuckets(new Pick(1)), USE_BUCKETS);
        // the chunks of a large bucket must not wait for the requests to the silent group
        addAfterStart(new Fill(1, 30, 0), AWAIT_ALL, new ShardStep.AwaitBuckets(GROUP_2));
        addRandom(6, USE_BUCKETS);
    }

    private void addDeleting() {
        ShardStep deleted = AWAIT_DELETED_COPIES;
        ShardStep atFollower = new ShardStep.Delete(GROUP_2, new Pick(1), false);
        inputs.add(simplestOf(stage, implementations, seed));
        addAfterStart(USE_BUCKETS, completeMove(0, 2), atFollower, deleted, REPEAT_DELETE, USE_BUCKETS);
        addAfterStart(APPEND, TOGGLE_LAG, completeMove(0, 2), atFollower);
        addAfterStart(APPEND, completeMove(0, 2), DELETE_WITHOUT_LEADER);
        addAfterStart(APPEND, completeMove(0, 2), TOGGLE_COMMITS, DELETE, Wait.FOR_TIMEOUT, DELETE, ELECT_OTHER);
        ShardStep comeBack = steps(APPEND, completeMove(0, 2), beginMove(0, 1));
        for (int chunks = 0; chunks <= 2; chunks++) { // the Delete arrives before, between or after the two chunks
            addAfterStart(comeBack, steps(Collections.nCopies(chunks, ONE_CHUNK)), DELETE, SETTLE, USE_BUCKETS);
        }
        // the bucket returns from group 3, which sends no chunk that could replace the copy for group 2
        ShardStep ofGroup2 = new ShardStep.AwaitDeletions(GROUP_2);
        addAfterStart(APPEND, completeMove(0, 2), move(0, 3), beginMove(0, 1), ofGroup2, SETTLE, USE_BUCKETS);
        ShardStep fromGroup3 = new ShardStep.Delete(new Pick(1), Pick.FIRST, false);
        addAfterStart(USE_BUCKETS, move(0, 2), completeMove(3, 3), TOGGLE_COMMITS, DELETE, fromGroup3);
        // a new leader that still sees the first copy gets its Delete again
        ShardStep missed = steps(TOGGLE_LAG, DELETE, completeMove(0, 1), beginMove(0, 2));
        addAfterStart(APPEND, completeMove(0, 2), missed, new ShardStep.ElectLaggingServer(false), SETTLE);
        RepeatedMessageCases.ofDeletes().forEach(this::add);
    }

    private void addAskingToDelete() {
        ShardStep ofGroup2 = new ShardStep.AwaitDeletions(GROUP_2);
        ShardStep ofGroup3 = new ShardStep.AwaitDeletions(new Pick(1));
        ShardStep idle = new ShardStep.LimitRequests(Answer.chunksOf(1), 3, IDLE_REQUESTS.value());
        addAfterStart(new Fill(1, 3, 0), completeMove(1, 1), ofGroup2, idle, RESTART_ALL, idle);
        addAfterStart(new Fill(1, 3, 0), beginMove(1, 1), ONE_CHUNK, Wait.FOR_TIMEOUT);
        addAfterStart(TOGGLE_LAG, beginMove(1, 1), SEND_CHUNKS_ONLY, TOGGLE_LAG, ELECT_OTHER, LOSE_REQUESTS, ofGroup2);
        addAfterStart(TOGGLE_LAG, completeMove(0, 2), ofGroup2, TOGGLE_LAG);
        addAfterStart(
                beginMove(1, 1),
                new ShardStep.LimitRequests(
                        new Answer(100, true), DELETE_REQUEST_TIME.amount(), DELETE_REQUESTS.value()),
                ofGroup2);
        ShardStep receive = steps(beginMove(1, 1), SEND_CHUNKS_ONLY);
        addAfterStart(receive, new ShardStep.CrashInNeighbours(Pick.FIRST), ELECT_OTHER, LOSE_REQUESTS, ofGroup2);
        // two pending deletions of one bucket
        ShardStep passOn = steps(beginMove(1, 3), new Pull(new Pick(1), Pick.FIRST, 1));
        addAfterStart(receive, passOn, receive, ofGroup3, Wait.FOR_RETRY, LOSE_REQUESTS, ofGroup2);
        HandoverCases.theConfigurationChangesDuringADeletion().forEach(this::add);
        addRandom(6, GAIN_ALL, ofGroup2, ofGroup3);
        add(HandoverCases.ONE_SERVER, START, receive, HandoverCases.LONG_SILENCE, ofGroup2);

        add(
                HandoverCases.ONE_SERVER.with(ShardDimensions.BUCKETS, HandoverCases.MANY_BUCKETS),
                NEIGHBOUR_JOINS,
                ADOPT,
                new ShardStep.Rejoin(1, 1),
                AWAIT_ALL,
                HandoverCases.SEND_MANY_BUCKETS,
                RESTART_ALL,
                SETTLE,
                ofGroup2);
        // many deletions wait for group 3, which falls silent, when the buckets of group 2 are due
        ShardStep onlyGroup3Replies = new ShardStep.ReplyToAll(Optional.of(GROUP_2), 6, new Answer(100, true));
        add(
                USUAL.with(ShardDimensions.BUCKETS, 18),
                ALL_JOIN,
                AWAIT_ALL,
                onlyGroup3Replies,
                Wait.FOR_CONFIG_POLL,
                LOSE_REQUESTS,
                new ShardStep.AwaitBuckets(GROUP_2));
        addAfterStart(AWAIT_ALL, SEND_CHUNKS_ONLY, new OvertakenReply("Delete"), SETTLE, ofGroup2);
        // the OK for the first handover of a bucket arrives during its third one
        ShardStep gain = gainWithoutDeletion(1);
        ShardStep loss = steps(LATE_REPLY, Wait.FOR_RETRY, ONE_CHUNK, completeMove(1, 2));
        addAfterStart(gain, loss, gain, LOSE_REQUESTS, DELIVER_LATE_REPLY, ofGroup2);
    }
}
