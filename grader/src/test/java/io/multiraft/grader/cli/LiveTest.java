// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.report;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.testing.SampleFiles;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** {@code ./lab live} with real processes. The results do not depend on the speed of the machine. */
@Tag("release")
class LiveTest {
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

    private JsonNode live(int exitCode, String words, String... more) {
        return report(exitCode, folder, "live " + words + " --raft reference --client reference", more);
    }

    private static void assertAllHaveOccurred(JsonNode counts, List<String> kinds) {
        for (String kind : kinds) {
            assertThat(counts.path(kind).asLong(0)).as(kind).isPositive();
        }
    }

    @Test
    void theReferencePassesUnderFaultsOfEachKind() {
        JsonNode report = live(ExitCode.OK, "lab2 --kv reference --seconds 15 --seed 1");
        assertThat(report.get("verdict").asString()).isEqualTo("passed");
        assertThat(report.has("failure")).isFalse();
        assertAllHaveOccurred(report.path("faults"), FAULTS);
        assertAllHaveOccurred(report.path("faults"), List.of("wipe", "swap", "transfer", "replace"));
        assertAllHaveOccurred(report.path("operations"), List.of("get", "put", "append", "delete"));
        assertThat(report.get("answered").asLong()).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"lab2, native, 1", "lab2, java, 2", "lab4, java, 1", "lab4, native, 2"})
    void theReferencePassesWithMuchData(String lab, String engine, int seed) {
        String options = " --impl=reference --megabytes=200 --seconds=10 --engine=" + engine + " --seed=" + seed;
        JsonNode report = live(ExitCode.OK, lab + options);
        assertThat(report.at("/faults/kill-in-snapshot").asLong()).isEqualTo(2);
        assertThat(report.at("/faults/kill-in-handover").asLong()).isEqualTo(lab.equals("lab4") ? 2 : 0);
    }

    @Test
    void theReferencePassesWhileBucketsMove() {
        JsonNode report = live(ExitCode.OK, "lab4 --impl reference --seconds 10 --seed 1");
        assertThat(report.get("verdict").asString()).isEqualTo("passed");
        assertAllHaveOccurred(report.path("faults"), FAULTS);
        assertThat(report.at("/changes/migrations").asLong()).isPositive();
        assertThat(report.at("/bank/audits").asLong()).isPositive();
        assertThat(report.get("answered").asLong()).isPositive();
    }

    @Test
    void aStoreThatAppendsTwiceIsDetectedAndTheEvidenceIsKept() {
        String once = ".concat(command.getValue())";
        SampleFiles.writeSolved(folder, "lab2", once, once + once);
        JsonNode report = live(ExitCode.FAILURE, "lab2 --seconds 600 --seed 1", "--kv=" + folder);
        assertThat(report.get("verdict").asString()).isEqualTo("violated");
        assertThat(report.at("/failure/property").asString()).isEqualTo("EXACTLY_ONCE");
        Path kept = Path.of(report.at("/failure/folder").asString());
        for (String file : List.of("schedule.json", "events.txt", "history.html", "server-1.log", "server-1/FORMAT")) {
            assertThat(kept.resolve(file)).isNotEmptyFile();
        }
        // the recorded history is valid input for ./lab check, which finds the same violation
        assertThat(FileAccess.read(kept.resolve("verdicts.tsv"))).contains("history.txt\tkv\tIllegal\t");
        assertThat(Lab.run("check", kept.toString())).isEqualTo(ExitCode.OK);
        FileAccess.deleteFolder(kept);
    }
}
