// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.launcher.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three config servers as processes, and the commands of {@code ./lab config}. Clients retry for up to two minutes, so
 * the tests do not depend on the speed of the machine.
 */
@Tag("release")
class ConfigServersTest {
    private static final Pattern LEADS = Pattern.compile("config-\\d leads in term (\\d+)");

    /** Addresses at which nobody listens. */
    private static final List<String> FREE =
            LocalCluster.freePorts(6).stream().map(port -> "127.0.0.1:" + port).toList();

    /** The configurations in the book's example, indexed by version. */
    private static final List<String> BOOK_EXAMPLE = List.of(
            "{\"Version\":0,\"Buckets\":[0,0,0,0,0,0,0,0,0,0],\"Groups\":{}}",
            exampleVersion(1, "0,0,0,0,0,0,0,0,0,0"),
            exampleVersion(2, "1,0,0,0,0,0,0,0,0,0"),
            exampleVersion(3, "1,1,0,0,0,0,0,0,0,0"),
            exampleVersion(4, "1,1,1,0,0,0,0,0,0,0"),
            exampleVersion(5, "1,1,1,1,0,0,0,0,0,0"),
            exampleVersion(6, "1,1,1,1,1,0,0,0,0,0"));

    @TempDir
    private Path folder;

    private final List<Process> processes = new ArrayList<>();
    private String servers;
    private String printed;
    private String errors;

    private static String exampleVersion(int version, String buckets) {
        return "{\"Version\":" + version + ",\"Buckets\":[" + buckets + "],\"Groups\":{\"1\":[\""
                + String.join("\",\"", FREE.subList(0, 3)) + "\"]}}";
    }

    @BeforeEach
    void choosePorts() {
        servers = LocalCluster.freePorts(3).stream()
                .map(port -> "127.0.0.1:" + port)
                .collect(Collectors.joining(","));
    }

    @AfterEach
    void endProcesses() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void printsTheExampleOfTheBookAndKeepsAllVersionsWhenServersAreKilled() throws Exception {
        start(1, 2, 3);
        assertThat(config("join", "1", String.join(",", FREE.subList(0, 3)), "--no-rebalance"))
                .isZero();
        assertThat(printed).isEqualTo("version 1\n");
        for (int bucket = 0; bucket < 5; bucket++) {
            assertThat(config("move", "" + bucket, "1")).isZero();
        }
        assertThat(config("query", "--json")).isZero();
        assertThat(printed).isEqualTo(BOOK_EXAMPLE.get(6) + "\n");

        int leader = leader();
        kill(leader);
        assertThat(config("query", "--json")).isZero();
        assertThat(printed).isEqualTo(BOOK_EXAMPLE.get(6) + "\n");
        start(leader);
        assertAllVersionsExist();

        for (int id = 1; id <= 3; id++) {
            kill(id);
        }
        start(1, 2, 3);
        assertAllVersionsExist();
        assertThat(config("join", "2", FREE.get(3))).isZero();
        assertThat(printed).isEqualTo("version 7\n");
    }

    private void assertAllVersionsExist() {
        for (int version = 0; version <= 6; version++) {
            assertThat(config("query", "--json", "--version", "" + version)).isZero();
            assertThat(printed).isEqualTo(BOOK_EXAMPLE.get(version) + "\n");
        }
    }

