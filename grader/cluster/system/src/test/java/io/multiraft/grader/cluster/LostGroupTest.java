// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static io.multiraft.grader.cluster.SimulatedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.cluster.SimulatedCluster.Group;
import io.multiraft.grader.cluster.SimulatedCluster.Kind;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sequences of commands around the loss of all directories of group 1. At first, each of two groups owns one bucket. */
class LostGroupTest {
    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f");
    private static final List<String> STEPS = List.of("leave", "wipe", "join", "move", "replace");

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private Group config;
    private Group one;
    private Group two;
    private boolean areDirectoriesVisiblyGone;

    private void start(int size) {
        config = cluster.addGroup(Kind.CONFIG, size);
        one = cluster.addGroup(Kind.SHARD, size);
        two = cluster.addGroup(Kind.SHARD, 1);
        config.founders.forEach(server -> server.start(true));
        config.command(GroupAdmin::members);
        change(ConfigCommands.join(Map.of(2L, two.addresses()))); // a new group may join before its servers run
        change(join());
        two.founders.forEach(server -> server.start(true));
        one.founders.forEach(server -> server.start(true));
        cluster.put(config.addresses(), KEYS);
        cluster.run(3);
    }

    @Test
    void aGroupThatHasLeftJoinsOnlyWithItsOwnDirectoriesOrWhenTheyAreForgotten() {
        start(3);
        change(leave());
        assertThat(obstacleTo(join())).isEmpty();
        assertThatThrownBy(this::forget).hasMessageContaining("still runs");
        wipe();
        areDirectoriesVisiblyGone = true;
        assertThat(obstacleTo(join())).contains("has run in this cluster before", "./lab config forget 1");

        assertThat(forget()).isEmpty();
        assertThat(forget()).isEmpty();
        one.founders.forEach(SimulatedServer::putOwnDirectoryBack);
        one.founders.forEach(server -> server.restore(server.backUp()));
        startFounders();
        assertThat(one.founders)
                .allMatch(server -> server.refusal().orElseThrow().contains("was given up"));
        wipe();
        change(join());
        startFounders();
        requireAllKeys();
    }

    @Test
    void aStoppedGroupMayJoinAgainBeforeItsServersRun() {
        start(1);
        change(leave());
        one.founders.forEach(SimulatedServer::stop);
        change(join());
        startFounders();
        requireAllKeys();
    }

    @Test
    void aSilentGroupThatHasHandedOverEverythingIsForgottenWithoutAWarning() {
        start(1);
        change(leave());
        one.founders.forEach(SimulatedServer::stop);
        assertThat(forget()).isEmpty();
        requireAllKeys();
    }

    @Test
    void aGroupWhoseEmptyServersWereRefusedMayNotJoinAgain() {
        start(1);
        change(leave());
        wipe();
        startFounders();
        assertThat(obstacleTo(join())).contains("./lab config forget 1");
    }

    @Test
    void byDefaultNoChangeGivesBucketsToAGroupWithoutAMajorityThatAnswers() {
        start(3);
        change(ConfigCommands.leave(List.of(2L))); // otherwise, each of the two buckets would stay where it is
        Map<Long, List<Address>> typo = Map.of(3L, List.of(new Address("nobody:1")));
        assertThat(obstacleByDefault(ConfigCommands.join(typo))).contains("group 3", "nobody:1", "--allow-unreachable");
        assertThat(obstacleByDefault(ConfigCommands.joinWithoutRebalance(typo))).isEmpty();
        assertThat(apply(ConfigCommands.joinWithoutRebalance(typo))).isTrue();
        assertThat(obstacleByDefault(ConfigCommands.move(0, 3))).contains("group 3");
        assertThat(obstacleByDefault(leave())).contains("group 3");

        one.founders.get(0).stop();
        assertThat(obstacleByDefault(move())).isEmpty();
        one.founders.get(1).stop();
        assertThat(obstacleByDefault(move())).contains("group 1 would get buckets");
        assertThat(obstacleByDefault(ConfigCommands.leave(List.of(3L)))).isEmpty(); // it has no buckets to pass on
    }

    @Test
    void aStoppedGroupMayGetBucketsButARefusedOneMayNot() {
        start(1);
        one.founders.forEach(SimulatedServer::stop);
        assertThat(obstacleTo(move())).isEmpty();

        wipe();
        startFounders();
        assertThat(obstacleTo(move())).contains("without their own data directories");
        assertThat(obstacleTo(ConfigCommands.leave(List.of(2L)))).contains("without their own data directories");

        one.founders.forEach(SimulatedServer::putOwnDirectoryBack);
        startFounders();
        one.founders.forEach(SimulatedServer::stop);
        assertThat(obstacleTo(move())).isEmpty();
    }

