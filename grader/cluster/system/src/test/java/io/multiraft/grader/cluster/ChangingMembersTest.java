// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static io.multiraft.grader.cluster.SimulatedCluster.PATIENCE;
import static io.multiraft.grader.cluster.SimulatedCluster.addressesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.cluster.SimulatedCluster.Client;
import io.multiraft.grader.cluster.SimulatedCluster.Group;
import io.multiraft.grader.cluster.SimulatedCluster.Kind;
import io.multiraft.node.Address;
import io.multiraft.storage.MemoryStorage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Single stories of the kind that {@link MemberSequence} draws, with the messages that a user reads. */
class ChangingMembersTest {
    private static final List<String> KEYS = List.of("hero");

    private final SimulatedCluster cluster = new SimulatedCluster(1);

    @ParameterizedTest
    @EnumSource(names = {"KV", "RAFT_ONLY", "CONFIG"})
    void theEmptyFounderOfAGrownGroupIsRefusedAndRemembersIt(Kind kind) {
        Group group = start(kind);
        SimulatedServer founder = group.founders.get(0);
        group.add();
        group.add();
        founder.wipe();
        assertThat(refusalOf(founder)).contains("is empty", "./lab group replace");

        group.servers.forEach(SimulatedServer::stop);
        assertThat(refusalOf(founder)).contains("exists already", "s:1,s:2,s:3");
    }

    @Test
    void aFounderThatHasBegunAgainUnnoticedStopsWhenItsGroupReturns() {
        Group group = start(Kind.KV);
        SimulatedServer founder = group.founders.get(0);
        cluster.put(group.addresses(), KEYS);
        List<SimulatedServer> later = List.of(group.add(), group.add());
        later.forEach(SimulatedServer::stop);
        founder.wipe();
        founder.start();
        cluster.run(6);
        assertThat(founder.isAdmitted()).isTrue();

        later.forEach(SimulatedServer::start);
        cluster.run(2);
        assertThat(founder.refusal().orElseThrow()).contains("belongs to cluster");
        cluster.requireStored(group.addresses(), KEYS);
    }

    @Test
    void aMemberThatStillWaitsForAnUnreachablePeerStopsEmptyFounders() {
        Group group = cluster.addGroup(Kind.KV, 2);
        group.founders.forEach(SimulatedServer::start);
        SimulatedServer member = group.add();
        SimulatedServer unreachable = group.add();
        group.servers.forEach(SimulatedServer::stop);
        cluster.hosts.simulation().cut(member.address, unreachable.address);
        member.start();
        cluster.run(0.1);
        group.founders.forEach(SimulatedServer::wipe);
        group.founders.forEach(SimulatedServer::start);
        cluster.run(8);
        assertThat(group.founders).noneMatch(SimulatedServer::isAdmitted);
    }

    @Test
    void aRemovedFounderBeginsAnotherClusterOnlyWithFirstStart() {
        Group group = start(Kind.KV);
        SimulatedServer founder = group.founders.get(0);
        group.replace(founder);
        cluster.run(2);
        founder.wipe();
        assertThat(refusalOf(founder)).contains("has been removed", "--first-start");

        founder.start(true);
        cluster.run(6);
        assertThat(founder.isRunning() && founder.isAdmitted()).isTrue();
        group.command(admin -> assertThat(admin.members().voters()).containsExactly(new Address("s:2")));
    }

    @Test
    void aCopyFromTheTimeAsOnlyVoterIsRefusedEvenWithoutAStartInBetween() {
        Group group = start(Kind.KV);
        SimulatedServer founder = group.founders.get(0);
        MemoryStorage.Image copy = founder.backUp();
        group.add();
        group.add();
        founder.restore(copy);
        assertThat(refusalOf(founder)).contains("older copy");
    }

