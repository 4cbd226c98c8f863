// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.testing.Programs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The script that Gradescope runs for each upload. */
@Tag("ci")
class GradescopeExampleTest {
    private static final Path SCRIPT =
            Path.of(System.getProperty("lab.home"), "docs/examples/gradescope/run_autograder");

    @Test
    void anOpenGradeTellsTheStudentItsCauseAndShowsNoTotal(@TempDir Path folder) throws Exception {
        LabProcess.writeLauncher(folder.resolve("source/labs/lab"));
        FileAccess.write(folder.resolve("source/lab.txt"), "lab3");
        FileAccess.write(folder.resolve("source/seed"), "0123456789abcdef".repeat(2));
        for (String copy : List.of("first", "<b>\"second\"")) {
            Path code = folder.resolve("submission/" + copy + "/lab3-configserver/src/main/java/io/multiraft/lab3");
            FileAccess.write(code.resolve("Rebalancing.java"), "package io.multiraft.lab3; // " + copy);
        }
        String script = FileAccess.read(SCRIPT).replace("/autograder", folder.toString());

        Programs.run(0, folder, "bash", "-c", script);
        JsonNode result = Json.read(folder.resolve("results/results.json"), JsonNode.class);
        assertThat(result.get("output").asString())
                .contains("no grade yet", "more than once", "&lt;b&gt;")
                .doesNotContain("<b>", folder.toString());
        assertThat(result.has("score")).isFalse();
        assertThat(result.get("tests")).singleElement().satisfies(test -> {
            assertThat(test.has("score")).isTrue();
            assertThat(test.get("visibility").asString()).isEqualTo("after_published");
        });
    }
}
