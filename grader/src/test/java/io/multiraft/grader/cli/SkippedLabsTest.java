// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.testing.SampleFiles.HOME;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.SkeletonFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands at the end of the handout of lab 4 work for a reader who has written only labs 3 and 4. */
class SkippedLabsTest {
    @TempDir
    private static Path folder;

    @BeforeAll
    static void writeTheChapter() throws IOException {
        PackagedGrader.copy(HOME, folder.resolve("clone"));
        for (String lab : List.of("lab3", "lab4")) {
            new SkeletonFolder(folder.resolve("clone")).write(Skeleton.upTo("4D", HOME, lab));
        }
    }

    private static List<String> commandsBelow(String heading) {
        return FileAccess.read(HOME.resolve("docs/lab4-shardkv.md"))
                .lines()
                .dropWhile(line -> !line.equals("## " + heading))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("./lab "))
                .map(line -> line.substring("./lab ".length()))
                .toList();
    }

    private static LabProcess start(String command) throws IOException {
        List<String> words = Splitter.on(' ')
                .splitToStream(command)
                .map(word -> word.startsWith(".lab/") ? folder.resolve(word).toString() : word)
                .toList();
        return LabProcess.start(List.of(), List.of("-Xmx1g", "-Dlab.home=" + folder.resolve("clone")), words);
    }

    private static String outputOf(String command) throws IOException {
        try (LabProcess process = start(command)) {
            assertThat(process.awaitExitCode())
                    .as("%s: %s", command, process.err())
                    .isZero();
            return String.join("\n", process.out());
        }
    }

    @Test
    @Tag("ci")
    void theClusterRunsTheReadersLabsOnTopOfTheReference() throws Exception {
        List<String> commands = commandsBelow("Your own cluster");
        try (LabProcess cluster = start(commands.get(0) + " --no-page --port 0")) {
            cluster.awaitLine("The cluster is running");
            assertThat(String.join("\n", cluster.err()))
                    .contains("lab1", "lab2")
                    .doesNotContain("lab3", "lab4");
            List<String> outputs = new ArrayList<>();
            for (String command : commands.subList(1, commands.size())) {
                outputs.add(outputOf(command));
            }
            assertThat(outputs).endsWith("Beijing", "hello");
            cluster.kill();
        }
    }

    @Test
    @Tag("release")
    void aCommandThatMeetsASkippedLabNamesTheWayAroundIt() throws Exception {
        try (LabProcess cluster = start("cluster up --impl mine --data .lab/stops --no-page --port 0")) {
            assertThat(cluster.awaitLine("has stopped")).contains("leave out --impl", "a new folder");
            cluster.kill();
        }
    }

    @Test
    @Tag("release")
    void theLastExperimentRuns() throws Exception {
        assertThat(outputOf(commandsBelow("What it was all for").get(0))).contains(".html");
    }
}
