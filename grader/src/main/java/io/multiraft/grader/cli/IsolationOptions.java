// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.run.RunSeeds;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.run.SecretFile;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Options for grading untrusted code, which may try to cheat or to do harm. */
final class IsolationOptions {

    private static final int DEFAULT_TIME_LIMIT_MINUTES = 60;

    @Option(names = "--isolated", negatable = true)
    private Boolean requested;

    @Option(names = "--sandbox", paramLabel = "MODE")
    private String mode;

    @Option(names = "--seed-file", paramLabel = "FILE")
    private Path seedFile;

    @Option(names = "--time-limit", paramLabel = "MINUTES")
    private Long timeLimitMinutes;

    private boolean isolated;

    /** Decides about the isolation. Unless the user has chosen, code from outside of the repository {@code home} is isolated. */
    void decideFor(ImplementationChoice choice, Path home) {
        isolated = requested != null
                ? requested
                : Stream.of(Layer.values())
                        .map(choice::of)
                        .anyMatch(each -> isOutside(each, LabHome.repositoryOf(home)));
    }

    /** The results of a class are usually within the repository, but their code is that of students. */
    private static boolean isOutside(String implementation, Path home) {
        if (List.of("mine", "reference").contains(implementation)) {
            return false;
        }
        Path code = FileAccess.unchecked(() -> Path.of(implementation).toRealPath());
        Path root = FileAccess.unchecked(home::toRealPath);
        return !code.startsWith(root) || code.startsWith(root.resolve(LabHome.CLASS_RESULTS));
    }

    /** Refuses to write a {@code report}, which may be null, over the secret. */
    void requireOtherThanSecret(Path report) {
        if (report != null
                && seedFile != null
                && Files.exists(report)
                && Files.exists(seedFile)
                && FileAccess.unchecked(() -> Files.isSameFile(report, seedFile))) {
            throw new IllegalArgumentException(Text.format("cli.overwrites-secret", report));
        }
    }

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
            return RunSeeds.from(SecretFile.read(seedFile));
        }
        if (seed.isPresent() || !Boolean.TRUE.equals(requested)) {
            return RunSeeds.from(seed.orElse(1L));
        }
        byte[] secret = new byte[32];
        new SecureRandom().nextBytes(secret);
        return RunSeeds.from(secret);
    }

    private void requireIsolated(String option) {
        if (!isolated) {
            throw new IllegalArgumentException(Text.format("cli.needs-isolated", option));
        }
    }

    /**
     * Creates the sandbox that starts the processes of the code under test; empty without isolation. With {@code
     * --sandbox auto}, prints a warning if bubblewrap does not work.
     */
    Optional<Sandbox> sandbox(PrintWriter err) {
        Sandbox.Mode chosen = mode();
        if (!isolated) {
            if (mode != null && chosen != Sandbox.Mode.AUTO) {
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
            return mode == null ? Sandbox.Mode.REQUIRE : Sandbox.Mode.valueOf(mode.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(Text.format("cli.unknown-sandbox-mode", mode), e);
        }
    }
}