    /** Other clients make these changes without a check. */
    @ParameterizedTest
    @ValueSource(strings = {"join", "join leave", "join move", "join leave join leave"})
    void bucketsThatWaitForALostGroupBecomeAvailableAgain(String changes) {
        start(3);
        for (int generation = 1; generation <= 2; generation++) {
            apply(leave());
            wipe();
            startFounders();
            Splitter.on(' ')
                    .split(changes)
                    .forEach(step -> assertThat(apply(commandOf(step))).isTrue());
            config.founders.get(generation).stop();

            assertThatThrownBy(this::forget).hasMessageContaining("--accept-data-loss");
            assertThat(cluster.forget(1, true)).contains("falls back on the frozen copies");
            config.founders.forEach(SimulatedServer::start);
            startFounders();
            requireAllKeys();
        }
    }

    @Test
    void aGroupWithTheOnlyCopyOfABucketIsNotForgotten() {
        start(1);
        wipe();
        assertThatThrownBy(this::forget).hasMessageContainingAll("only copy of bucket", "Start its servers");
        apply(leave());
        assertThatThrownBy(this::forget).hasMessageContaining("only copy of bucket");
        apply(join());
        two.founders.forEach(SimulatedServer::stop);
        assertThatThrownBy(this::forget).hasMessageContaining("no working leader: 2");

        two.founders.forEach(SimulatedServer::start);
        one.founders.forEach(SimulatedServer::putOwnDirectoryBack);
        startFounders();
        requireAllKeys();
    }

    @Test
    void theLastGroupIsNotForgottenAfterItHasLeft() {
        start(1);
        change(ConfigCommands.leave(List.of(1L, 2L)));
        wipe();

        assertThatThrownBy(this::forget).hasMessageContaining("only copy of bucket");
        assertThat(ChangeCheck.ofLastGroups(cluster.query(2), cluster.query(3)))
                .hasSize(2)
                .allMatch(line -> line.contains("Keep its data directories"));
    }

    @Test
    void aLostGroupWhoseMembersHadChangedBeginsAgainAtItsFirstAddresses() {
        everySequenceHasAWayOut(List.of("replace", "leave", "wipe", "join"));
    }

    @Test
    void aGroupWithoutAMajorityIsNotAdvisedToReplaceServers() {
        start(3);
        one.founders.get(0).wipe();
        assertThatThrownBy(this::forget).hasMessageContaining("./lab group replace");
        one.founders.get(1).wipe();
        assertThatThrownBy(this::forget)
                .hasMessageContainingAll("no majority", "export the keys")
                .hasMessageNotContaining("replace");
    }

    @Test
    void aBucketThatHasArrivedElsewhereIsNotCalledLost() {
        start(1);
        change(ConfigCommands.move(bucketOf(2), 1));
        change(ConfigCommands.move(0, 2));
        wipe();
        assertThatThrownBy(this::forget).hasMessageContainingAll("only copy of bucket 1.", "can block healthy buckets");
    }

    @Test
    void theAdviceNamesTheAddressesOfTheConfigurationUnlessTheGroupIsNotNeeded() {
        start(1);
        one.replace(one.founders.get(0));
        change(leave());
        wipe();
        List<Text> results = new ArrayList<>();
        cluster.forget(1, true, results::add);
        apply(join());
        apply(leave());
        cluster.forget(1, true, results::add);
        apply(ConfigCommands.join(Map.of(1L, List.of(new Address("elsewhere:1")))));
        cluster.forget(1, true, results::add);

        String first = one.founders.get(0).address.text();
        assertThat(results.get(0).toString()).contains("join again").doesNotContain("--peers");
        assertThat(results.get(1).toString()).contains("--peers " + first + ",").doesNotContain("earlier addresses");
        assertThat(results.get(2).toString()).contains("--peers elsewhere:1,", "earlier addresses " + first);
    }

