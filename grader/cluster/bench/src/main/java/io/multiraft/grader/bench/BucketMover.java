// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import com.google.common.util.concurrent.Uninterruptibles;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.cluster.BlockingConfigClient;
import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.GrpcCalls;
import io.multiraft.grader.cluster.ReceiverCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Moves the buckets of a running cluster to other groups, one bucket at a time. Each bucket moves from its owner to the
 * group with the next higher gid; a bucket of the last group goes to the first group.
 */
final class BucketMover implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final BlockingConfigClient configClient;
    private final Config initialConfig;

    /**
     * Connects to the config servers of a cluster.
     *
     * @throws CannotRunException if they do not reply, or if the cluster has fewer than two groups
     */
    BucketMover(Destination cluster) {
        configClient = BlockingConfigClient.open(cluster, TIMEOUT);
        initialConfig = queryLatest();
        if (initialConfig.groups().size() < 2) {
            throw new CannotRunException("cannot move buckets: this needs two groups, but the cluster has "
                    + (initialConfig.groups().isEmpty() ? "none" : "only one"));
        }
        requireAllGroups(cluster);
    }

    /** Any group may get a bucket, and one that does not answer would block it. */
    private void requireAllGroups(Destination cluster) {
        try (GrpcCalls calls = new GrpcCalls(cluster.requiredCluster(), TIMEOUT)) {
            ReceiverCheck check = new ReceiverCheck(cluster.servers(), calls, (long gid) -> false);
            for (long gid : initialConfig.groups().keySet()) {
                ConfigCommand move = ConfigCommands.move(0, gid);
                if (check.findObstacle(initialConfig, move, TIMEOUT, /* allowsUnreachable= */ false)
                        .isPresent()) {
                    throw new CannotRunException(
                            "cannot move buckets: group " + gid + " cannot take any; see ./lab cluster status");
                }
            }
        }
    }

    private Config queryLatest() {
        ConfigResult result = execute(ConfigCommands.query(ConfigCommands.LATEST));
        if (result instanceof ConfigResult.Found found) {
            return found.config();
        }
        throw new CannotRunException("the config servers do not return the latest configuration: " + result);
    }

    private ConfigResult execute(ConfigCommand command) {
        ConfigResult result = configClient.execute(command);
        if (result instanceof ConfigResult.GaveUp gaveUp) {
            throw new CannotRunException("the config servers do not reply: " + gaveUp.reason());
        }
        return result;
    }

    /** Number of buckets in the cluster. */
    int bucketCount() {
        return initialConfig.buckets().size();
    }

    /**
     * Sends {@code count} Move commands at regular intervals. The first command moves bucket 0, the next one moves
     * bucket 1, and so on, in a cycle.
     *
     * @param delay how long to wait at the beginning
     * @param duration the moves are spread evenly over this time, which begins after {@code delay}
     * @return the buckets for which a Move command was sent; completes after the last move
     */
    CompletableFuture<Set<Integer>> move(int count, Duration delay, Duration duration) {
        return CompletableFuture.supplyAsync(() -> {
            Set<Integer> moved = new TreeSet<>();
            Uninterruptibles.sleepUninterruptibly(delay);
            for (int i = 0; i < count; i++) {
                Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(duration.toMillis() / (count + 1)));
                int bucket = i % bucketCount();
                execute(ConfigCommands.move(bucket, nextGroup(queryLatest(), bucket)));
                moved.add(bucket);
            }
            return moved;
        });
    }

    private static long nextGroup(Config config, int bucket) {
        List<Long> gids = new ArrayList<>(config.groups().keySet());
        return gids.get((gids.indexOf(config.buckets().get(bucket)) + 1) % gids.size());
    }

    @Override
    public void close() {
        configClient.close();
    }
}
