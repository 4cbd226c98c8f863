// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.testing.RandomCourse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Semesters as instructors and students live them: those in {@code src/test/resources/transcripts}, and random ones. */
class TranscriptsTest {
    @TempDir
    private static Path root;

    @TestFactory
    Stream<DynamicTest> shortSemestersGoAsWritten() {
        return transcripts("quick");
    }

    @TestFactory
    @Tag("ci")
    Stream<DynamicTest> semestersWithGradingsGoAsWritten() {
        return transcripts("ci");
    }

    @TestFactory
    @Tag("release")
    Stream<DynamicTest> wholeSemestersGoAsWritten() {
        return transcripts("release");
    }

    private static Stream<DynamicTest> transcripts(String level) {
        return FileAccess.list(Path.of("src/test/resources/transcripts", level)).stream()
                .filter(file -> file.getFileName().toString().matches(System.getProperty("transcripts", "") + ".*"))
                .map(file -> DynamicTest.dynamicTest(file.toString(), () -> play(file)));
    }

    private static void play(Path file) throws IOException {
        String lines = FileAccess.read(file);
        if (!file.toString().endsWith(".screens")) {
            begin().play(lines);
        } else if ("update".equals(System.getProperty("screens"))) {
            FileAccess.write(file, begin().playWithScreens(lines));
        } else {
            List<String> expected = lines.lines().toList();
            List<String> actual = begin().playWithScreens(lines).lines().toList();
            List<String> difference = UnifiedDiffUtils.generateUnifiedDiff(
                    file.toString(), "now", expected, DiffUtils.diff(expected, actual), /* contextSize= */ 3);
            assertThat(String.join("\n", difference))
                    .as("the screens have changed; if the new ones are right, run this test with -Dscreens=update")
                    .isEmpty();
        }
    }

    @Test
    @Tag("release")
    void aTranscriptFailsForAMissingFileAndForAWarningThatItDoesNotExpect() throws IOException {
        Transcript transcript = begin();
        assertThatThrownBy(() -> transcript.play("show ~/missing.csv")).hasMessageContaining("the files to show");
        assertThatThrownBy(() -> transcript.play("0$ submit 3A --schedules 1 --to ~/a.zip\n+ 0/30"))
                .hasMessageContaining("warning: the code is the unchanged skeleton");
    }

    private static Transcript begin() throws IOException {
        return new Transcript(root.resolve("clone"), Files.createTempDirectory(root, "semester"));
    }

    @ParameterizedTest
    @MethodSource("io.multiraft.grader.testing.RandomCourse#all")
    @Tag("release")
    void aRandomCourseHasTheSameMaximumEverywhere(RandomCourse course) throws IOException {
        Transcript transcript = begin();
        transcript.play("write " + Course.PATH + "\n" + course.file().replaceAll("(?m)^", "| ")
                + "0$ course new ~/labs\n" + expectedWarnings(course));
        String checks = FileAccess.resource(TranscriptsTest.class, "/transcripts/same-maximum.txt")
                .replace("\nWARNINGS\n", "\n" + expectedWarnings(course));
        for (var each : course.maxima().entrySet()) {
            String shown = each.getValue() > 0 ? "MAX" : course.bonuses().get(each.getKey()) + " bonus";
            String export = transcript.play(checks.replace("SHOWN", shown)
                    .replace("NAME", each.getKey())
                    .replace("MAX", "" + each.getValue()));
            List<JsonNode> points = Json.parse(export, JsonNode.class).findValues("max_score");
            assertThat(points.stream().mapToInt(JsonNode::asInt).sum()).isEqualTo(each.getValue());
        }
    }

    /** Lines that expect a warning for each step that has fewer points than tests. */
    private static String expectedWarnings(RandomCourse course) {
        StringBuilder lines = new StringBuilder();
        Matcher setting = Pattern.compile("(?m)^(\\d[A-Z]) = (\\d+)$").matcher(course.file());
        while (setting.find()) {
            String step = setting.group(1);
            if (Integer.parseInt(setting.group(2))
                    < new TestCatalogue()
                            .select(List.of(step)).stream()
                                    .filter(test -> test.points() > 0)
                                    .count()) {
                lines.append("+ step " + step + " has too few points for its tests\n");
            }
        }
        return lines.toString();
    }

    @TestFactory
    @Tag("release")
    Stream<DynamicTest> eachStepPassesWithOnlyTheStepsThatItBuildsOn() {
        return DynamicTest.stream(LabStep.ALL.stream(), LabStep::name, step -> {
            String written = step.name() + "|" + String.join("|", LabStep.namesOf(step.prerequisites()));
            begin().play("solve ~/a " + written + " lab1 lab2 lab3 lab4\n0$ grade " + step.name()
                    + " --impl ~/a --raft ~/a --kv ~/a --config ~/a --no-isolated --schedules 100");
        });
    }
}
