// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.hash.Hashing;
import io.multiraft.grader.classroom.LabOptions;
import io.multiraft.grader.report.ShellWords;
import io.multiraft.grader.run.Sandbox;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Option;

/** How a submission is graded. An option that is not given keeps the value that the results folder has. */
final class ClassGradingOptions {
    private static final int MIN_SECRET_BYTES = 16;

    @Option(names = "--seed", paramLabel = "N", descriptionKey = "seed-of-class")
    private Long seed;

    @Option(names = "--seed-file", paramLabel = "FILE")
    private Path seedFile;

    @Option(names = "--schedules", paramLabel = "N", descriptionKey = "schedules-of-class")
    private Integer schedules;

    @Option(names = "--isolated", negatable = true)
    private Boolean isolated;

    @Option(names = "--require-sandbox", negatable = true)
    private Boolean requiresSandbox;

    @Option(names = "--time-limit", paramLabel = "MINUTES")
    private Integer timeLimitMinutes;

    /**
     * The options of the command line. Each that is missing there has its {@code stored} value.
     *
     * @param acceptsChangedCode the value of {@code --accept-changed-code}; null if it is missing
     */
    LabOptions over(LabOptions stored, Boolean acceptsChangedCode) {
        if (schedules != null && schedules < 1) {
            throw new IllegalArgumentException("--schedules must be positive");
        } else if (timeLimitMinutes != null && timeLimitMinutes < 1) {
            throw new IllegalArgumentException("--time-limit must be positive");
        }
        boolean isIsolated = Objects.requireNonNullElse(isolated, stored.isolated());
        return new LabOptions(
                seed(stored.seed()),
                isIsolated,
                schedules == null ? stored.schedules() : schedules,
                Objects.requireNonNullElse(timeLimitMinutes, stored.timeLimitMinutes()),
                Objects.requireNonNullElse(requiresSandbox, stored.requiresSandbox() && isIsolated),
                Objects.requireNonNullElse(acceptsChangedCode, stored.acceptsChangedCode()));
    }

    private long seed(long defaultSeed) {
        if (seedFile == null) {
            return seed == null ? defaultSeed : seed;
        } else if (seed != null) {
            throw new IllegalArgumentException("use only one of --seed and --seed-file");
        }
        try {
            byte[] secret = Files.readAllBytes(seedFile);
            if (secret.length >= MIN_SECRET_BYTES) {
                return ByteBuffer.wrap(Hashing.sha256().hashBytes(secret).asBytes())
                                .getLong()
                        & Long.MAX_VALUE;
            }
        } catch (IOException e) {
            // the message below says how to create the file
        }
        throw new IllegalArgumentException("the file " + seedFile + " must contain at least " + MIN_SECRET_BYTES
                + " random bytes; "
                + (Files.exists(seedFile)
                        ? "name another file, which you can create with: head -c 32 /dev/urandom > FILE"
                        : "create it with: head -c 32 /dev/urandom > " + ShellWords.quoted(seedFile.toString())));
    }

    /**
     * Prints a warning if isolated code is going to run without a sandbox. Returns the sandbox mode for all
     * submissions. If the sandbox works now, this mode requires it, because nobody would see the warning if the sandbox
     * failed later.
     *
     * @throws IllegalArgumentException if a sandbox is required, but would not be used
     */
    static Sandbox.Mode checkSandbox(LabOptions options, PrintWriter err) {
        if (options.isolated()) {
            Optional<String> warning = Sandbox.create(
                            options.requiresSandbox() ? Sandbox.Mode.REQUIRE : Sandbox.Mode.AUTO)
                    .warning();
            warning.ifPresent(text -> err.println("lab: " + text));
            return warning.isEmpty() ? Sandbox.Mode.REQUIRE : Sandbox.Mode.AUTO;
        } else if (options.requiresSandbox()) {
            throw new IllegalArgumentException("--require-sandbox needs --isolated");
        }
        return Sandbox.Mode.OFF;
    }
}
