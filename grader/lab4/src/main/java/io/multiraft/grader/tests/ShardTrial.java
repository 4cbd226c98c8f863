// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.grader.check.RunAnalyzer;
import io.multiraft.grader.course.Warning;
import io.multiraft.grader.diagnosis.ShardAnalyzer;
import io.multiraft.grader.lab2.spec.ClientStage;
import io.multiraft.grader.lab2.spec.ClientStep;
import io.multiraft.grader.lab2.spec.RepeatedReplyTest;
import io.multiraft.grader.lab4.campaign.ShardProfile;
import io.multiraft.grader.lab4.campaign.ShardRun;
import io.multiraft.grader.lab4.campaign.ShardSchedules;
import io.multiraft.grader.lab4.campaign.SimulatedShardSystem;
import io.multiraft.grader.lab4.spec.ShardClientInputs;
import io.multiraft.grader.lab4.spec.ShardModelTest;
import io.multiraft.grader.lab4.spec.ShardStage;
import io.multiraft.grader.lab4.spec.ShardStageInputs;
import io.multiraft.grader.lab4.spec.ShardTestProfile;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.shard.ShardOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

/** One run of a graded test of lab 4. */
public final class ShardTrial extends Trial {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x4C55434B;

    /**
     * The random sequences in one run of the client's test. They are cheap, but more runs would reduce the
     * other tests' share of {@code --schedules}.
     */
    private static final int CLIENT_SEQUENCES = 3;

    private static final Map<ShardProfile, ShardSchedules> SCHEDULES = new ConcurrentHashMap<>();

    private final SimRandom random;

    private final RunMetrics metrics;

    ShardTrial(Context context) {
        super(context);
        this.metrics = context.metrics();
        random = SimRandom.of(seed(), RANDOM_STREAM);
    }

    /** Groups 1 to {@code groups} with three servers each, and ten buckets. No group has joined yet. */
    public ShardCluster cluster(int groups) {
        return cluster(LongStream.rangeClosed(1, groups).boxed().toList(), 10, ShardOptions.DEFAULT);
    }

    /** Groups of three servers each. No group has joined yet. */
    public ShardCluster cluster(List<Long> gids, int nBuckets, ShardOptions options) {
        return new ShardCluster(
                newSimulation(NetworkModel.RELIABLE),
                implementations(),
                new SimulatedShardSystem.Topology(gids, 3, nBuckets),
                options);
    }

    @Override
    Optional<RunAnalyzer> newAnalyzer(Simulation simulation) {
        return Optional.of(new ShardAnalyzer(simulation));
    }

    /** A random number generator for the test, seeded with the seed of the run. */
    public SimRandom random() {
        return random;
    }

    static ShardSchedules schedules(ShardProfile profile) {
        return SCHEDULES.computeIfAbsent(profile, ShardSchedules::new);
    }

    /** Runs a random fault schedule with the faults and workload of {@code profile}. */
    public void runRandomSchedule(ShardProfile profile) {
        followSchedule(schedules(profile)::scheduleFor, schedule -> new ShardRun(schedule, implementations()));
    }

    /**
     * Tests a group with a random sequence of requests, replies and other events, which come from scripted clients,
     * config servers and other groups. If the test fails, the report describes a shorter sequence that fails in the
     * same way.
     */
    public void runRandomEvents(ShardTestProfile profile) {
        execute(ShardModelTest.random(profile, implementations(), seed()));
        ShardModelTest.cases(profile, implementations(), seed()).forEach(this::execute);
        ShardModelTest.handoverCases(profile, implementations(), seed(), this::warn)
                .forEach(this::execute);
        ShardStageInputs.ofRun(profile, implementations(), seed()).forEach(this::execute);
    }

    /** Checks that a group receives a bucket although the config servers crash during the handover. */
    public void checkHandoverWithoutConfigServers() {
        execute(ShardModelTest.withoutConfigServer(implementations(), seed()));
    }

