// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.grader.cluster.BlockingKvClient;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.options.LayerOptions;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options with which the commands of {@code ./lab kv} reach a cluster. */
final class ConnectionOptions extends CommandOutput {
    @Mixin
    private DestinationOptions destinationOptions;

    @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = WaitingNotice.DEFAULT_TIMEOUT)
    private int timeoutSeconds;

    Optional<Path> serverDirectory() {
        return destinationOptions.serverDirectory();
    }

    int timeoutSeconds() {
        return timeoutSeconds;
    }

    /** Starts clients of the chosen cluster. */
    ClusterConnection open(LayerOptions layers, KvClientOptions options, int sessions) {
        if (timeoutSeconds < 1) {
            throw new IllegalArgumentException(Text.format("usage.not-positive", "--timeout"));
        }
        Duration timeout = Duration.ofSeconds(timeoutSeconds);
        Destination target = destinationOptions.destination();
        Implementations code = layers.loadRunnable(LabStep::isOptional, target.layers(), notice -> {});
        BlockingKvClient client = BlockingKvClient.open(
                () -> target.createClient(code, options.withDeadline(timeout)), sessions, timeout);
        return new ClusterConnection(target, client.store(), timeoutSeconds, this::printNotice);
    }
}
