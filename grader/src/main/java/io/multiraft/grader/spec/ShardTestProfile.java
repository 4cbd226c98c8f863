// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.sim.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What can happen in the model-based tests of a shard group, for each step of lab 4. A {@link ShardStep} that is listed
 * several times is drawn more often.
 */
public enum ShardTestProfile {
    /** Step 4A: a single configuration, commands of clients, restarts and new leaders. */
    ROUTING(
            ShardStep.CONFIGURE,
            ShardStep.COMMAND,
            ShardStep.COMMAND,
            ShardStep.COMMAND,
            ShardStep.COMMAND,
            ShardStep.RETRY,
            ShardStep.RETRY,
            ShardStep.WAIT,
            ShardStep.CHANGE_LEADER,
            ShardStep.TOGGLE_COMMIT_DELAY,
            ShardStep.TOGGLE_LAG,
            ShardStep.RESTART),

    /** Step 4B: buckets move. */
    MIGRATION(Stream.of(commandsAndFaults(), migration()).flatMap(List::stream).toArray(ShardStep[]::new)),

    /** Step 4C: buckets must be served while others move. */
    AVAILABILITY(
            Stream.of(commandsAndFaults(), migration()).flatMap(List::stream).toArray(ShardStep[]::new)),

    /** Step 4D: previous owners delete their copies. */
    GARBAGE(Stream.of(
                    commandsAndFaults(),
                    migration(),
                    List.of(
                            ShardStep.DELETE,
                            ShardStep.DELETE,
                            ShardStep.DELETE,
                            ShardStep.REPEAT_REQUEST,
                            ShardStep.ELECT_LAGGING_SERVER))
            .flatMap(List::stream)
            .toArray(ShardStep[]::new));

    private static final int MAX_STEPS = 30;
    private static final int CHOICES = 1_000;
    private static final int LATE_CONFIG_PERMILLE = 150;
    private static final int MOVE_PERMILLE = 150;
    private static final int ROUND_TRIP_PERMILLE = 30;
    private static final int LAGGING_LEADER_PERMILLE = 200;
    private static final int LOST_DELETION_PERMILLE = 150;

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list
    private final List<ShardStep> kinds;

    ShardTestProfile(ShardStep... kinds) {
        this.kinds = List.of(kinds);
    }

    private static List<ShardStep> commandsAndFaults() {
        return List.of(
                ShardStep.COMMAND,
                ShardStep.COMMAND,
                ShardStep.RETRY,
                ShardStep.RETRY,
                ShardStep.WAIT,
                ShardStep.CHANGE_LEADER,
                ShardStep.TOGGLE_COMMIT_DELAY,
                ShardStep.TOGGLE_LAG,
                ShardStep.RESTART);
    }

    private static List<ShardStep> migration() {
        return List.of(
                ShardStep.CONFIGURE,
                ShardStep.CONFIGURE,
                ShardStep.CONFIGURE,
                ShardStep.ADVANCE_NEIGHBOUR,
                ShardStep.ADVANCE_NEIGHBOUR,
                ShardStep.ADVANCE_NEIGHBOUR,
                ShardStep.REPLY,
                ShardStep.REPLY,
                ShardStep.REPLY_TO_ALL,
                ShardStep.REPLY_TO_ALL,
                ShardStep.REPLY_TO_ALL,
                ShardStep.DELIVER_LATE_REPLY,
                ShardStep.PULL,
                ShardStep.PULL,
                ShardStep.PULL,
                ShardStep.PULL,
                ShardStep.REPEAT_REQUEST,
                ShardStep.WAIT);
    }

    /** Whether buckets move. */
    boolean hasMigration() {
        return this != ROUTING;
    }

    /** Whether a group must serve its buckets while it is waiting for others. */
    boolean hasAvailability() {
        return this == AVAILABILITY || this == GARBAGE;
    }

    /** Whether previous owners delete their copies. */
    boolean hasDeletion() {
        return this == GARBAGE;
    }

