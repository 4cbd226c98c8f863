// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.grader.check.kv.StoreAnalyzer;
import io.multiraft.grader.course.Warning;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.lab2.campaign.KvProfile;
import io.multiraft.grader.lab2.campaign.KvRun;
import io.multiraft.grader.lab2.campaign.KvSchedules;
import io.multiraft.grader.lab2.spec.ClientModelTest;
import io.multiraft.grader.lab2.spec.ClientStage;
import io.multiraft.grader.lab2.spec.ClientStageInputs;
import io.multiraft.grader.lab2.spec.ClientStep;
import io.multiraft.grader.lab2.spec.RepeatedReplyTest;
import io.multiraft.grader.lab2.spec.ServiceInputs;
import io.multiraft.grader.lab2.spec.ServiceStage;
import io.multiraft.grader.lab2.spec.ServiceTestProfile;
import io.multiraft.grader.lab2.spec.StoreInputs;
import io.multiraft.grader.lab2.spec.TestedClient;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.service.Application;
import io.multiraft.service.ServiceOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** One run of a graded test of lab 2. */
public final class KvTrial extends Trial {
    private static final Map<KvProfile, KvSchedules> SCHEDULES = new ConcurrentHashMap<>();

    KvTrial(Context context) {
        super(context);
    }

    /** A group of {@code size} servers with default options in a reliable network. */
    public KvCluster cluster(int size) {
        return cluster(size, ServiceOptions.DEFAULT);
    }

    /** A group of {@code size} servers in a reliable network. */
    public KvCluster cluster(int size, ServiceOptions options) {
        return new KvCluster(
                newSimulation(NetworkModel.RELIABLE), implementations(), size, options, isPersistenceRequired());
    }

    /** A group of {@code size} servers in a network that loses, duplicates and reorders messages. */
    public KvCluster unreliableCluster(int size, ServiceOptions options) {
        return new KvCluster(
                newSimulation(NetworkModel.UNRELIABLE), implementations(), size, options, isPersistenceRequired());
    }

    /** A client under test, {@code c1}, among scripted servers {@code n1}, {@code n2}, … */
    public ClientUnderTest clientWithScriptedServers(int servers, KvClientOptions options) {
        return new ClientUnderTest(
                newSimulation(NetworkModel.IN_ORDER), implementations().kvClient(), servers, options);
    }

    /** A server of the key-value store under test, {@code n1}, on top of a scripted Raft. */
    public ServerUnderTest serverOnScriptedRaft() {
        return serverOnScriptedRaft(() -> implementations().kvStore().create(KvLimits.DEFAULT));
    }

    /** A server under test, {@code n1}, that replicates {@code application} on top of a scripted Raft. */
    public ServerUnderTest serverOnScriptedRaft(Application<?> application) {
        return serverOnScriptedRaft(() -> application);
    }

    private ServerUnderTest serverOnScriptedRaft(Supplier<? extends Application<?>> application) {
        return new ServerUnderTest(newSimulation(NetworkModel.IN_ORDER), implementations(), application);
    }

    /** Runs a random fault schedule with the faults and workload of {@code profile}. */
    public void runRandomSchedule(KvProfile profile) {
        followSchedule(
                SCHEDULES.computeIfAbsent(profile, KvSchedules::new)::scheduleFor,
                schedule -> new KvRun(schedule, implementations()));
    }

    /**
     * Tests the service and the store with a random sequence of requests, log entries and other events, which come from
     * scripted clients and a scripted Raft. If the test fails, the report describes a shorter sequence that fails in
     * the same way.
     */
    public void runRandomEvents(ServiceTestProfile profile) {
        execute(ServiceInputs.random(profile, implementations(), seed()));
        ServiceInputs.cases(profile, implementations(), seed()).forEach(this::execute);
    }

    /** Tests the service with fixed events that go through the rules of the task that leads to {@code stage}. */
    public void runEvents(ServiceStage stage) {
        runEvents(stage, /* runs= */ 1);
    }

    /** The same for a test with so many {@code runs}, which share all but the first case. */
    public void runEvents(ServiceStage stage, int runs) {
        execute(ServiceInputs.ofTask(stage, implementations(), seed()));
        executeShare(ServiceInputs.ofRules(stage, implementations(), seed()), runs);
    }

    /** Tests that the service repeats long replies to duplicates. */
    public void runLongReplies() {
        ServiceInputs.withLongReplies(implementations(), seed()).forEach(this::execute);
    }

    /** Tests the service with those random events that it can handle at {@code stage}. */
    public void runRandomEvents(ServiceStage stage) {
        executeAll(ServiceInputs.ofStage(stage, implementations(), seed()));
    }

    /** Tests the client with those events that it can handle at {@code stage}. */
    public void runClientSteps(ClientStage stage) {
        executeAll(ClientStageInputs.ofOneGroup(stage, implementations().kvClient(), seed()));
    }

    /** Tests a client at {@code stage} with fixed {@code steps}. Afterwards, all servers reply until it has its results. */
    public void runClientSteps(ClientStage stage, int servers, KvClientOptions options, List<ClientStep> steps) {
        execute(ClientStageInputs.of(stage, seed(), implementations().kvClient(), servers)
                .single(steps, options));
    }

    /** Tests the store alone with a random sequence of commands. */
    public void runRandomStoreCommands() {
        execute(StoreInputs.random(stores(), seed()));
    }

    /** Tests the store with all short sequences of commands, which so many consecutive {@code runs} share. */
    public void runSmallStoreInputs(int runs) {
        executeShare(StoreInputs.ofExecute(stores()), runs);
        executeShare(StoreInputs.withTwoStores(stores(), /* firstContinues= */ false), runs);
    }

    /** Like {@link #runSmallStoreInputs}, for the store's method {@code read}. */
    public void runSmallStoreReads(int runs) {
        executeShare(StoreInputs.ofRead(stores()), runs);
    }

    /** Tests that the replies of the store depend only on the replicated state. */
    public void runStoreStateInputs() {
        executeAll(StoreInputs.withTwoStores(stores(), /* firstContinues= */ false));
        // nothing replaces the state before step 2C, so a stale cache costs points only there (rule 2C.6)
        warnIfAnyFails(Warning.STALE_CACHE, StoreInputs.withTwoStores(stores(), /* firstContinues= */ true));
    }

    private KvStoreFactory stores() {
        return limits -> directCalls()
                .to(
                        implementations().kvStore().create(limits),
                        FieldText::whole,
                        reply -> FieldText.whole(reply, KvReply.parser()),
                        Optional.of(new StoreAnalyzer()));
    }

    /** Like {@link #runRandomEvents}, but tests the client with scripted servers. */
    public void runRandomClientSteps() {
        execute(ClientModelTest.random(implementations().kvClient(), seed()));
        ClientModelTest.cases(implementations().kvClient(), seed()).forEach(this::execute);
    }

    /**
     * Checks that the client finds the majority of scripted servers, whichever minority has the old leader.
     * Warns if another reply can make the client get stuck, or if it does not wait for a slow one.
     */
    public void checkClientInEachPartition() {
        var inputs = RepeatedReplyTest.Inputs.of(
                TestedClient.OF_LAB_2, implementations().kvClient(), seed());
        executeAll(inputs.partitions());
        warnIfAnyFails(Warning.CLIENT_HELD_BY_SERVERS, inputs.failingServers());
        warnIfAnyFails(Warning.CLIENT_RETRIES_EARLY, inputs.slowServers());
    }
}
