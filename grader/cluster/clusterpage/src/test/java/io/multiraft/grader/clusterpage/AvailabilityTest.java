// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvailabilityTest {
    /** A server such as "leader 2", "follower 1 cut-off", "down" or "silent". */
    private static ClusterView.Member server(String address, String words) {
        String[] parts = words.split(" ", -1);
        ClusterView.RaftView raft = parts.length == 1
                ? null
                : new ClusterView.RaftView(parts[0], Long.parseLong(parts[1]), 0, 0, 0, List.of());
        return new ClusterView.Member(
                address, address, true, words.equals("down"), words.equals("silent"), parts.length == 3, null, raft);
    }

    @ParameterizedTest
    @CsvSource({
        "leader 1;follower 1;down, 3, AVAILABLE",
        "leader 1 cut-off;leader 2;follower 2, 3, AVAILABLE",
        "leader 1 cut-off, 1, AVAILABLE",
        "leader 1;follower 1;follower 1;down;down, 3, AVAILABLE",
        "leader 1;follower 1 cut-off;down, 3, NO_MAJORITY",
        "down;down;down, 3, NO_MAJORITY",
        "leader 1;down, 2, NO_MAJORITY",
        "leader 1 cut-off;follower 1;follower 1, 3, NO_LEADER",
        "leader 1;candidate 2;follower 2, 3, NO_LEADER",
        "leader 1;silent;down, 3, UNKNOWN",
        "follower 1;follower 1;silent, 3, UNKNOWN",
        "leader 1;down;down, 5, UNKNOWN"
    })
    void aGroupIsAvailableIfALeaderHasAMajorityOfTheVoters(String states, int voters, Availability expected) {
        String[] words = states.split(";", -1);
        List<ClusterView.Member> servers = IntStream.range(0, words.length)
                .mapToObj(i -> server("n" + i, words[i]))
                .toList();

        assertThat(Availability.of(
                        servers,
                        IntStream.range(0, voters).mapToObj(i -> "n" + i).toList()))
                .isEqualTo(expected);
    }
}
