// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * The result of a command that was executed in this process, which is much faster than in a {@link LabProcess}.
 *
 * @param out standard output
 * @param err standard error
 */
record LabCommand(int exitCode, String out, String err) {

    /**
     * Executes {@code ./lab} with {@code arguments}. Not thread-safe, because it redirects the output of the process.
     */
    static LabCommand run(String... arguments) {
        PrintStream outBefore = System.out;
        PrintStream errBefore = System.err;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
        try {
            int exitCode = Lab.run(arguments);
            return new LabCommand(
                    exitCode,
                    out.toString(StandardCharsets.UTF_8),
                    withoutIrrelevantLines(err.toString(StandardCharsets.UTF_8)));
        } finally {
            System.setOut(outBefore);
            System.setErr(errBefore);
        }
    }

    /** Executes the {@code words} of a command, and {@code more} arguments, which may contain blanks. */
    static LabCommand lab(String words, String... more) {
        return run(ObjectArrays.concat(words.split(" "), more, String.class));
    }

    /** Executes a command that must succeed, and returns its output. */
    static String outputOf(String words, String... more) {
        return lab(words, more).expect(ExitCode.OK).out();
    }

    /** Executes a command with {@code --json}, and returns what it writes into {@code folder}; null if nothing. */
    static JsonNode report(int exitCode, Path folder, String words, String... more) {
        Path json = folder.resolve("report.json");
        lab(words, ObjectArrays.concat(more, "--json=" + json)).expect(exitCode);
        return Files.exists(json) ? Json.read(json, JsonNode.class) : null;
    }

    /** Checks the exit code. */
    LabCommand expect(int expected) {
        assertThat(exitCode).as("%s", this).isEqualTo(expected);
        return this;
    }

    /** Checks the exit code, and returns the error message, which must be a single line. */
    String errorLine(int expectedExitCode) {
        assertThat(expect(expectedExitCode).err).hasLineCount(1);
        return err.stripTrailing();
    }

    /**
     * Removes the warnings of SLF4J, which is only on the class path of the tests. Also removes the {@link
     * WaitingNotice}, because whether it appears depends on the speed of the machine.
     */
    private static String withoutIrrelevantLines(String text) {
        return text.lines()
                .filter(line -> !line.startsWith("SLF4J(W)") && !line.startsWith("lab: waiting up to "))
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }
}
