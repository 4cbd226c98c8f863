// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static io.multiraft.grader.cli.LabCommand.outputOf;
import static io.multiraft.grader.cli.RealServers.awaitProblem;
import static io.multiraft.grader.cli.RealServers.copyTree;
import static io.multiraft.grader.cli.RealServers.freeAddresses;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Server processes that are started with an empty, foreign or outdated directory, or with other addresses. */
@Tag("release")
class WrongDirectoryTest {
    @TempDir
    private Path folder;

    @RegisterExtension
    private final RealServers servers = new RealServers();

    private final List<String> addresses = freeAddresses(4);
    private final String peers = String.join(",", addresses.subList(0, 3));

    @Test
    void anAcknowledgedWriteSurvivesEveryMistakeWithADirectory() throws Exception {
        Path own = folder.resolve("own");
        Path other = folder.resolve("other");
        String otherCluster = createCluster(other);
        String ownCluster = createCluster(own);
        copyTree(own, folder.resolve("backup"));

        LabProcess one = kv(1, own.resolve("kv-1"));
        LabProcess two = kv(2, own.resolve("kv-2"));
        outputOf("kv put k acknowledged --impl reference --servers " + peers);
        one.kill();
        two.kill();

        LabProcess three = kv(3, own.resolve("kv-3")).awaitReady(); // has missed the write
        assertThat(refusalOf(kv(2, folder.resolve("empty")))).contains("is empty", ownCluster);
        awaitProblem(addresses.get(1) + " is empty", "--servers", peers);

        LabProcess foreign = kv(2, other.resolve("kv-2"));
        assertThat(three.awaitLine("belongs to cluster")).contains(ownCluster, otherCluster);
        awaitProblem(otherCluster, "--servers", peers);
        one = kv(1, own.resolve("kv-1"));
        assertThat(refusalOf(foreign)).contains(ownCluster, otherCluster);
        assertThat(outputOf("kv get k --impl reference --servers " + peers)).isEqualTo("acknowledged\n");

        copyTree(folder.resolve("backup/kv-2"), folder.resolve("older"));
        assertThat(refusalOf(kv(2, folder.resolve("older")))).contains("older copy");

        String wrongPeers = peers.replace(addresses.get(2), addresses.get(3));
        LabCommand wrongList =
                lab("server kv --id 2 --impl reference --peers " + wrongPeers, "--data", "" + own.resolve("kv-2"));
        assertThat(wrongList.errorLine(ExitCode.CANNOT_START)).contains(sorted(peers), sorted(wrongPeers));

        two = kv(2, own.resolve("kv-2"));
        outputOf("cluster status --wait 120 --servers " + peers);
        List.of(one, two, three).forEach(LabProcess::kill);

        // the backup opens as a whole, and with one directory missing
        Files.move(folder.resolve("backup/kv-3"), folder.resolve("backup/kv-3.old"));
        LabProcess restored = servers.start("cluster up", folder.resolve("backup"));
        assertThat(outputOf("kv get origin --impl reference --servers " + peers))
                .isEqualTo("own\n");
        assertThat(restored.awaitLine("is refused")).startsWith("lab: kv 3 is refused: ");
    }

    /** Runs a cluster at the addresses of {@link #peers}, stops it, and returns its id. */
    private String createCluster(Path data) throws Exception {
        Json.write(data.resolve("cluster.json"), Map.of("kv", addresses.subList(0, 3)));
        LabProcess cluster = servers.start("cluster up", data);
        outputOf("kv put origin " + data.getFileName() + " --impl reference --servers " + peers);
        String status = outputOf("cluster status --json --wait 120 --servers " + peers);
        cluster.terminate();
        String id = Json.parse(status, JsonNode.class).at("/servers/0/cluster").asString();
        assertThat(id).isNotEmpty();
        return id;
    }

    private LabProcess kv(int id, Path data) throws IOException {
        return servers.kv(id, peers, data);
    }

    private static String refusalOf(LabProcess server) {
        assertThat(server.awaitExitCode()).isEqualTo(ExitCode.CANNOT_START);
        return server.awaitLine("is refused: ");
    }

    private static String sorted(String list) {
        return String.join(",", Arrays.stream(list.split(",", -1)).sorted().toList());
    }
}
