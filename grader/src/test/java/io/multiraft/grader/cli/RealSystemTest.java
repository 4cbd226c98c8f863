// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static io.multiraft.grader.cluster.LocalCluster.freeAddresses;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.BlockingKvClient;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Server processes with real sockets and disks. The tests do not depend on the speed of the machine. */
@Tag("ci")
class RealSystemTest {
    private static final int SIGTERM_EXIT = 128 + 15;

    @TempDir
    private Path folder;

    @RegisterExtension
    private final RealServers processes = new RealServers();

    @Test
    void acknowledgedWritesSurviveKillingAnyServer() throws Exception {
        List<Address> servers = freeAddresses(3);
        List<LabProcess> running = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            running.add(startServer(id, servers));
        }
        running.forEach(LabProcess::awaitReady);
        try (BlockingKvClient session = RealServers.openClient(servers)) {
            StringBuilder acknowledged = new StringBuilder();
            append(session, acknowledged, 20);
            for (int victim = 1; victim <= 3; victim++) {
                running.get(victim - 1).kill();
                append(session, acknowledged, 20);
                assertThat(get(session, "log")).isEqualTo(found(acknowledged.toString()));
                running.set(victim - 1, startServer(victim, servers).awaitReady());
                append(session, acknowledged, 20);
            }
            assertThat(session.execute(Operation.PUT, bytes("gone"), bytes("x")))
                    .isEqualTo(new KvResult.Done());
            assertThat(session.execute(Operation.DELETE, bytes("gone"), ByteString.EMPTY))
                    .isEqualTo(new KvResult.Done());

            // all servers stop when asked to, and continue with their data after a restart
            for (LabProcess each : running) {
                assertThat(each.terminate()).isEqualTo(SIGTERM_EXIT);
                assertThat(each.out()).last().asString().startsWith("stopped: kv");
                assertThat(each.err()).allMatch(RealSystemTest::isWaitingNotice);
            }
            for (int id = 1; id <= 3; id++) {
                running.set(id - 1, startServer(id, servers));
            }
            running.forEach(LabProcess::awaitReady); // the start of a JVM must not count towards the client's deadline
            assertThat(get(session, "log")).isEqualTo(found(acknowledged.toString()));
            assertThat(get(session, "gone")).isEqualTo(new KvResult.NoSuchKey());
        }
    }

    /** Whether a server has had to wait for others depends on the speed of the machine. */
    private static boolean isWaitingNotice(String line) {
        return line.contains("does not vote until")
                || line.contains("is waiting for the config servers")
                || line.contains("is still waiting for other servers");
    }

    private static void append(BlockingKvClient session, StringBuilder acknowledged, int times) {
        for (int i = 0; i < times; i++) {
            String mark = acknowledged.length() + " ";
            assertThat(session.execute(Operation.APPEND, bytes("log"), bytes(mark)))
                    .isEqualTo(new KvResult.Done());
            acknowledged.append(mark);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    @Tag("release")
    void clusterUpStartsAClusterAndARestartKeepsItsData(int groups) throws Exception {
        Path data = folder.resolve("cluster");
        String inData = "--data=" + data;
        LabProcess cluster =
                processes.start("cluster up --port 0 --groups " + groups, data).awaitReady();
        assertThat(outputOf("kv put a 1 --timeout 60 --impl reference", inData)).isEmpty();
        assertThat(outputOf("kv append a 2 --timeout 60 --impl reference", inData))
                .isEmpty();

        assertThat(processes.start("cluster up", data).errorLine(2)).contains("-1 is in use by process");
        assertThat(cluster.terminate()).isEqualTo(SIGTERM_EXIT);
        assertThat(cluster.err()).allMatch(RealSystemTest::isWaitingNotice);

        processes.start("cluster up", data).awaitReady();
        assertThat(outputOf("kv get a --timeout 60 --impl reference", inData)).isEqualTo("12\n");

        // the exit code depends on whether there is a leader at this moment
        JsonNode found = Json.parse(lab("cluster status --json", inData).out(), JsonNode.class);
        assertThat(found.get("well").isBoolean()).isTrue();
        assertThat(groups == 0 ? found.get("servers") : found.at("/configServers/servers"))
                .hasSize(3)
                .allMatch(each -> each.has("term"));
        String briefly = " --seconds=1 --warm-up=0 --timeout=60";
        String report = outputOf("bench mixed --keys 10 --clients 4 --json --impl reference" + briefly, inData);
        assertThat(Json.parse(report, JsonNode.class).get("errors").asLong()).isZero();
        assertThat(outputOf("bench put --stages" + briefly, inData))
                .containsPattern("clients +count +p50 ms")
                .containsPattern("(kv|shard) \\S+ \\(.+\\) +count");
        if (groups > 0) {
            assertThat(outputOf("kv txn expect a 12 append a 3 get a get b", inData))
                    .isEqualTo("committed\n{\"key\":\"a\",\"value\":\"123\"}\n{\"key\":\"b\"}\n");
            assertThat(outputOf("bench transfer --keys=4 --clients=4" + briefly, inData))
                    .contains("errors 0", "transfers committed");
        }
    }

    @Test
    void aServerThatCannotStartPrintsTheReasonInOneLine() throws Exception {
        List<Address> servers = freeAddresses(2);
        Path data = folder.resolve("kv-1");
        LabProcess first = startServer(1, servers).awaitReady();
        assertThat(startError(1, servers, data))
                .isEqualTo("lab: data directory " + data + " is in use by process " + first.pid());
        assertThat(startError(1, servers, folder.resolve("another")))
                .startsWith("lab: cannot listen on " + servers.get(0) + ": ")
                .contains("--peers", "--listen");
        first.terminate();
        assertThat(startError(2, servers, data)).endsWith("belongs to node kv 1, not to node kv 2");
        String marker = Files.readString(data.resolve("FORMAT"));
        Files.writeString(data.resolve("FORMAT"), marker.replaceFirst("version \\d+", "version 99"));
        assertThat(startError(1, servers, data)).contains("has format 99, but this program supports formats up to ");
        Files.writeString(data.resolve("FORMAT"), marker);
        flipABitOfTheWriteAheadLog(data);
        assertThat(startError(1, servers, data)).contains("data directory " + data + " is corrupt: ");

        Path foreign = Files.createDirectories(folder.resolve("foreign"));
        Files.writeString(foreign.resolve("thesis.txt"), "three years of work");
        assertThat(startError(1, servers, foreign)).contains("is not a data directory of the labs", "thesis.txt");
        assertThat(errorOf(2, "cluster up --data", foreign.toString())).contains("it contains thesis.txt");
        assertThat(foreign.resolve("LOCK")).doesNotExist();
    }

    @Test
    void invalidOptionsAreReportedInOneLine() throws IOException {
        List<Address> servers = freeAddresses(3);
        Path data = folder.resolve("data");
        assertThat(startError(4, servers, data))
                .isEqualTo("lab: --id must be between 1 and 3, the number of servers in --peers, not 4");
        assertThat(startError(1, List.of(new Address("here")), data)).contains("host:port", "'here' is not an address");
        assertThat(startError(1, List.of(servers.get(0), servers.get(0)), data)).endsWith(servers.get(0) + " twice");
        assertThat(data).doesNotExist();
        assertThat(errorOf(2, "kv get a --data", data.toString())).contains("there is no cluster in " + data);
        assertThat(errorOf(2, "kv get a --servers nowhere.invalid:1")).contains("its host is unknown");
        assertThat(errorOf(2, "kv get")).contains("Missing required parameter: 'KEY'");
        assertThat(errorOf(2, "server kv --id 1")).contains("--peers", "--data");
        assertThat(errorOf(2, "server")).contains("config, kv or shard is missing");
        assertThat(errorOf(2, "bench put --against etcd --stages")).contains("starts its own servers");
        assertThat(errorOf(2, "bench put --clients 0")).contains("must be positive");
        assertThat(errorOf(1, "kv get a --timeout 1 --impl reference --servers", Addresses.format(servers)))
                .startsWith("lab: no result within 1 s");
        String peers = Addresses.format(freeAddresses(3));
        assertThat(errorOf(1, "server kv --id 1 --impl mine --peers " + peers, "--data=" + data))
                .contains("kv 1 has stopped", "still to be written");
    }

    @Test
    @Tag("release")
    void aClientThatHasNoResultYetPrintsWhatItIsWaitingFor() throws Exception {
        String servers = Addresses.format(freeAddresses(3));
        LabProcess kv = LabProcess.start("kv get a --timeout 15 --impl reference --servers " + servers);
        LabProcess config = LabProcess.start("config query --timeout 15 --servers " + servers);
        assertThat(kv.awaitExitCode()).isEqualTo(ExitCode.FAILURE);
        assertThat(config.awaitExitCode()).isEqualTo(ExitCode.FAILURE);
        assertThat(kv.err()).first().isEqualTo("lab: waiting up to 15 s for a leader; 0 of 3 servers reply");
        assertThat(config.err()).first().isEqualTo("lab: waiting up to 15 s for a leader; 0 of 3 config servers reply");
    }

    @Test
    void oversizedKeysAndValuesAreRejected() throws Exception {
        List<Address> servers = freeAddresses(1);
        startServer(1, servers).awaitReady();
        ByteString tooLong = ByteString.copyFrom(new byte[KvLimits.DEFAULT.maxValueBytes() + 1]);
        try (BlockingKvClient session = RealServers.openClient(servers)) {
            assertThat(session.execute(Operation.PUT, bytes("k"), tooLong))
                    .isEqualTo(new KvResult.TooLarge(KvLimits.DEFAULT.maxValueBytes()));
        }
        String getKey = "kv get --impl reference --servers " + servers.getFirst();
        assertThat(errorOf(2, getKey, "k".repeat(5_000))).contains("too large", "4096 bytes");
        assertThat(errorOf(1, getKey, "k")).isEqualTo("lab: no such key: k");
    }

    // ---- helpers ---------------------------------------------------------------------------------------------------

    private LabProcess startServer(int id, List<Address> servers) throws IOException {
        return processes.kv(id, Addresses.format(servers), folder.resolve("kv-" + id));
    }

    /** Starts a server that must fail, and returns its error message. */
    private static String startError(int id, List<Address> servers, Path data) {
        return errorOf(
                2, "server kv --impl reference --id " + id + " --peers " + Addresses.format(servers), "--data=" + data);
    }

    /**
     * Executes a command that must fail with {@code exitCode}. Returns its error message, which must be a single line.
     */
    private static String errorOf(int exitCode, String words, String... more) {
        String line = lab(words, more).errorLine(exitCode);
        assertThat(line).startsWith("lab: ");
        return line;
    }

    /** Executes a command that must succeed without any notice, and returns its output. */
    private static String outputOf(String words, String... more) {
        LabCommand command = lab(words, more).expect(ExitCode.OK);
        assertThat(command.err()).isEmpty();
        return command.out();
    }

    private static KvResult get(BlockingKvClient session, String key) {
        return session.execute(Operation.GET, bytes(key), ByteString.EMPTY);
    }

    private static KvResult found(String value) {
        return new KvResult.Found(bytes(value));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static void flipABitOfTheWriteAheadLog(Path data) throws IOException {
        Path log = RealServers.logFilesIn(data).getFirst();
        byte[] bytes = Files.readAllBytes(log);
        bytes[10] ^= 1; // within the first record
        Files.write(log, bytes);
    }
}
