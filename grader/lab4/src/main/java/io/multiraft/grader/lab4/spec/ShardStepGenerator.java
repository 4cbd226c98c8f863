// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.lab4.spec.ShardCases.GROUP_2;
import static io.multiraft.grader.lab4.spec.ShardCases.GROUP_3;

import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab4.campaign.ShardDimensions;
import io.multiraft.grader.lab4.campaign.ShardDimensions.Length;
import io.multiraft.grader.lab4.spec.ShardStep.AdvanceNeighbour;
import io.multiraft.grader.lab4.spec.ShardStep.Answer;
import io.multiraft.grader.lab4.spec.ShardStep.Change;
import io.multiraft.grader.lab4.spec.ShardStep.ChangeLeader;
import io.multiraft.grader.lab4.spec.ShardStep.Command;
import io.multiraft.grader.lab4.spec.ShardStep.Configure;
import io.multiraft.grader.lab4.spec.ShardStep.Delete;
import io.multiraft.grader.lab4.spec.ShardStep.DeliverLateReply;
import io.multiraft.grader.lab4.spec.ShardStep.ElectLaggingServer;
import io.multiraft.grader.lab4.spec.ShardStep.Outage;
import io.multiraft.grader.lab4.spec.ShardStep.Pull;
import io.multiraft.grader.lab4.spec.ShardStep.RepeatRequest;
import io.multiraft.grader.lab4.spec.ShardStep.Reply;
import io.multiraft.grader.lab4.spec.ShardStep.ReplyToAll;
import io.multiraft.grader.lab4.spec.ShardStep.Restart;
import io.multiraft.grader.lab4.spec.ShardStep.Retry;
import io.multiraft.grader.lab4.spec.ShardStep.ToggleLag;
import io.multiraft.grader.lab4.spec.ShardStep.Unavailable;
import io.multiraft.grader.lab4.spec.ShardStep.Wait;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.spec.Draw;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.QueuePosition;
import io.multiraft.kv.rpc.Operation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Draws the steps of a {@link ShardModelTest}: single random steps, and sequences that lead to rare situations. */
final class ShardStepGenerator {
    /** The kinds of {@link ShardStep}. */
    private enum Kind {
        CONFIGURE,
        COMMAND,
        RETRY,
        ADVANCE_NEIGHBOUR,
        REPLY,
        REPLY_TO_ALL,
        DELIVER_LATE_REPLY,
        PULL,
        DELETE,
        REPEAT_REQUEST,
        WAIT,
        CHANGE_LEADER,
        ELECT_LAGGING_SERVER,
        TOGGLE_COMMIT_DELAY,
        TOGGLE_LAG,
        RESTART
    }

    private static final int MAX_STEPS = 30;
    private static final int MANY_STEPS = 150;

    /** A backoff that doubles without a limit makes its next attempt more than 20 s after an outage of this length. */
    static final int OUTAGE_SECONDS = 70;

    /** More microseconds than an int can count. */
    private static final int PAUSE_SECONDS = 4_500;

    private static final int LATE_CONFIG_PERMILLE = 150;
    private static final int MOVE_PERMILLE = 150;
    private static final int ROUND_TRIP_PERMILLE = 30;
    private static final int LAGGING_LEADER_PERMILLE = 200;
    private static final int LOST_DELETION_PERMILLE = 150;

    private static final Answer ONE_ITEM = Answer.chunksOf(1);
    private static final Answer THREE_ITEMS_OR_REFUSAL = new Answer(3, true);
    private static final List<Answer> ANSWERS = List.of(ONE_ITEM, Answer.chunksOf(2), THREE_ITEMS_OR_REFUSAL);
    private static final List<Operation> OPERATIONS =
            List.of(Operation.APPEND, Operation.APPEND, Operation.PUT, Operation.GET, Operation.DELETE);
    private static final List<Wait> WAITS = List.of(
            new Wait(3),
            new Wait(20),
            new Wait(60),
            Wait.FOR_CONFIG_POLL,
            Wait.FOR_CONFIG_POLL,
            new Wait(250),
            Wait.FOR_RETRY,
            Wait.FOR_TIMEOUT);

