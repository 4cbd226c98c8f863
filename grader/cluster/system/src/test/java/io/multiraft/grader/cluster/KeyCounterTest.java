// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.client.KeyValueStore;
import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.cluster.ShardedStatusQuery.BucketInfo;
import io.multiraft.grader.load.Implementations;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.ShardOptions;
import io.multiraft.solutions.lab4.TransactionFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyCounterTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Implementations CODE = ReferenceGroup.codeWith(new TransactionFactory());
    private static final int SMALL_KEYS = KeyCounter.MAX_SLICE_RECORDS + 1;
    private static final int LARGE_KEYS = 4;
    private static final int LARGE_BYTES = 300_000;

    private final AtomicInteger pauses = new AtomicInteger();

    @Test
    void theKeysAreCountedExactlyWithPausesForTheOtherWorkOfTheServer(@TempDir Path data) throws Exception {
        List<String> small = keysIn(3, SMALL_KEYS);
        List<String> large = keysIn(7, LARGE_KEYS);
        try (ReferenceGroup config = new ReferenceGroup(data, 1, ReferenceGroup::config);
                ReferenceGroup group = new ReferenceGroup(data, 1, position -> shard(position, config.addresses))) {
            ReferenceGroup.start(List.of(config, group));
            config.change(ConfigCommands.join(Map.of(1L, group.addresses)));
            put(config.addresses, small, 10);
            put(config.addresses, large, LARGE_BYTES);

            List<BucketInfo> buckets = ReferenceGroup.await(
                    () -> {
                        pauses.set(0);
                        return ShardedStatusQuery.queryGroup(1, group.addresses).buckets();
                    },
                    found -> !found.isEmpty());

            assertThat(buckets)
                    .extracting(BucketInfo::records)
                    .containsExactly(0L, 0L, 0L, (long) SMALL_KEYS, 0L, 0L, 0L, (long) LARGE_KEYS, 0L, 0L);
            assertThat(buckets.get(3).bytes()).isEqualTo(bytesOf(small, 10));
            assertThat(buckets.get(7).bytes()).isEqualTo(bytesOf(large, LARGE_BYTES));
            assertThat(buckets).noneMatch(BucketInfo::atLeast);
            assertThat(pauses.get()).isGreaterThanOrEqualTo(LARGE_KEYS);
        }
    }

    private ServerDefinition shard(GroupPosition position, List<Address> configServers) {
        ShardOptions options = ShardOptions.DEFAULT.withService(ServiceOptions.REAL_SERVERS);
        ServerDefinition server = new KeyCounter()
                .define(CODE, code -> ProcessLayers.shardServer(code).define(1, position, configServers, options));
        return server.withNode((context, services) -> server.node()
                .start(
                        new ForwardingNodeContext(context) {
                            @Override
                            public void setTimer(String name, Duration delay, Runnable task) {
                                pauses.addAndGet(name.startsWith("host/count/") ? 1 : 0);
                                super.setTimer(name, delay, task);
                            }
                        },
                        services));
    }

    private static List<String> keysIn(int bucket, int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> ReferenceGroup.keyIn(bucket, number + "-"))
                .toList();
    }

    private static long bytesOf(List<String> keys, int valueBytes) {
        return keys.stream().mapToLong(key -> key.length() + valueBytes).sum();
    }

    private static void put(List<Address> configServers, List<String> keys, int valueBytes) {
        KvClientOptions options = KvClientOptions.DEFAULT.withDeadline(LONG);
        ByteString value = ByteString.copyFrom(new byte[valueBytes]);
        try (KeyValueStore store =
                KeyValueStore.open(() -> Destination.sharded(configServers).createClient(CODE, options), 32, LONG)) {
            keys.stream()
                    .map(key -> store.execute(KvCommands.command(Operation.PUT, KvCommands.utf8(key), value)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }
}