    @Test
    void printsATableAndOneLineForEachError() throws Exception {
        start(1, 2, 3);
        assertThat(config("join", "1", FREE.get(0) + "," + FREE.get(1), FREE.get(2), "2", FREE.get(3)))
                .isZero();
        assertThat(config("join", "7", FREE.get(4), "--no-rebalance")).isZero();
        assertThat(config("query")).isZero();
        assertThat(printed).isEqualTo("""
            version 2, 10 buckets
            group  owns  buckets  servers
                1     5  0-4      %s,%s,%s
                2     5  5-9      %s
                7     0  -        %s
            """.formatted(FREE.get(0), FREE.get(1), FREE.get(2), FREE.get(3), FREE.get(4)));
        assertFails(1, "refused: group 1 has joined already", "join", "1", FREE.get(5));
        assertFails(1, "refused: there is no group 9", "leave", "9");
        assertFails(1, "refused: there is no bucket 10; the buckets are 0 to 9", "move", "10", "1");
        assertFails(1, "there is no version 3", "query", "--version", "3");
        assertFails(2, "--version must be 0 or higher, or -1 for the latest version", "query", "--version", "-2");
        assertFails(
                2,
                "group 4 has no server addresses: write GID HOST:PORT,… for each group",
                "join",
                "4",
                "5",
                FREE.get(5));
        assertThat(config("leave", "1", "2", "7")).isZero();
        assertThat(config("query")).isZero();
        assertThat(printed).endsWith(" none    10  0-9\n");
    }

    @Test
    void aServerWithADifferentNumberOfBucketsStopsWithAnExplanation() throws Exception {
        start(1, 2);
        assertThat(config("join", "1", FREE.get(0))).isZero();
        // first with an empty data directory, then with the state of the cluster
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(startProcess(3, "--buckets", "20").waitFor()).isEqualTo(ExitCode.FAILURE);
            assertThat(Files.readString(outputFile(3, "err")))
                    .endsWith("lab: config 3 has stopped: the cluster has 10 buckets, but this server was started with"
                            + " 20; the number of buckets cannot be changed, so start the server with 10\n");
        }
        start(3);
        kill(1);
        assertThat(config("move", "0", "1")).isZero();
    }

    // ---- helpers ----------------------------------------------------------------------------------------------------

    private void start(int... ids) throws IOException {
        for (int id : ids) {
            startProcess(id);
        }
    }

    /** Starts a server in a process. Its output is written to files. */
    private Process startProcess(int id, String... options) throws IOException {
        List<String> command = LabProcess.command();
        command.addAll(List.of("server", "config", "--id", "" + id));
        command.addAll(
                List.of("--peers", servers, "--data", folder.resolve("" + id).toString()));
        command.addAll(List.of("--impl", "reference"));
        command.addAll(List.of(options));
        Process process = new ProcessBuilder(command)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(outputFile(id, "out").toFile()))
                .redirectError(ProcessBuilder.Redirect.to(outputFile(id, "err").toFile()))
                .start();
        while (processes.size() < id) {
            processes.add(process);
        }
        processes.set(id - 1, process);
        return process;
    }

    private Path outputFile(int id, String stream) {
        return folder.resolve(id + "." + stream);
    }

    private void kill(int id) throws InterruptedException {
        processes.get(id - 1).destroyForcibly().waitFor();
    }

    /** Id of the server that was the leader of the highest term. */
    private int leader() {
        return IntStream.rangeClosed(1, 3)
                .boxed()
                .max(Comparator.comparing(this::lastTermAsLeader))
                .orElseThrow();
    }

    private long lastTermAsLeader(int id) {
        try {
            return LEADS.matcher(Files.readString(outputFile(id, "out")))
                    .results()
                    .map((MatchResult found) -> Long.parseLong(found.group(1)))
                    .reduce(0L, Math::max);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void assertFails(int exit, String line, String... arguments) {
        assertThat(config(arguments)).isEqualTo(exit);
        assertThat(errors).isEqualTo("lab: " + line + "\n");
        assertThat(printed).isEmpty();
    }

    /** Runs {@code ./lab config} with {@code arguments} and returns the exit code. */
    private int config(String... arguments) {
        List<String> all = new ArrayList<>(List.of("config"));
        all.addAll(List.of(arguments));
        all.addAll(List.of("--servers", servers, "--timeout", "120"));
        LabCommand command = LabCommand.run(all.toArray(String[]::new));
        printed = command.out();
        errors = command.err();
        return command.exitCode();
    }
}
