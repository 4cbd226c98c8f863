// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.grader.cluster.BlockingConfigClient;
import io.multiraft.host.server.ClientHost;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;

/** The last versions of the configuration. Queries the config servers in the background. Thread-safe. */
final class ConfigVersions {
    private static final int MAX_VERSIONS = 8;
    private static final int MAX_BUCKETS = 32;

    private final Clients clients;
    private final NavigableMap<Long, Config> versions = new ConcurrentSkipListMap<>();
    private Optional<BlockingConfigClient> client = Optional.empty();
    private CompletableFuture<?> query = CompletableFuture.completedFuture(null);

    ConfigVersions(Clients clients) {
        this.clients = clients;
    }

    /** Queries the latest version and then the missing ones before it, unless a query is in progress. */
    synchronized void refresh() {
        if (query.isDone()) {
            client = client.or(() -> Optional.of(clients.openConfigClient()));
            query = query(client.orElseThrow().clients(), ConfigCommands.LATEST);
        }
    }

    private CompletableFuture<Void> query(ClientHost<ConfigClient> host, long version) {
        return host.<ConfigResult>call(0, (each, onResult) -> each.execute(ConfigCommands.query(version), onResult))
                .thenCompose(result -> {
                    if (result instanceof ConfigResult.Found found
                            && (version == ConfigCommands.LATEST
                                    || version == found.config().version())) {
                        versions.put(found.config().version(), found.config());
                        versions.headMap(versions.lastKey() - MAX_VERSIONS, true)
                                .clear();
                        return queryMissing(host);
                    }
                    return CompletableFuture.completedFuture(null);
                });
    }

    private CompletableFuture<Void> queryMissing(ClientHost<ConfigClient> host) {
        long latest = versions.lastKey();
        OptionalLong missing = LongStream.iterate(latest, version -> version >= 0, version -> version - 1)
                .limit(MAX_VERSIONS)
                .filter(version -> !versions.containsKey(version))
                .findFirst();
        return missing.isPresent() ? query(host, missing.getAsLong()) : CompletableFuture.completedFuture(null);
    }

    /** The latest known version; empty before the first reply. */
    Optional<Config> latest() {
        return Optional.ofNullable(versions.lastEntry()).map(Map.Entry::getValue);
    }

    /** The known versions, by their numbers. */
    NavigableMap<Long, Config> all() {
        return new TreeMap<>(versions);
    }

    List<ClusterView.Configuration> view() {
        return versions.descendingMap().values().stream()
                .map(config -> new ClusterView.Configuration(
                        config.version(),
                        config.buckets().stream().limit(MAX_BUCKETS).toList(),
                        config.buckets().size(),
                        config.groups().keySet()))
                .toList();
    }

    /** Closes the client until the next {@link #refresh}. */
    synchronized void pause() {
        client.ifPresent(BlockingConfigClient::close);
        client = Optional.empty();
    }
}