    @Test
    void aRemovedServerFollowsLaterChanges() {
        Group group = start(Kind.KV);
        cluster.put(group.addresses(), KEYS);
        SimulatedServer removed = group.replace(group.founders.get(0));
        SimulatedServer next = group.replace(removed);
        group.replace(next);
        cluster.run(2);
        next.stop();
        cluster.requireStored(List.of(removed.address), KEYS);
        cluster.requireStored(addressesOf(group.founders), KEYS);
    }

    @Test
    void aFirstServerMayStartForTheFirstTimeAfterItsGroupHasGrown() {
        Group group = cluster.addGroup(Kind.KV, 3);
        group.founders.subList(0, 2).forEach(SimulatedServer::start);
        group.add();
        group.founders.get(2).start();
        cluster.run(2);
        assertThat(group.founders.get(2).isAdmitted()).isTrue();
    }

    @Test
    void noGroupGetsAnAddressThatAnotherOneHasOrHad() {
        Group config = start(Kind.CONFIG);
        Group one = start(Kind.SHARD);
        Group two = start(Kind.SHARD);
        cluster.configure(
                ConfigCommands.join(new TreeMap<>(Map.of(1L, one.addresses(), 2L, two.addresses()))), PATIENCE);
        config.replace(config.founders.get(0));
        cluster.run(4);
        assertAddressIsRefused(one, config, "'config'");
        assertAddressIsRefused(one, two, "'shard 2'");
        assertAddressIsRefused(config, one, "'shard 1'");
    }

    private static void assertAddressIsRefused(Group group, Group owner, String name) {
        owner.founders.get(0).stop();
        SimulatedServer joining = group.startJoining(owner.founders.get(0).address);
        assertThatThrownBy(() -> group.command(admin -> admin.add(joining.address)))
                .hasMessageContaining("is or was a member of the group " + name);
        joining.stop();
    }

    @Test
    void aChangedGroupIsFoundByAnyNameWithWhichItHasJoined() {
        Group config = start(Kind.CONFIG);
        Group group = start(Kind.SHARD);
        cluster.configure(ConfigCommands.join(Map.of(1L, List.of(new Address("alias:2")))), PATIENCE);
        cluster.run(2);
        group.replace(group.founders.get(0));
        cluster.put(config.addresses(), KEYS);
    }

    @Test
    void theConfigServersLearnOfAGroupWhoseLeaderCrashedJustAfterItHadJoined() {
        Group config = start(Kind.CONFIG);
        Group group = start(Kind.SHARD);
        SimulatedServer founder = group.founders.get(0);
        SimulatedServer configServer = config.founders.get(0);
        cluster.configure(ConfigCommands.join(Map.of(1L, group.addresses())), PATIENCE);
        MemoryStorage.Image before = founder.backUp();
        cluster.hosts.runUntil(() -> !founder.backUp().sameAs(before), PATIENCE);
        founder.stop();
        assertThat(configServer.identity().getOtherGroupsMap()).isEmpty();

        configServer.stop();
        founder.start();
        group.replace(founder);
        founder.stop();
        configServer.start();
        cluster.put(config.addresses(), KEYS);
    }

    @Test
    void aServerThatWaitsForAnotherClusterDoesNotBecomeALearner() {
        Group group = start(Kind.KV);
        SimulatedServer joining =
                cluster.startForeignCluster(cluster.newAddress()).startNewServer();
        assertThatThrownBy(() -> group.command(admin -> admin.add(joining.address)))
                .hasMessageContaining("another cluster");
        assertThat(group.members().learners()).isEmpty();
    }

    private Group start(Kind kind) {
        Group group = cluster.addGroup(kind, 1);
        group.founders.forEach(SimulatedServer::start);
        group.command(GroupAdmin::members);
        return group;
    }

    private String refusalOf(SimulatedServer server) {
        server.start();
        try (Client client = cluster.connect(List.of(server.address))) {
            assertThat(client.put("lost", Duration.ofSeconds(7))).isFalse();
        }
        return server.refusal().orElseThrow();
    }
}
