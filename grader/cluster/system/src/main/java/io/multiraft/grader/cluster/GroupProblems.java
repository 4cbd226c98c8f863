// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.base.Throwables;
import io.grpc.Status;
import io.multiraft.grader.cluster.StatusQuery.ServerStatus;
import io.multiraft.grader.text.Text;
import io.multiraft.host.transport.Channels;
import io.multiraft.host.transport.RequiredCluster;
import io.multiraft.node.Address;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds what is wrong with a group in the status of its servers. Each problem is a line that says what to do. */
final class GroupProblems {
    private GroupProblems() {}

    /** The problems that a single query shows. */
    static List<String> of(List<ServerStatus> servers, boolean hasLeader) {
        List<ServerStatus> replying =
                servers.stream().filter(ServerStatus::reachable).toList();
        Set<String> problems = new LinkedHashSet<>();
        replying.forEach(server -> problems.addAll(server.problems()));
        if (problems.isEmpty()) {
            mixedClusters(replying).ifPresent(problems::add);
        }
        boolean hasMajority = hasMajority(servers, hasLeader);
        for (ServerStatus server : servers) {
            if (!server.reachable()) {
                problems.addAll(server.problems());
                problems.add(Text.format(
                        hasMajority ? "cluster.server-does-not-reply" : "cluster.needed-server-does-not-reply",
                        server.address()));
            } else if (server.isWaitingForAdmission() && server.problems().isEmpty()) {
                problems.add(Text.format("cluster.empty-directory", server.address()));
            }
        }
        if (!hasLeader && !replying.isEmpty()) {
            problems.add(describeMissingLeader(servers, replying.get(0), hasMajority));
        }
        boolean isNew = !replying.isEmpty() && replying.stream().allMatch(ServerStatus::isWaitingForAdmission);
        if (!hasMajority && !isNew && withUnnamedMembers(servers).isEmpty()) {
            problems.add(Text.format("cluster.majority-lost", Text.page("docs/export.md")));
        }
        return new ArrayList<>(problems);
    }

    private static String describeMissingLeader(List<ServerStatus> servers, ServerStatus replier, boolean hasMajority) {
        return unnamedLeader(servers)
                .map(leader -> Text.verbatim(leader).asSentence().shown())
                .or(() -> withUnnamedMembers(servers)
                        .map(server ->
                                Text.format("cluster.no-leader-among-named", Addresses.format(server.members()))))
                .orElseGet(() -> Text.format(
                        hasMajority ? "cluster.majority-without-leader" : "cluster.group-without-leader",
                        replier.address()));
    }

    /** A server whose group has members that the user has not named. Nobody has asked these, so they may well be running. */
    private static Optional<ServerStatus> withUnnamedMembers(List<ServerStatus> servers) {
        return servers.stream()
                .filter(server -> server.reachable() && server.members().size() > servers.size())
                .findFirst();
    }

    /** What the latest failed call shows about {@code server}; nothing if the server is merely stopped. */
    static List<String> ofConnection(Address server, GrpcCalls calls) {
        return calls.failureOf(server)
                .map(failure -> ofConnection(server, failure))
                .orElse(List.of());
    }

    static List<String> ofConnection(Address server, Throwable failure) {
        Throwable cause = Throwables.getRootCause(failure);
        Optional<String> otherDirectory = RequiredCluster.refusingDirectory(failure);
        if (otherDirectory.isPresent()) {
            return List.of(Text.format("cluster.server-of-other-cluster", server, otherDirectory.get()));
        } else if (isLate(failure)) {
            return List.of(Text.format("cluster.server-is-late", server));
        }
        return (cause instanceof SocketException || cause instanceof UnknownHostException)
                        && !Channels.isNotListening(cause)
                ? List.of(Text.format("cluster.server-not-reached", server, Channels.describe(cause)))
                : List.of();
    }

    static boolean isLate(Throwable failure) {
        return Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED;
    }

    /** Whether the group can still change its members. A server that does not reply may be a mere learner. */
    static boolean hasMajority(List<ServerStatus> servers, boolean hasLeader) {
        List<ServerStatus> voters = servers.stream()
                .filter(server -> !"learner".equals(server.role()))
                .toList();
        long working = voters.stream()
                .filter(server -> server.reachable() && !server.isWaitingForAdmission())
                .count();
        return 2 * working + (hasLeader ? 1 : 0) > voters.size()
                || unnamedLeader(servers).isPresent();
    }

    private static Optional<String> mixedClusters(List<ServerStatus> replying) {
        List<ServerStatus> admitted =
                replying.stream().filter(server -> server.cluster() != null).toList();
        return admitted.stream()
                .filter(server -> !server.cluster().equals(admitted.get(0).cluster()))
                .findFirst()
                .map(other -> Text.format(
                        "cluster.mixed-clusters",
                        admitted.get(0).address(),
                        admitted.get(0).cluster(),
                        other.address(),
                        other.cluster()));
    }

    /** Describes the leader, if a server follows one that the user has not named. */
    static Optional<String> unnamedLeader(List<ServerStatus> servers) {
        return servers.stream()
                .filter(server -> server.reachable() && server.members().size() > servers.size())
                .filter(server -> !server.leader().isEmpty())
                .filter(server ->
                        servers.stream().noneMatch(each -> each.address().equals(server.leader())))
                .findFirst()
                .map(server ->
                        Text.format("cluster.leader-not-named", server.leader(), Addresses.format(server.members())));
    }

    /** Whether {@code server}, which may be the leader itself, has not applied all that {@code leader} had committed. */
    static boolean lags(ServerStatus leader, ServerStatus server) {
        return server.reachable() && !server.isWaitingForAdmission() && server.lastApplied() < leader.commitIndex();
    }

    /** The problem of a server that lagged {@code before}, if it still does. */
    static Optional<String> ofLag(ServerStatus leader, ServerStatus before, ServerStatus now) {
        if (!lags(leader, now)) {
            return Optional.empty();
        }
        // A follower that receives a snapshot applies nothing, but its files grow.
        boolean isStalled = now.lastApplied().equals(before.lastApplied())
                && now.lastIndex().equals(before.lastIndex())
                && now.diskBytes() <= before.diskBytes();
        return Optional.of(
                isStalled
                        ? Text.format(
                                "cluster.no-progress",
                                now.address(),
                                now.lastApplied(),
                                leader.address(),
                                leader.commitIndex())
                        : Text.format("cluster.catching-up", now.address(), now.lastApplied(), leader.commitIndex()));
    }
}
