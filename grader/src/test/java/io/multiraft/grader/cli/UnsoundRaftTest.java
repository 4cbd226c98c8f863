// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.launcher.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Lab 2 on a Raft that commits entries of older terms by counting replicas (Raft §5.4.2, Figure 8). */
@Tag("release")
class UnsoundRaftTest {
    private static final Path SOLUTIONS =
            Path.of(System.getProperty("lab.home"), "solutions/src/main/java/io/multiraft/solutions");

    private static final String WRITE_TEST = "aCommandIsAcknowledgedAfterOneRoundTripToAMajority";
    private static final String READ_TEST = "readsWriteNothingToTheLogAndWaitForNoTimer";
    private static final String RANDOM_TEST = "resultsAreLinearizableUnderRandomFaults";

    @TempDir
    private Path folder;

    private String repository;

    @BeforeEach
    void copyTheReferenceWithTheBug() throws IOException {
        repository = folder.resolve("repo").toString();
        copy("lab1", folder.resolve("repo/lab1-raft/src/main/java/io/multiraft/lab1"));
        copy("lab2", folder.resolve("repo/lab2-kv/src/main/java/io/multiraft/lab2"));
        Path node = folder.resolve("repo/lab1-raft/src/main/java/io/multiraft/lab1/RaftNode.java");
        String text = Files.readString(node);
        String rule = "if (index > commitIndex && log.term(index) == currentTerm) {";
        assertThat(text).contains(rule);
        Files.writeString(node, text.replace(rule, "if (index > commitIndex) {"));
    }

    private static void copy(String lab, Path to) throws IOException {
        Files.createDirectories(to);
        List<Path> files;
        try (Stream<Path> content = Files.list(SOLUTIONS.resolve(lab))) {
            files = content.toList();
        }
        for (Path file : files) {
            String text = Files.readString(file);
            Files.writeString(to.resolve(file.getFileName()), text.replace("io.multiraft.solutions.", "io.multiraft."));
        }
    }

    private JsonNode grade(String... arguments) throws IOException {
        Path json = folder.resolve("report.json");
        String[] all = Stream.concat(
                        Stream.of("grade", "--impl", repository, "--no-isolated", "--json", json.toString()),
                        Stream.of(arguments))
                .toArray(String[]::new);
        assertThat(Lab.run(all)).isEqualTo(ExitCode.FAILURE);
        return new ObjectMapper().readTree(json.toFile());
    }

    @Test
    void lab2IsGradedOnTheReferenceRaftAndStep2DIsInconclusive() throws IOException {
        JsonNode report = grade(WRITE_TEST, READ_TEST, "--schedules", "40");

        assertThat(report.at("/layers/raft").asString()).isEqualTo("reference");
        assertThat(report.at("/labs/0/steps/0/status").asString()).isEqualTo("passed");
        assertThat(report.at("/labs/0/steps/1/step").asString()).isEqualTo("2D");
        assertThat(report.at("/labs/0/steps/1/status").asString()).isEqualTo("did-not-test");
        assertThat(report.at("/labs/0/steps/1/score").asLong(-1)).isZero();
    }

    @Test
    void step2DIsNotRunWhileAStepOfLab1IsNotStarted() throws IOException {
        Path lab1 = folder.resolve("repo/lab1-raft/src/main/java/io/multiraft/lab1");
        copy("lab1", lab1); // without the bug
        Path node = lab1.resolve("RaftNode.java");
        // the test of 2D never compacts the log, so it would pass
        String method = "public void compact(long index) {";
        String todo = "if (index >= 0) { throw new io.multiraft.node.TodoException(\"1D\", \"compact the log\"); }";
        Files.writeString(node, Files.readString(node).replace(method, method + todo));

        JsonNode step = grade(READ_TEST).at("/labs/0/steps/0");

        assertThat(step.get("status").asString()).isEqualTo("not-started");
        assertThat(step.at("/tests/0/failure/message").asString()).isEqualTo("1D: compact the log");
    }

    @Test
    void anExplicitlyChosenRaftIsUsedAndReportedAsFaulty() throws IOException {
        JsonNode test = grade(RANDOM_TEST, "--raft", repository).at("/labs/0/steps/0/tests/0");

        assertThat(test.get("status").asString()).isEqualTo("failed");
        assertThat(test.at("/failure/property").asString()).isEqualTo("LEADER_COMPLETENESS");
        assertThat(test.at("/failure/layer").asString()).isEqualTo("raft");
    }
}
