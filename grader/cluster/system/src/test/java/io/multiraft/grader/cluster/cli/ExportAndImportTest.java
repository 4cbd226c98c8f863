// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.multiraft.client.KeyValueStore;
import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.cluster.BlockingConfigClient;
import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.cluster.ProcessLayers;
import io.multiraft.grader.cluster.ReferenceGroup;
import io.multiraft.grader.cluster.ShardedStatusQuery;
import io.multiraft.grader.cluster.StatusQuery;
import io.multiraft.grader.export.JsonLine;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.listing.KeyLister;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.testing.Programs;
import io.multiraft.host.HostListener;
import io.multiraft.host.server.Server;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.transport.Routes;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.Address;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.ShardOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The commands and the library against real servers. */
@Tag("ci")
class ExportAndImportTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final ServiceOptions OPTIONS = ServiceOptions.REAL_SERVERS.withCompactAfterBytes(20_000);
    private static final Implementations CODE = new Implementations(
            new LayerCompiler(LabHome.path()).compile(ImplementationChoice.all("reference"), List.of(Layer.values())));

    private final List<Address> addresses = LocalCluster.freeAddresses(5);
    private final String first = addresses.get(0).text();
    private final Map<String, Server> servers = new HashMap<>();
    private final List<String> lines = new ArrayList<>(IntStream.range(0, 2_500)
            .mapToObj(i -> "{\"key\":\"k" + i + "\",\"value\":\"v" + i + "\"}")
            .toList());

    @TempDir
    Path folder;

    @AfterEach
    void stopServers() {
        servers.values().forEach(Server::stop);
    }

    private void start(ServerDefinition definition) throws Exception {
        Server server = Server.open(
                definition.withFirstStart(true),
                folder.resolve(definition.identity().toString()),
                Routes.DIRECT,
                HostListener.SILENT,
                notice -> {});
        servers.put(definition.address().text(), server);
        var _ = server.start();
    }

    private static String kv(int exitCode, Object... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int actual = new CommandLine(new KvCommand())
                .setOut(writer)
                .setErr(writer)
                .setExitCodeExceptionMapper(
                        e -> e instanceof CannotRunException ? ExitCode.CANNOT_START : ExitCode.INTERNAL_ERROR)
                .execute(Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
        assertThat(actual).as("%s", output).isEqualTo(exitCode);
        return output.toString();
    }

    private void assertExport(Path file) throws IOException {
        assertThat(Files.readAllLines(file).stream().sorted())
                .isEqualTo(lines.stream().sorted().toList());
    }

    @Test
    void aSingleGroupIsExportedWhileItRunsAndAfterItHasCrashed() throws Exception {
        start(ProcessLayers.kvServer(CODE).define(1, addresses.subList(0, 1), OPTIONS, KvLimits.DEFAULT));
        Path directory = folder.resolve("kv 1");
        Path in = Files.write(folder.resolve("in"), Iterables.concat(lines, List.of("{")));
        Path out = folder.resolve("out");
        assertThat(kv(2, "import", in, "--servers", first)).contains("line 2501");
        assertThat(kv(2, "txn", "get", "a", "--servers", first)).contains("lab 2 has no transactions");
        assertThat(kv(0, "export", out, "--servers", first)).contains("exported 0 keys");

        Files.write(in, Iterables.concat(List.of("{\"key\":\"k0\",\"value\":\"replaced\"}"), lines));
        kv(0, "import", in, "--servers", first);
        try (KeyValueStore store = KeyValueStore.connect(first, TIMEOUT)) {
            store.put(new byte[] {-1}, new byte[0]);
            assertThat(store.getAsync(new byte[] {-1}).join()).contains(new byte[0]);
            assertThat(store.get("missing")).isEmpty();
            assertThat(store.delete("missing")).isFalse();
        }
        lines.add("{\"keyBase64\":\"/w==\",\"value\":\"\"}");
        kv(0, "export", out, "--servers", first);
        assertThat(kv(2, "export", out, "--data", directory)).contains("is in use");
        servers.get(first).halt();
        assertThat(kv(1, "export", out, "--servers", first, "--timeout", 1)).contains("the export has failed");
        assertThat(kv(1, "import", in, "--servers", first, "--timeout", 1)).contains("nothing was changed");
        assertThat(kv(1, "import", in, "--overwrite", "--servers", first, "--timeout", 1))
                .contains("nothing was changed");
        assertExport(out);
        assertThat(FileAccess.list(folder)).containsExactly(in, directory, out);

        Map<String, Integer> before = Maps.transformValues(FileAccess.readAll(directory), Arrays::hashCode);
        kv(0, "export", in, "--data", directory);
        assertExport(in);
        assertThat(Maps.transformValues(FileAccess.readAll(directory), Arrays::hashCode))
                .isEqualTo(before);
    }

    @Test
    @Tag("release")
    void aListingContinuesAtANewLeaderAndANewOwner() throws Exception {
        List<Address> config = addresses.subList(0, 1);
        SortedMap<Long, List<Address>> groups =
                new TreeMap<>(Map.of(1L, addresses.subList(1, 4), 2L, addresses.subList(4, 5)));
        start(ProcessLayers.configServer(CODE).define(1, config, OPTIONS, 1));
        for (long gid : groups.keySet()) {
            for (int id = 1; id <= groups.get(gid).size(); id++) {
                start(ProcessLayers.shardServer(CODE)
                        .define(gid, id, groups.get(gid), config, ShardOptions.DEFAULT.withService(OPTIONS)));
            }
        }
        List<String> listed = new ArrayList<>();
        try (BlockingConfigClient admin = BlockingConfigClient.open(Destination.sharded(config), TIMEOUT);
                KeyValueStore store = KeyValueStore.connect(first, TIMEOUT)) {
            admin.execute(ConfigCommands.join(groups));
            admin.execute(ConfigCommands.move(0, 1));
            kv(0, "import", Files.write(folder.resolve("in"), lines), "--config", first);
            Iterator<Runnable> afterPage = List.<Runnable>of(
                            () -> haltLeader(groups.get(1L)), () -> moveToGroup2(admin, groups.get(2L)), () -> {})
                    .iterator();
            new KeyLister(1, true, page -> {
                        page.forEach(entry -> listed.add(JsonLine.format(entry)));
                        afterPage.next().run();
                    })
                    .list(0, get -> store.execute(get).join());
            assertThat(afterPage).isExhausted();
        }
        assertExport(Files.write(folder.resolve("listed"), listed));
        kv(0, "export", folder.resolve("out"), "--config", first);
        assertExport(folder.resolve("out"));
        assertThat(kv(2, "keys", "--config", first, "--bucket", 1)).contains("between 0 and 0");
        assertThatThrownBy(() -> KeyValueStore.connect(addresses.get(4).text(), TIMEOUT))
                .hasMessageContaining("name the config servers");
        assertThat(runExample()).contains("hello, world", "100 visits");
    }

    private void haltLeader(List<Address> group) {
        servers.get(Stream.generate(() -> StatusQuery.query(group).leader())
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElseThrow())
                .halt();
    }

    private static void moveToGroup2(BlockingConfigClient admin, List<Address> group) {
        admin.execute(ConfigCommands.move(0, 2));
        ReferenceGroup.await(
                () -> ShardedStatusQuery.queryGroup(2, group).buckets(),
                buckets -> buckets.stream().anyMatch(bucket -> bucket.status().equals("serving")));
    }

    private String runExample() throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        return Programs.run(
                0,
                LabHome.path(),
                java,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                "docs/examples/client/src/main/java/Example.java",
                first);
    }
}
