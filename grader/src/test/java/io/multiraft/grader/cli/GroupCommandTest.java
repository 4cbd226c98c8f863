// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static io.multiraft.grader.cli.LabCommand.outputOf;
import static io.multiraft.grader.cli.RealServers.freeAddresses;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.cluster.LocalMembers;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.node.Address;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./lab group} with server processes. */
@Tag("release")
class GroupCommandTest {
    @TempDir
    private Path folder;

    @RegisterExtension
    private final RealServers servers = new RealServers();

    private final List<String> addresses = freeAddresses(5);
    private final String peers = String.join(",", addresses.subList(0, 3));

    @Test
    void aServerThatHasLostItsDiskIsReplaced() throws Exception {
        List<LabProcess> group = new ArrayList<>(List.of(kv(1), kv(2), kv(3)));
        outputOf("kv put k acknowledged --impl reference --servers " + peers);
        outputOf("cluster status --wait 120 --servers " + peers);
        terminateLeadersUntilOneHandsOver(group);
        String lost = addresses.get(0);
        String fresh = addresses.get(3);

        group.get(0).kill();
        FileAccess.deleteFolder(folder.resolve("kv-1"));
        assertThat(kv(1).awaitLine("is refused")).contains("is empty", "./lab group replace");

        assertThat(errorOf("group replace " + lost + " " + lost)).contains("needs a new address");
        assertThat(errorOf("group remove " + fresh)).contains(fresh + " is not a member");
        assertThat(errorOf("group transfer " + fresh)).contains(fresh + " is not a voter");
        assertThat(errorOf("group replace " + addresses.get(4) + " " + fresh)).contains("is not a member");
        lab("group replace " + lost + " --servers " + peers).expect(ExitCode.CANNOT_START);

        LabProcess joining = join(fresh);
        String replace = "group replace " + lost + " " + fresh + " --servers " + peers;
        String output = outputOf(replace);
        assertThat(output).endsWith("voters: " + String.join(",", addresses.subList(1, 4)) + "\n");
        assertThat(outputOf(replace)).as("the same command again").isEqualTo(output);
        assertThat(errorOf("group add " + lost)).contains("has been a member");

        // the leader is a server that the client's list does not contain, and all servers keep their options
        joining.kill();
        join(fresh);
        assertThat(outputOf("group transfer " + fresh + " --servers " + peers)).isEqualTo("leader: " + fresh + "\n");
        assertThat(outputOf("kv get k --impl reference --servers " + peers)).isEqualTo("acknowledged\n");
        assertThat(outputOf("cluster status --wait 120 --servers " + peers))
                .contains("kv 4")
                .doesNotContain(lost);

        outputOf("group remove " + addresses.get(1) + " --servers " + peers);
        assertThat(group.get(1).awaitLine("has been removed")).startsWith("lab: kv 2: ");
    }

    /** On a busy machine, the leader may change before the signal arrives, or the transfer may take too long. */
    private void terminateLeadersUntilOneHandsOver(List<LabProcess> group) throws Exception {
        boolean hasHandedOver = false;
        while (!hasHandedOver) {
            outputOf("group transfer " + addresses.get(1) + " --servers " + peers);
            group.get(1).awaitLine("leads in term");
            int linesBefore = group.get(1).out().size();
            group.get(1).terminate();
            hasHandedOver = group.get(1).out().stream().skip(linesBefore).anyMatch(line -> line.contains("follows"));
            group.set(1, kv(2));
        }
    }

    @Test
    void aLocalClusterStartsTheNewServersAndKeepsThemAfterARestart() throws Exception {
        String data = folder.toString();
        LabProcess cluster = servers.up("--groups 1 --replicas 1 --port 0", folder);
        outputOf("kv put k acknowledged --impl reference --data", data);
        LocalMembers local = new LocalMembers(folder);
        Address first = local.servers("shard 1").get(0);
        assertThat(lab("group remove " + first, "--data", data).err()).contains("only voter");
        assertThat(lab("group add --group 7 --data", data).err())
                .contains("no group 7")
                .hasLineCount(1);
        assertThat(lab("group add --data", data).err()).contains("--group GID").hasLineCount(1);

        Address second = local.add("shard 1", Optional.of(first)); // the first step of an interrupted command
        assertThat(outputOf("group replace " + first, "--data", data)).endsWith("voters: " + second + "\n");
        for (Address configServer : local.servers("config")) {
            outputOf("group replace " + configServer, "--data", data);
        }
        assertThat(lab("config join 2 " + first, "--data", data).err()).startsWith("lab: refused: ");
        cluster.terminate();

        cluster = servers.up("", folder);
        assertThat(cluster.out().stream().filter(line -> line.startsWith("ready: ")))
                .map(line -> line.replaceFirst("ready: (.*) at .*", "$1"))
                .containsExactly("config 4", "config 5", "config 6", "shard 1-2");
        assertThat(outputOf("kv get k --impl reference --data", data)).isEqualTo("acknowledged\n");
        assertThat(lab("config join 2 " + first, "--data", data).err()).contains("was a member of the group 'shard 1'");

        Address third = local.add("shard 1", Optional.empty());
        assertThat(outputOf("group add --group 1 --data", data)).endsWith("voters: " + second + "," + third + "\n");
        outputOf("cluster status --wait 120 --data", data);
    }

    private String errorOf(String words) {
        return lab(words + " --servers " + peers).errorLine(ExitCode.FAILURE);
    }

    private LabProcess kv(int id) throws IOException {
        return servers.kv(id, peers, folder.resolve("kv-" + id));
    }

    private LabProcess join(String address) throws IOException {
        return servers.start(
                "server kv --id 4 --join " + address + " --peers " + addresses.get(2), folder.resolve("kv-4"));
    }
}