    List<ScriptedStep<ShardStep>> drawSteps(SimRandom random) {
        List<ScriptedStep<ShardStep>> steps = new ArrayList<>();
        if (!random.chancePermille(LATE_CONFIG_PERMILLE)) {
            draw(
                    steps,
                    random,
                    ShardStep.CONFIGURE,
                    ShardStep.CONFIGURE,
                    ShardStep.WAIT,
                    ShardStep.COMMAND,
                    ShardStep.COMMAND);
        }
        int end = steps.size() + 3 + random.nextInt(MAX_STEPS);
        while (steps.size() < end) {
            if (hasMigration()
                    && random.chancePermille(hasDeletion() ? 2 * ROUND_TRIP_PERMILLE : ROUND_TRIP_PERMILLE)) {
                if (hasDeletion() && random.nextBoolean()) {
                    addTwoRoundTrips(steps, random);
                } else {
                    addRoundTrip(steps, random);
                }
            } else if (hasMigration() && random.chancePermille(MOVE_PERMILLE)) {
                addMove(steps, random);
            } else {
                draw(steps, random, kinds.get(random.nextInt(kinds.size())));
            }
        }
        if (hasDeletion() && random.chancePermille(LAGGING_LEADER_PERMILLE)) {
            addMovesWhileNextLeaderLags(steps, random);
        } else if (hasDeletion() && random.chancePermille(LOST_DELETION_PERMILLE)) {
            addLostDeletion(steps, random);
        } else if (this == MIGRATION && random.chancePermille(LAGGING_LEADER_PERMILLE)) {
            addSecondGainWhileNextLeaderLags(steps, random);
        }
        return steps;
    }

    /** Adds steps that usually move a bucket, or a part of it. Independent random steps would rarely do this. */
    private void addMove(List<ScriptedStep<ShardStep>> steps, SimRandom random) {
        int laggingServer = random.nextInt(CHOICES);
        boolean lags = random.nextBoolean();
        if (lags) {
            draw(steps, random, ShardStep.COMMAND, ShardStep.COMMAND);
            steps.add(toggleLag(laggingServer));
        }
        steps.add(moveBucket(random.nextInt(CHOICES), random.nextInt(CHOICES)));
        steps.add(waitForConfigPoll());
        draw(steps, random, ShardStep.ADVANCE_NEIGHBOUR, ShardStep.ADVANCE_NEIGHBOUR);
        for (int i = random.nextInt(4); i > 0; i--) {
            draw(steps, random, ShardStep.PULL, ShardStep.REPLY_TO_ALL);
        }
        if (hasDeletion()) {
            draw(steps, random, ShardStep.DELETE, ShardStep.DELETE);
        }
        if (lags && random.nextBoolean()) {
            steps.add(toggleLag(laggingServer)); // receives a snapshot
            steps.add(new ScriptedStep<>(ShardStep.CHANGE_LEADER, laggingServer, 1, 0));
        }
    }

    /** A bucket moves to group 2, and comes back in several chunks. Meanwhile, clients use it. */
    private void addRoundTrip(List<ScriptedStep<ShardStep>> steps, SimRandom random) {
        int bucket = random.nextInt(CHOICES);
        boolean hasLateChunk = random.nextBoolean();
        if (hasDeletion() || hasLateChunk) {
            addJoins(steps, random);
        }
        for (int groupIndex = 1; groupIndex >= 0; groupIndex--) {
            draw(steps, random, bucket, ShardStep.COMMAND, ShardStep.COMMAND);
            steps.add(moveBucket(groupIndex, bucket));
            steps.add(waitForConfigPoll());
            steps.add(new ScriptedStep<>(ShardStep.ADVANCE_NEIGHBOUR, 0, random.nextInt(CHOICES), 2));
            if (groupIndex == 1) {
                steps.add(new ScriptedStep<>(ShardStep.PULL, 0, 0, 5));
                steps.add(new ScriptedStep<>(ShardStep.PULL, 0, 0, 5));
            }
        }
        if (hasLateChunk) {
            addLateFirstChunk(steps);
        }
        int maxRecords = random.nextBoolean() ? 1 : 3;
        for (int i = random.nextInt(3); i >= 0; i--) {
            steps.add(new ScriptedStep<>(ShardStep.REPLY_TO_ALL, 3, 0, maxRecords - 1)); // one reply
        }
        draw(steps, random, bucket, ShardStep.COMMAND, ShardStep.COMMAND);
        if (hasDeletion()) {
            for (int request = 0; request < 6; request++) { // an earlier deletion may still be pending
                steps.add(new ScriptedStep<>(ShardStep.DELETE, 0, request, 1));
            }
        }
    }

