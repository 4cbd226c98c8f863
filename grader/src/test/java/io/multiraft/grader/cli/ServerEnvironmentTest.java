// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static io.multiraft.grader.cli.LabCommand.outputOf;
import static io.multiraft.grader.cli.RealServers.awaitProblem;
import static io.multiraft.grader.cli.RealServers.freeAddresses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.reflection.v1alpha.ServerReflectionGrpc;
import io.grpc.reflection.v1alpha.ServerReflectionRequest;
import io.grpc.reflection.v1alpha.ServerReflectionResponse;
import io.grpc.stub.BlockingClientCall;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.testing.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Server processes on a machine that lets them down: unknown host names, a full disk, flipped bits. */
@Tag("ci")
class ServerEnvironmentTest {
    @TempDir
    private Path folder;

    @RegisterExtension
    private final RealServers servers = new RealServers();

    private final List<String> addresses = freeAddresses(3);
    private final String singleServer = "server kv --id 1 --peers " + addresses.get(0);
    private final String atServer = " --impl reference --servers " + addresses.get(0);

    @Test
    void valuesAreStoredAsTypedAndAKilledServerLeavesOnlyItsData() throws Exception {
        Path temporary = Files.createDirectory(folder.resolve("tmp"));
        Path data = folder.resolve("data");
        LabProcess server = servers.start(List.of(), List.of("-Djava.io.tmpdir=" + temporary), singleServer, data);
        String atFile = "@" + Files.writeString(folder.resolve("name"), "content");
        outputOf("kv put" + atServer, atFile, atFile);
        assertThat(outputOf("kv get --raw" + atServer, atFile)).isEqualTo(atFile);
        assertThat(lab("kv get content" + atServer).err()).contains("no such key");
        outputOf("kv put" + atServer + " -- -h -hello");
        outputOf("kv append" + atServer + " -- -h --lang=zh");
        assertThat(outputOf("kv get --raw" + atServer + " -- -h")).isEqualTo("-hello--lang=zh");
        assertThat(servicesByOldReflection()).contains("KvService");

        // the sectors of zeros make the record look as if it had not been written completely
        outputOf("kv put last" + atServer, "MARK" + "\0".repeat(2_000));
        server.kill();
        if (!OS.WINDOWS.isCurrentOs()) {
            assertThat(temporary).isEmptyDirectory();
        }
        damageLastRecord(data);
        LabCommand restart = lab(singleServer + " --impl reference", "--data", data.toString());
        assertThat(restart.errorLine(ExitCode.CANNOT_START)).contains("is corrupt", "invalid checksum");
    }

    @SuppressWarnings("deprecation") // the version that older clients use
    private String servicesByOldReflection() throws Exception {
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(addresses.get(0)).usePlaintext().build();
        try {
            BlockingClientCall<ServerReflectionRequest, ServerReflectionResponse> call =
                    ServerReflectionGrpc.newBlockingV2Stub(channel).serverReflectionInfo();
            call.write(ServerReflectionRequest.newBuilder().setListServices("").build());
            return call.read().toString();
        } finally {
            channel.shutdownNow();
        }
    }

    private static void damageLastRecord(Path data) throws IOException {
        Path segment = RealServers.logFilesIn(data).getLast();
        byte[] bytes = Files.readAllBytes(segment);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf("MARK")] ^= 1;
        Files.write(segment, bytes);
    }

    @Test
    @Tag("release")
    void aHostNameIsResolvedAgainAndAFollowerThatIsCutOffIsReported() throws Exception {
        List<String> names = withHosts("127.0.0.1 one");
        String peers = String.join(",", addresses);
        String viaName = " --route " + addresses.get(2) + "=" + addresses.get(2).replace("127.0.0.1", "three");
        LabProcess one =
                servers.start(List.of(), names, "server kv --id 1 --peers " + peers + viaName, folder.resolve("1"));
        servers.start(List.of(), names, "server kv --id 2 --peers " + peers + viaName, folder.resolve("2"));
        assertThat(one.awaitLine("is unknown")).contains(addresses.get(2));
        outputOf("kv put k v --impl reference --servers " + peers);

        // the leader cannot reach it, and its own log is too short to win an election
        servers.start("server kv --id 3 --peers " + peers, folder.resolve("3"));
        awaitProblem(addresses.get(2) + " makes no progress", "--servers", peers);
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 three\n");
        outputOf("cluster status --wait 120 --servers " + peers);
    }

    @Test
    void aServerStartsAlthoughAHostInItsPeersIsUnknown() throws Exception {
        List<String> names = withHosts("127.0.0.1 one");
        String peers = addresses.get(0) + "," + addresses.get(1).replace("127.0.0.1", "two");
        LabProcess server = servers.start(List.of(), names, "server kv --id 1 --peers " + peers, folder.resolve("1"));
        server.awaitReady();
        assertThat(server.awaitLine("cannot connect to two:")).endsWith("unknown host");
    }

    @Test
    void serversAndCommandsAcceptHostNamesThatAreInvalidInAUri() throws Exception {
        List<String> names = withHosts("127.0.0.1 kv_1 kv.2b");
        String peers = addresses.get(0).replace("127.0.0.1", "kv_1") + ","
                + addresses.get(1).replace("127.0.0.1", "kv.2b");
        servers.start(List.of(), names, "server kv --id 1 --peers " + peers, folder.resolve("1"));
        servers.start(List.of(), names, "server kv --id 2 --peers " + peers, folder.resolve("2"));

        for (String command : List.of("kv put k v --impl reference", "cluster status --wait 120 --check-data")) {
            LabProcess process =
                    LabProcess.start(List.of(), names, List.of((command + " --servers " + peers).split(" ")));
            assertThat(process.awaitExitCode()).as("%s", process.err()).isZero();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("release")
    void aFullDiskStopsTheServerWithOneLineAndLosesNothing() throws Exception {
        Path disk = Files.createDirectory(folder.resolve("disk"));
        assumeTrue(
                Programs.succeeds("unshare", "-rm", "mount", "-t", "tmpfs", "tmpfs", disk.toString()),
                "needs a mount namespace of its own");
        Path saved = folder.resolve("saved");
        // the small disk exists only for this shell, which saves the data when the server has stopped
        String script = "disk=$1 saved=$2; shift 2; mount -t tmpfs -o size=28m tmpfs \"$disk\" && \"$@\"; code=$?;"
                + " cp -R \"$disk/data\" \"$saved\"; exit $code";
        List<String> wrapper = List.of("unshare", "-rm", "sh", "-c", script, "sh", disk.toString(), saved.toString());
        LabProcess server = servers.start(wrapper, List.of(), singleServer + " --until-eof", disk.resolve("data"));
        server.awaitReady();
        String value = "x".repeat(500_000);
        int acknowledged = 0;
        while (server.err().isEmpty()) {
            LabCommand put = lab("kv put --timeout 2 key" + acknowledged + atServer, value);
            acknowledged += put.exitCode() == ExitCode.OK ? 1 : 0;
        }
        assertThat(server.errorLine(ExitCode.FAILURE)).startsWith("lab: kv 1 has stopped: the disk is full");

        servers.start(singleServer, saved);
        assertThat(acknowledged).isPositive();
        for (int i = 0; i < acknowledged; i++) {
            assertThat(outputOf("kv get --raw key" + i + atServer).equals(value))
                    .as("key%d", i)
                    .isTrue();
        }
    }

    /** The options of a JVM that knows only the host names in this line. */
    private List<String> withHosts(String line) throws IOException {
        return List.of("-Djdk.net.hosts.file=" + Files.writeString(folder.resolve("hosts"), line + "\n"));
    }
}
