// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Runs other programs to their end. */
public final class Programs {
    private Programs() {}

    /** Runs a program that must end with {@code exitCode}, and returns its output and its error messages. */
    public static String run(int exitCode, ProcessBuilder program) throws IOException {
        Process process = program.redirectErrorStream(true).start();
        String output = SampleFiles.text(process.getInputStream().readAllBytes());
        assertThat(process.onExit().join().exitValue())
                .as("%s%n%s", program.command(), output)
                .isEqualTo(exitCode);
        return output;
    }

    /** The same for a {@code command} in {@code folder}. */
    public static String run(int exitCode, Path folder, String... command) throws IOException {
        return run(exitCode, new ProcessBuilder(command).directory(folder.toFile()));
    }

    /** Whether a command can be started and succeeds; false if its program is not installed. */
    public static boolean succeeds(String... command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return process.onExit().join().exitValue() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Runs a command of Git that must succeed. Its commits have the same author on every machine. */
    public static void git(Path folder, String... arguments) throws IOException {
        ProcessBuilder git = new ProcessBuilder("git", "-c", "user.name=test", "-c", "user.email=test@example.org");
        git.command().addAll(List.of(arguments));
        run(0, git.directory(folder.toFile()));
    }

    /** Makes {@code folder} a Git repository whose only commit has all its files. */
    public static void commitAll(Path folder) throws IOException {
        git(folder, "init", "-q");
        git(folder, "add", ".");
        git(folder, "commit", "-q", "-m", "first");
    }
}