    private final ShardTestProfile profile;
    private final Situation situation;
    private final SimRandom random;
    private final List<ShardStep> steps = new ArrayList<>();

    ShardStepGenerator(ShardTestProfile profile, Situation situation, long seed) {
        this.situation = situation;
        this.profile = profile;
        this.random = Draw.streamOf(seed);
    }

    List<ShardStep> drawSteps() {
        if (!random.chancePermille(LATE_CONFIG_PERMILLE)) {
            draw(Kind.CONFIGURE, Kind.CONFIGURE, Kind.WAIT, Kind.COMMAND, Kind.COMMAND);
        }
        List<Kind> kinds = singleKinds();
        Length length = situation.get(ShardDimensions.LENGTH);
        int end = steps.size() + 3 + random.nextInt(MAX_STEPS) + (length == Length.MANY_STEPS ? MANY_STEPS : 0);
        while (steps.size() < end) {
            if (profile.hasMigration()
                    && random.chancePermille(profile.hasDeletion() ? 2 * ROUND_TRIP_PERMILLE : ROUND_TRIP_PERMILLE)) {
                if (profile.hasDeletion() && random.nextBoolean()) {
                    addTwoRoundTrips();
                } else {
                    addRoundTrip();
                }
            } else if (profile.hasMigration() && random.chancePermille(MOVE_PERMILLE)) {
                addMove();
            } else {
                draw(kinds.get(random.nextInt(kinds.size())));
            }
        }
        if (profile.hasDeletion() && random.chancePermille(LAGGING_LEADER_PERMILLE)) {
            addMovesWhileNextLeaderLags();
        } else if (profile.hasDeletion() && random.chancePermille(LOST_DELETION_PERMILLE)) {
            addLostDeletion();
        } else if (profile == ShardTestProfile.MIGRATION && random.chancePermille(LAGGING_LEADER_PERMILLE)) {
            addSecondGainWhileNextLeaderLags();
        }
        if (length == Length.LONG_OUTAGE) {
            addUnfinishedWork();
            addOutages();
        }
        if (situation.get(ShardDimensions.SILENCE)) {
            if (random.nextBoolean()) {
                addUnfinishedWork();
            }
            draw(random.nextBoolean() ? Kind.RESTART : Kind.CHANGE_LEADER);
        }
        return steps;
    }

    /** Usually leaves the group with a pending deletion and a frozen copy, and often with a bucket to pull. */
    private void addUnfinishedWork() {
        if (!profile.hasMigration()) {
            return;
        }
        Pick bucket = drawPick();
        addJoins();
        add(moveTo(2, bucket));
        addTransfers();
        addGainAndLoss(bucket);
        if (random.nextBoolean()) {
            add(moveTo(1, bucket.plus(1)), moveTo(1, bucket.plus(2)), Wait.FOR_CONFIG_POLL, advance(GROUP_2));
        }
    }

    private void addOutages() {
        if (random.nextBoolean()) {
            add(new Outage(Unavailable.GROUP, PAUSE_SECONDS), Wait.FOR_RETRY);
        }
        List<Unavailable> others = List.of(Unavailable.NEIGHBOURS, Unavailable.CHUNKS, Unavailable.CONFIG_SERVER);
        add(new Outage(drawPick().from(others), OUTAGE_SECONDS + random.nextInt(10)));
    }

    /** The kinds of single steps in this profile. A kind that is listed several times is drawn more often. */
    private List<Kind> singleKinds() {
        List<Kind> kinds = new ArrayList<>();
        if (!profile.hasMigration()) {
            Collections.addAll(kinds, Kind.CONFIGURE, Kind.COMMAND, Kind.COMMAND);
        }
        Collections.addAll(kinds, Kind.COMMAND, Kind.COMMAND, Kind.RETRY, Kind.RETRY, Kind.WAIT);
        Collections.addAll(kinds, Kind.CHANGE_LEADER, Kind.TOGGLE_COMMIT_DELAY, Kind.TOGGLE_LAG, Kind.RESTART);
        if (profile.hasMigration()) {
            kinds.addAll(Collections.nCopies(3, Kind.CONFIGURE));
            kinds.addAll(Collections.nCopies(3, Kind.ADVANCE_NEIGHBOUR));
            kinds.addAll(Collections.nCopies(2, Kind.REPLY));
            kinds.addAll(Collections.nCopies(3, Kind.REPLY_TO_ALL));
            kinds.add(Kind.DELIVER_LATE_REPLY);
            kinds.addAll(Collections.nCopies(4, Kind.PULL));
            Collections.addAll(kinds, Kind.REPEAT_REQUEST, Kind.WAIT);
        }
        if (profile.hasDeletion()) {
            kinds.addAll(Collections.nCopies(3, Kind.DELETE));
            Collections.addAll(kinds, Kind.REPEAT_REQUEST, Kind.ELECT_LAGGING_SERVER);
        }
        return kinds;
    }

