// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.cluster.ShardedStatusQuery;
import io.multiraft.grader.cluster.StatusQuery;
import io.multiraft.node.Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The status of groups that run in other processes. Queries them in the background. Not thread-safe. */
final class RemoteGroups {
    private static final long PAUSE_SECONDS = 1;

    private final Map<Long, CompletableFuture<?>> queries = new HashMap<>();
    private final Map<Long, ShardedStatusQuery.ShardGroupStatus> replies = new ConcurrentHashMap<>();

    /** Queries {@code servers} of a group, unless this has just been done. */
    void refresh(long gid, List<Address> servers) {
        if (!queries.containsKey(gid) || queries.get(gid).isDone()) {
            queries.put(
                    gid,
                    CompletableFuture.runAsync(
                                    () -> replies.put(gid, ShardedStatusQuery.queryGroup(gid, servers)),
                                    query -> new Thread(query, "page-query").start())
                            .thenRunAsync(
                                    () -> {},
                                    CompletableFuture.delayedExecutor(PAUSE_SECONDS, TimeUnit.SECONDS, Runnable::run)));
        }
    }

    Optional<GroupBuckets> buckets(long gid) {
        return Optional.ofNullable(replies.get(gid))
                .filter(group -> group.configVersion() != null)
                .map(group -> new GroupBuckets(group.configVersion(), group.buckets()));
    }

    /** The servers of a group; none before the first reply. */
    List<ClusterView.Member> view(long gid) {
        return Stream.ofNullable(replies.get(gid))
                .flatMap(group -> group.servers().servers().stream())
                .map(server -> new ClusterView.Member(
                        server.address(),
                        server.reachable() ? ClusterView.nameOf(server.server()) : server.address(),
                        /* local= */ false,
                        /* down= */ false,
                        /* silent= */ !server.reachable(),
                        /* cutOff= */ false,
                        null,
                        server.reachable() ? raftOf(server) : null))
                .toList();
    }

    /** A status does not contain the terms of the entries. */
    private static ClusterView.RaftView raftOf(StatusQuery.ServerStatus status) {
        List<ClusterView.Entry> log =
                ClusterView.Entry.endOfLog(status.firstIndex(), status.lastIndex(), index -> OptionalLong.empty());
        return new ClusterView.RaftView(
                status.role(), status.term(), status.commitIndex(), status.lastApplied(), status.lastIndex(), log);
    }
}