    @Test
    void aChangeWarnsIfAGroupThatGivesOrGetsBucketsWaitsForASilentOne() {
        start(1);
        int healthy = bucketOf(2);
        Group three = cluster.addGroup(Kind.SHARD, 1);
        three.founders.get(0).start(true);
        apply(ConfigCommands.joinWithoutRebalance(Map.of(3L, three.addresses())));
        one.founders.forEach(SimulatedServer::stop);

        assertThat(blockedBy(ConfigCommands.move(1 - healthy, 2))).isEmpty();
        assertThat(blockedBy(ConfigCommands.move(healthy, 3)))
                .singleElement(STRING)
                .contains("no group can serve bucket " + healthy, "group 2 is still waiting", "from group 1");
        // group 3 waits for group 2, which runs
        assertThat(blockedBy(ConfigCommands.move(healthy, 2)))
                .hasSize(2)
                .allMatch(warning -> warning.contains("from group 1"));

        startFounders();
        assertThat(blockedBy(ConfigCommands.move(healthy, 3))).isEmpty();
        requireAllKeys();
    }

    private List<String> blockedBy(ConfigCommand change) {
        assertThat(cluster.configure(change, PATIENCE)).isTrue();
        try (UnaryCalls calls = cluster.newCalls()) {
            return Lists.transform(
                    new BlockedBuckets(config.addresses(), calls)
                            .warnings(
                                    cluster::query,
                                    cluster.query(ConfigCommands.LATEST).version()),
                    Text::toString);
        }
    }

    private int bucketOf(long gid) {
        return cluster.query(ConfigCommands.LATEST).buckets().indexOf(gid);
    }

    static List<List<String>> sequences() {
        return Lists.cartesianProduct(STEPS, STEPS, STEPS, STEPS);
    }

    /** The changes are made without a check. The directories are needed again exactly if the group had a bucket. */
    @Tag("release")
    @ParameterizedTest
    @MethodSource("sequences")
    void everySequenceHasAWayOut(List<String> steps) {
        start(1);
        boolean isWiped = false;
        boolean hadBucket = false;
        for (String step : steps) {
            if (!step.equals("wipe") && !step.equals("replace")) {
                apply(commandOf(step));
            } else if (!isWiped && step.equals("replace")) {
                one.replace(one.serversAt(one.members().voters()).get(0));
                cluster.run(1);
            } else if (!isWiped) {
                isWiped = true;
                hadBucket = cluster.query(ConfigCommands.LATEST).buckets().contains(1L);
                wipe();
            }
        }
        if (hadBucket) {
            assertThatThrownBy(this::forget).hasMessageContaining("only copy");
            one.servers.forEach(SimulatedServer::putOwnDirectoryBack);
            one.servers.forEach(SimulatedServer::start);
        } else if (isWiped) {
            cluster.forget(1, true);
            startFounders();
        }
        requireAllKeys();
        apply(leave());
        requireAllKeys();
    }

    private ConfigCommand commandOf(String step) {
        return Map.of("join", join(), "leave", leave(), "move", move()).get(step);
    }

    private ConfigCommand join() {
        return ConfigCommands.join(Map.of(1L, SimulatedCluster.addressesOf(one.founders)));
    }

    private static ConfigCommand leave() {
        return ConfigCommands.leave(List.of(1L));
    }

    private ConfigCommand move() {
        return ConfigCommands.move(Math.max(0, bucketOf(2)), 1);
    }

    private void change(ConfigCommand command) {
        assertThat(obstacleTo(command)).isEmpty();
        assertThat(apply(command)).isTrue();
    }

    private boolean apply(ConfigCommand command) {
        boolean isAccepted = cluster.configure(command, PATIENCE);
        cluster.run(6);
        return isAccepted;
    }

    /** What stands in the way even with {@code --allow-unreachable}. */
    private String obstacleTo(ConfigCommand command) {
        return obstacleTo(command, /* allowsUnreachable= */ true);
    }

    private String obstacleByDefault(ConfigCommand command) {
        return obstacleTo(command, /* allowsUnreachable= */ false);
    }

    private String obstacleTo(ConfigCommand command, boolean allowsUnreachable) {
        try (UnaryCalls calls = cluster.newCalls()) {
            return new ReceiverCheck(config.addresses(), calls, gid -> areDirectoriesVisiblyGone)
                    .findObstacle(
                            cluster.query(ConfigCommands.LATEST), command, Duration.ofSeconds(1), allowsUnreachable)
                    .map(Text::toString)
                    .orElse("");
        }
    }

    private String forget() {
        return cluster.forget(1, false);
    }

    private void wipe() {
        one.servers.forEach(SimulatedServer::wipe);
    }

    private void startFounders() {
        one.founders.forEach(SimulatedServer::start);
        cluster.run(8);
    }

    private void requireAllKeys() {
        cluster.requireStored(config.addresses(), KEYS);
    }
}
