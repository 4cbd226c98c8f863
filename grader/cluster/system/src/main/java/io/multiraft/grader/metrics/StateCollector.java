// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.metrics;

import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.ServerRole;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.host.server.Server;
import io.multiraft.shard.ShardLayers;
import io.multiraft.shard.rpc.BucketStatus;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The metrics that describe the present state. The servers are asked when Prometheus asks. */
final class StateCollector implements MultiCollector {
    /** Half of the time that Prometheus waits by default. */
    private static final int TIMEOUT_SECONDS = 5;

    private final Map<String, Server> servers = new ConcurrentHashMap<>();

    private record State(StatusReply status, BucketCounts buckets) {}

    void add(String name, Server server) {
        servers.put(name, server);
    }

    @Override
    public MetricSnapshots collect() {
        Map<String, CompletableFuture<Optional<State>>> states = new HashMap<>();
        servers.forEach((name, server) -> states.put(name, read(server)));
        Gauges gauges = new Gauges();
        states.forEach((name, state) -> {
            Labels labels = Labels.of(Instruments.SERVER_LABEL, name);
            gauges.add("up", Text.of("metrics.up"), labels, state.join().isPresent() ? 1 : 0);
            state.join().ifPresent(found -> gauges.addAll(labels, found));
        });
        return gauges.build();
    }

    /** Empty if the server has stopped or hangs. */
    private static CompletableFuture<Optional<State>> read(Server server) {
        return server.status()
                .thenCombine(BucketCounts.read(server), State::new)
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .handle((state, failure) -> Optional.ofNullable(state));
    }

    private static final class Gauges {
        private final Map<String, GaugeSnapshot.Builder> byName = new HashMap<>();

        void addAll(Labels server, State state) {
            StatusReply status = state.status();
            for (ServerRole role : List.of(ServerRole.FOLLOWER, ServerRole.CANDIDATE, ServerRole.LEADER)) {
                add(
                        "role",
                        Text.of("metrics.role"),
                        server.add("role", Instruments.label(role)),
                        role == status.getRole() ? 1 : 0);
            }
            add("term", Text.of("metrics.term"), server, status.getTerm());
            add("first_index", Text.of("metrics.first-index"), server, status.getFirstIndex());
            add("last_index", Text.of("metrics.last-index"), server, status.getLastIndex());
            add("commit_index", Text.of("metrics.commit-index"), server, status.getCommitIndex());
            add("applied_index", Text.of("metrics.applied-index"), server, status.getLastApplied());
            add("disk_bytes", Text.of("metrics.disk"), server, status.getDiskBytes());
            if (status.getKind().equals(ShardLayers.KIND)) {
                addBuckets(server, state.buckets());
            }
        }

        private void addBuckets(Labels server, BucketCounts buckets) {
            add("config_version", Text.of("metrics.config-version"), server, buckets.configVersion());
            for (BucketStatus status : EnumSet.range(BucketStatus.PULLING, BucketStatus.GARBAGE)) {
                add(
                        "buckets",
                        Text.of("metrics.buckets"),
                        server.add("status", Instruments.label(status)),
                        buckets.byStatus().count(status));
            }
        }

        void add(String name, Text help, Labels labels, long value) {
            byName.computeIfAbsent(
                            name,
                            _ -> GaugeSnapshot.builder()
                                    .name("multiraft_" + name)
                                    .help(help.toString()))
                    .dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder()
                            .labels(labels)
                            .value((double) value)
                            .build());
        }

        MetricSnapshots build() {
            MetricSnapshots.Builder all = MetricSnapshots.builder();
            byName.values().forEach(gauge -> all.metricSnapshot(gauge.build()));
            return all.build();
        }
    }
}
