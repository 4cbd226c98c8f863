// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.client.KeyValueStore;
import io.multiraft.grader.cli.Main;
import io.multiraft.grader.cluster.StatusQuery;
import io.multiraft.grader.load.Implementations;
import io.multiraft.node.Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The library finds the majority of five server processes, while the old leader and its neighbour stay cut off. */
@Tag("release")
class RealPartitionTest {
    private static final List<String> NAMES = List.of("1", "2", "3", "4", "5");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Links links = new Links(NAMES);
    private final List<Address> addresses = NAMES.stream().map(this::addressOf).toList();
    private final String peers = addresses.stream().map(Address::text).collect(Collectors.joining(","));
    private final List<ServerProcess> servers = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void stopServers() {
        servers.forEach(ServerProcess::close);
        links.close();
    }

    @Test
    void theLibraryFindsTheMajority() {
        NAMES.forEach(this::startServer);
        servers.forEach(server -> assertThat(server.awaitReady()).isEmpty());
        try (KeyValueStore store = KeyValueStore.connect(peers, TIMEOUT)) {
            String leader = null;
            while (leader == null) {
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

    private void startServer(String name) {
        Path home = Implementations.home();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dlab.home=" + home,
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(List.of("server", "kv", "--id", name, "--peers", peers, "--impl", "reference"));
        command.addAll(List.of(
                "--listen",
                "127.0.0.1:0",
                "--until-eof",
                "--data",
                folder.resolve(name).toString()));
        for (String other : NAMES) {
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
