// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab2;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.service.ServiceOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the client, the store and the replicated service together with the reference solution of lab 1. */
class KvClusterTest {
    private static final int APPENDS_PER_CLIENT = 60;

    private SimulatedKvCluster cluster;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5})
    void groupsOfDifferentSizesServeTheirClients(int size) {
        cluster = new SimulatedKvCluster(size, ServiceOptions.DEFAULT, size);
        Address client = cluster.addClient("c1");
        List<KvResult> results = new ArrayList<>();
        cluster.execute(client, command(Operation.APPEND, "a"), results::add);
        cluster.execute(client, command(Operation.APPEND, "b"), results::add);
        cluster.execute(client, command(Operation.GET, ""), results::add);
        cluster.execute(client, command(Operation.DELETE, ""), results::add);
        cluster.execute(client, command(Operation.GET, ""), results::add);
        cluster.runFor(3_000);
        assertThat(results)
                .containsExactly(
                        new KvResult.Done(),
                        new KvResult.Done(),
                        new KvResult.Found(ByteString.copyFromUtf8("ab")),
                        new KvResult.Done(),
                        new KvResult.NoSuchKey());
    }

    @Test
    void readsAppendNothingToTheLog() {
        cluster = new SimulatedKvCluster(3, ServiceOptions.DEFAULT, 4);
        Address client = cluster.addClient("c1");
        List<KvResult> results = new ArrayList<>();
        cluster.execute(client, command(Operation.PUT, "v"), results::add);
        cluster.runFor(2_000);
        long before = cluster.status(cluster.leader().orElseThrow()).lastIndex();
        IntStream.range(0, 50).forEach(i -> cluster.execute(client, command(Operation.GET, ""), results::add));
        cluster.runFor(2_000);
        assertThat(results).hasSize(51);
        assertThat(cluster.status(cluster.leader().orElseThrow()).lastIndex()).isEqualTo(before);
    }

    /** Several clients append numbered tokens to the same value while messages are lost and leaders crash. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void everyAppendIsExecutedExactlyOnceDespiteLossesCrashesAndSnapshots(long seed) {
        cluster = new SimulatedKvCluster(3, ServiceOptions.DEFAULT.withCompactAfterBytes(700), seed);
        cluster.setFaultRates(0.1, 0.05);
        List<AppendingClient> clients =
                List.of(new AppendingClient("a"), new AppendingClient("b"), new AppendingClient("c"));
        clients.forEach(AppendingClient::appendRemaining);
        for (int round = 0; round < 8; round++) {
            cluster.runFor(1_500);
            Address victim = cluster.leader().orElse(cluster.servers().get(round % 3));
            cluster.crash(victim);
            cluster.runFor(1_500);
            cluster.boot(victim);
        }
        cluster.setFaultRates(0, 0);
        cluster.runFor(60_000);

        assertThat(clients).allMatch(client -> client.completedAppends == APPENDS_PER_CLIENT);
        List<KvResult> reads = new ArrayList<>();
        cluster.execute(cluster.addClient("reader"), command(Operation.GET, ""), reads::add);
        cluster.runFor(1_000);
        String text = ((KvResult.Found) reads.get(0)).value().toStringUtf8();
        for (AppendingClient client : clients) {
            List<String> appended = List.of(text.split(" ")).stream()
                    .filter(token -> token.startsWith(client.name))
                    .toList();
            assertThat(appended)
                    .isEqualTo(IntStream.range(0, APPENDS_PER_CLIENT)
                            .mapToObj(number -> client.name + number)
                            .toList());
        }
        assertThat(cluster.servers().stream().map(cluster::state).distinct()).hasSize(1);
        assertThat(cluster.servers()).allMatch(server -> cluster.status(server).firstIndex() > 100);
    }

    private final class AppendingClient {
        private final String name;
        private final Address address;
        private int completedAppends;

        AppendingClient(String name) {
            this.name = name;
            this.address = cluster.addClient("client-" + name);
        }

        void appendRemaining() {
            cluster.execute(address, command(Operation.APPEND, name + completedAppends + " "), result -> {
                assertThat(result).isEqualTo(new KvResult.Done());
                completedAppends++;
                if (completedAppends < APPENDS_PER_CLIENT) {
                    appendRemaining();
                }
            });
        }
    }

    private static KvCommand command(Operation operation, String value) {
        return KvCommands.command(operation, "key", value);
    }
}