    /** The first chunk from group 2 is so late that it is requested again. It arrives after the second chunk. */
    private static void addLateFirstChunk(List<ScriptedStep<ShardStep>> steps) {
        ScriptedStep<ShardStep> replyWithOneRecord = new ScriptedStep<>(ShardStep.REPLY, 0, 1, 3);
        steps.add(new ScriptedStep<>(ShardStep.REPLY, 0, 1, 0)); // this reply is late
        steps.add(new ScriptedStep<>(ShardStep.WAIT, 0, 0, ShardModelTest.RETRY_WAIT_INDEX));
        steps.addAll(List.of(replyWithOneRecord, replyWithOneRecord));
        steps.add(new ScriptedStep<>(ShardStep.DELIVER_LATE_REPLY, 0, 0, 0));
        steps.add(new ScriptedStep<>(ShardStep.REPLY, 0, 1, 2)); // usually the last chunk
    }

    /**
     * A bucket moves to group 3 and back, and then to group 2 and back. Both groups refuse all Delete requests, so that
     * two deletions of the same bucket are pending. A server of group 1 lags during each move, and then receives a
     * snapshot.
     */
    private void addTwoRoundTrips(List<ScriptedStep<ShardStep>> steps, SimRandom random) {
        int bucket = random.nextInt(CHOICES);
        int laggingServer = random.nextInt(CHOICES);
        addJoins(steps, random);
        for (int groupIndex : new int[] {2, 0, 1, 0}) {
            draw(steps, random, bucket, ShardStep.COMMAND);
            steps.add(toggleLag(laggingServer));
            steps.add(moveBucket(groupIndex, bucket));
            addTransfers(steps, random);
            steps.add(toggleLag(laggingServer));
        }
        steps.add(new ScriptedStep<>(ShardStep.CHANGE_LEADER, laggingServer, 1, 0));
        steps.add(waitForConfigPoll());
        steps.add(new ScriptedStep<>(ShardStep.REPLY_TO_ALL, 0, 0, 2)); // group 3 refuses again
        steps.add(new ScriptedStep<>(ShardStep.REPLY_TO_ALL, 1, 0, 0)); // group 2 deletes its copy
    }

    /**
     * Group 1 loses a bucket, regains it, and loses it again. A server lags from the first loss on, and becomes the
     * leader before the new owner has pulled the second frozen copy.
     */
    private void addMovesWhileNextLeaderLags(List<ScriptedStep<ShardStep>> steps, SimRandom random) {
        int bucket = random.nextInt(CHOICES);
        addJoins(steps, random);
        addGainAndLoss(steps, random, bucket);
        draw(steps, random, ShardStep.TOGGLE_LAG);
        addTransfers(steps, random);
        addGainAndLoss(steps, random, bucket);
        draw(steps, random, ShardStep.ELECT_LAGGING_SERVER);
    }

    /**
     * Group 1 receives a bucket from group 2, hands it over to group 3, and gains it again. A server lags from the
     * first transfer on. When it becomes the leader, it pulls the outdated copy from group 2 once more.
     */
    private void addSecondGainWhileNextLeaderLags(List<ScriptedStep<ShardStep>> steps, SimRandom random) {
        int bucket = random.nextInt(CHOICES);
        addJoins(steps, random);
        steps.add(moveBucket(1, bucket));
        addTransfers(steps, random);
        steps.add(moveBucket(0, bucket));
        steps.add(waitForConfigPoll());
        draw(steps, random, ShardStep.TOGGLE_LAG);
        addTransfers(steps, random);
        draw(steps, random, bucket, ShardStep.COMMAND, ShardStep.COMMAND);
        steps.add(moveBucket(2, bucket));
        addTransfers(steps, random);
        steps.add(moveBucket(0, bucket));
        steps.add(waitForConfigPoll());
        steps.add(new ScriptedStep<>(ShardStep.ELECT_LAGGING_SERVER, 0, 0, 0));
    }

