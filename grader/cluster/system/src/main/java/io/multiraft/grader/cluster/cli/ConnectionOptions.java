// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.client.KeyValueStore;
import io.multiraft.grader.cluster.BlockingKvClient;
import io.multiraft.grader.cluster.ChosenCluster;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.RepositoryClients;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.options.LayerOptions;
import io.multiraft.host.rpc.Code;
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
        Optional<Code> ofServers;
        Destination target;
        Duration timeout;
        try (ChosenCluster cluster = destinationOptions.choose(timeoutSeconds)) {
            ofServers = DestinationOptions.identify(cluster, timeoutSeconds, this::printNotice);
            target = cluster.destination();
            // an export or an import has any number of requests, each of which has the whole timeout
            timeout = options.equals(ClusterConnection.BULK_OPTIONS)
                    ? Duration.ofSeconds(timeoutSeconds)
                    : cluster.calls().timeLeft();
        }
        RepositoryClients clients = new RepositoryClients(layers);
        Implementations code = clients.load(target.layers().get(0), ofServers);
        KvClientOptions limited = options.withDeadline(timeout);
        Optional<Supplier<TxnClient>> txnClients = withTransactions
                ? Optional.of(() -> target.createTxnClient(() -> clients.transactionsOf(code), limited))
                : Optional.empty();
        BlockingKvClient client = BlockingKvClient.open(() -> KeyValueStore.open(
                () -> target.createClient(code, limited), txnClients, sessions, timeout, target.requiredCluster()));
        return new ClusterConnection(target, client.store(), timeoutSeconds, this::printNotice);
    }
}
