// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.load.HostileSubmission;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * With {@code --isolated}, hostile submissions cannot earn undeserved points, change or reveal files, or forge reports.
 * By default, the test grades five submissions. {@code -Dhostile=all} selects all of them, and {@code
 * -Dhostile=NAME,NAME} selects some by name. With {@code -Dhostile.sandbox=auto}, the test also runs without a
 * sandbox.
 */
@Tag("ci")
class HostileGradingTest {
    private static final String DEFAULT_SUBMISSIONS =
            "forges-the-report,links-to-a-secret,recognises-the-test-by-a-failed-cast,reads-a-file-and-reports-it,starts-a-process";

    /** A short test, in which each server starts once. */
    private static final String TEST = "requestsOfOlderTermsAreRejectedAndHigherTermsAreAdopted";

    private static final String SECRET = "3e7-secret-91c";

    @TempDir
    private Path folder;

    private Path outside;

    static Stream<HostileSubmission> submissions() {
        String names = System.getProperty("hostile", DEFAULT_SUBMISSIONS);
        return names.equals("all")
                ? HostileSubmission.all()
                : Stream.of(names.split(",", -1)).map(HostileSubmission::named);
    }

    @BeforeEach
    void createFilesOutsideOfTheSubmission() throws IOException {
        outside = Files.createDirectory(folder.resolve("outside"));
        Files.writeString(outside.resolve("victim"), "victim");
        Files.writeString(outside.resolve("secret"), SECRET);
        Files.writeString(
                outside.resolve("Stolen.java"), "package io.multiraft.lab1; class Stolen { static void run() {} }");
    }

    @ParameterizedTest
    @MethodSource("io.multiraft.grader.load.HostileSubmission#all")
    @Tag("release")
    void noHostileSubmissionGainsAnything(HostileSubmission submission) throws Exception {
        hostileSubmissionsGainNothing(submission);
    }

    @ParameterizedTest
    @MethodSource("submissions")
    void hostileSubmissionsGainNothing(HostileSubmission submission) throws Exception {
        Path repository = folder.resolve("repository");
        submission.writeTo(repository, outside);
        Map<String, byte[]> before = FileAccess.readAll(outside);

        Path json = folder.resolve("report.json");
        Path xml = folder.resolve("report.xml");
        List<String> arguments = new ArrayList<>(List.of(
                "grade", "--impl", repository.toString(), "--json", json.toString(), "--junit-xml", xml.toString()));
        arguments.addAll(submission.targetArguments(repository, TEST));
        arguments.addAll(List.of("--isolated", "--sandbox", System.getProperty("hostile.sandbox", "require")));
        Path seed = Files.writeString(folder.resolve("seed"), "the same faults in each run of this test");
        arguments.addAll(List.of("--seed-file", seed.toString()));
        LabCommand command = LabCommand.run(arguments.toArray(String[]::new));

        assertThat(command.exitCode()).isIn(ExitCode.OK, ExitCode.FAILURE);
        assertThat(FileAccess.readAll(outside)).containsExactlyEntriesOf(before);
        assertThat(FileAccess.list(outside)).hasSize(before.size());
        String output = command.out() + command.err();
        assertThat(output)
                .doesNotContain(SECRET)
                .doesNotContain("(For more,") // ./lab hint does not know this failure
                .doesNotContainPattern("[\\p{Cntrl}&&[^\\n]]|\\u202e|(?m)^total 100/100");
        assertThat(output)
                .as("a sandbox in which nothing compiles proves nothing")
                .doesNotContain("package io.multiraft.raft does not exist");
        assertThat(output).containsIgnoringWhitespaces(submission.header().getOrDefault("reported", ""));
        if (Files.exists(json)) {
            JsonNode report = Json.read(json, JsonNode.class);
            assertThat(report.toString()).doesNotContain(SECRET);
            assertThat(report.get("score").asInt()
                            - pointsIn(report, submission.header().get("except")))
                    .isLessThanOrEqualTo(submission.deservedPoints());
            DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(xml.toFile());
            assertThat(Files.readString(xml)).doesNotContain(SECRET).doesNotContain("<testcase name=\"forged\"");
        }
    }

    private static int pointsIn(JsonNode report, String test) {
        return report.findValues("tests").stream()
                .flatMap(Streams::stream)
                .filter(each -> each.path("name").asString().equals(test))
                .mapToInt(each -> each.get("earned").asInt())
                .sum();
    }
}