    /**
     * Group 2 receives a bucket and requests its deletion. The command of group 1 times out without being committed,
     * and the next leader does not have it.
     */
    private void addLostDeletion(List<ScriptedStep<ShardStep>> steps, SimRandom random) {
        int bucket = random.nextInt(CHOICES);
        addJoins(steps, random);
        steps.add(moveBucket(0, bucket));
        addTransfers(steps, random);
        draw(steps, random, bucket, ShardStep.COMMAND);
        steps.add(moveBucket(1, bucket));
        steps.add(waitForConfigPoll());
        steps.add(new ScriptedStep<>(ShardStep.ADVANCE_NEIGHBOUR, 0, 0, 2));
        steps.add(new ScriptedStep<>(ShardStep.PULL, 0, 0, 5));
        steps.add(new ScriptedStep<>(ShardStep.PULL, 0, 0, 5));
        draw(steps, random, ShardStep.TOGGLE_COMMIT_DELAY);
        for (int server = 0; server < 3; server++) {
            steps.add(new ScriptedStep<>(ShardStep.DELETE, 0, server, 1));
        }
        steps.add(new ScriptedStep<>(ShardStep.WAIT, 0, 0, ShardModelTest.TIMEOUT_WAIT_INDEX));
        steps.add(new ScriptedStep<>(ShardStep.CHANGE_LEADER, random.nextInt(CHOICES), 1, 0));
    }

    /** Group 1 receives a bucket, executes a command on it, and freezes it for one of the neighbours. */
    private void addGainAndLoss(List<ScriptedStep<ShardStep>> steps, SimRandom random, int bucket) {
        steps.add(moveBucket(0, bucket));
        addTransfers(steps, random);
        draw(steps, random, bucket, ShardStep.COMMAND);
        steps.add(moveBucket(1 + random.nextInt(2), bucket));
        steps.add(waitForConfigPoll());
    }

    /** The missing groups join. */
    private void addJoins(List<ScriptedStep<ShardStep>> steps, SimRandom random) {
        draw(steps, random, 0, ShardStep.COMMAND);
        steps.add(new ScriptedStep<>(ShardStep.CONFIGURE, 0, 0, 0));
        steps.add(new ScriptedStep<>(ShardStep.CONFIGURE, 0, 0, 0));
        addTransfers(steps, random);
    }

    /** All groups adopt the next versions, and usually receive their buckets. */
    private void addTransfers(List<ScriptedStep<ShardStep>> steps, SimRandom random) {
        steps.add(waitForConfigPoll());
        for (int neighbour = 0; neighbour < 2; neighbour++) {
            steps.add(new ScriptedStep<>(ShardStep.ADVANCE_NEIGHBOUR, neighbour, random.nextInt(CHOICES), 2));
            for (int server = 0; server < 3; server++) {
                steps.add(new ScriptedStep<>(ShardStep.PULL, neighbour, 0, 5));
                if (hasDeletion()) {
                    steps.add(new ScriptedStep<>(ShardStep.DELETE, neighbour, server, 1));
                }
            }
            steps.add(new ScriptedStep<>(ShardStep.ADVANCE_NEIGHBOUR, neighbour, 0, 2));
        }
        steps.add(new ScriptedStep<>(ShardStep.REPLY_TO_ALL, 3, 4, 2)); // several replies with three records each
    }

    /** A new configuration moves a bucket to a joined group. If all have joined, {@code groupIndex} 0 is group 1. */
    private static ScriptedStep<ShardStep> moveBucket(int groupIndex, int bucket) {
        return new ScriptedStep<>(ShardStep.CONFIGURE, groupIndex, 2, bucket);
    }

    private static ScriptedStep<ShardStep> waitForConfigPoll() {
        return new ScriptedStep<>(ShardStep.WAIT, 0, 0, ShardModelTest.POLL_WAIT_INDEX);
    }

    /** The server begins to lag. If it lags already, it catches up with a snapshot. */
    private static ScriptedStep<ShardStep> toggleLag(int server) {
        return new ScriptedStep<>(ShardStep.TOGGLE_LAG, server, 0, 0);
    }

    /** Adds steps that concern the same bucket. */
    private static void draw(
            List<ScriptedStep<ShardStep>> steps, SimRandom random, int bucket, ShardStep... drawnKinds) {
        for (ShardStep kind : drawnKinds) {
            steps.add(new ScriptedStep<>(kind, random.nextInt(CHOICES), random.nextInt(CHOICES), bucket));
        }
    }

    private static void draw(List<ScriptedStep<ShardStep>> steps, SimRandom random, ShardStep... drawnKinds) {
        for (ShardStep kind : drawnKinds) {
            steps.add(new ScriptedStep<>(
                    kind, random.nextInt(CHOICES), random.nextInt(CHOICES), random.nextInt(CHOICES)));
        }
    }
}
