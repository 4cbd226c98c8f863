// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Resources;
import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.testing.Programs;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.host.transport.Routes;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.layer.TxnCommands;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The metrics of a config server and a shard server that has executed a few commands. */
@Tag("ci")
class MetricsTest {
    private static final StringWriter OUTPUT = new StringWriter();
    private static final ForegroundServers SERVERS =
            new ForegroundServers(new PrintWriter(OUTPUT), new PrintWriter(OUTPUT), false, UnaryOperator.identity());
    private static Address config;
    private static Address shard;
    private static URI url;

    @BeforeAll
    static void runCommands(@TempDir Path folder) {
        SERVERS.serveMetrics(new Address("127.0.0.1:0"), 0);
        url = URI.create(OUTPUT.toString().replace("metrics:", "").strip());
        List<Address> addresses = LocalCluster.freeAddresses(2);
        config = addresses.get(0);
        shard = addresses.get(1);
        SERVERS.open(ReferenceGroup.config(GroupPosition.of(1, List.of(config))), folder.resolve("c"), Routes.DIRECT);
        SERVERS.open(
                ReferenceGroup.shard(1, GroupPosition.of(1, List.of(shard)), List.of(config)),
                folder.resolve("s"),
                Routes.DIRECT);
        assertThat(SERVERS.start()).isTrue();
        try (BlockingConfigClient admin =
                        BlockingConfigClient.open(Destination.sharded(List.of(config)), Duration.ofMinutes(5));
                RawClient client = new RawClient(shard)) {
            admin.execute(ConfigCommands.join(Map.of(1L, List.of(shard))));
            ReferenceGroup.await(
                    MetricsTest::scrape, text -> text.contains("multiraft_config_version{server=\"shard 1-1\"} 1.0"));
            client.call(
                    ShardKvServiceGrpc.getDoCommandMethod(),
                    ShardRequest.newBuilder().setCommand(TxnCommands.wrap(ByteString.EMPTY, TxnMessages.forget(1))));
            for (Operation operation : List.of(Operation.GET, Operation.PUT, Operation.PUT)) {
                client.call(
                        ShardKvServiceGrpc.getDoCommandMethod(),
                        ShardRequest.newBuilder().setCommand(KvCommands.command(operation, "a", "")));
            }
        }
    }

    @AfterAll
    static void stop() {
        List.of(config, shard).forEach(SERVERS::crash);
    }

    private static String scrape() {
        return FileAccess.unchecked(() -> Resources.toString(url.toURL(), StandardCharsets.UTF_8));
    }

    @Test
    void theyShowWhatTheServersHaveDone() {
        StatusReply status = SERVERS.running(shard).orElseThrow().status().join();

        assertThat(scrape().replace("server=\"shard 1-1\"", "S")
                        .replace("\"", "")
                        .lines())
                .contains(
                        "multiraft_up{S} 1.0",
                        "multiraft_role{role=leader,S} 1.0",
                        "multiraft_role{role=follower,S} 0.0",
                        "multiraft_term{S} " + (double) status.getTerm(),
                        "multiraft_commit_index{S} " + (double) status.getCommitIndex(),
                        "multiraft_commands_total{operation=put,result=ok,S} 2.0",
                        "multiraft_commands_total{operation=txn,result=ok,S} 1.0",
                        "multiraft_commands_total{operation=get,result=no_such_key,S} 1.0",
                        "multiraft_command_duration_seconds_count{operation=put,S} 2",
                        "multiraft_buckets{S,status=serving} 10.0",
                        "multiraft_buckets{S,status=frozen} 0.0")
                .anyMatch(line -> line.startsWith("multiraft_commands_total{operation=join,result=ok,server=config 1}"))
                .anyMatch(line -> line.matches("multiraft_sync_duration_seconds_count\\{S} [1-9]\\d*"));
    }

    @Test
    void aStoppedServerIsDownAndHasNoRole() {
        SERVERS.crash(config);

        assertThat(scrape())
                .contains("multiraft_up{server=\"config 1\"} 0.0")
                .doesNotContainPattern("multiraft_role.*config");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited",
                "application/openmetrics-text;version=1.0.0",
                "text/plain;version=0.0.4"
            })
    void eachFormatOfPrometheusHasThem(String type) throws IOException {
        URLConnection connection = url.toURL().openConnection();
        connection.setRequestProperty("Accept", type + ",*/*;q=0.1");
        try (InputStream body = connection.getInputStream()) {
            assertThat(connection.getContentType().replace(" ", "")).startsWith(type);
            assertThat(body).asString(StandardCharsets.ISO_8859_1).contains("multiraft_up", "multiraft_sync_duration");
        }
    }

    @Test
    void promtoolAcceptsThem(@TempDir Path folder) throws IOException {
        Path metrics = Files.writeString(folder.resolve("metrics"), scrape());
        ProcessBuilder promtool = new ProcessBuilder("promtool", "check", "metrics").redirectInput(metrics.toFile());

        assertThat(Programs.run(0, promtool)).isEmpty();
    }

    @Test
    void aPortInUseIsReportedInOneLine() {
        assertThatThrownBy(() -> SERVERS.serveMetrics(shard, url.getPort()))
                .isInstanceOf(CannotRunException.class)
                .hasMessageMatching("cannot serve the metrics on port " + url.getPort() + ": .* --metrics-port");
    }
}
