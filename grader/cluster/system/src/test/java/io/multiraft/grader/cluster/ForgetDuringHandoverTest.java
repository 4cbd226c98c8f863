// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static io.multiraft.grader.cluster.SimulatedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Collections2;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.cluster.SimulatedCluster.Client;
import io.multiraft.grader.cluster.SimulatedCluster.Group;
import io.multiraft.grader.cluster.SimulatedCluster.Kind;
import io.multiraft.shard.Key2BucketID;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Group 2 is forgotten while it takes over bucket 1 from group 1, or while it gives that bucket back. */
class ForgetDuringHandoverTest {
    /** Group 2 needs so many requests to get all chunks. The next one is its Delete. */
    private static final int DELETE = 7;

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final Group config = cluster.addGroup(Kind.CONFIG, 1);
    private final Group one = cluster.addGroup(Kind.SHARD, 3);
    private final SimulatedServer two = cluster.addGroup(Kind.SHARD, 1).founders.get(0);
    private final List<String> oldKeys = keysOfBucket("old".repeat(50), 8);
    private final List<String> newKeys = new ArrayList<>();

    private static List<String> keysOfBucket(String prefix, int count) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> prefix + i)
                .filter(key -> Key2BucketID.of(ByteString.copyFromUtf8(key), SimulatedCluster.BUCKETS) == 1)
                .limit(count)
                .toList();
    }

    /** Cuts group 2 off when it has sent so many requests to group 1. If it serves the bucket then, it gets a write. */
    private void interruptHandover(int requests) {
        cluster.groups.forEach(group -> group.founders.forEach(server -> server.start(true)));
        cluster.configure(ConfigCommands.join(Map.of(1L, one.addresses())), PATIENCE);
        cluster.put(config.addresses(), oldKeys);
        setCut(true);
        cluster.configure(ConfigCommands.join(Map.of(2L, List.of(two.address))), PATIENCE);
        cluster.run(3);
        AtomicInteger sent = new AtomicInteger();
        cluster.hosts.observe((from, to) -> {
            if (from.equals(two.address) && one.addresses().contains(to) && sent.getAndIncrement() == requests) {
                setCut(true);
            }
        });
        setCut(false);
        cluster.run(5);
        try (Client client = cluster.connect(config.addresses())) {
            keysOfBucket("new", 1).stream()
                    .filter(key -> client.put(key, Duration.ofSeconds(2)))
                    .forEach(newKeys::add);
        }
        two.stop();
        cluster.hosts.observe((from, to) -> {});
        setCut(false);
    }

    private void setCut(boolean isCut) {
        cluster.hosts.simulation().healNetwork();
        if (isCut) {
            one.addresses().forEach(server -> cluster.hosts.simulation().cut(two.address, server));
        }
    }

    @Test
    void aGroupThatHasServedAndIsOnlyStoppedIsNotForgotten() {
        interruptHandover(DELETE);
        assertThat(newKeys).isNotEmpty();

        assertThatThrownBy(() -> cluster.forget(2, false))
                .hasMessageContainingAll(
                        "may only be stopped", "bucket 1", "Start its servers", "--accept-data-loss", "A transaction");
        two.start();
        cluster.requireStored(config.addresses(), oldKeys);
        cluster.requireStored(config.addresses(), newKeys);
    }

    @Test
    void aBucketWhoseFrozenCopyIsDeletedIsNotGivenUpEvenWithTheOption() {
        interruptHandover(DELETE);
        two.start();
        cluster.run(10);
        two.wipe();

        assertThatThrownBy(() -> cluster.forget(2, true)).hasMessageContaining("only copy of bucket 1");
    }

    @Test
    void aFrozenCopyOfTheFirstHandoverDoesNotStandForLaterOnes() {
        interruptHandover(DELETE);
        Group three = cluster.addGroup(Kind.SHARD, 1);
        three.founders.get(0).start(true);
        cluster.configure(ConfigCommands.join(Map.of(3L, three.addresses())), PATIENCE);
        cluster.configure(ConfigCommands.move(0, 3), PATIENCE);
        cluster.run(10);
        setCut(true);
        two.start();
        cluster.configure(ConfigCommands.move(0, 2), PATIENCE);
        cluster.run(10);
        two.wipe();

        assertThatThrownBy(() -> cluster.forget(2, true))
                .hasMessageContaining("only copy of bucket 0, and of the latest writes to bucket 1.");
    }

    static Stream<Arguments> everyCase() {
        List<String> orders = Collections2.orderedPermutations(List.of("config", "one", "two")).stream()
                .map(order -> String.join(" ", order))
                .toList();
        List<Boolean> both = List.of(false, true);
        return Lists.<Object>cartesianProduct(List.of(0, 3, 4, 5, 6, DELETE, DELETE + 5), both, both, orders).stream()
                .map(values -> Arguments.of(values.toArray()));
    }

    @Tag("release")
    @ParameterizedTest
    @MethodSource("everyCase")
    void onlyWritesToNamedBucketsAreLostInAnyCase(int requests, boolean hasLeft, boolean isWiped, String order) {
        onlyWritesToNamedBucketsAreLost(requests, hasLeft, isWiped, order);
    }

    @ParameterizedTest
    @CsvSource({"0, false, false, one two config", "7, true, true, two one config"})
    void onlyWritesToNamedBucketsAreLost(int requests, boolean hasLeft, boolean isWiped, String order) {
        interruptHandover(requests);
        if (hasLeft) {
            leaveWhileCutOff();
        }
        var directory = two.backUp();
        if (isWiped) {
            two.wipe();
            two.start();
            cluster.run(8);
        }
        one.founders.get(0).stop(); // it does not hear of the command, and starts first
        cluster.run(4);

        boolean isForgotten = requests <= DELETE;
        if (isForgotten) {
            assertThatThrownBy(() -> cluster.forget(2, false)).hasMessageContaining("--accept-data-loss");
            assertThat(cluster.forget(2, true))
                    .contains("frozen copies of bucket 1", "any write to these keys since version 2 is lost")
                    .contains("--data DIRECTORY --bucket 1 ", "--overwrite", "A transaction");
        } else {
            assertThatThrownBy(() -> cluster.forget(2, true)).hasMessageContaining("only copy of bucket 1");
        }
        two.restore(directory);
        restartInOrder(order);

        assertThat(two.refusal().isPresent()).isEqualTo(isForgotten);
        if (isForgotten) {
            assertThat(two.refusal().orElseThrow()).contains("move it aside", "./lab kv export");
            two.wipe();
            two.start();
        } else {
            cluster.requireStored(config.addresses(), newKeys);
        }
        cluster.requireStored(config.addresses(), oldKeys);
    }

    /** Group 2 freezes what it has, and group 1 begins to wait for it. */
    private void leaveWhileCutOff() {
        setCut(true);
        one.addresses().forEach(server -> cluster.hosts.simulation().cut(server, two.address));
        two.start();
        cluster.configure(ConfigCommands.leave(List.of(2L)), PATIENCE);
        cluster.run(10);
        two.stop();
        setCut(false);
    }

    private void restartInOrder(String order) {
        Map<String, List<SimulatedServer>> servers =
                Map.of("config", config.founders, "one", one.founders, "two", List.of(two));
        servers.values().forEach(group -> group.forEach(SimulatedServer::stop));
        for (String name : order.split(" ", -1)) {
            for (SimulatedServer server : servers.get(name)) {
                server.start();
                cluster.run(6);
            }
        }
        cluster.run(6);
    }
}
