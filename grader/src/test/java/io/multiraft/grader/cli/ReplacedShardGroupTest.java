// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.outputOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.ConfigLayers;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.BlockingKvClient;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.testing.Polling;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.service.Application;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.ShardFactory;
import io.multiraft.shard.ShardLayers;
import io.multiraft.shard.ShardMember;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import io.multiraft.shard.rpc.TransferError;
import io.multiraft.solutions.lab1.RaftNodeFactory;
import io.multiraft.solutions.lab2.ReplicaFactory;
import io.multiraft.solutions.lab2.StoreFactory;
import io.multiraft.solutions.lab3.ConfigApplicationFactory;
import io.multiraft.solutions.lab4.RoutingClientFactory;
import io.multiraft.solutions.lab4.ShardKvFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** All servers of a group are replaced while clients write to it and another group pulls a bucket from it. */
@Tag("release")
class ReplacedShardGroupTest {
    private static final int BUCKETS = 2;
    private static final int MOVING_BUCKET = 0;
    private static final int STAYING_BUCKET = 1;
    private static final int MOVING_KEYS = 40;
    private static final int WRITERS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    /** Each key of the moving bucket is a chunk of its own. */
    private static final ShardOptions OPTIONS = ShardOptions.DEFAULT
            .withService(ServiceOptions.REAL_SERVERS.withCompactAfterBytes(4 << 10))
            .withChunkBytes(100);

    @TempDir
    private Path folder;

    @RegisterExtension
    private final InProcessServers servers = new InProcessServers();

    private final List<Address> addresses = LocalCluster.freeAddresses(8);
    private final List<Address> configServers = addresses.subList(0, 1);
    private final List<Address> receiver = addresses.subList(1, 2);
    private final List<Address> oldServers = addresses.subList(2, 5);
    private final List<Address> newServers = addresses.subList(5, 8);

    /** How many more chunks the sending group may send. This keeps the transfer open for as long as the test wants. */
    private final Semaphore chunks = new Semaphore(0);

    private final Semaphore acknowledgedWrites = new Semaphore(0);
    private volatile boolean isWriting = true;

    @Test
    void nothingIsLostAndTheTransferEnds() throws Exception {
        startCluster();
        ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
        try (BlockingKvClient client = openClient()) {
            keysOf(MOVING_BUCKET, MOVING_KEYS).forEach(key -> write(client, Operation.PUT, key, key.repeat(30)));
            Map<String, Future<String>> written = new HashMap<>();
            keysOf(STAYING_BUCKET, WRITERS)
                    .forEach(key -> written.put(key, threads.submit(() -> appendUntilStopped(key))));
            config("move " + MOVING_BUCKET + " 2");
            awaitProgress();
            for (int i = 0; i < oldServers.size(); i++) {
                replace(i);
                awaitProgress();
            }
            // after a restart, the receiver only has the old addresses of the sender, where nobody listens
            servers.at(receiver.get(0)).stop();
            startShardServer(2, GroupPosition.of(1, receiver));
            awaitProgress();
            assertThat(outputOf("cluster status --wait 0 --config " + configServers.get(0)))
                    .contains("PULLING");
            isWriting = false;
            chunks.release(Integer.MAX_VALUE / 2);
            outputOf("cluster status --wait 240 --config " + configServers.get(0));
            assertAllValuesAreThere(written);
        } finally {
            isWriting = false;
            threads.shutdownNow();
        }
    }

    private void startCluster() throws Exception {
        ConfigLayers layers =
                new ConfigLayers(new RaftNodeFactory(), new ReplicaFactory(), new ConfigApplicationFactory());
        servers.start(layers.define(1, configServers, OPTIONS.service(), BUCKETS), folder)
                .join();
        for (int id = 1; id <= oldServers.size(); id++) {
            startShardServer(1, GroupPosition.of(id, oldServers));
        }
        startShardServer(2, GroupPosition.of(1, receiver));
        config("join 1 " + Addresses.format(oldServers));
        config("join 2 " + receiver.get(0) + " --no-rebalance");
    }

    private void config(String words) {
        outputOf("config " + words + " --servers " + configServers.get(0));
    }

