// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.client.KeyValueStore;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.cli.Main;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.BlockingConfigClient;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.ShardedStatusQuery;
import io.multiraft.grader.cluster.StatusQuery;
import io.multiraft.grader.launcher.JavaCommand;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.testing.Polling;
import io.multiraft.node.Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Server processes that stay cut off from their group, but still answer, do not hold the library. */
@Tag("release")
class RealPartitionTest {
    private static final List<String> NAMES = List.of("1", "2", "3", "4", "5");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Links links = new Links(NAMES);
    private final List<Address> addresses = NAMES.stream().map(this::addressOf).toList();
    private final String peers = Addresses.format(addresses);
    private final List<ServerProcess> servers = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void stopServers() {
        servers.forEach(ServerProcess::close);
        links.close();
    }

    @Test
    void theLibraryFindsTheMajority() throws InterruptedException {
        NAMES.forEach(name -> startServer(name, NAMES, "kv"));
        for (ServerProcess server : servers) {
            server.awaitReady();
        }
        try (KeyValueStore store = KeyValueStore.connect(peers, TIMEOUT)) {
            String leader = null;
            Polling polling = new Polling();
            while (leader == null) {
                polling.pause("no leader");
                store.put("key", "before");
                leader = StatusQuery.query(addresses).leader();
            }
            int position = addresses.indexOf(new Address(leader));
            List<String> minority = List.of(NAMES.get(position), NAMES.get((position + 1) % NAMES.size()));
            cutOff(minority);

            store.append("key", ", during");

            try (KeyValueStore second = KeyValueStore.connect(leader, TIMEOUT)) {
                assertThat(second.get("key")).contains("before, during");
            }
        }
    }

    @Test
    void commandsAndTransactionsLeaveAFormerOwnerWithoutALeader() throws InterruptedException {
        List<String> former = List.of("1", "2", "3");
        String config = addressOf("5").text();
        startServer("5", List.of("5"), "config");
        former.forEach(name -> startServer(name, former, "shard", "--gid", "1", "--config", config));
        startServer("4", List.of("4"), "shard", "--gid", "2", "--config", config);
        for (ServerProcess server : servers) {
            server.awaitReady();
        }
        try (BlockingConfigClient admin =
                        BlockingConfigClient.open(Destination.sharded(List.of(addressOf("5"))), TIMEOUT);
                KeyValueStore plain = KeyValueStore.connect(config, TIMEOUT);
                KeyValueStore transactional = KeyValueStore.connect(config, TIMEOUT);
                KeyValueStore observer = KeyValueStore.connect(config, TIMEOUT)) {
            admin.execute(ConfigCommands.join(Map.of(1L, addressesOf(former))));
            plain.put("key", "first");
            assertThat(transactional.compareAndSet("key", "first", "second")).isTrue();
            admin.execute(ConfigCommands.joinWithoutRebalance(Map.of(2L, List.of(addressOf("4")))));
            admin.execute(ConfigCommands.leave(List.of(1L)));
            Polling polling = new Polling();
            while (!servesAllBuckets(addressOf("4"))) {
                polling.pause("a bucket is not served");
                observer.get("key");
            }
            former.forEach(name -> cutOff(List.of(name)));
            while (StatusQuery.query(addressesOf(former)).leader() != null) {
                polling.pause("the former leader still leads");
                observer.get("key");
            }

            assertThat(plain.get("key")).contains("second");
            assertThat(transactional.compareAndSet("key", "second", "third")).isTrue();
        }
    }

    private static boolean servesAllBuckets(Address server) {
        return ShardedStatusQuery.queryGroup(2, List.of(server)).buckets().stream()
                        .filter(bucket -> bucket.status().equals("serving"))
                        .count()
                == Config.DEFAULT_BUCKETS;
    }

    private List<Address> addressesOf(List<String> names) {
        return names.stream().map(this::addressOf).toList();
    }

    private void cutOff(List<String> minority) {
        for (String inside : minority) {
            for (String outside : NAMES) {
                if (!minority.contains(outside)) {
                    links.cut(inside, outside, minority);
                    links.cut(outside, inside, minority);
                }
            }
        }
    }

    private Address addressOf(String name) {
        return links.proxyAddress(Links.CLIENTS, name);
    }

    private void startServer(String name, List<String> group, String... kind) {
        List<String> command = JavaCommand.of(
                List.of("-XX:TieredStopAtLevel=1", "-Dlab.home=" + Implementations.home()), Main.class.getName());
        command.add("server");
        command.addAll(List.of(kind));
        command.addAll(List.of("--id", Integer.toString(group.indexOf(name) + 1), "--impl", "reference"));
        command.addAll(List.of("--peers", Addresses.format(addressesOf(group))));
        command.addAll(List.of("--listen=127.0.0.1:0", "--until-eof", "--data=" + folder.resolve(name)));
        for (String other : group) {
            if (!other.equals(name)) {
                command.addAll(List.of("--route", addressOf(other) + "=" + links.proxyAddress(name, other)));
            }
        }
        ServerProcess server = new ServerProcess(
                name, command, folder.resolve(name + ".log"), port -> links.setServerPort(name, port));
        servers.add(server);
        server.start();
    }
}
