// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.config.Config;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Finds the handovers to show. One can begin and end between two views, so they are derived from the configurations,
 * and stay for a while after their end. Not thread-safe.
 */
final class Handovers {
    static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(8);

    private static final int MAX_NAMED_BUCKETS = 3;

    /** The buckets that each version moves, by their ways. A configuration can be large, so they are found once. */
    private final NavigableMap<Long, Map<Way, SortedSet<Integer>>> moves = new TreeMap<>();

    /** When each way was last seen to be new or in progress. */
    private final Map<Way, Long> lastActiveNanos = new HashMap<>();

    private long knownVersion = Long.MAX_VALUE;

    /**
     * Buckets that go from one group to another.
     *
     * @param isDone whether the receiver is known to have their data
     * @param buckets the first of them; there are {@code count} in all
     */
    record Handover(long from, long to, boolean isDone, List<Integer> buckets, int count) {}

    private record Way(long version, long from, long to) {}

    /** {@code bucketsOf} has what is known about the buckets of each group, by gid. */
    List<Handover> view(
            NavigableMap<Long, Config> versions, LongFunction<Optional<GroupBuckets>> bucketsOf, long nowNanos) {
        findMoves(versions);
        List<Handover> handovers = new ArrayList<>();
        moves.values()
                .forEach(ways -> ways.forEach((way, buckets) -> {
                    Optional<Boolean> isDone =
                            bucketsOf.apply(way.to).map(receiver -> hasArrived(way, buckets, receiver));
                    if (way.version > knownVersion || !isDone.orElse(true)) {
                        lastActiveNanos.put(way, nowNanos);
                    }
                    if (lastActiveNanos.containsKey(way) && nowNanos - lastActiveNanos.get(way) < LINGER_NANOS) {
                        List<Integer> named =
                                buckets.stream().limit(MAX_NAMED_BUCKETS).toList();
                        handovers.add(new Handover(way.from, way.to, isDone.orElse(false), named, buckets.size()));
                    }
                }));
        knownVersion = versions.isEmpty() ? knownVersion : versions.lastKey();
        return handovers;
    }

    /** A group adopts a configuration only when it has all buckets of the one before. */
    private static boolean hasArrived(Way way, SortedSet<Integer> buckets, GroupBuckets receiver) {
        return receiver.configVersion() > way.version
                || (receiver.configVersion() == way.version && Collections.disjoint(buckets, receiver.pulling()));
    }

    private void findMoves(NavigableMap<Long, Config> versions) {
        moves.keySet().retainAll(versions.keySet());
        lastActiveNanos.keySet().removeIf(way -> !versions.containsKey(way.version));
        for (Config config : versions.values()) {
            lastWithGroups(versions, config.version() - 1)
                    .ifPresent(before -> moves.computeIfAbsent(config.version(), any -> movesBetween(before, config)));
        }
    }

    /** While there is no group, the data stays with its last owners. Empty if the configuration is not known. */
    private static Optional<Config> lastWithGroups(Map<Long, Config> versions, long version) {
        return Optional.ofNullable(versions.get(version))
                .flatMap(config ->
                        config.groups().isEmpty() ? lastWithGroups(versions, version - 1) : Optional.of(config));
    }

    private static Map<Way, SortedSet<Integer>> movesBetween(Config before, Config after) {
        Map<Way, SortedSet<Integer>> ways = new LinkedHashMap<>();
        for (int bucket = 0; bucket < after.buckets().size(); bucket++) {
            Way way = new Way(
                    after.version(),
                    before.buckets().get(bucket),
                    after.buckets().get(bucket));
            if (way.from != way.to && way.from != 0 && way.to != 0) {
                ways.computeIfAbsent(way, any -> new TreeSet<>()).add(bucket);
            }
        }
        return ways;
    }
}
