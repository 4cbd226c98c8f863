// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.host.rpc.StatusRequest;
import io.multiraft.host.rpc.StatusServiceGrpc;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Queries the status of servers. */
public final class StatusQuery {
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
    public static List<Address> allMembers(List<Address> given, GrpcCalls calls) {
        List<Address> named = CurrentMembers.of(given, calls);
        return query(named, calls).servers().stream()
                .filter(server -> server.reachable() && server.members().size() > named.size())
                .findFirst()
                .map(server -> server.members().stream().map(Address::new).toList())
                .orElse(named);
    }

    /** Like {@link #query}, but for the {@link CurrentMembers}. Also watches servers that lag, to see if they catch up. */
    public static GroupStatus examine(List<Address> servers, GrpcCalls calls) {
        GroupStatus group = query(CurrentMembers.of(servers, calls), calls);
        if (group.leader() == null && GroupProblems.hasMajority(group.servers(), /* hasLeader= */ false)) {
            calls.noteUndecided(); // an election may be in progress
        }
        Optional<ServerStatus> leader = group.servers().stream()
                .filter(server -> server.address().equals(group.leader()))
                .findFirst();
        return leader.map(found -> watchLagging(found, group.servers(), calls)).orElse(group);
    }

    private static GroupStatus watchLagging(ServerStatus leader, List<ServerStatus> before, GrpcCalls calls) {
        List<ServerStatus> now = new ArrayList<>(before);
        BooleanSupplier haveCaughtUp = () -> {
            now.replaceAll(server -> GroupProblems.lags(leader, server)
                    ? ask(new Address(server.address()), calls).join()
                    : server);
            return now.stream().noneMatch(server -> GroupProblems.lags(leader, server));
        };
        if (!calls.repeatUntil(haveCaughtUp, calls.patience())) {
            calls.noteUndecided();
        }
        return GroupStatus.of(now)
                .withProblems(IntStream.range(0, now.size())
                        .mapToObj(i -> GroupProblems.ofLag(leader, before.get(i), now.get(i)))
                        .flatMap(Optional::stream)
                        .toList());
    }

    /** Queries all {@code servers} at once; those that do not reply within a few seconds count as unreachable. */
    public static GroupStatus query(List<Address> servers) {
        try (GrpcCalls calls = new GrpcCalls()) {
            return query(servers, calls);
        }
    }

    static GroupStatus query(List<Address> servers, GrpcCalls calls) {
        List<CompletableFuture<ServerStatus>> replies =
                servers.stream().map(server -> ask(server, calls)).toList();
        return GroupStatus.of(replies.stream().map(CompletableFuture::join).toList());
    }

    private static CompletableFuture<ServerStatus> ask(Address server, GrpcCalls calls) {
        return calls.call(server, StatusServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
                .thenApply(reply -> reply.map(status -> ServerStatus.of(server, status))
                        .orElseGet(() -> ServerStatus.unreachable(server, GroupProblems.ofConnection(server, calls))));
    }
}
