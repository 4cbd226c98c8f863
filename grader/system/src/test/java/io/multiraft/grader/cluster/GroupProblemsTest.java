// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.multiraft.grader.cluster.StatusQuery.ServerStatus;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupProblemsTest {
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
        List<ServerStatus> servers = Splitter.on(' ')
                .splitToStream(roles)
                .map(GroupProblemsTest::server)
                .toList();
        String problems = GroupProblems.of(servers, roles.contains("leader")).toString();
        assertThat(problems.contains("./lab group replace")).isEqualTo(advisesReplace);
        assertThat(problems.contains("./lab kv export")).isEqualTo(advisesExport);
    }

    private static ServerStatus server(String role) {
        return new ServerStatus(
                role,
                !role.equals("down"),
                "kv 1",
                role,
                1L,
                "",
                0L,
                0L,
                1L,
                0L,
                0L,
                0L,
                0L,
                role.equals("empty") ? null : "c",
                List.of("a", "b", "c"),
                List.of());
    }
}
