// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.run.RunSeeds;
import io.multiraft.grader.run.Sandbox;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Options for grading untrusted code, which may try to cheat or to do harm. */
final class IsolationOptions {
    private static final int MIN_SECRET_BYTES = 16;
    private static final int DEFAULT_TIME_LIMIT_MINUTES = 60;

    @Option(
            names = "--isolated",
            description =
                    "Run the code in separate processes, and judge it in a process that does not load it. Use this to"
                            + " grade code that you do not trust. It takes two to three times as long.")
    private boolean isolated;

    @Option(
            names = "--sandbox",
            paramLabel = "MODE",
            description =
                    "With --isolated: auto uses bubblewrap if it works, require refuses to grade without it, and off"
                            + " does not use it. Default: ${DEFAULT-VALUE}.",
            defaultValue = "auto")
    private String mode;

    @Option(
            names = "--seed-file",
            paramLabel = "FILE",
            description =
                    "With --isolated: file with a secret of at least 16 bytes, from which the seeds of all runs are"
                            + " derived. The same file gives the same report.")
    private Path seedFile;

    @Option(
            names = "--time-limit",
            paramLabel = "MINUTES",
            description = "With --isolated: a grading that takes longer ends without a report. Default: "
                    + DEFAULT_TIME_LIMIT_MINUTES + ".")
    private Long timeLimitMinutes;

    /** How long an isolated grading may take. */
    Duration timeLimit() {
        if (timeLimitMinutes == null) {
            return Duration.ofMinutes(DEFAULT_TIME_LIMIT_MINUTES);
        }
        requireIsolated("--time-limit");
        if (timeLimitMinutes < 1) {
            throw new IllegalArgumentException("--time-limit must be positive");
        }
        return Duration.ofMinutes(timeLimitMinutes);
    }

    /** The seeds of the runs; {@code seed} is the value of {@code --seed}. */
    RunSeeds seeds(Optional<Long> seed) {
        if (seedFile != null) {
            requireIsolated("--seed-file");
            if (seed.isPresent()) {
                throw new IllegalArgumentException("--seed and --seed-file exclude each other");
            }
            return RunSeeds.from(secret());
        }
        if (seed.isPresent() || !isolated) {
            return RunSeeds.from(seed.orElse(1L));
        }
        byte[] secret = new byte[32];
        new SecureRandom().nextBytes(secret);
        return RunSeeds.from(secret);
    }

    private byte[] secret() {
        try {
            byte[] secret = Files.readAllBytes(seedFile);
            if (secret.length < MIN_SECRET_BYTES) {
                throw new IllegalArgumentException("the file " + seedFile + " has " + secret.length
                        + " bytes, but a secret needs at least " + MIN_SECRET_BYTES
                        + "; create one with: head -c 32 /dev/urandom > " + seedFile);
            }
            return secret;
        } catch (IOException e) {
            throw new IllegalArgumentException("the file " + seedFile
                    + " cannot be read; create a secret with: head -c 32 /dev/urandom > " + seedFile);
        }
    }

    private void requireIsolated(String option) {
        if (!isolated) {
            throw new IllegalArgumentException(option + " needs --isolated");
        }
    }

    /**
     * Creates the sandbox that starts the processes of the code under test; empty without {@code --isolated}. Prints a
     * warning if these processes should be confined with bubblewrap, but bubblewrap does not work.
     */
    Optional<Sandbox> sandbox(PrintWriter err) {
        Sandbox.Mode chosen = mode();
        if (!isolated) {
            if (chosen != Sandbox.Mode.AUTO) {
                requireIsolated("--sandbox");
            }
            return Optional.empty();
        }
        Sandbox sandbox = Sandbox.create(chosen);
        sandbox.warning().ifPresent(warning -> err.println("lab: " + warning));
        return Optional.of(sandbox);
    }

    private Sandbox.Mode mode() {
        try {
            return Sandbox.Mode.valueOf(mode.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--sandbox must be auto, require or off, not " + mode, e);
        }
    }
}
