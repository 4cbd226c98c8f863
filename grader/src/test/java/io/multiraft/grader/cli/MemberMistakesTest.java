// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static io.multiraft.grader.cli.LabCommand.outputOf;
import static io.multiraft.grader.cli.RealServers.freeAddresses;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.cluster.CurrentMembers;
import io.multiraft.grader.cluster.GrpcCalls;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.cluster.LocalMembers;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.node.Address;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Lost directories, other names and reused addresses in groups whose members change, with server processes. */
@Tag("release")
class MemberMistakesTest {
    @TempDir
    private Path folder;

    @RegisterExtension
    private final RealServers servers = new RealServers();

    @Test
    void aRaftOnlyClusterChangesItsMembersAndDoesNotStartAnEmptyFounder() throws Exception {
        String data = folder.toString();
        LabProcess cluster = servers.start("cluster up --raft-only --replicas 1 --port 0 --no-page", folder);
        cluster.awaitLine("ready: ");
        outputOf("kv put k acknowledged --impl reference --data", data);
        outputOf("group add --data", data);
        List<Address> two = new LocalMembers(folder).servers("kv");
        outputOf("group remove " + two.get(1) + " --servers " + two.get(0)); // this command does not know the folder
        outputOf("group add --data", data);
        outputOf("group add --data", data);
        cluster.terminate();
        FileAccess.deleteFolder(folder.resolve("kv-1"));

        LocalMembers local = new LocalMembers(folder);
        Address founder = local.servers("kv").get(0);
        assertThat(servers.start("cluster up --raft-only --no-page", folder).awaitLine("is empty"))
                .contains("./lab group replace " + founder);
        outputOf("group replace " + founder, "--data", data);
        assertThat(local.servers("kv")).hasSize(3).doesNotContain(founder);
        assertThat(outputOf("kv get k --impl reference --data", data)).isEqualTo("acknowledged\n");
    }

    @Test
    void aServerIsAddedOnlyByItsOwnNameAndItsFounderNeitherReturnsEmptyNorPassesItsAddressOn() throws Exception {
        List<String> addresses = freeAddresses(2);
        String first = addresses.get(0);
        String second = addresses.get(1);
        String founding = "server config --id 1 --peers " + first;
        LabProcess founder = servers.start(founding + " --first-start", folder.resolve("first"));
        servers.start(
                "server config --id 2 --join " + second + " --peers " + otherName(first), folder.resolve("second"));
        assertThat(lab("group add " + otherName(second) + " --servers " + first).err())
                .contains("calls itself " + second);
        assertThat(outputOf("group add " + second + " --servers " + otherName(first)))
                .endsWith("voters: " + first + "," + second + "\n");

        founder.kill();
        assertThat(servers.start(founding, folder.resolve("empty")).awaitLine("is refused"))
                .contains("data directory of " + first);
        servers.start(founding, folder.resolve("first"));
        outputOf("group remove " + first + " --servers " + second);
        CurrentMembers members;
        try (GrpcCalls calls = new GrpcCalls()) {
            members = CurrentMembers.knownTo(List.of(new Address(second)), calls);
        }
        assertThat(members.findOtherGroupOf(new Address(first), "shard 1")).isPresent();
    }

    private static String otherName(String address) {
        return address.replace("127.0.0.1", "localhost");
    }

    @Test
    void aMemberFollowsANameWhoseOldIpAddressAnotherClusterHasTaken() throws Exception {
        List<Integer> ports = LocalCluster.freePorts(2);
        String one = "127.0.0.1:" + ports.get(0);
        String peers = " --peers " + one + ",two.test:" + ports.get(1);
        Path hosts = folder.resolve("hosts");
        List<String> names = List.of("-Djdk.net.hosts.file=" + hosts);
        FileAccess.writeDurably(hosts, "127.0.0.2 two.test\n");
        LabProcess first = servers.start(List.of(), names, "server kv --id 1" + peers, folder.resolve("one"));
        LabProcess second = servers.start(List.of(), names, "server kv --id 2" + peers, folder.resolve("two"));
        outputOf("kv put k v --impl reference --servers " + one + ",127.0.0.2:" + ports.get(1));
        second.kill();
        servers.start("server kv --id 1 --peers 127.0.0.2:" + ports.get(1), folder.resolve("other"));
        first.awaitLine("with the same list");

        FileAccess.writeDurably(hosts, "127.0.0.3 two.test\n");
        servers.start(List.of(), names, "server kv --id 2" + peers, folder.resolve("two"));
        // to win an election, a server must reach the other with a stream of its own
        LabProcess transfer = LabProcess.start(List.of(), names, List.of("group", "transfer", one, "--servers", one));
        try {
            transfer.awaitLine("leader: " + one);
        } finally {
            transfer.kill();
        }
    }
}
