// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cluster.LocalCluster.freeAddresses;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.grader.cluster.BlockingKvClient;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Server processes with real sockets and disks. The tests do not depend on the speed of the machine. */
@Tag("ci")
class RealSystemTest {
    private static final int SIGTERM_EXIT = 128 + 15;

    @TempDir
    private Path folder;

    private final Deque<AutoCloseable> toClose = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : toClose) {
            each.close();
        }
    }

    @Test
    void acknowledgedWritesSurviveKillingAnyServer() throws Exception {
        List<Address> servers = freeAddresses(3);
        List<LabProcess> running = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            running.add(startServer(id, servers));
        }
        running.forEach(LabProcess::awaitReady);
        BlockingKvClient session = session(servers);
        StringBuilder acknowledged = new StringBuilder();
        append(session, acknowledged, 20);
        for (int victim = 1; victim <= 3; victim++) {
            running.get(victim - 1).kill();
            append(session, acknowledged, 20);
            assertThat(get(session, "log")).isEqualTo(found(acknowledged.toString()));
            running.set(victim - 1, startServer(victim, servers).awaitReady());
            append(session, acknowledged, 20);
        }
        assertThat(session.execute(Operation.PUT, bytes("gone"), bytes("x"))).isEqualTo(new KvResult.Done());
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

    /** Whether a server has had to wait for others depends on the speed of the machine. */
    private static boolean isWaitingNotice(String line) {
        return line.contains("does not vote until")
                || line.contains("is waiting for the config servers")
                || line.contains("is still waiting for other servers");
    }

    private static JsonNode json(String text) throws IOException {
        return new ObjectMapper().readTree(text);
    }

    private void append(BlockingKvClient session, StringBuilder acknowledged, int times) {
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
        String data = folder.resolve("cluster").toString();
        LabProcess cluster =
                lab("cluster", "up", "--data", data, "--port", "0", "--groups", "" + groups, "--impl", "reference");
        cluster.awaitReady();
        assertThat(outputOf("kv", "put", "a", "1", "--timeout", "60", "--data", data, "--impl", "reference"))
                .isEmpty();
        assertThat(outputOf("kv", "append", "a", "2", "--timeout", "60", "--data", data, "--impl", "reference"))
                .isEmpty();
        LabProcess second = lab("cluster", "up", "--data", data, "--impl", "reference");
        assertThat(second.awaitExitCode()).isEqualTo(2);
        assertThat(second.err()).singleElement().asString().contains("-1 is in use by process");
        assertThat(cluster.terminate()).isEqualTo(SIGTERM_EXIT);
        assertThat(cluster.err()).allMatch(RealSystemTest::isWaitingNotice);

        lab("cluster", "up", "--data", data, "--impl", "reference").awaitReady();
        assertThat(outputOf("kv", "get", "a", "--timeout", "60", "--data", data, "--impl", "reference"))
                .isEqualTo("12\n");
        LabProcess status = lab("cluster", "status", "--json", "--data", data);
        status.awaitExitCode(); // the exit code depends on whether there is a leader at this moment
        JsonNode found = json(String.join("\n", status.out()));
        assertThat(found.get("well").isBoolean()).isTrue();
        assertThat(groups == 0 ? found.get("servers") : found.at("/configServers/servers"))
                .hasSize(3)
                .allMatch(each -> each.has("term"));
        JsonNode report = json(outputOf(
                "bench",
                "mixed",
                "--seconds",
                "1",
                "--warm-up",
                "0",
                "--keys",
                "10",
                "--clients",
                "4",
                "--timeout",
                "60",
                "--json",
                "--data",
                data,
                "--impl",
                "reference"));
        assertThat(report.get("errors").asLong()).isZero();
        assertThat(outputOf("bench", "put", "--seconds=1", "--warm-up=0", "--timeout=60", "--stages", "--data", data))
                .containsPattern("clients +count +p50 ms")
                .containsPattern("(kv|shard) \\S+ \\(.+\\) +count");
        if (groups > 0) {
            assertThat(outputOf(
                            "kv", "txn", "expect", "a", "12", "append", "a", "3", "get", "a", "get", "b", "--data",
                            data))
                    .isEqualTo("committed\n{\"key\":\"a\",\"value\":\"123\"}\n{\"key\":\"b\"}\n");
            assertThat(outputOf(
                            "bench",
                            "transfer",
                            "--seconds=1",
                            "--warm-up=0",
                            "--keys=4",
                            "--clients=4",
                            "--timeout=60",
                            "--data",
                            data))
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
        assertThat(errorOf(2, "cluster", "up", "--data", foreign.toString())).contains("it contains thesis.txt");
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
        assertThat(errorOf(2, "kv", "get", "a", "--data", data.toString())).contains("there is no cluster in " + data);
        assertThat(errorOf(2, "kv", "get", "a", "--servers", "nowhere.invalid:1"))
                .contains("its host is unknown");
        assertThat(errorOf(2, "kv", "get")).contains("Missing required parameter: 'KEY'");
        assertThat(errorOf(2, "server", "kv", "--id", "1")).contains("--peers", "--data");
        assertThat(errorOf(2, "server")).contains("config, kv or shard is missing");
        assertThat(errorOf(2, "bench", "put", "--against", "etcd", "--stages")).contains("starts its own servers");
        assertThat(errorOf(2, "bench", "put", "--clients", "0")).contains("must be positive");
        assertThat(errorOf(
                        1, "kv", "get", "a", "--timeout", "1", "--servers", addresses(servers), "--impl", "reference"))
                .startsWith("lab: no result within 1 s");
        assertThat(errorOf(
                        1,
                        "server",
                        "kv",
                        "--id",
                        "1",
                        "--peers",
                        addresses(freeAddresses(3)),
                        "--data",
                        data.toString(),
                        "--impl",
                        "mine"))
                .contains("kv 1 has stopped", "still to be written");
    }

    @Test
    @Tag("release")
    void aClientThatHasNoResultYetPrintsWhatItIsWaitingFor() throws Exception {
        String servers = addresses(freeAddresses(3));
        LabProcess kv = lab("kv", "get", "a", "--timeout", "15", "--servers", servers, "--impl", "reference");
        LabProcess config = lab("config", "query", "--timeout", "15", "--servers", servers);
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
        assertThat(session(servers).execute(Operation.PUT, bytes("k"), tooLong))
                .isEqualTo(new KvResult.TooLarge(KvLimits.DEFAULT.maxValueBytes()));
        assertThat(errorOf(2, "kv", "get", "k".repeat(5_000), "--servers", addresses(servers), "--impl", "reference"))
                .contains("too large", "4096 bytes");
        assertThat(errorOf(1, "kv", "get", "k", "--servers", addresses(servers), "--impl", "reference"))
                .isEqualTo("lab: no such key: k");
    }

    // ---- helpers ---------------------------------------------------------------------------------------------------

    private LabProcess lab(String... arguments) throws IOException {
        LabProcess process = LabProcess.start(arguments);
        toClose.push(process);
        return process;
    }

    private LabProcess startServer(int id, List<Address> servers) throws IOException {
        return lab(serverArguments(id, servers, folder.resolve("kv-" + id)));
    }

    private static String[] serverArguments(int id, List<Address> servers, Path data) {
        return new String[] {
            "server",
            "kv",
            "--id",
            Integer.toString(id),
            "--peers",
            addresses(servers),
            "--data",
            data.toString(),
            "--impl",
            "reference"
        };
    }

    /** Starts a server that must fail, and returns its error message. */
    private static String startError(int id, List<Address> servers, Path data) {
        return errorOf(2, serverArguments(id, servers, data));
    }

    /**
     * Executes a command that must fail with {@code exitCode}. Returns its error message, which must be a single line.
     */
    private static String errorOf(int exitCode, String... arguments) {
        LabCommand command = LabCommand.run(arguments);
        assertThat(command.exitCode()).as(command.err()).isEqualTo(exitCode);
        String text = command.err().strip();
        assertThat(text).startsWith("lab: ").doesNotContain("\n");
        return text;
    }

    /** Executes a command that must succeed, and returns its output. */
    private static String outputOf(String... arguments) {
        LabCommand command = LabCommand.run(arguments);
        assertThat(command.exitCode()).as("%s", command.err()).isZero();
        assertThat(command.err()).isEmpty();
        return command.out();
    }

    private BlockingKvClient session(List<Address> servers) {
        KvClientFactory client = new Implementations(new LayerCompiler(LabHome.path())
                        .compile(ImplementationChoice.all("reference"), List.of(Layer.KV_CLIENT)))
                .kvClient();
        BlockingKvClient session = BlockingKvClient.open(
                client.create(servers, KvClientOptions.DEFAULT.withDeadline(Duration.ofMinutes(2))),
                Duration.ofMinutes(2));
        toClose.push(session);
        return session;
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

    private static String addresses(List<Address> servers) {
        return servers.stream().map(Address::text).collect(Collectors.joining(","));
    }

    private static void flipABitOfTheWriteAheadLog(Path data) throws IOException {
        Path log;
        try (Stream<Path> files = Files.list(data.resolve("log"))) {
            log = files.filter(file -> file.toString().endsWith(".log"))
                    .findFirst()
                    .orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(log);
        bytes[10] ^= 1; // within the first record
        Files.write(log, bytes);
    }
}
