// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.client.KeyValueStore;
import io.multiraft.grader.cluster.BlockingKvClient;
import io.multiraft.grader.cluster.CodeAuthors;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.options.LayerOptions;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.txn.layer.TxnClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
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
        return open(layers, options, sessions, /* withTransactions= */ false);
    }

    /** Starts a client that also executes transactions. */
    ClusterConnection openForTransactions(LayerOptions layers) {
        return open(layers, KvClientOptions.DEFAULT, 1, /* withTransactions= */ true);
    }

    private ClusterConnection open(
            LayerOptions layers, KvClientOptions options, int sessions, boolean withTransactions) {
        if (timeoutSeconds < 1) {
            throw new IllegalArgumentException(Text.format("usage.not-positive", "--timeout"));
        }
        Duration timeout = Duration.ofSeconds(timeoutSeconds);
        Destination target = destinationOptions.destination(timeoutSeconds, this::printNotice);
        Implementations code = layers.loadRunnable(LabStep::isOptional, target.layers(), notice -> {});
        if (withTransactions && target instanceof Destination.Sharded sharded) {
            CodeAuthors.requireSameTransactions(sharded, code);
        }
        KvClientOptions limited = options.withDeadline(timeout);
        Optional<Supplier<TxnClient>> txnClients =
                withTransactions ? Optional.of(() -> target.createTxnClient(code, limited)) : Optional.empty();
        BlockingKvClient client = BlockingKvClient.open(() -> KeyValueStore.open(
                () -> target.createClient(code, limited), txnClients, sessions, timeout, target.requiredCluster()));
        return new ClusterConnection(target, client.store(), timeoutSeconds, this::printNotice);
    }
}
