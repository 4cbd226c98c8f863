// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.hash.Hashing;
import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.run.Sandbox;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** How a submission is graded. */
final class ClassGradingOptions {
    /** The default number of runs for each lab. It is lower than in {@code ./lab grade}, to save time. */
    private static final Map<String, Long> DEFAULT_SCHEDULES =
            Map.of("lab1", 5000L, "lab2", 2500L, "lab3", 600L, "lab4", 500L);

    private static final int MIN_SECRET_BYTES = 16;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed from which the seeds of all runs are derived. Default: 1, which students know.")
    private Long seed;

    @Option(
            names = "--seed-file",
            paramLabel = "FILE",
            description =
                    "File with at least 16 random bytes, from which the seed is derived, so that students cannot guess"
                            + " it.")
    private Path seedFile;

    @Option(
            names = "--schedules",
            paramLabel = "N",
            description = "Total number of random fault schedules, divided among the tests that use them. Default:"
                    + " fewer than ./lab grade.")
    private Integer schedules;

    @Option(
            names = "--isolated",
            negatable = true,
            description = "Whether to run the code in separate processes, like the option --isolated of ./lab grade."
                    + " Default: yes. --no-isolated takes about half as long, but trusts the code.")
    private Boolean isolated;

    @Option(names = "--require-sandbox", description = "Refuse to grade if bubblewrap does not work.")
    private boolean requiresSandbox;

    @Option(
            names = "--time-limit",
            paramLabel = "MINUTES",
            description = "A submission that takes longer gets no points. Default: ${DEFAULT-VALUE}.",
            defaultValue = "20")
    private int timeLimitMinutes;

    /** The chosen settings for {@code lab}. */
    Settings settings(String lab, String graderVersion) {
        return settings(new Settings(1, true, DEFAULT_SCHEDULES.get(lab), graderVersion));
    }

    /** The chosen settings; {@code defaults} replaces those that were not chosen. */
    Settings settings(Settings defaults) {
        if (schedules != null && schedules < 1) {
            throw new IllegalArgumentException("--schedules must be positive");
        }
        return new Settings(
                seed(defaults.seed()),
                isolated == null ? defaults.isolated() : isolated,
                schedules == null ? defaults.schedules() : schedules,
                defaults.grader());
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
                + " random bytes; create it with: head -c 32 /dev/urandom > " + seedFile);
    }

    /** How long the grading of one submission may take. */
    Duration timeLimit() {
        if (timeLimitMinutes < 1) {
            throw new IllegalArgumentException("--time-limit must be positive");
        }
        return Duration.ofMinutes(timeLimitMinutes);
    }

    /**
     * Prints a warning if isolated code is going to run without a sandbox. Returns the sandbox mode for all
     * submissions. If the sandbox works now, this mode requires it, because nobody would see the warning if the sandbox
     * failed later.
     *
     * @throws IllegalArgumentException if a sandbox is required, but would not be used
     */
    Sandbox.Mode checkSandbox(Settings settings, PrintWriter err) {
        if (settings.isolated()) {
            Optional<String> warning = Sandbox.create(requiresSandbox ? Sandbox.Mode.REQUIRE : Sandbox.Mode.AUTO)
                    .warning();
            warning.ifPresent(text -> err.println("lab: " + text));
            return warning.isEmpty() ? Sandbox.Mode.REQUIRE : Sandbox.Mode.AUTO;
        } else if (requiresSandbox) {
            throw new IllegalArgumentException("--require-sandbox needs --isolated");
        }
        return Sandbox.Mode.OFF;
    }
}
