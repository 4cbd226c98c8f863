// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.cluster.ForegroundServers;
import io.multiraft.grader.clusterpage.ClusterView.Member;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.node.Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The voting members of each group. After {@code ./lab group}, they can differ from the servers that the page shows,
 * so the servers are asked in the background. Not thread-safe.
 */
final class Voters {
    private final ForegroundServers running;
    private final Map<String, CompletableFuture<?>> queries = new HashMap<>();
    private final Map<Long, StatusReply> newest = new ConcurrentHashMap<>();

    Voters(ForegroundServers running) {
        this.running = running;
    }

    /** The addresses of the voters of the group that has these {@code servers}. */
    List<String> of(long gid, List<Member> servers) {
        boolean isWhole = servers.stream().allMatch(server -> server.raft() != null && !server.cutOff())
                && servers.stream().anyMatch(server -> server.raft().isLeader());
        if (!isWhole) {
            servers.forEach(server -> ask(gid, server.address()));
        }
        StatusReply status = newest.get(gid);
        if (isWhole || status == null) {
            return servers.stream()
                    .filter(server ->
                            server.raft() == null || !server.raft().role().equals("learner"))
                    .map(Member::address)
                    .toList();
        }
        return status.getMembersList().stream()
                .filter(member -> !status.getLearnersList().contains(member))
                .toList();
    }

    private void ask(long gid, String address) {
        if (!queries.containsKey(address) || queries.get(address).isDone()) {
            running.running(new Address(address))
                    .ifPresent(server -> queries.put(address, server.status().thenAccept(reply -> note(gid, reply))));
        }
    }

    private void note(long gid, StatusReply reply) {
        if (reply.getMembersCount() > 0) {
            newest.merge(gid, reply, (old, other) -> other.getMembersIndex() >= old.getMembersIndex() ? other : old);
        }
    }
}