    /** Adds steps that usually move a bucket, or a part of it. Independent random steps would rarely do this. */
    private void addMove() {
        Pick laggingServer = drawPick();
        boolean lags = random.nextBoolean();
        if (lags) {
            draw(Kind.COMMAND, Kind.COMMAND);
            add(new ToggleLag(laggingServer, true));
        }
        add(moveBucket(drawPick(), drawPick()), Wait.FOR_CONFIG_POLL);
        draw(Kind.ADVANCE_NEIGHBOUR, Kind.ADVANCE_NEIGHBOUR);
        for (int i = random.nextInt(4); i > 0; i--) {
            draw(Kind.PULL, Kind.REPLY_TO_ALL);
        }
        if (profile.hasDeletion()) {
            draw(Kind.DELETE, Kind.DELETE);
        }
        if (lags && random.nextBoolean()) {
            add(new ToggleLag(laggingServer, true)); // receives a snapshot
            add(elect(laggingServer));
        }
    }

    /** A bucket moves to group 2, and comes back in several chunks. Meanwhile, clients use it. */
    private void addRoundTrip() {
        Pick bucket = drawPick();
        boolean hasLateChunk = random.nextBoolean();
        if (profile.hasDeletion() || hasLateChunk) {
            addJoins();
        }
        for (int gid : new int[] {2, 1}) {
            drawCommands(2, bucket);
            add(moveTo(gid, bucket), Wait.FOR_CONFIG_POLL);
            add(advanceAndWrite(GROUP_2));
            if (gid == 2) {
                add(pull(GROUP_2), pull(GROUP_2));
            }
        }
        if (hasLateChunk) {
            addLateFirstChunk();
        }
        Answer answer = random.nextBoolean() ? ONE_ITEM : THREE_ITEMS_OR_REFUSAL;
        for (int i = random.nextInt(3); i >= 0; i--) {
            add(new ReplyToAll(Optional.empty(), 1, answer));
        }
        drawCommands(2, bucket);
        if (profile.hasDeletion()) {
            for (int request = 0; request < 6; request++) { // an earlier deletion may still be pending
                add(new Delete(GROUP_2, new Pick(request), false));
            }
        }
    }

    /** The first chunk from group 2 is so late that it is requested again. It arrives after the second chunk. */
    private void addLateFirstChunk() {
        Reply replyWithOneRecord = new Reply(GROUP_2, QueuePosition.LATEST, ONE_ITEM, false);
        add(new Reply(GROUP_2, QueuePosition.LATEST, ONE_ITEM, true)); // this reply is late
        add(Wait.FOR_RETRY);
        add(replyWithOneRecord, replyWithOneRecord);
        add(new DeliverLateReply(Pick.FIRST));
        add(new Reply(GROUP_2, QueuePosition.LATEST, THREE_ITEMS_OR_REFUSAL, false)); // usually the last chunk
    }

