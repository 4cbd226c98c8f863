// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.config.Config;
import io.multiraft.grader.cluster.ShardedStatusQuery.BucketInfo;
import io.multiraft.grader.cluster.ShardedStatusQuery.ShardGroupStatus;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/** Finds the buckets that cannot arrive, because their previous owner does not answer or no longer has its frozen copy. */
final class StuckTransfers {
    /** The previous owner of a bucket, and the version of the configuration with which it lost the bucket. */
    private record Source(long gid, long version) {}

    private final Map<Long, ShardGroupStatus> groups;
    private final LongFunction<Optional<Config>> history;
    private final BiFunction<Long, List<Address>, ShardGroupStatus> query;

    /** Begins with the status of the {@code groups} of the latest configuration. */
    StuckTransfers(
            Map<Long, ShardGroupStatus> groups,
            LongFunction<Optional<Config>> history,
            BiFunction<Long, List<Address>, ShardGroupStatus> query) {
        this.groups = new HashMap<>(groups);
        this.history = history;
        this.query = query;
    }

    /** The problems of the group {@code gid}, and those of previous owners that have left and still wait themselves. */
    List<String> problemsOf(long gid) {
        List<String> problems = new ArrayList<>();
        pulledBy(groups.get(gid)).forEach((source, buckets) -> {
            List<Address> servers = Optional.of(source.version() - 1)
                    .filter(version -> version >= 0)
                    .flatMap(history::apply)
                    .map(config -> config.groups().get(source.gid()))
                    .orElse(List.of());
            if (!servers.isEmpty()) {
                if (!groups.containsKey(source.gid())) {
                    groups.put(source.gid(), query.apply(source.gid(), servers));
                    problems.addAll(problemsOf(source.gid()));
                }
                describe(gid, buckets, source, servers).ifPresent(problem -> problems.add(problem.shown()));
            }
        });
        return problems;
    }

    private Optional<Text> describe(long gid, Set<Integer> buckets, Source source, List<Address> servers) {
        ShardGroupStatus owner = groups.get(source.gid());
        if (owner.servers().servers().stream().noneMatch(server -> ChangeCheck.isMember(source.gid(), server))) {
            return Optional.of(Text.of(
                    "cluster.transfer-waits",
                    gid,
                    BucketNumbers.name(buckets),
                    source.gid(),
                    Addresses.format(servers),
                    Text.of("cluster.if-address-is-wrong")));
        }
        Set<Integer> gone = withoutCopy(buckets, owner, source.version());
        if (!gone.isEmpty()) {
            gone.retainAll(stillPulled(gid, source)); // the handover may just have ended
        }
        return gone.isEmpty()
                ? Optional.empty()
                : Optional.of(Text.of(
                        "cluster.copy-is-gone",
                        gid,
                        BucketNumbers.name(gone),
                        source.gid(),
                        source.version(),
                        Text.page("docs/export.md")));
    }

    private static Set<Integer> withoutCopy(Set<Integer> buckets, ShardGroupStatus owner, long version) {
        Map<Integer, BucketState> states =
                owner.buckets().stream().collect(Collectors.toMap(BucketInfo::bucket, BucketInfo::state, (a, b) -> a));
        return buckets.stream()
                .filter(bucket -> owner.configVersion() != null
                        && BucketHolders.hasDeletedCopy(
                                version,
                                owner.configVersion(),
                                states.getOrDefault(bucket, BucketState.getDefaultInstance())))
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Asks the group again. Only its leader counts, because another server may lag. */
    private Set<Integer> stillPulled(long gid, Source source) {
        List<Address> servers = groups.get(gid).servers().servers().stream()
                .map(server -> new Address(server.address()))
                .toList();
        ShardGroupStatus now = query.apply(gid, servers);
        return now.servers().leader() == null ? Set.of() : pulledBy(now).getOrDefault(source, Set.of());
    }

    private static Map<Source, Set<Integer>> pulledBy(ShardGroupStatus group) {
        return group.buckets().stream()
                .map(BucketInfo::state)
                .filter(state -> state.getStatus() == BucketStatus.PULLING)
                .collect(Collectors.groupingBy(
                        state -> new Source(state.getFromGid(), state.getFromVersion()),
                        LinkedHashMap::new,
                        Collectors.mapping(BucketState::getBucket, Collectors.toSet())));
    }
}
