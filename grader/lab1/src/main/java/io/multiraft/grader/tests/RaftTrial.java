// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.grader.check.RunAnalyzer;
import io.multiraft.grader.check.raft.RaftAnalyzer;
import io.multiraft.grader.course.Warning;
import io.multiraft.grader.lab1.campaign.OptionalStepsRun;
import io.multiraft.grader.lab1.campaign.OptionalStepsSchedules;
import io.multiraft.grader.lab1.campaign.RaftProfile;
import io.multiraft.grader.lab1.campaign.RaftRun;
import io.multiraft.grader.lab1.campaign.RaftSchedules;
import io.multiraft.grader.lab1.spec.OptionalStepsCases;
import io.multiraft.grader.lab1.spec.RaftModelTest;
import io.multiraft.grader.lab1.spec.RaftStage;
import io.multiraft.grader.lab1.spec.RaftTestProfile;
import io.multiraft.grader.lab1.spec.RandomScripts;
import io.multiraft.grader.lab1.spec.Script;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftOptions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** One run of a graded test of lab 1. */
public final class RaftTrial extends Trial {
    private static final Map<RaftProfile, RaftSchedules> SCHEDULES = new ConcurrentHashMap<>();

    private final RaftFactory raft;
    private final RunMetrics metrics;

    RaftTrial(Context context) {
        super(context);
        this.metrics = context.metrics();
        this.raft = context.implementations().raft();
    }

    /** A group of {@code size} servers in a reliable network, without log compaction. */
    public RaftCluster cluster(int size) {
        return cluster(size, 0);
    }

    /**
     * A group of {@code size} servers in a reliable network; each compacts its log every {@code entriesPerCompaction}
     * entries.
     */
    public RaftCluster cluster(int size, long entriesPerCompaction) {
        return cluster(NetworkModel.RELIABLE, size, entriesPerCompaction);
    }

    /**
     * A group of {@code size} servers in a network that loses, duplicates and reorders messages. If
     * {@code entriesPerCompaction} is 0, logs are not compacted.
     */
    public RaftCluster unreliableCluster(int size, long entriesPerCompaction) {
        return cluster(NetworkModel.UNRELIABLE, size, entriesPerCompaction);
    }

    private RaftCluster cluster(NetworkModel network, int size, long entriesPerCompaction) {
        return new RaftCluster(newSimulation(network), raft, size, entriesPerCompaction, isPersistenceRequired());
    }

    @Override
    Optional<RunAnalyzer> newAnalyzer(Simulation simulation) {
        return Optional.of(new RaftAnalyzer(simulation, isPersistenceRequired()));
    }

    /** A node under test, {@code n1}, in a group of {@code groupSize}; its peers are scripted. */
    public RaftNodeUnderTest nodeWithScriptedPeers(int groupSize) {
        Simulation simulation = newSimulation(NetworkModel.IN_ORDER);
        ScriptStory story = new ScriptStory(simulation);
        simulation.addObserver(story); // before the oracles, so that it also tells the event that they reject
        simulation.addObserver(new FloodCheck(story));
        metrics.setTranscript(story.sentences());
        return new RaftNodeUnderTest(simulation, story, raft, groupSize, isPersistenceRequired());
    }

    /** For steps 1E to 1G: {@code size} servers in a reliable network, of which the first {@code voters} are members. */
    public OptionalStepsCluster clusterWithPreVote(int size, int voters) {
        return clusterWithPreVote(size, voters, RaftOptions.DEFAULT);
    }

    /** The same with other options. */
    public OptionalStepsCluster clusterWithPreVote(int size, int voters, RaftOptions options) {
        return new OptionalStepsCluster(newSimulation(NetworkModel.RELIABLE), raft, step(), size, voters, options);
    }

    /** For steps 1E to 1G: runs a random fault schedule of this kind. */
    public void runRandomSchedule(OptionalStepsSchedules schedules) {
        followSchedule(schedules::scheduleFor, schedule -> new OptionalStepsRun(schedule, raft, step()));
    }

    /** For steps 1E to 1G: like {@link #runRandomEvents}, with the specification of the test's step. */
    public void runRandomScript() {
        execute(RandomScripts.draw(step(), raft, seed()));
        OptionalStepsCases.ofRun(step(), raft, seed()).forEach(this::execute);
    }

    /** For steps 1E to 1G: compares {@code n1} with the specification while scripted peers follow {@code script}. */
    public void runScript(Script script) {
        execute(script.toSteps(step(), raft, seed()));
    }

    /** Runs a random fault schedule with the faults and workload of {@code profile}. */
    public void runRandomSchedule(RaftProfile profile) {
        followSchedule(
                SCHEDULES.computeIfAbsent(profile, RaftSchedules::new)::scheduleFor,
                schedule -> new RaftRun(schedule, raft));
    }

    /**
     * Sends a server a random sequence of requests, replies and other events. After each event, the server is compared
     * with the specification. If the server fails, the report describes a shorter sequence that fails in the same way.
     */
    public void runRandomEvents(RaftTestProfile profile) {
        execute(RaftModelTest.random(profile, raft, seed()));
        RaftModelTest.cases(profile, raft, seed()).forEach(this::execute);
        RaftModelTest.stages(profile, raft, seed()).forEach(this::execute);
    }

    /** Like {@link #runRandomEvents(RaftTestProfile)}, with those events that a server can handle at {@code stage}. */
    public void runRandomEvents(RaftStage stage) {
        execute(RaftModelTest.random(stage, raft, seed()));
    }

    /** Commits commands one after the other, and warns if this would be too slow for rule 2A.6. */
    public void remarkOnSlowCommits(RaftCluster cluster) {
        int commands = 10;
        Duration limit = Duration.ofMillis(20).multipliedBy(commands);
        Duration begin = cluster.now();
        for (int i = 0; i < commands; i++) {
            cluster.runMillis(1); // the way from a client, so that no reply of the last command triggers the next
            cluster.commit(1).onServers(1);
        }
        if (cluster.now().minus(begin).compareTo(limit) > 0) {
            warn(Warning.SLOW_COMMITS);
        }
    }
}