    /**
     * A bucket moves to group 3 and back, and then to group 2 and back. Both groups refuse all Delete requests, so that
     * two deletions of the same bucket are pending. A server of group 1 lags during each move, and then receives a
     * snapshot.
     */
    private void addTwoRoundTrips() {
        Pick bucket = drawPick();
        Pick laggingServer = drawPick();
        addJoins();
        for (int gid : new int[] {3, 1, 2, 1}) {
            drawCommands(1, bucket);
            add(new ToggleLag(laggingServer, true));
            add(moveTo(gid, bucket));
            addTransfers();
            add(new ToggleLag(laggingServer, true));
        }
        add(elect(laggingServer), Wait.FOR_CONFIG_POLL);
        add(new ReplyToAll(Optional.of(GROUP_2), 1, THREE_ITEMS_OR_REFUSAL)); // group 3 refuses again
        add(new ReplyToAll(Optional.of(GROUP_3), 1, ONE_ITEM)); // group 2 deletes its copy
    }

    /**
     * Group 1 loses a bucket, regains it, and loses it again. A server lags from the first loss on, and becomes the
     * leader before the new owner has pulled the second frozen copy.
     */
    private void addMovesWhileNextLeaderLags() {
        Pick bucket = drawPick();
        addJoins();
        addGainAndLoss(bucket);
        draw(Kind.TOGGLE_LAG);
        addTransfers();
        addGainAndLoss(bucket);
        draw(Kind.ELECT_LAGGING_SERVER);
    }

    /**
     * Group 1 receives a bucket from group 2, hands it over to group 3, and gains it again. A server lags from the
     * first transfer on. When it becomes the leader, it pulls the outdated copy from group 2 once more.
     */
    private void addSecondGainWhileNextLeaderLags() {
        Pick bucket = drawPick();
        addJoins();
        add(moveTo(2, bucket));
        addTransfers();
        add(moveTo(1, bucket), Wait.FOR_CONFIG_POLL);
        draw(Kind.TOGGLE_LAG);
        addTransfers();
        drawCommands(2, bucket);
        add(moveTo(3, bucket));
        addTransfers();
        add(moveTo(1, bucket), Wait.FOR_CONFIG_POLL);
        add(new ElectLaggingServer(true));
    }

    /**
     * Group 2 receives a bucket and requests its deletion. The command of group 1 times out without being committed,
     * and the next leader does not have it.
     */
    private void addLostDeletion() {
        Pick bucket = drawPick();
        addJoins();
        add(moveTo(1, bucket));
        addTransfers();
        drawCommands(1, bucket);
        add(moveTo(2, bucket), Wait.FOR_CONFIG_POLL);
        add(advance(GROUP_2));
        add(pull(GROUP_2), pull(GROUP_2));
        draw(Kind.TOGGLE_COMMIT_DELAY);
        for (int server = 0; server < 3; server++) {
            add(new Delete(GROUP_2, new Pick(server), false));
        }
        add(Wait.FOR_TIMEOUT);
        add(elect(drawPick()));
    }

    /** Group 1 receives a bucket, executes a command on it, and freezes it for one of the neighbours. */
    private void addGainAndLoss(Pick bucket) {
        add(moveTo(1, bucket));
        addTransfers();
        drawCommands(1, bucket);
        add(moveTo(2 + random.nextInt(2), bucket), Wait.FOR_CONFIG_POLL);
    }

    /** The missing groups join. */
    private void addJoins() {
        drawCommands(1, Pick.FIRST);
        add(Configure.NEXT_JOIN, Configure.NEXT_JOIN);
        addTransfers();
    }

    /** All groups adopt the next versions, and usually receive their buckets. */
    private void addTransfers() {
        add(Wait.FOR_CONFIG_POLL);
        for (Pick neighbour : List.of(GROUP_2, GROUP_3)) {
            add(advanceAndWrite(neighbour));
            for (int server = 0; server < 3; server++) {
                add(pull(neighbour));
                if (profile.hasDeletion()) {
                    add(new Delete(neighbour, new Pick(server), false));
                }
            }
            add(advance(neighbour));
        }
        add(new ReplyToAll(Optional.empty(), 5, THREE_ITEMS_OR_REFUSAL));
    }

    /** Moves a bucket to the group {@code gid} if all groups have joined, and otherwise to one that has. */
    private static Configure moveTo(int gid, Pick bucket) {
        return moveBucket(new Pick(gid - 1), bucket);
    }

    private static Configure moveBucket(Pick group, Pick bucket) {
        return new Configure(Change.MOVE, group, bucket, bucket.below(3));
    }

