// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.ManagedChannel;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.host.rpc.StatusRequest;
import io.multiraft.host.rpc.StatusServiceGrpc;
import io.multiraft.host.transport.Channels;
import io.multiraft.node.Address;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Queries the status of servers. */
public final class StatusQuery {
    private static final int TIMEOUT_MILLIS = 5_000;

    /** A server that needs longer to apply the committed entries is reported. */
    private static final Duration CATCH_UP_TIME = Duration.ofSeconds(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private StatusQuery() {}

    /**
     * The status of a server. If the server is not reachable, all components except {@code address}, {@code
     * reachable} and {@code problems} are null.
     *
     * @param address address of the server
     * @param reachable whether the server has replied
     * @param server kind and id, for example {@code kv 1}
     * @param role leader, follower, candidate or learner
     * @param leader the leader that the server knows of; empty if it knows none
     * @param firstIndex index of the first log entry that is not compacted; {@code lastIndex + 1} if there is none
     * @param cluster id of the cluster; null until the server is admitted to its group
     * @param members addresses of all servers of its group
     * @param problems what the server refuses or waits for, or what has kept the query from reaching it
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ServerStatus(
            String address,
            boolean reachable,
            String server,
            String role,
            Long term,
            String leader,
            Long commitIndex,
            Long lastApplied,
            Long firstIndex,
            Long lastIndex,
            Long diskBytes,
            Long memoryBytes,
            Long processId,
            String cluster,
            List<String> members,
            @JsonIgnore List<String> problems) {

        /** Whether the server has an empty directory, and does not vote yet. */
        @JsonIgnore
        public boolean isWaitingForAdmission() {
            return reachable && cluster == null;
        }

        private static ServerStatus unreachable(Address address, List<String> problems) {
            return new ServerStatus(
                    address.text(),
                    false,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    problems);
        }

        private static ServerStatus of(Address address, StatusReply reply) {
            return new ServerStatus(
                    address.text(),
                    true,
                    reply.getKind() + " " + reply.getId(),
                    reply.getLearnersList().contains(address.text())
                            ? "learner"
                            : reply.getRole().name().toLowerCase(Locale.ROOT),
                    reply.getTerm(),
                    reply.getLeader(),
                    reply.getCommitIndex(),
                    reply.getLastApplied(),
                    reply.getFirstIndex(),
                    reply.getLastIndex(),
                    reply.getDiskBytes(),
                    reply.getMemoryBytes(),
                    reply.getProcessId(),
                    reply.getCluster().isEmpty() ? null : reply.getCluster(),
                    reply.getMembersList(),
                    reply.getProblemsList());
        }
    }

    /**
     * The status of all servers of a group.
     *
     * @param leader address of the leader with the highest term; null if there is no leader
     * @param servers status of each server
     * @param problems a line for each thing that is wrong, which says what to do
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record GroupStatus(String leader, List<ServerStatus> servers, List<String> problems) {

        private static GroupStatus of(List<ServerStatus> servers) {
            Optional<ServerStatus> leader = servers.stream()
                    .filter(each -> each.reachable() && each.role().equals("leader"))
                    .max((one, other) -> Long.compare(one.term(), other.term()));
            return new GroupStatus(
                    leader.map(ServerStatus::address).orElse(null),
                    servers,
                    GroupProblems.of(servers, leader.isPresent()));
        }

        /** A copy with further problems. */
        public GroupStatus withProblems(List<String> more) {
            return new GroupStatus(
                    leader,
                    servers,
                    Stream.concat(problems.stream(), more.stream()).toList());
        }

        /** Whether all servers are reachable, one of them is the leader, and nothing else is wrong. */
        @JsonProperty("well")
        public boolean isHealthy() {
            return leader != null && problems.isEmpty();
        }

        /**
         * Text that says what clients of this group are waiting for; empty if it has a leader.
         *
         * @param name what to call the servers, in the plural
         */
        public Optional<String> describeMissingLeader(Text name) {
            long replying = servers.stream().filter(ServerStatus::reachable).count();
            return leader == null
                    ? Optional.of(Text.format(
                            "cluster.missing-leader",
                            GroupProblems.unnamedLeader(servers)
                                    .orElse(Text.format("cluster.replying", replying, servers.size(), name))))
                    : Optional.empty();
        }
    }

    /** All servers of the group, if {@code given} are only some or former ones and one replies; otherwise {@code given}. */
    public static List<Address> allMembers(List<Address> given) {
        List<Address> named = CurrentMembers.of(given);
        return query(named).servers().stream()
                .filter(server -> server.reachable() && server.members().size() > named.size())
                .findFirst()
                .map(server -> server.members().stream().map(Address::new).toList())
                .orElse(named);
    }

    /**
     * Like {@link #query}, but for the {@link CurrentMembers}. Also watches servers that lag, for up to a few seconds,
     * to see if they catch up.
     */
    public static GroupStatus examine(List<Address> servers) {
        GroupStatus group = query(CurrentMembers.of(servers));
        Optional<ServerStatus> leader = group.servers().stream()
                .filter(server -> server.address().equals(group.leader()))
                .findFirst();
        return leader.map(found -> watchLagging(found, group.servers())).orElse(group);
    }

    private static GroupStatus watchLagging(ServerStatus leader, List<ServerStatus> before) {
        List<ServerStatus> now = new ArrayList<>(before);
        long deadline = System.nanoTime() + CATCH_UP_TIME.toNanos();
        while (now.stream().anyMatch(server -> GroupProblems.lags(leader, server))
                && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            now.replaceAll(server -> GroupProblems.lags(leader, server)
                    ? query(List.of(new Address(server.address()))).servers().get(0)
                    : server);
        }
        return GroupStatus.of(now)
                .withProblems(IntStream.range(0, now.size())
                        .mapToObj(i -> GroupProblems.ofLag(leader, before.get(i), now.get(i)))
                        .flatMap(Optional::stream)
                        .toList());
    }

    /** Queries all {@code servers} at once; those that do not reply within a few seconds count as unreachable. */
    public static GroupStatus query(List<Address> servers) {
        List<Optional<ManagedChannel>> channels =
                servers.stream().map(Channels::open).toList();
        List<ListenableFuture<StatusReply>> replies = channels.stream()
                .map(each -> each.map(StatusQuery::askForStatus)
                        .orElseGet(() -> Futures.immediateFailedFuture(new UnknownHostException())))
                .toList();
        List<ServerStatus> statuses = IntStream.range(0, servers.size())
                .mapToObj(i -> awaitStatus(servers.get(i), replies.get(i)))
                .toList();
        channels.forEach(each -> each.ifPresent(ManagedChannel::shutdownNow));
        return GroupStatus.of(statuses);
    }

    static ListenableFuture<StatusReply> askForStatus(ManagedChannel channel) {
        return StatusServiceGrpc.newFutureStub(channel)
                .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .status(StatusRequest.getDefaultInstance());
    }

    private static ServerStatus awaitStatus(Address server, Future<StatusReply> reply) {
        try {
            return ServerStatus.of(server, reply.get());
        } catch (ExecutionException e) {
            return ServerStatus.unreachable(server, GroupProblems.ofConnection(server, e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ServerStatus.unreachable(server, List.of());
        }
    }
}
