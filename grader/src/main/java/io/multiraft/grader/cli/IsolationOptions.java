// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.run.RunSeeds;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.text.Text;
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

    @Option(names = "--isolated")
    private boolean isolated;

    @Option(names = "--sandbox", paramLabel = "MODE", defaultValue = "auto")
    private String mode;

    @Option(names = "--seed-file", paramLabel = "FILE")
    private Path seedFile;

    @Option(names = "--time-limit", paramLabel = "MINUTES")
    private Long timeLimitMinutes;

    /** How long an isolated grading may take. */
    Duration timeLimit() {
        if (timeLimitMinutes == null) {
            return Duration.ofMinutes(DEFAULT_TIME_LIMIT_MINUTES);
        }
        requireIsolated("--time-limit");
        if (timeLimitMinutes < 1) {
            throw new IllegalArgumentException(Text.format("usage.not-positive", "--time-limit"));
        }
        return Duration.ofMinutes(timeLimitMinutes);
    }

    /** The seeds of the runs; {@code seed} is the value of {@code --seed}. */
    RunSeeds seeds(Optional<Long> seed) {
        if (seedFile != null) {
            requireIsolated("--seed-file");
            if (seed.isPresent()) {
                throw new IllegalArgumentException(Text.format("cli.two-seeds"));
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
                throw new IllegalArgumentException(
                        Text.format("cli.secret-too-short", seedFile, secret.length, MIN_SECRET_BYTES));
            }
            return secret;
        } catch (IOException e) {
            throw new IllegalArgumentException(Text.format("cli.secret-unreadable", seedFile));
        }
    }

    private void requireIsolated(String option) {
        if (!isolated) {
            throw new IllegalArgumentException(Text.format("cli.needs-isolated", option));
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
            throw new IllegalArgumentException(Text.format("cli.unknown-sandbox-mode", mode), e);
        }
    }
}
