// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.SkeletonFolder;
import io.multiraft.grader.testing.Programs;
import io.multiraft.grader.testing.SampleFiles;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses {@code ./lab watch} as a student would: in a terminal, while files change. */
@Tag("ci")
class WatchTest {
    /** A Python program that runs a command in a pseudo-terminal, connected to standard input and output. */
    private static final String RUN_IN_TERMINAL = "import pty, sys; sys.exit(pty.spawn(sys.argv[1:]) >> 8)";

    private static final String VOTE_CHECK = "if (votedFor.isPresent() && !votedFor";
    private static final String DISABLED_VOTE_CHECK = "if (currentTerm < 0 && !votedFor";

    private static final long MAX_SECONDS = 900;

    @TempDir
    private Path repository;

    private Reader screen;

    @Test
    void aFailureAppearsAndDisappearsWhenFilesAreSaved() throws IOException, InterruptedException {
        assumeTrue(
                Programs.succeeds("python3", "-c", "import pty"),
                "this test needs python3, which provides the terminal");
        for (String lab : Skeleton.labs(SampleFiles.HOME)) {
            new SkeletonFolder(repository).write(Skeleton.upTo("1A", SampleFiles.HOME, lab));
        }
        Path file = repository.resolve("lab1-raft/src/main/java/io/multiraft/lab1/RaftNode.java");
        String correct = Files.readString(file);
        assertThat(correct).contains(VOTE_CHECK);
        Files.writeString(file, correct.replace(VOTE_CHECK, DISABLED_VOTE_CHECK));

        Process watch = start();
        // ends a test that would otherwise wait forever; the assertion then shows the screen
        CompletableFuture.delayedExecutor(MAX_SECONDS, TimeUnit.SECONDS).execute(watch::destroyForcibly);
        try {
            screen = watch.inputReader(StandardCharsets.UTF_8);
            awaitText("FAILED    step 1A, task 2 of 3: Vote and follow a leader");
            awaitText("where     n1 gave its reply to n3 at RaftNode.java:");
            Files.writeString(file, correct);
            awaitText("FIXED     a server grants its vote to the first candidate of a term");
            Files.writeString(file, correct.replace(VOTE_CHECK, "if (unknownName"));
            awaitText(" error: ");
            press(watch, 'q');
            assertThat(watch.waitFor()).isZero();
        } finally {
            watch.destroyForcibly();
        }
    }

    private Process start() throws IOException {
        List<String> command = new ArrayList<>(List.of("python3", "-c", RUN_IN_TERMINAL));
        LabProcess.command().stream()
                .map(argument -> argument.startsWith("-Dlab.home=") ? "-Dlab.home=" + repository : argument)
                .forEach(command::add);
        command.addAll(List.of("watch", "1A"));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    /** Reads from the terminal until {@code text} appears. */
    private void awaitText(String text) throws IOException {
        StringBuilder read = new StringBuilder();
        while (read.indexOf(text) < 0) {
            int next = screen.read();
            assertThat(next)
                    .as("the command has ended, and its output is: %s", read)
                    .isNotNegative();
            read.append((char) next);
        }
    }

    private static void press(Process watch, char key) throws IOException {
        watch.getOutputStream().write(key);
        watch.getOutputStream().flush();
    }
}
