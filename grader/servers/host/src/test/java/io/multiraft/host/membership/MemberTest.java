// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.host.rpc.Identity;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberTest {
    private static final List<String> ALL = List.of("1", "2", "3");

    private final SimulatedGroup group = new SimulatedGroup(3, 1);

    @Test
    void serversThatStartTogetherFormAClusterAfterTwoSeconds() {
        IntStream.of(1, 2, 3).forEach(group::launch);
        group.run(1_900);
        assertThat(group.admissions).isEmpty();
        group.run(1_100);
        assertAllTalk();
        assertThat(group.warnings).isEmpty();
    }

    @Test
    void aServerCanCallItselfButNotInThePlaceOfAPeer() {
        group.start(1, 2, 3);

        assertThat(group.talk(1, 1)).isTrue();
        assertThat(group.talk(1, 1, 2)).isFalse();
        assertThat(group.talk(1, 1, 4)).isFalse();
    }

    @Test
    void aMajorityFormsAClusterAndALateMemberJoinsIt() {
        group.start(3);
        assertThat(group.warnings).singleElement().asString().contains("does not vote", "Start 1, 2");
        group.start(2);
        assertThat(group.talk(2, 3)).isTrue();
        group.start(1);
        assertAllTalk();
    }

    @Test
    void aLateMemberTakesThePlaceOfAFounderThatHasStopped() {
        group.start(1, 2);
        group.stop(1);
        group.start(3);
        assertThat(group.talk(2, 3)).isTrue();
        group.start(1);
        assertAllTalk();
    }

    @Test
    void aServerThatComesBackEmptyIsRefusedUntilItHasItsDirectoryAgain() {
        group.start(1, 2, 3);
        Identity original = group.disks.get(2);
        group.stop(1, 3);
        group.wipe(2);
        group.start(2, 3);
        assertThat(group.refusals).containsOnlyKeys(2);
        assertThat(group.refusals.get(2)).contains("2 is empty", original.getCluster());
        group.disks.put(2, original);
        group.start(1, 2);
        assertAllTalk();
    }

    @Test
    void anEmptyServerWaitsForTheOnlyMemberThatMayKnowIt() {
        group.start(1, 3);
        group.stop(3);
        group.start(2);
        Identity original = group.disks.get(2);
        group.stop(1);
        group.wipe(2);
        group.run(1_000); // until no greeting is in flight
        group.start(2, 3);
        assertThat(group.talk(2, 3) || group.talk(3, 2)).isFalse();
        assertThat(group.warnings).last().asString().contains("until 1 has confirmed", "--first-start");
        group.start(1);
        assertThat(group.refusals).containsOnlyKeys(2);
        group.disks.put(2, original);
        group.start(2);
        assertAllTalk();
    }

    @Test
    void firstStartEndsTheWaitButDoesNotOverrideAKnownDirectory() {
        group.start(1, 3);
        group.stop(1, 3);
        group.launch(2, ALL, true);
        group.start(3);
        assertThat(group.talk(2, 3)).isTrue();
        group.wipe(2);
        group.launch(2, ALL, true);
        group.run(1_000);
        assertThat(group.refusals).containsOnlyKeys(2);
    }

    @Test
    void twoEmptyServersWaitForTheThirdBeforeTheyBeginAnew() {
        group.start(1, 2, 3);
        group.stop(1);
        IntStream.of(2, 3).forEach(group::wipe);
        IntStream.of(2, 3).forEach(group::launch);
        group.run(3_000);
        group.start(1);
        assertThat(group.refusals).containsOnlyKeys(2, 3);
    }

    @Test
    void aForeignDirectoryIsIsolatedAndStopsWhenAMajorityDisagrees() {
        SimulatedGroup other = new SimulatedGroup(3, 2);
        other.start(1, 2, 3);
        group.start(1, 2, 3);
        group.stop(1, 2);
        group.disks.put(2, other.disks.get(2));
        group.start(2);
        assertThat(group.talk(2, 3) || group.talk(3, 2)).isFalse();
        assertThat(group.refusals).isEmpty();
        group.start(1);
        assertThat(group.refusals).containsOnlyKeys(2);
        assertThat(group.refusals.get(2))
                .contains(group.disks.get(1).getCluster(), other.disks.get(1).getCluster());
    }

    @Test
    void aNewServerWithAnotherMemberListIsRefusedAndCanBeCorrected() {
        group.start(1, 2);
        group.launch(3, List.of("1", "3", "4"), false);
        group.run(1_000);
        assertThat(group.refusals).containsOnlyKeys(3);
        assertThat(group.refusals.get(3)).contains("--peers 1,2,3", "--peers 1,3,4");
        group.start(3);
        assertAllTalk();
    }

    @Test
    void anOlderCopyIsRefusedAloneButOpensWithAllOthers() {
        group.start(1, 2, 3);
        group.stop(1, 2, 3);
        Map<Integer, Identity> backup = Map.copyOf(group.disks);
        group.start(1, 2, 3);
        group.stop(2);
        group.disks.put(2, backup.get(2));
        for (int attempt = 0; attempt < 3; attempt++) {
            group.start(2);
            assertThat(group.refusals.get(2)).contains("older copy");
        }
        group.stop(1, 3);
        group.disks.putAll(backup);
        group.start(1, 2, 3);
        assertAllTalk();
    }

    @Test
    void directoriesThatWereMigratedEachOnItsOwnAgree() {
        group.migrate(1, 2, 3);
        group.start(1, 2);
        group.stop(1, 2);
        group.start(2, 3);
        assertThat(group.talk(2, 3)).isTrue();
        group.start(1);
        assertAllTalk();
        assertThat(group.warnings).isEmpty();
    }

    @Test
    void aServerThatLostItsDirectoryBeforeTheMigrationIsRefused() {
        group.migrate(1, 3);
        group.start(1, 2, 3);
        assertThat(group.refusals).containsOnlyKeys(2);
        group.launch(2, ALL, true);
        group.run(1_000);
        assertAllTalk();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void withoutWipesAllServersEndInOneCluster(int size) {
        for (int seed = 0; seed < 100; seed++) {
            SimulatedGroup simulated = runWithFaults(size, seed, 0);
            simulated.heal();
            simulated.start(IntStream.rangeClosed(1, size).toArray());
            assertThat(simulated.refusals).as("seed %d", seed).isEmpty();
            for (int server = 2; server <= size; server++) {
                assertThat(simulated.talk(1, server)).as("seed %d", seed).isTrue();
            }
        }
    }

    /** Only a majority of directories that know nothing of a cluster can begin another one, which stays apart. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void noClusterAdmitsTwoDirectoriesAtOneAddress(int size) {
        assertOneDirectoryForEachAddress(size, 100);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    @Tag("release")
    void noClusterAdmitsTwoDirectoriesAtOneAddressInManyRuns(int size) {
        assertOneDirectoryForEachAddress(size, 1_000);
    }

    private void assertOneDirectoryForEachAddress(int size, int runs) {
        int lateAdmissions = 0;
        for (int seed = 0; seed < runs; seed++) {
            List<Identity> admitted = runWithFaults(size, seed, 8).admissions;
            lateAdmissions += admitted.size() > size / 2 + 1 ? 1 : 0;
            for (Identity one : admitted) {
                for (Identity other : admitted) {
                    if (one.getAddress().equals(other.getAddress()) && !one.equals(other)) {
                        assertThat(one.getCluster()).as("seed %d", seed).isNotEqualTo(other.getCluster());
                    }
                }
            }
        }
        assertThat(lateAdmissions).isGreaterThan(runs * 100 / 1_000);
    }

    private static SimulatedGroup runWithFaults(int size, int seed, int wipePercent) {
        SimulatedGroup simulated = new SimulatedGroup(size, seed);
        Random random = new Random(31L * seed + size);
        for (int step = 0; step < 40; step++) {
            int server = 1 + random.nextInt(size);
            int draw = random.nextInt(100);
            if (draw < wipePercent) {
                simulated.wipe(server);
            } else if (draw < 30) {
                simulated.stop(server);
            } else if (draw < 40) {
                simulated.cut(server, 1 + random.nextInt(size));
            } else if (draw < 47) {
                simulated.heal();
            } else {
                simulated.launch(server);
            }
            simulated.run(random.nextInt(4) == 0 ? 5_000 : random.nextInt(200));
        }
        return simulated;
    }

    private void assertAllTalk() {
        assertThat(group.refusals).isEmpty();
        assertThat(List.of(group.talk(1, 2), group.talk(2, 3), group.talk(3, 1)))
                .containsOnly(true);
        assertThat(group.disks.values().stream().map(Identity::getCluster).distinct())
                .hasSize(1);
    }
}
