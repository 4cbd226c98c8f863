// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.lab2.spec.RepeatedReplyTest.FAILING;
import static io.multiraft.grader.lab2.spec.RepeatedReplyTest.SERVERS;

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
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardClientFactory;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The inputs with which the tests of clients in lab 2 test the client of lab 4. */
public final class ShardClientInputs {
    private static final Set<RepeatedReplyTest.Answer> ANSWERS = EnumSet.allOf(RepeatedReplyTest.Answer.class);

    private ShardClientInputs() {}

    /** A single input, in a cluster with one bucket. The client needs only the tasks up to {@code stage}. */
    public static RandomSteps<?> of(ClientStage stage, List<ClientStep> steps, ShardClientFactory factory, long seed) {
        return ClientStageInputs.single(stage, steps, seed, cluster(1, factory, seed));
    }

    /** The inputs with which the rules of the task that leads to {@code stage} are checked. */
    public static List<RandomSteps<?>> of(ClientStage stage, ShardClientFactory factory, long seed) {
        return Cases.concat(
                casesOf(stage, factory, seed),
                ClientStageInputs.random(
                        stage, ClientStepGenerator.SHARD_CLIENT_KINDS, seed, cluster(3, factory, seed)));
    }

    /** The inputs that belong to the run of a graded test with this seed. */
    public static Stream<RandomSteps<?>> ofRun(ShardClientFactory factory, long seed) {
        List<RandomSteps<?>> all = EnumSet.range(ClientStage.ROUTING_QUEUE, ClientStage.COMPLETE).stream()
                .flatMap(stage -> casesOf(stage, factory, seed).stream())
                .toList();
        return Cases.ofRun(all, ClientCases.RUNS, seed);
    }

    private static List<RandomSteps<?>> casesOf(ClientStage stage, ShardClientFactory factory, long seed) {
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
                ClientStageInputs.cases(stage, cases, seed, cluster(1, factory, seed)),
                List.of(ClientStageInputs.withNewServer(stage, seed, cluster(3, factory, seed))),
                ClientStageInputs.cases(
                        stage, hintsToEachServer(), seed, cluster(1, ShardClientInputs::onOneHost, factory, seed)));
    }

    /** Addresses that differ only in their ports, as those of {@code cluster up} do. */
    private static Address onOneHost(int number) {
        return new Address("host:" + (7_000 + number));
    }

    /** The first server that the client asks names each member of its group as the leader. */
    private static List<List<ClientStep>> hintsToEachServer() {
        return IntStream.range(0, 3)
                .mapToObj(member -> List.<ClientStep>of(
                        new ClientStep.Execute(0),
                        new ClientStep.Wait(10),
                        new ClientStep.AwaitAttempts(1),
                        new ClientStep.Reply(
                                Optional.empty(),
                                ErrorCode.NOT_LEADER,
                                ClientStep.Hint.MEMBER,
                                new Pick(member),
                                false),
                        new ClientStep.Wait(25)))
                .toList();
    }

    private static Function<Simulation, ScriptedCluster> cluster(int buckets, ShardClientFactory factory, long seed) {
        return cluster(buckets, RaftHarness::address, factory, seed);
    }

    private static Function<Simulation, ScriptedCluster> cluster(
            int buckets, IntFunction<Address> address, ShardClientFactory factory, long seed) {
        return simulation -> {
            ScriptedCluster cluster = new ScriptedShardedCluster(
                    factory,
                    simulation,
                    ShardStageInputs.USUAL.with(ShardDimensions.BUCKETS, buckets),
                    address,
                    SimRandom.of(seed));
            cluster.recover();
            return cluster;
        };
    }

    /** Each partition of a {@link RepeatedReplyTest}, for a client whose only group has all keys. */
    public static List<RandomSteps<?>> partitions(ShardClientFactory factory, long seed) {
        return RepeatedReplyTest.ofPartitions(
                TestedClient.OF_LAB_4,
                (servers, options) -> factory.create(new FixedConfigClient(servers), options),
                seed);
    }

    /** An {@link IdleClientTest}. */
    public static RandomSteps<?> withoutCommand(ShardClientFactory factory, long seed) {
        return new RandomSteps<Void>(List.of(), () -> new IdleClientTest(factory, seed));
    }

    /** The failing servers are a minority of the owner, so the client must reach the other servers. */
    public static List<RandomSteps<?>> ofMinority(ShardClientFactory factory, long seed) {
        return RepeatedReplyTest.of(
                TestedClient.OF_LAB_4,
                (options, hasFailed) -> factory.create(new FixedConfigClient(SERVERS), options),
                ANSWERS,
                seed);
    }

    /** The only group replies slowly, so the client must wait. */
    public static List<RandomSteps<?>> ofSlowGroup(ShardClientFactory factory, long seed) {
        return List.of(RepeatedReplyTest.ofSlowServers(
                TestedClient.OF_LAB_4,
                (servers, options) -> factory.create(new FixedConfigClient(servers), options),
                seed));
    }

    /** The failing servers are a group that has left, so the client must reach a newer configuration. */
    public static List<RandomSteps<?>> ofFormerOwner(ShardClientFactory factory, long seed) {
        List<List<Address>> owners = List.of(FAILING, SERVERS.subList(FAILING.size(), SERVERS.size()));
        return RepeatedReplyTest.of(
                TestedClient.OF_LAB_4,
                (options, hasFailed) -> factory.create(
                        new FixedConfigClient(
                                FixedConfigClient.historyOf(owners), () -> hasFailed.getAsBoolean() ? 2 : 1),
                        options),
                ANSWERS,
                seed);
    }
}
