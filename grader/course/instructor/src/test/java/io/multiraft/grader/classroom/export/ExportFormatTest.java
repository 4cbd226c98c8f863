// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.table.LabGrade;
import io.multiraft.grader.classroom.table.PossiblePoints;
import io.multiraft.grader.files.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares the output in each format with stored files. To update these files after an intended change, run this test
 * with {@code -Dexports=update}.
 */
class ExportFormatTest {
    private static final Path FILES =
            Path.of(System.getProperty("lab.home"), "grader/course/instructor/src/test/resources/exports");
    private static final ExportFormat.Context CONTEXT = new ExportFormat.Context(
            Set.of("theHiddenTest"),
            Map.of(
                    "CLASSROOM", "distributed-systems",
                    "USERNAME", "alice",
                    "SUBMISSION_TAG", "submit/2026-12-01T10-00-00Z-a1b2c3d",
                    "COMMIT_URL", "https://github.com/org/lab1-alice/commit/a1b2c3d"),
            Instant.parse("2026-12-01T10:05:00.123Z"));

    @ParameterizedTest
    @EnumSource
    void theResultOfAGradedSubmissionIsConverted(ExportFormat format) throws IOException {
        assertMatchesFile(format, "graded");
    }

    @ParameterizedTest
    @EnumSource
    void theResultOfASubmissionThatDoesNotCompileIsConverted(ExportFormat format) throws IOException {
        assertMatchesFile(format, "not-compiled");
    }

    @Test
    void classroom50IsRefusedWithoutTheValuesThatItRequires() {
        SubmissionResult result = Json.read(FILES.resolve("graded.result.json"), SubmissionResult.class);
        ExportFormat.Context context = new ExportFormat.Context(Set.of(), Map.of("CLASSROOM", "a"), Instant.EPOCH);
        assertThatThrownBy(() -> ExportFormat.CLASSROOM50.convert(
                        result.submission(), result.lab(), gradeOf(result), Optional.empty(), context))
                .hasMessageContaining("SUBMISSION_TAG, COMMIT_URL");
    }

    private static void assertMatchesFile(ExportFormat format, String name) throws IOException {
        SubmissionResult result = Json.read(FILES.resolve(name + ".result.json"), SubmissionResult.class);
        String converted =
                format.convert(result.submission(), result.lab(), gradeOf(result), Optional.empty(), CONTEXT);
        Path expected = FILES.resolve(name + "." + format + "." + format.fileExtension());
        if ("update".equals(System.getProperty("exports"))) {
            Files.writeString(expected, converted);
        }
        assertThat(converted).isEqualTo(Files.readString(expected));
        assertThat(converted).doesNotContain("4711", "theHiddenTest", "a title that nobody may see", "./lab replay");
    }

    private static LabGrade gradeOf(SubmissionResult result) {
        return new LabGrade(
                result,
                result.score(),
                new PossiblePoints(result.max(), 0),
                LabGrade.State.FINAL,
                List.of(),
                List.of(),
                List.of());
    }
}
