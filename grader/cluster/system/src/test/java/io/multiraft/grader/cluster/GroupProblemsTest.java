// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.cluster.StatusQuery.ServerStatus;
import io.multiraft.node.Address;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GroupProblemsTest {
    private static final long COMMIT_INDEX = 100;

    /** The roles {@code down} and {@code empty} stand for servers that do not vote. */
    @ParameterizedTest
    @CsvSource({
        "leader follower down, true, false",
        "candidate follower down, true, false",
        "follower down down, false, true",
        "leader down down, false, true",
        "follower learner down, false, true",
        "follower empty down, false, true",
        "down down down, false, true",
        "empty down down, false, false"
    })
    void theAdviceIsACommandThatCanWork(String roles, boolean advisesReplace, boolean advisesExport) {
        String problems =
                GroupProblems.of(servers(roles), roles.contains("leader")).toString();
        assertThat(problems.contains("./lab group replace")).isEqualTo(advisesReplace);
        assertThat(problems.contains("./lab kv export")).isEqualTo(advisesExport);
    }

    @ParameterizedTest
    @CsvSource({
        "candidate follower follower, --election-timeout",
        "candidate candidate down, --election-timeout",
        "candidate down, Name all servers",
        "follower, Name all servers"
    })
    void aMajorityThatIsThereOrWasNotAskedIsNotCalledMissing(String roles, String advice) {
        assertThat(GroupProblems.of(servers(roles), /* hasLeader= */ false).toString())
                .contains(advice)
                .doesNotContain("needs a majority", "without a majority");
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "follower", "learner"})
    void aServerWithTheWholeLogIsAProblemUntilItHasAppliedIt(String role) {
        ServerStatus leader = server("leader");
        ServerStatus before = server(role, 10);

        assertThat(GroupProblems.ofLag(leader, before, before).orElseThrow()).contains("makes no progress");
        assertThat(GroupProblems.ofLag(leader, before, server(role, 20)).orElseThrow())
                .contains("still catching up", "index 20");
        assertThat(GroupProblems.ofLag(leader, before, server(role, COMMIT_INDEX)))
                .isEmpty();
    }

    @Test
    void aFailedAttemptToConnectIsAProblemUnlessTheServerIsMerelyStopped() {
        Address server = new Address("a:1");
        assertThat(GroupProblems.ofConnection(server, new IOException(new NoRouteToHostException("No route to host"))))
                .singleElement()
                .asString()
                .startsWith("a:1 cannot be reached: No route to host.");
        assertThat(GroupProblems.ofConnection(server, new ConnectException("Connection refused")))
                .isEmpty();
    }

    private static List<ServerStatus> servers(String roles) {
        return Stream.of(roles.split(" ")).map(GroupProblemsTest::server).toList();
    }

    private static ServerStatus server(String role) {
        return server(role, COMMIT_INDEX);
    }

    private static ServerStatus server(String role, long appliedIndex) {
        return new ServerStatus(
                role,
                !role.equals("down"),
                "kv 1",
                role,
                1L,
                "",
                COMMIT_INDEX,
                appliedIndex,
                1L,
                COMMIT_INDEX,
                0L,
                0L,
                0L,
                role.equals("empty") ? null : "c",
                List.of("a", "b", "c"),
                List.of());
    }
}
