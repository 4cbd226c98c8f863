// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.launcher.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three config servers as processes, and the commands of {@code ./lab config}. Clients retry for up to two minutes, so
 * the tests do not depend on the speed of the machine.
 */
@Tag("release")
class ConfigServersTest {
    private static final String WITHOUT_SERVERS = " --allow-unreachable";
    private static final Pattern LEADS = Pattern.compile("config-\\d leads in term (\\d+)");

    /** Addresses at which nobody listens. */
    private static final List<String> FREE = RealServers.freeAddresses(6);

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

    @RegisterExtension
    private final RealServers servers = new RealServers();

    private final String peers = String.join(",", RealServers.freeAddresses(3));
    private final Map<Integer, LabProcess> running = new HashMap<>();

    private static String exampleVersion(int version, String buckets) {
        return "{\"Version\":" + version + ",\"Buckets\":[" + buckets + "],\"Groups\":{\"1\":[\""
                + String.join("\",\"", FREE.subList(0, 3)) + "\"]}}";
    }

    @Test
    void printsTheExampleOfTheBookAndKeepsAllVersionsWhenServersAreKilled() throws Exception {
        start(1, 2, 3);
        assertThat(config("join 1 " + String.join(",", FREE.subList(0, 3)) + " --no-rebalance"))
                .isEqualTo("version 1\n");
        for (int bucket = 0; bucket < 5; bucket++) {
            config("move " + bucket + " 1" + WITHOUT_SERVERS);
        }
        assertThat(config("query --json")).isEqualTo(BOOK_EXAMPLE.get(6) + "\n");

        int leader = leader();
        running.get(leader).kill();
        assertThat(config("query --json")).isEqualTo(BOOK_EXAMPLE.get(6) + "\n");
        start(leader);
        assertAllVersionsExist();

        running.values().forEach(LabProcess::kill);
        start(1, 2, 3);
        assertAllVersionsExist();
        assertThat(config("join 2 " + FREE.get(3) + WITHOUT_SERVERS)).isEqualTo("version 7\n");
    }

    private void assertAllVersionsExist() {
        for (int version = 0; version <= 6; version++) {
            assertThat(config("query --json --version " + version)).isEqualTo(BOOK_EXAMPLE.get(version) + "\n");
        }
    }

    @Test
    void printsATableAndOneLineForEachError() throws Exception {
        start(1, 2, 3);
        config("join 1 %s,%s %s 2 %s".formatted(FREE.get(0), FREE.get(1), FREE.get(2), FREE.get(3)) + WITHOUT_SERVERS);
        config("join 7 " + FREE.get(4) + " --no-rebalance");
        assertThat(config("query"))
                .isEqualTo("""
            version 2, 10 buckets
            group  owns  buckets  servers
                1     5  0-4      %s,%s,%s
                2     5  5-9      %s
                7     0  -        %s
            """.formatted(FREE.get(0), FREE.get(1), FREE.get(2), FREE.get(3), FREE.get(4)));
        assertFails(1, "refused: group 1 has joined already", "join 1 " + FREE.get(5));
        assertFails(1, "refused: there is no group 9", "leave 9");
        assertFails(1, "refused: there is no bucket 10; the buckets are 0 to 9", "move 10 1");
        assertFails(1, "there is no version 3", "query --version 3");
        assertFails(2, "--version must be 0 or higher, or -1 for the latest version", "query --version -2");
        assertFails(
                2, "group 4 has no server addresses: write GID HOST:PORT,… for each group", "join 4 5 " + FREE.get(5));
        config("leave 1 2 7");
        assertThat(config("query")).endsWith(" none    10  0-9\n");
    }

    @Test
    void aServerWithADifferentNumberOfBucketsStopsWithAnExplanation() throws Exception {
        start(1, 2);
        config("join 1 " + FREE.get(0) + WITHOUT_SERVERS);
        // first with an empty data directory, then with the state of the cluster
        for (int attempt = 0; attempt < 2; attempt++) {
            LabProcess third = startProcess(3, " --buckets 20");
            assertThat(third.awaitExitCode()).isEqualTo(ExitCode.FAILURE);
            assertThat(third.err().getLast())
                    .endsWith("lab: config 3 has stopped: the cluster has 10 buckets, but this server was started with"
                            + " 20; the number of buckets cannot be changed, so start the server with 10");
        }
        start(3);
        running.get(1).kill();
        config("move 0 1" + WITHOUT_SERVERS);
    }

    // ---- helpers ----------------------------------------------------------------------------------------------------

    private void start(int... ids) throws IOException {
        for (int id : ids) {
            running.put(id, startProcess(id, ""));
        }
    }

    private LabProcess startProcess(int id, String options) throws IOException {
        return servers.start("server config --id " + id + " --peers " + peers + options, folder.resolve("" + id));
    }

    /** Id of the server that was the leader of the highest term. */
    private int leader() {
        return Collections.max(running.keySet(), Comparator.comparing(this::lastTermAsLeader));
    }

    private long lastTermAsLeader(int id) {
        return LEADS.matcher(String.join("\n", running.get(id).out()))
                .results()
                .map(found -> Long.parseLong(found.group(1)))
                .reduce(0L, Math::max);
    }

    private void assertFails(int exitCode, String line, String words) {
        assertThat(run(words)).isEqualTo(new LabCommand(exitCode, "", "lab: " + line + "\n"));
    }

    /** Runs a command of {@code ./lab config} that must succeed, and returns its output. */
    private String config(String words) {
        return run(words).expect(ExitCode.OK).out();
    }

    private LabCommand run(String words) {
        return lab("config " + words + " --timeout 120 --servers " + peers);
    }
}
