// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.lab4.campaign.SimulatedShardSystem;
import io.multiraft.grader.lab4.spec.PairTable;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.ShardOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The clients of labs 2 to 4 find the majority of a simulated group, whichever minority is cut off with the leader. */
class MinorityTest {
    private static final Implementations CODE = PairTable.REFERENCE;
    private static final int BUCKETS = 2;

    /** Sizes of groups, and how many positions after the leader its companion is; 0 if the leader is alone. */
    static List<Arguments> minorities() {
        List<Arguments> minorities = new ArrayList<>(List.of(Arguments.of(3, 0)));
        IntStream.range(0, 5).forEach(distance -> minorities.add(Arguments.of(5, distance)));
        return minorities;
    }

    @ParameterizedTest
    @MethodSource("minorities")
    void theClientOfLab2FindsTheMajority(int size, int distance) {
        KvCluster cluster = new KvCluster(newSimulation(), CODE, size, ServiceOptions.DEFAULT, true);
        StoreClient client = cluster.client();
        withEachLeaderCutOff(cluster, distance, () -> client.put("key", "value"));
    }

    @ParameterizedTest
    @MethodSource("minorities")
    void theConfigClientFindsTheMajority(int size, int distance) {
        ConfigCluster cluster = new ConfigCluster(newSimulation(), CODE, size, ServiceOptions.DEFAULT, BUCKETS, true);
        withEachLeaderCutOff(cluster, distance, cluster.client()::latest);
    }

    @ParameterizedTest
    @MethodSource("minorities")
    void theClientOfLab4FindsTheMajority(int size, int distance) {
        var topology = new SimulatedShardSystem.Topology(List.of(1L), size, BUCKETS);
        ShardCluster cluster = new ShardCluster(newSimulation(), CODE, topology, ShardOptions.DEFAULT);
        cluster.join(1);
        StoreClient client = cluster.client();
        withEachLeaderCutOff(cluster.group(1), distance, () -> cluster.write(client, "key", 0));
    }

    @Test
    void theClientOfLab4LeavesAFormerOwnerWithoutALeader() {
        var topology = new SimulatedShardSystem.Topology(List.of(1L, 2L), 3, BUCKETS);
        ShardCluster cluster = new ShardCluster(newSimulation(), CODE, topology, ShardOptions.DEFAULT);
        cluster.join(1);
        StoreClient client = cluster.client();
        cluster.write(client, "key", 0);
        cluster.join(2);
        cluster.leave(1);
        cluster.awaitSettled();
        cluster.group(1).isolate(1, 2, 3);
        cluster.group(1).crashAll();
        cluster.group(1).restartAll();
        cluster.expectAllWrites(client, "group 2 serves the bucket");
    }

    @Test
    void aReportNamesTheLeaderUntilAMajorityHasLeftItsTerm() {
        var topology = new SimulatedShardSystem.Topology(List.of(1L), 3, BUCKETS);
        ShardCluster cluster = new ShardCluster(newSimulation(), CODE, topology, ShardOptions.DEFAULT);
        cluster.join(1);
        ServerGroup group = cluster.group(1);
        int leader = group.awaitLeader();
        int[] followers = group.others(leader);

        group.isolate(followers[0]);
        cluster.run(Duration.ofSeconds(5));
        assertThat(group.highestTerm()).isGreaterThan(group.leaderTerm());
        assertThat(cluster.state().toString()).contains("Group 1: leader " + group.address(leader));

        group.isolate(followers[1]);
        cluster.run(Duration.ofSeconds(5));
        assertThat(cluster.state().toString()).contains("Group 1: no known leader");
    }

    private static Simulation newSimulation() {
        return new Simulation(/* seed= */ 1, NetworkModel.RELIABLE, DiskModel.FAST);
    }

    /** Cuts off one leader after the other, until each server has been one. {@code command} throws if it fails. */
    private static void withEachLeaderCutOff(ServerGroup group, int distance, Runnable command) {
        Set<Integer> leaders = new HashSet<>();
        while (leaders.size() < group.size()) {
            int leader = group.awaitLeader();
            leaders.add(leader);
            command.run();
            int[] minority = {leader, (leader - 1 + distance) % group.size() + 1};
            for (int inside : minority) {
                for (int outside : group.others(minority)) {
                    group.cutLink(inside, outside);
                    group.cutLink(outside, inside);
                }
            }
            command.run();
            group.healNetwork();
        }
    }
}
