// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.cluster.BlockingConfigClient;
import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Moves buckets between the groups of a running cluster, one after the other. Each bucket goes to the group with the
 * next higher gid; a bucket of the last group goes to the first group.
 */
final class BucketMover implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final BlockingConfigClient session;
    private final Config initialConfig;

    /**
     * Connects to the config servers of a cluster.
     *
     * @throws CannotRunException if they do not reply, or if the cluster has fewer than two groups
     */
    public BucketMover(List<Address> configServers) {
        session = BlockingConfigClient.open(configServers, TIMEOUT);
        initialConfig = queryLatest();
        if (initialConfig.groups().size() < 2) {
            throw new CannotRunException("cannot move buckets: this needs two groups, but the cluster has "
                    + (initialConfig.groups().isEmpty() ? "none" : "only one"));
        }
    }

    private Config queryLatest() {
        return execute(ConfigCommands.query(ConfigCommands.LATEST)) instanceof ConfigResult.Found found
                ? found.config()
                : initialConfig;
    }

    private ConfigResult execute(ConfigCommand command) {
        ConfigResult result = session.execute(command);
        if (result instanceof ConfigResult.GaveUp gaveUp) {
            throw new CannotRunException("the config servers do not reply: " + gaveUp.reason());
        }
        return result;
    }

    /** Number of buckets in the cluster. */
    public int bucketCount() {
        return initialConfig.buckets().size();
    }

    /**
     * Makes {@code count} moves at regular intervals, first of bucket 0, then of bucket 1, and so on.
     *
     * @param delay time before the first interval
     * @param duration time in which to make all moves
     * @return the buckets that were moved; completes after the last move
     */
    public CompletableFuture<Set<Integer>> move(int count, Duration delay, Duration duration) {
        return CompletableFuture.supplyAsync(() -> {
            try {
                Thread.sleep(delay.toMillis());
                Set<Integer> moved = new TreeSet<>();
                for (int i = 0; i < count; i++) {
                    Thread.sleep(duration.toMillis() / (count + 1));
                    int bucket = i % bucketCount();
                    execute(ConfigCommands.move(bucket, nextGroup(queryLatest(), bucket)));
                    moved.add(bucket);
                }
                return moved;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return Set.of();
            }
        });
    }

    private static long nextGroup(Config config, int bucket) {
        List<Long> gids = new ArrayList<>(config.groups().keySet());
        return gids.get((gids.indexOf(config.buckets().get(bucket)) + 1) % gids.size());
    }

    @Override
    public void close() {
        session.close();
    }
}