    private void replace(int index) throws Exception {
        List<Address> running = Stream.concat(
                        oldServers.stream().skip(index), newServers.stream().limit(index))
                .toList();
        startShardServer(1, new GroupPosition(oldServers.size() + index + 1, newServers.get(index), running));
        outputOf("group replace " + oldServers.get(index) + " " + newServers.get(index) + " --config "
                + configServers.get(0));
        servers.at(oldServers.get(index)).stop();
    }

    /** Waits until the group has sent more chunks, and has acknowledged more writes. */
    private void awaitProgress() throws InterruptedException {
        acknowledgedWrites.drainPermits();
        chunks.release(3);
        Polling polling = new Polling();
        while (chunks.availablePermits() > 0) {
            polling.pause(chunks);
        }
        acknowledgedWrites.acquire(30);
    }

    private void assertAllValuesAreThere(Map<String, Future<String>> written) throws Exception {
        try (BlockingKvClient newClient = openClient()) {
            for (String key : keysOf(MOVING_BUCKET, MOVING_KEYS)) {
                assertThat(read(newClient, key)).isEqualTo(key.repeat(30));
            }
            for (Map.Entry<String, Future<String>> each : written.entrySet()) {
                String expected = each.getValue().get();
                assertThat(read(newClient, each.getKey())).isEqualTo(expected);
            }
        }
    }

    // ---- clients ----------------------------------------------------------------------------------------------------

    private static List<String> keysOf(int bucket, int count) {
        return IntStream.iterate(100, number -> number + 1)
                .mapToObj(number -> "k" + number)
                .filter(key -> Key2BucketID.of(ByteString.copyFromUtf8(key), BUCKETS) == bucket)
                .limit(count)
                .toList();
    }

    private BlockingKvClient openClient() {
        ConfigClient configClient = new RetryingConfigClient(configServers, ConfigClientOptions.DEFAULT);
        return BlockingKvClient.open(
                new RoutingClientFactory().create(configClient, KvClientOptions.DEFAULT.withDeadline(TIMEOUT)),
                TIMEOUT);
    }

    /** Returns the value that the key must have. */
    private String appendUntilStopped(String key) throws InterruptedException {
        StringBuilder value = new StringBuilder();
        try (BlockingKvClient client = openClient()) {
            for (int i = 0; isWriting; i++) {
                write(client, Operation.APPEND, key, i + ";");
                value.append(i).append(';');
                acknowledgedWrites.release();
                Thread.sleep(10); // keeps the value below its limit until the timeout of the test
            }
        }
        return value.toString();
    }

    private static void write(BlockingKvClient client, Operation operation, String key, String value) {
        assertThat(client.execute(operation, ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value)))
                .isInstanceOf(KvResult.Done.class);
    }

    private static String read(BlockingKvClient client, String key) {
        KvResult result = client.execute(Operation.GET, ByteString.copyFromUtf8(key), ByteString.EMPTY);
        return ((KvResult.Found) result).value().toStringUtf8();
    }

    // ---- servers ----------------------------------------------------------------------------------------------------

    private void startShardServer(long gid, GroupPosition position) throws Exception {
        ShardFactory throttled =
                (id, store, options) -> new ThrottledMember(new ShardKvFactory().create(id, store, options), chunks);
        ShardLayers layers =
                new ShardLayers(new RaftNodeFactory(), new ReplicaFactory(), new StoreFactory(), throttled);
        var _ = servers.start(layers.define(gid, position, configServers, OPTIONS), folder);
    }

    /** Refuses to send a chunk unless it gets a permit. */
    private record ThrottledMember(ShardMember member, Semaphore permits) implements ShardMember {
        @Override
        public void pull(PullRequest request, Reply<PullReply> reply) {
            member.pull(request, result -> {
                if (result.getError() != TransferError.OK || permits.tryAcquire()) {
                    reply.send(result);
                } else {
                    ShardMember.super.pull(request, reply);
                }
            });
        }

        @Override
        public Application<?> application() {
            return member.application();
        }

        @Override
        public void start(NodeContext context, ReplicatedService service, ConfigClient configClient) {
            member.start(context, service, configClient);
        }

        @Override
        public void doCommand(ShardRequest request, Reply<KvReply> reply) {
            member.doCommand(request, reply);
        }

        @Override
        public void delete(DeleteRequest request, Reply<DeleteReply> reply) {
            member.delete(request, reply);
        }

        @Override
        public StatusReply status(StatusRequest request) {
            return member.status(request);
        }
    }
}
