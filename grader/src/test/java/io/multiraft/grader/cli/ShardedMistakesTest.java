// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static io.multiraft.grader.cli.LabCommand.outputOf;
import static io.multiraft.grader.cli.RealServers.awaitProblem;
import static io.multiraft.grader.cli.RealServers.freeAddresses;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.cluster.ClusterFile;
import io.multiraft.grader.cluster.LocalMembers;
import io.multiraft.grader.launcher.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Mistakes with the addresses and directories of a sharded cluster that runs as processes. */
@Tag("release")
class ShardedMistakesTest {
    private static final int KEYS = 6;

    @TempDir
    private Path folder;

    @RegisterExtension
    private final RealServers servers = new RealServers();

    @Test
    void noKeyIsLostThroughWrongAddressesOrTheLossOfAWholeGroup() throws Exception {
        Path data = folder.resolve("cluster");
        String inData = "--data=" + data;
        LabProcess cluster = servers.up("--port 0 --groups 1 --replicas 1", data);
        putKeys(inData);
        List<String> free = freeAddresses(2);
        String right = free.get(0);
        String typo = free.get(1);

        String follower = configFollower(data);
        LabCommand otherServer = lab("config join 2 " + follower, inData);
        assertThat(otherServer.exitCode()).isEqualTo(ExitCode.FAILURE);
        assertThat(otherServer.err()).contains("does not belong to group 2", "nothing was changed");

        LabCommand refused = lab("config join --timeout 30 2 " + typo, inData);
        assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILURE);
        assertThat(refused.err()).contains(typo, "--allow-unreachable", "nothing was changed");
        LabCommand join = lab("config join 2 " + typo + " --allow-unreachable --servers " + follower);
        assertThat(join.out()).isEqualTo("version 2\n");
        assertThat(join.err()).contains("no server answers at " + typo, "docs/running.md");
        outputOf("config leave 2", inData);
        awaitProblem("from group 2, which does not answer at " + typo, inData);

        // the way back of docs/running.md; the group is told only one config server, which does not lead
        cluster.terminate();
        cluster = servers.up("--route " + typo + "=" + right, data);
        String shard = "server shard --gid 2 --id 1 --peers " + right + " --config " + configFollower(data);
        LabProcess group = servers.start(shard, folder.resolve("group-2"));
        outputOf("cluster status --wait 120", inData);
        assertThat(lab("config join 2 " + right, inData).err()).doesNotContain("warning", "refused");
        outputOf("cluster status --wait 120", inData);
        assertHasAllKeys(inData);

        group.kill();
        LabProcess empty = servers.start(shard, folder.resolve("empty"));
        assertThat(empty.awaitExitCode()).isEqualTo(ExitCode.CANNOT_START);
        assertThat(empty.awaitLine("is refused")).contains("'shard 2' has joined with the data directories of");

        cluster.terminate();
        for (int id = 1; id <= 3; id++) {
            Files.move(data.resolve("config-" + id), folder.resolve("config-" + id));
        }
        LabCommand withoutConfig = lab("cluster up --impl reference", inData);
        assertThat(withoutConfig.exitCode()).isEqualTo(ExitCode.CANNOT_START);
        assertThat(withoutConfig.err()).contains("config-1,config-2,config-3", "missing or empty");
    }

    @Test
    void aDeletedGroupOfALocalClusterStartsAndJoinsOnceItIsForgotten() throws Exception {
        Path data = folder.resolve("cluster");
        String inData = "--data=" + data;
        LabProcess cluster = servers.up("--port 0 --replicas 1", data);
        putKeys(inData);
        outputOf("config leave 1", inData);
        outputOf("cluster status --wait 120", inData);
        cluster.terminate();
        Files.move(data.resolve("shard-1-1"), folder.resolve("deleted"));
        servers.start("cluster up", data).awaitLine("The cluster is running");

        String join =
                "config join 1 " + new LocalMembers(data).servers("shard 1").get(0);
        assertThat(lab(join + " --timeout 30", inData).err()).contains("./lab config forget 1", "nothing was changed");
        assertThat(lab("config forget 2", inData).err()).contains("still runs");
        outputOf("config forget 1", inData);
        outputOf(join, inData);
        outputOf("cluster status --wait 120", inData);
        assertHasAllKeys(inData);
    }

    private static void putKeys(String inData) {
        for (int i = 0; i < KEYS; i++) {
            outputOf("kv put key" + i + " value" + i + " --impl reference", inData);
        }
    }

    private static void assertHasAllKeys(String inData) {
        for (int i = 0; i < KEYS; i++) {
            assertThat(outputOf("kv get key" + i + " --impl reference", inData)).isEqualTo("value" + i + "\n");
        }
    }

    private static String configFollower(Path data) throws IOException {
        String configServers =
                String.join(",", ClusterFile.readIfPresent(data).orElseThrow().config());
        JsonNode status =
                new ObjectMapper().readTree(outputOf("cluster status --json --wait 120 --servers " + configServers));
        return status.get("servers").findParents("role").stream()
                .filter(server -> server.get("role").asString().equals("follower"))
                .findFirst()
                .orElseThrow()
                .get("address")
                .asString();
    }
}