    /** Tests the task that leads to {@code stage} with one short sequence of events, which needs no later task. */
    public void checkTask(ShardStage stage) {
        execute(ShardStageInputs.simplestOf(stage, implementations(), seed()));
    }

    /** Tests the rules of the task that leads to {@code stage}, with events that need no later task. */
    public void checkRules(ShardStage stage) {
        executeAll(ShardStageInputs.of(stage, implementations(), seed()));
    }

    /** Checks that a chunk changes nothing if it arrives again. So many {@code runs} share the cases. */
    public void checkRepeatedChunks(int runs) {
        executeShare(ShardStageInputs.withRepeatedChunks(implementations(), seed()), runs);
    }

    /** Checks that a Delete removes nothing if it arrives again. So many {@code runs} share the cases. */
    public void checkRepeatedDeletes(int runs) {
        executeShare(ShardStageInputs.withRepeatedDeletes(implementations(), seed()), runs);
    }

    /** Like {@link #checkRules(ShardStage)}, for the client. */
    public void checkRules(ClientStage stage) {
        executeAll(clientInputs().of(stage));
    }

    /** Tests the client with scripted groups and these {@code steps}, which need only the tasks up to {@code stage}. */
    public void checkClient(ClientStage stage, ClientStep... steps) {
        execute(clientInputs().of(stage, List.of(steps)));
    }

    /** Checks that the client causes no more requests or queries when it has given up its only command. */
    public void checkThatClientBecomesIdle() {
        execute(clientInputs().withoutCommand());
    }

    /** Like {@link #runRandomEvents}, but tests the client with scripted groups and config servers. */
    public void runRandomClientSteps() {
        execute(ShardModelTest.randomForClient(implementations().shardClient(), seed()));
        clientInputs().ofRun().forEach(this::execute);
        for (int sequence = 1; sequence < CLIENT_SEQUENCES; sequence++) {
            execute(ShardModelTest.randomForClient(implementations().shardClient(), random.nextLong(Long.MAX_VALUE)));
        }
    }

    /**
     * A group loses a bucket after its leader has accepted a command for a key in this bucket. Checks that the group
     * rejects the command.
     */
    public void checkCommandAfterLossOfItsBucket() {
        execute(ShardStageInputs.withLateCommands(/* storesKey= */ true, implementations(), seed()));
    }

    /** The same for a group that cannot store keys yet. */
    public void checkLossOfBucketWithoutKeys() {
        execute(ShardStageInputs.withLateCommands(/* storesKey= */ false, implementations(), seed()));
    }

    /**
     * Checks that the client finds the majority of a scripted group, whichever minority has the old leader.
     * Warns if another reply of a minority or of a former owner can make the client get stuck, or if it does not
     * wait for a slow reply.
     */
    public void checkClientInEachPartition() {
        RepeatedReplyTest.Inputs oneGroup = clientInputs().withOneGroup();
        executeAll(oneGroup.partitions());
        warnIfAnyFails(Warning.ROUTING_HELD_BY_SERVERS, oneGroup.failingServers());
        warnIfAnyFails(
                Warning.ROUTING_HELD_BY_GROUP, clientInputs().withFormerOwner().failingServers());
        warnIfAnyFails(Warning.ROUTING_RETRIES_EARLY, oneGroup.slowServers());
    }

    private ShardClientInputs clientInputs() {
        return new ShardClientInputs(implementations().shardClient(), seed());
    }

    /**
     * Repeats a small handover with a fault at each of its moments. Each run has another fault, so the test needs 16
     * runs. From step 4D on, the handover includes the deletion of the frozen copy.
     */
    public void checkEachMomentOfAHandover() {
        HandoverFault fault = HandoverFault.ALL.get(Math.floorMod(seed(), HandoverFault.ALL.size()));
        boolean includesDeletion = step().compareTo("4D") >= 0;
        List<RandomSteps<?>> runs =
                new HandoverSearch(implementations(), seed(), fault, includesDeletion).runs(metrics::addFinished);
        executeAll(runs.subList(0, runs.size() - 1));
        execute(runs.getLast()); // a replay shows this one if all pass
    }
}
