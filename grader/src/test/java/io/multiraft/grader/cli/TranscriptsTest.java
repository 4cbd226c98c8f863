// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Lists;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.testing.SampleFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Terms as instructors and students live them: those in {@code src/test/resources/terms}, and random ones. */
class TranscriptsTest {
    @TempDir
    private static Path root;

    @TestFactory
    Stream<DynamicTest> shortTermsGoAsWritten() {
        return terms("quick");
    }

    @TestFactory
    @Tag("ci")
    Stream<DynamicTest> termsWithGradingsGoAsWritten() {
        return terms("ci");
    }

    @TestFactory
    @Tag("release")
    Stream<DynamicTest> wholeTermsGoAsWritten() {
        return terms("release");
    }

    private static Stream<DynamicTest> terms(String level) {
        return FileAccess.list(SampleFiles.HOME.resolve("grader/src/test/resources/terms/" + level)).stream()
                .filter(file -> file.getFileName().toString().matches(System.getProperty("terms", "") + ".*"))
                .map(file -> DynamicTest.dynamicTest(file.toString(), () -> begin().play(FileAccess.read(file))));
    }

    private static Transcript begin() throws IOException {
        return new Transcript(root.resolve("clone"), Files.createTempDirectory(root, "term"));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 20, 300, 4_000, 50_000, 600_000})
    @Tag("release")
    void aRandomCourseHasTheSameMaximumEverywhere(long seed) throws IOException {
        Map<String, Integer> maxima = new LinkedHashMap<>();
        Transcript term = begin();
        term.play(randomCourse(new Random(seed), maxima));
        String checks = FileAccess.resource(TranscriptsTest.class, "/terms/same-maximum.txt");
        for (var each : maxima.entrySet()) {
            String export = term.play(checks.replace("NAME", each.getKey()).replace("MAX", "" + each.getValue()));
            List<JsonNode> points = Json.parse(export, JsonNode.class).findValues("max_score");
            assertThat(points.stream().mapToInt(JsonNode::asInt).sum()).isEqualTo(each.getValue());
        }
    }

    /** The lines that create the course. Adds the required points of each assignment to {@code maxima}. */
    private static String randomCourse(Random random, Map<String, Integer> maxima) {
        List<String> steps = LabStep.namesOf(LabStep.REQUIRED).subList(0, 6 + random.nextInt(7));
        Iterator<String> extras =
                List.of("two-votes", "short-log", "figure-8", "late-vote").iterator();
        Iterator<String> optional = List.of("1E", "1F", "1G", "late-heartbeat").iterator();
        StringBuilder file = new StringBuilder("write grader/course.toml\n");
        StringBuilder points = new StringBuilder("| [points]\n");
        for (List<String> own : Lists.partition(steps, 2 + random.nextInt(4))) {
            String name = (char) ('a' + random.nextInt(26)) + "-" + maxima.size();
            Map<String, List<String>> lists = new TreeMap<>(Map.of("steps", own));
            if (own.get(0).compareTo("2A") >= 0) {
                lists.put("puzzles", random.nextBoolean() ? List.of(extras.next()) : List.of());
                lists.put("bonus", random.nextBoolean() ? List.of(optional.next()) : List.of());
            }
            file.append("| [[assignments]]\n| name = '" + name + "'\n");
            lists.forEach((key, parts) -> {
                file.append("| " + key + " = " + Json.toSingleLine(parts) + "\n");
                for (String part : parts) {
                    int worth = 1 + random.nextInt(60);
                    points.append("| " + part + " = " + worth + "\n");
                    maxima.merge(name, key.equals("bonus") ? 0 : worth, Integer::sum);
                }
            });
        }
        return file.append(points) + "0$ course new ~/labs";
    }

    @TestFactory
    @Tag("release")
    Stream<DynamicTest> eachStepPassesWithOnlyTheStepsThatItBuildsOn() {
        return DynamicTest.stream(LabStep.ALL.stream(), LabStep::name, step -> {
            String written = step.name() + "|" + String.join("|", LabStep.namesOf(step.prerequisites()));
            begin().play("solve ~/a " + written + " lab1 lab2 lab3 lab4\n0$ grade " + step.name()
                    + " --impl ~/a --raft ~/a --kv ~/a --config ~/a --schedules 100");
        });
    }
}
