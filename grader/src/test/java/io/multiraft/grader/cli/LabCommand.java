// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;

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