    private static AdvanceNeighbour advance(Pick neighbour) {
        return new AdvanceNeighbour(neighbour, 3, 0, Pick.FIRST, Pick.FIRST, Pick.FIRST);
    }

    private AdvanceNeighbour advanceAndWrite(Pick neighbour) {
        return advanceAndWrite(neighbour, 3, new Pick(2), Draw.number(random));
    }

    private static Pull pull(Pick neighbour) {
        return new Pull(neighbour, Pick.FIRST, 6);
    }

    private static ChangeLeader elect(Pick server) {
        return new ChangeLeader(server, Pick.FIRST, true);
    }

    // ==== From numbers to records ====================================================================================

    private void add(ShardStep... next) {
        Collections.addAll(steps, next);
    }

    private Pick drawPick() {
        return new Pick(Draw.number(random));
    }

    private void drawCommands(int count, Pick bucket) {
        for (int i = 0; i < count; i++) {
            add(command(drawPick(), bucket, Draw.number(random)));
        }
    }

    private void draw(Kind... kinds) {
        for (Kind kind : kinds) {
            add(toStep(kind, Draw.next(random)));
        }
    }

    private static ShardStep toStep(Kind kind, Draw draw) {
        int choice = draw.choice();
        int amount = draw.amount();
        Pick bySelector = new Pick(draw.selector());
        Pick byChoice = new Pick(choice);
        Pick byAmount = new Pick(amount);
        return switch (kind) {
            case CONFIGURE -> {
                Change leave = amount % 3 == 0 ? Change.ALL_LEAVE : Change.LEAVE;
                Change change = byChoice.from(List.of(Change.JOIN, leave, Change.MOVE, Change.MOVE));
                yield new Configure(change, bySelector, byAmount, amount % 3);
            }
            case COMMAND -> command(bySelector, byAmount, choice);
            case RETRY -> new Retry(bySelector, choice % 2 == 0, byAmount.onlyIf(choice % 5 == 0), amount % 3);
            case ADVANCE_NEIGHBOUR -> advanceAndWrite(bySelector, 1 + amount % 3, byAmount, choice);
            case REPLY ->
                new Reply(
                        bySelector,
                        byChoice.from(List.of(QueuePosition.values())),
                        byAmount.from(ANSWERS),
                        amount % 4 == 0);
            case REPLY_TO_ALL ->
                new ReplyToAll(bySelector.onlyIf(draw.selector() % 4 < 2), 1 + choice % 5, byAmount.from(ANSWERS));
            case DELIVER_LATE_REPLY -> new DeliverLateReply(byChoice);
            case PULL -> new Pull(bySelector, byChoice, 1 + amount % 6);
            case DELETE -> new Delete(bySelector, byChoice, amount % 2 == 0);
            case REPEAT_REQUEST -> new RepeatRequest(byAmount, byChoice);
            case WAIT -> byAmount.from(WAITS);
            case CHANGE_LEADER -> new ChangeLeader(bySelector, byAmount, choice % 3 != 0);
            case ELECT_LAGGING_SERVER -> new ElectLaggingServer(amount % 2 == 0);
            case TOGGLE_COMMIT_DELAY -> SimpleShardStep.TOGGLE_COMMITS;
            case TOGGLE_LAG -> new ToggleLag(bySelector, choice % 2 == 0);
            case RESTART -> new Restart(byChoice.onlyIf(draw.selector() % 3 != 0), amount % 3);
        };
    }

    private static Command command(Pick client, Pick bucket, int choice) {
        Operation operation = new Pick(choice).from(OPERATIONS);
        boolean hasValue = operation == Operation.APPEND || (operation == Operation.PUT && choice % 3 != 0);
        Optional<Pick> server = new Pick(choice).onlyIf(choice / 100 >= 8);
        return new Command(client, operation, bucket, new Pick(choice / 10), hasValue, server, bucket.below(3));
    }

    private static AdvanceNeighbour advanceAndWrite(Pick neighbour, int maxVersions, Pick bucket, int choice) {
        return new AdvanceNeighbour(
                neighbour, maxVersions, choice % 4, bucket, new Pick(choice / 4), new Pick(choice / 10));
    }
}
