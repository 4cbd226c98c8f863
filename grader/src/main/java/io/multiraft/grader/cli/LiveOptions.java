// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.options.AllLayerOptions;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of {@code ./lab live}. */
@Command(sortOptions = false)
final class LiveOptions {
    private static final int MAX_SECONDS = 24 * 3_600;

    @Option(names = "--seconds", paramLabel = "N", defaultValue = "60")
    private int seconds;

    @Option(names = "--seed", paramLabel = "N", descriptionKey = "seed-of-live")
    private Long seed;

    @Option(names = "--json", paramLabel = "FILE")
    private Path json;

    @Mixin
    private AllLayerOptions layers;

    /** Duration of the fault injection in seconds. */
    int seconds() {
        if (seconds < 1 || seconds > MAX_SECONDS) {
            throw new IllegalArgumentException("--seconds must be between 1 and " + MAX_SECONDS + ", not " + seconds);
        }
        return seconds;
    }

    /** The chosen seed, or else a random one. */
    long seed() {
        return seed == null ? ThreadLocalRandom.current().nextInt(1, 1_000_000) : seed;
    }

    /** File for the report as JSON. */
    Optional<Path> json() {
        return Optional.ofNullable(json);
    }

    AllLayerOptions layers() {
        return layers;
    }
}
