// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.SkeletonFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A student who has completed the first steps of a lab gets all points for them, and no points for later steps. */
class CumulativeStepsTest {
    private static final Path HOME = Path.of(System.getProperty("lab.home"));

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"", "1A", "1B", "1C", "1D"})
    void completedStepsOfLab1EarnTheirPoints(String lastStep) throws IOException {
        assertPointsUpTo(lastStep, "lab1", "1D");
    }

    /** Uses the reference's Raft, because the student's lab 1 may not be started. */
    @ParameterizedTest
    @ValueSource(strings = {"", "2A", "2B", "2C", "2D"})
    void completedStepsOfLab2EarnTheirPoints(String lastStep) throws IOException {
        assertPointsUpTo(lastStep, "lab2", "2D", "--raft", "reference");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "3A", "3B", "3C"})
    void completedStepsOfLab3EarnTheirPoints(String lastStep) throws IOException {
        assertPointsUpTo(lastStep, "lab3", "3C", "--raft", "reference", "--kv", "reference");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "4A", "4B", "4C", "4D"})
    void completedStepsOfLab4EarnTheirPoints(String lastStep) throws IOException {
        assertPointsUpTo(lastStep, "lab4", "4D", "--raft", "reference", "--kv", "reference", "--config", "reference");
    }

    /** Grades a student who has completed {@code lab} up to {@code lastStep}. The lab ends with {@code finalStep}. */
    private void assertPointsUpTo(String lastStep, String lab, String finalStep, String... options) throws IOException {
        Path repository = folder.resolve("repo");
        for (String each : Skeleton.labs(HOME)) {
            new SkeletonFolder(repository)
                    .write(Skeleton.upTo(each.equals(lab) ? lastStep : lastStepOfOtherLabs(lastStep), HOME, each));
        }
        Path json = folder.resolve("report.json");
        List<String> command = new ArrayList<>(List.of(
                "grade",
                lab,
                "--brief",
                "--schedules",
                schedules(lastStep),
                "--impl",
                repository.toString(),
                "--json",
                json.toString()));
        command.addAll(List.of(options));
        int exit = Lab.run(command.toArray(String[]::new));
        JsonNode report = new ObjectMapper().readTree(json.toFile());
        Map<String, String> expected = new LinkedHashMap<>();
        Map<String, String> scores = new LinkedHashMap<>();
        report.at("/labs/0/steps").forEach(step -> {
            String name = step.get("step").asText();
            long max = step.get("max").asLong();
            expected.put(name, (name.compareTo(lastStep) <= 0 ? max : 0) + "/" + max);
            scores.put(name, step.get("score").asLong() + "/" + max);
            if (lastStep.isEmpty()) {
                assertThat(step.get("status").asText()).isEqualTo("not-started");
            }
        });
        assertThat(report.get("max").asLong()).isEqualTo(100);
        assertThat(scores).isEqualTo(expected).hasSizeGreaterThanOrEqualTo(3);
        assertThat(exit).isEqualTo(lastStep.equals(finalStep) ? ExitCode.OK : ExitCode.FAILURE);
    }

    /** The last completed step of the other labs. Step 2D also needs code in lab 1. */
    private static String lastStepOfOtherLabs(String lastStep) {
        return switch (lastStep) {
            case "2C" -> "1D";
            case "2D" -> "2D";
            default -> "";
        };
    }

    /**
     * Number of schedules after which the grader detects that the next step is missing. A missing step 4C or 2D needs
     * more schedules. In the case of 2D, reads without ReadIndex fail only when a deposed leader replies.
     */
    private static String schedules(String lastStep) {
        return switch (lastStep) {
            case "2C" -> "500";
            case "4B" -> "500";
            default -> "24";
        };
    }
}
