// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.lab2.spec.RepeatedReplyTest.FAILING;
import static io.multiraft.grader.lab2.spec.RepeatedReplyTest.SERVERS;

import io.multiraft.config.Config;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.lab2.spec.ClientCases;
import io.multiraft.grader.lab2.spec.ClientStage;
import io.multiraft.grader.lab2.spec.ClientStageInputs;
import io.multiraft.grader.lab2.spec.ClientStep;
import io.multiraft.grader.lab2.spec.ClientStepGenerator;
import io.multiraft.grader.lab2.spec.RepeatedReplyTest;
import io.multiraft.grader.lab2.spec.ScriptedCluster;
import io.multiraft.grader.lab2.spec.TestedClient;
import io.multiraft.grader.lab4.campaign.ShardDimensions;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardClientFactory;
import java.util.EnumSet;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The inputs with which the tests of clients in lab 2 test the client of lab 4. */
public record ShardClientInputs(ShardClientFactory factory, long seed) {

    /** A single input, in a cluster with one bucket. The client needs only the tasks up to {@code stage}. */
    public RandomSteps<?> of(ClientStage stage, List<ClientStep> steps) {
        return inputs(stage, /* buckets= */ 1, RaftHarness::address).single(steps);
    }

    /** The inputs with which the rules of the task that leads to {@code stage} are checked. */
    public List<RandomSteps<?>> of(ClientStage stage) {
        return Cases.concat(
                casesOf(stage),
                inputs(stage, /* buckets= */ 3, RaftHarness::address).random(ClientStepGenerator.SHARD_CLIENT_KINDS));
    }

    /** The inputs that belong to the run of a graded test with this seed. */
    public Stream<RandomSteps<?>> ofRun() {
        List<RandomSteps<?>> all = EnumSet.range(ClientStage.ROUTING_QUEUE, ClientStage.COMPLETE).stream()
                .flatMap(stage -> casesOf(stage).stream())
                .toList();
        return Cases.ofRun(all, ClientCases.RUNS, seed);
    }

    private List<RandomSteps<?>> casesOf(ClientStage stage) {
        List<List<ClientStep>> cases = Cases.concat(ClientStageInputs.WITHOUT_OWNER, ClientCases.OF_SHARDS);
        // group 2 joins again with fewer servers, whichever of them the client has tried last
        for (long millis : List.of(10, 400, 700)) {
            cases.add(List.of(
                    new ClientStep.MoveBucket(Pick.FIRST, new Pick(1)),
                    new ClientStep.Execute(0),
                    new ClientStep.Wait(millis),
                    new ClientStep.ReplaceServers(),
                    new ClientStep.Traffic(List.of())));
        }
        return Cases.concat(
                inputs(stage, /* buckets= */ 1, RaftHarness::address).cases(cases),
                List.of(inputs(stage, /* buckets= */ 3, RaftHarness::address).withNewServer()),
                inputs(stage, /* buckets= */ 1, ShardClientInputs::onOneHost).cases(hintsToEachServer()));
    }

    /** Addresses that differ only in their ports, as those of {@code cluster up} do. */
    private static Address onOneHost(int number) {
        return new Address("host:" + (7_000 + number));
    }

    /** The first server that the client asks names each member of its group as the leader. */
    private static List<List<ClientStep>> hintsToEachServer() {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(server -> List.<ClientStep>of(
                        new ClientStep.Execute(0),
                        new ClientStep.Wait(10),
                        new ClientStep.AwaitAttempts(1),
                        ClientCases.hintTo(server),
                        new ClientStep.Wait(25)))
                .toList();
    }

    private ClientStageInputs inputs(ClientStage stage, int buckets, IntFunction<Address> address) {
        Situation situation = ShardStageInputs.USUAL.with(ShardDimensions.BUCKETS, buckets);
        return new ClientStageInputs(stage, seed, simulation -> {
            ScriptedCluster cluster =
                    new ScriptedShardedCluster(factory, simulation, situation, address, SimRandom.of(seed));
            cluster.recover();
            return cluster;
        });
    }

    /** An {@link IdleClientTest}. */
    public RandomSteps<?> withoutCommand() {
        return new RandomSteps<Void>(List.of(), () -> new IdleClientTest(factory, seed));
    }

    /** All servers belong to the only group, so the client must reach those that have not failed. */
    public RepeatedReplyTest.Inputs withOneGroup() {
        return RepeatedReplyTest.Inputs.of(
                TestedClient.OF_LAB_4,
                (servers, options) -> factory.create(new FixedConfigClient(servers), options),
                seed);
    }

    /** The failing servers are a group that has left, so the client must reach a newer configuration. */
    public RepeatedReplyTest.Inputs withFormerOwner() {
        List<Config> history =
                FixedConfigClient.historyOf(List.of(FAILING, SERVERS.subList(FAILING.size(), SERVERS.size())));
        return new RepeatedReplyTest.Inputs(
                TestedClient.OF_LAB_4,
                hasFailed -> (_, options) ->
                        factory.create(new FixedConfigClient(history, () -> hasFailed.getAsBoolean() ? 2 : 1), options),
                seed);
    }
}
