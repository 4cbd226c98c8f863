// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.launcher.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** {@code ./lab live} with real processes. The results do not depend on the speed of the machine. */
@Tag("release")
class LiveTest {
    private static final Path HOME =
            Path.of(System.getProperty("lab.home", "..")).toAbsolutePath().normalize();
    private static final List<String> FAULTS =
            List.of("kill", "pause", "cut", "cut-one-way", "cut-from-clients", "slow");

    @TempDir
    private Path folder;

    @AfterEach
    void allServersHaveEnded() {
        assertThat(ProcessHandle.current()
                        .descendants()
                        .map(process -> process.info().commandLine().orElse("")))
                .noneMatch(command -> command.contains("--until-eof"));
    }

    private JsonNode live(int expectedExit, String lab, String... options) throws IOException {
        Path json = folder.resolve("report.json");
        List<String> arguments = Stream.concat(
                        Stream.of("live", lab, "--raft", "reference", "--client", "reference", "--json", "" + json),
                        Stream.of(options))
                .toList();
        assertThat(Lab.run(arguments.toArray(String[]::new))).isEqualTo(expectedExit);
        return new ObjectMapper().readTree(json.toFile());
    }

    @Test
    void theReferencePassesUnderFaultsOfEachKind() throws IOException {
        JsonNode report = live(ExitCode.OK, "lab2", "--kv", "reference", "--seconds", "15", "--seed", "1");
        assertThat(report.get("verdict").asString()).isEqualTo("passed");
        assertThat(report.has("failure")).isFalse();
        for (String fault : FAULTS) {
            assertThat(report.at("/faults/" + fault).asLong()).as(fault).isPositive();
        }
        for (String fault : List.of("wipe", "swap", "transfer", "replace")) {
            assertThat(report.at("/faults/" + fault).asLong()).as(fault).isPositive();
        }
        for (String operation : List.of("get", "put", "append", "delete")) {
            assertThat(report.at("/operations/" + operation).asLong())
                    .as(operation)
                    .isPositive();
        }
        assertThat(report.get("answered").asLong()).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"lab2, native, 1", "lab2, java, 2", "lab4, java, 1", "lab4, native, 2"})
    void theReferencePassesWithMuchData(String lab, String engine, int seed) throws IOException {
        JsonNode report = live(
                ExitCode.OK,
                lab,
                "--impl=reference",
                "--megabytes=200",
                "--seconds=10",
                "--engine=" + engine,
                "--seed=" + seed);
        assertThat(report.at("/faults/kill-in-snapshot").asLong()).isEqualTo(2);
        assertThat(report.at("/faults/kill-in-handover").asLong()).isEqualTo(lab.equals("lab4") ? 2 : 0);
    }

    @Test
    void theReferencePassesWhileBucketsMove() throws IOException {
        JsonNode report = live(ExitCode.OK, "lab4", "--impl", "reference", "--seconds", "10", "--seed", "1");
        assertThat(report.get("verdict").asString()).isEqualTo("passed");
        for (String fault : FAULTS) {
            assertThat(report.at("/faults/" + fault).asLong()).as(fault).isPositive();
        }
        assertThat(report.at("/changes/migrations").asLong()).isPositive();
        assertThat(report.at("/bank/audits").asLong()).isPositive();
        assertThat(report.get("answered").asLong()).isPositive();
    }

    @Test
    void aStoreThatAppendsTwiceIsDetectedAndTheEvidenceIsKept() throws IOException {
        JsonNode report =
                live(ExitCode.FAILURE, "lab2", "--kv", storeThatAppendsTwice(), "--seconds", "600", "--seed", "1");
        assertThat(report.get("verdict").asString()).isEqualTo("violated");
        assertThat(report.at("/failure/property").asString()).isEqualTo("EXACTLY_ONCE");
        Path kept = Path.of(report.at("/failure/folder").asString());
        for (String file : List.of("schedule.json", "events.txt", "history.html", "server-1.log", "server-1/FORMAT")) {
            assertThat(kept.resolve(file)).isNotEmptyFile();
        }
        // the recorded history is valid input for ./lab check, which finds the same violation
        assertThat(Files.readString(kept.resolve("verdicts.tsv"))).contains("history.txt\tkv\tIllegal\t");
        assertThat(Lab.run("check", kept.toString())).isEqualTo(ExitCode.OK);
        deleteFiles(kept);
    }

    private String storeThatAppendsTwice() throws IOException {
        Path sources = Files.createDirectories(folder.resolve("repo/lab2-kv/src/main/java/io/multiraft/lab2"));
        Path reference = HOME.resolve("solutions/src/main/java/io/multiraft/solutions/lab2");
        for (Path file : files(reference)) {
            Files.writeString(
                    sources.resolve(file.getFileName()),
                    Files.readString(file).replace("io.multiraft.solutions.lab2", "io.multiraft.lab2"));
        }
        String text = Files.readString(sources.resolve("Store.java"));
        String once = ".concat(command.getValue())";
        assertThat(text).containsOnlyOnce(once);
        Files.writeString(sources.resolve("Store.java"), text.replace(once, once + once));
        return folder.resolve("repo").toString();
    }

    private static void deleteFiles(Path tree) throws IOException {
        for (Path file : files(tree)) {
            Files.delete(file);
        }
    }

    private static List<Path> files(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
