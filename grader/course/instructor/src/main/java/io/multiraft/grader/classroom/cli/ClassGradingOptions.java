// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.hash.Hashing;
import io.multiraft.grader.classroom.LabOptions;
import io.multiraft.grader.run.SecretFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Option;

/** How a submission is graded. An option that is not given keeps the value that the results folder has. */
final class ClassGradingOptions {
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

    private Long seedOfFile;

    /** The options of the command line. Each that is missing there has its {@code stored} value. */
    LabOptions over(LabOptions stored) {
        if (schedules != null && schedules < 1) {
            throw new IllegalArgumentException("--schedules must be positive");
        } else if (timeLimitMinutes != null && timeLimitMinutes < 1) {
            throw new IllegalArgumentException("--time-limit must be positive");
        }
        boolean isIsolated = Objects.requireNonNullElse(isolated, stored.isolated());
        if (Boolean.TRUE.equals(requiresSandbox) && !isIsolated) {
            throw new IllegalArgumentException("--require-sandbox needs --isolated");
        }
        return new LabOptions(
                namedSeed().orElse(stored.seed()),
                isIsolated,
                schedules == null ? stored.schedules() : schedules,
                Objects.requireNonNullElse(timeLimitMinutes, stored.timeLimitMinutes()),
                requiresSandbox == null ? stored.allowsNoSandbox() : !requiresSandbox);
    }

    /** The seed of the command line. Its file is read only once, because it may be a pipe. */
    Optional<Long> namedSeed() {
        if (seedFile != null && seed != null) {
            throw new IllegalArgumentException("use only one of --seed and --seed-file");
        } else if (seedFile != null && seedOfFile == null) {
            byte[] hash = Hashing.sha256().hashBytes(SecretFile.read(seedFile)).asBytes();
            seedOfFile = ByteBuffer.wrap(hash).getLong() & Long.MAX_VALUE;
        }
        return Optional.ofNullable(seedFile == null ? seed : seedOfFile);
    }

    Optional<Path> seedFile() {
        return Optional.ofNullable(seedFile);
    }
}
