// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangedMembersTest {
    private final SimulatedGroup group = new SimulatedGroup(3, 1);

    @Test
    void aNewServerIsAdmittedOnlyAfterItHasBecomeALearner() {
        group.start(1, 2, 3, 4);
        assertThat(group.talk(1, 4) || group.talk(4, 1)).isFalse();
        assertThat(group.warnings).singleElement().asString().contains("4 waits to join", "./lab group add");

        commit(1, List.of(1, 2, 3), List.of(4));
        assertThat(group.talk(2, 4) && group.talk(4, 3)).isTrue();
        assertThat(group.disks.get(4).getCluster()).isEqualTo(group.disks.get(1).getCluster());
    }

    @Test
    void aNewServerNeedsOneAddressAndAMajorityOfTheVoters() {
        group.start(1, 2, 3);
        group.cut(4, 2);
        group.cut(4, 3);
        group.launch(4, List.of("1"), false);
        commit(1, List.of(1, 2, 3), List.of(4));
        assertThat(group.talk(1, 4)).isFalse();
        assertThat(group.warnings).last().asString().contains("until a majority of the voters replies");

        group.heal();
        group.cut(4, 3);
        group.run(10_000);
        assertThat(group.talk(1, 4)).isTrue();
        assertThat(group.disks.get(4).getMembersList()).containsExactly("1", "2", "3");
    }

    @Test
    void aGroupOfAnEarlierReleaseAdmitsANewServer() {
        group.migrate(1, 2, 3);
        group.start(1, 2, 3, 4);
        commit(1, List.of(1, 2, 3), List.of(4));
        assertThat(group.refusals).isEmpty();
        assertThat(group.talk(1, 4) && group.talk(4, 2)).isTrue();
    }

    @Test
    void aVoterCannotJoinAgainEvenIfNobodyKnowsItsDirectory() {
        group.start(1, 2);
        group.launch(3, List.of("1", "2"), false, true);
        group.run(10_000);
        assertThat(group.refusals.get(3)).contains("is a voter", "./lab group replace");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void aServerThatComesBackEmptyIsRefusedByMembersThatItsOptionsDoNotName(int server) {
        replaceOneAndTwo();
        group.stop(3, 4, 5);
        group.wipe(server);
        group.start(server, 5);
        assertThat(group.refusals).containsOnlyKeys(server);
        assertThat(group.refusals.get(server)).contains("is empty", "./lab group replace");
    }

    @Test
    void aMemberThatHasMissedAllChangesLearnsThemFromANewOne() {
        group.start(1, 2, 3);
        group.stop(3);
        group.start(4);
        commit(1, List.of(1, 2, 3), List.of(4));
        commit(1, List.of(3, 4), List.of());
        group.stop(1, 2);
        group.start(3);
        assertThat(group.talk(3, 4) && group.talk(4, 3)).isTrue();
        assertThat(group.disks.get(3).getCurrent().getVotersList()).containsExactly("3", "4");
    }

    @Test
    void aRemovedServerLearnsOfItsRemovalAndGetsNoStream() {
        group.start(1, 2, 3);
        commit(1, List.of(1, 2), List.of());
        assertThat(Identities.knowsRemovalOf(group.disks.get(3), "3")).isTrue();
        assertThat(group.talk(3, 1)).isFalse();
    }

    @Test
    void aNewServerDoesNotHelpAnEmptyOneToFoundACluster() {
        group.launch(2, List.of("1", "3"), false, true);
        group.start(1);
        assertThat(group.admissions).isEmpty();
    }

    @Test
    void noTwoDirectoriesAreAdmittedAtTheAddressOfALearner() {
        int admissions = 0;
        for (int seed = 0; seed < 300; seed++) {
            SimulatedGroup simulated = new SimulatedGroup(3, seed);
            simulated.start(1, 2, 3);
            simulated.commit(1, List.of(1, 2, 3), List.of(4));
            Random random = new Random(seed);
            for (int step = 0; step < 40; step++) {
                int server = 1 + random.nextInt(4);
                switch (random.nextInt(8)) {
                    case 0 -> simulated.wipe(4);
                    case 1 -> simulated.stop(server);
                    case 2 -> simulated.cut(server, 1 + random.nextInt(4));
                    case 3 -> simulated.heal();
                    default -> simulated.launch(server);
                }
                simulated.run(random.nextInt(600));
            }
            assertThat(simulated.admissions).as("seed %d", seed).hasSizeLessThanOrEqualTo(4);
            admissions += simulated.admissions.size() - 3;
        }
        assertThat(admissions).isGreaterThan(50);
    }

    private void replaceOneAndTwo() {
        group.start(1, 2, 3, 4, 5);
        commit(3, List.of(1, 2, 3), List.of(4));
        commit(3, List.of(2, 3, 4), List.of(5));
        commit(3, List.of(3, 4, 5), List.of());
        group.stop(1, 2);
        assertThat(group.talk(4, 5) && group.talk(5, 3)).isTrue();
    }

    private void commit(int leader, List<Integer> voters, List<Integer> learners) {
        group.commit(leader, voters, learners);
        group.run(10_000);
    }
}
