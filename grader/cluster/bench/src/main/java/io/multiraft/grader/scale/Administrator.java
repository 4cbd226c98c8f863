// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Changes the configuration of a testbed, as a person would with {@code ./lab config}. */
record Administrator(Testbed testbed) {
    private static final int MAX_MOVES = 16;

    /** A move must take at least this share of all commands from the busiest group. */
    private static final double MIN_RELIEF = 0.003;

    /** Lets the groups from {@code firstGid} to {@code lastGid} join together. */
    Config join(long firstGid, long lastGid) {
        SortedMap<Long, List<Address>> groups = new TreeMap<>();
        for (long gid = firstGid; gid <= lastGid; gid++) {
            groups.put(gid, testbed.serversOf(gid));
        }
        return change(ConfigCommands.join(groups));
    }

    Config leave(long gid) {
        return change(ConfigCommands.leave(List.of(gid)));
    }

    Config latest() {
        ConfigResult result = testbed.execute(ConfigCommands.query(ConfigCommands.LATEST));
        if (result instanceof ConfigResult.Found found) {
            return found.config();
        }
        throw failure(result);
    }

    private Config change(ConfigCommand command) {
        ConfigResult result = testbed.execute(command);
        if (!(result instanceof ConfigResult.Changed)) {
            throw failure(result);
        }
        return latest();
    }

    private static ExperimentFailure failure(ConfigResult result) {
        return new ExperimentFailure(Text.of("scale.config-failed", result));
    }

    /**
     * Moves buckets from the busiest group to the least busy one, as long as this helps.
     *
     * @return the moved buckets, in the order of the moves
     */
    List<Integer> balance(KeyDistribution keys) {
        List<Integer> moved = new ArrayList<>();
        Config config = latest();
        while (moved.size() < MAX_MOVES) {
            SortedMap<Long, Double> shares = keys.sharesOfGroups(config);
            Map.Entry<Long, Double> from = Collections.max(shares.entrySet(), Map.Entry.comparingByValue());
            Map.Entry<Long, Double> to = Collections.min(shares.entrySet(), Map.Entry.comparingByValue());
            Optional<Integer> bucket = bestBucket(config, keys, from.getKey(), from.getValue() - to.getValue());
            if (bucket.isEmpty()) {
                break;
            }
            config = change(ConfigCommands.move(bucket.get(), to.getKey()));
            moved.add(bucket.get());
        }
        return moved;
    }

    /** The bucket of group {@code gid} that best evens out a {@code difference} between the shares of two groups. */
    private static Optional<Integer> bestBucket(Config config, KeyDistribution keys, long gid, double difference) {
        return IntStream.range(0, config.buckets().size())
                .filter(bucket -> config.buckets().get(bucket) == gid)
                .filter(bucket -> relief(keys.shareOf(bucket), difference) >= MIN_RELIEF)
                .boxed()
                .max(Comparator.comparingDouble(bucket -> relief(keys.shareOf(bucket), difference)));
    }

    /** By how much the larger share of the two groups falls if a bucket with this {@code share} moves. */
    private static double relief(double share, double difference) {
        return Math.min(share, difference - share);
    }
}
