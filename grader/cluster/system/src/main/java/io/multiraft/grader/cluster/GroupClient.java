// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.grpc.MethodDescriptor;
import io.multiraft.config.ConfigLayers;
import io.multiraft.host.membership.KnownGroups;
import io.multiraft.host.rpc.ChangeMembersRequest;
import io.multiraft.host.rpc.DescribeRequest;
import io.multiraft.host.rpc.GroupChangeReply;
import io.multiraft.host.rpc.GroupChangeReply.Result;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.host.rpc.TransferLeaderRequest;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A blocking client of the {@code GroupService} of one group. It follows the group when its members change. */
final class GroupClient {

    /** Once the leader has replied, a survey waits only this long for the others. */
    private static final Duration STRAGGLER_TIME = Duration.ofMillis(300);

    private final UnaryCalls calls;
    private final List<Address> named;
    private List<Address> servers;
    private Optional<KnownGroup> known = Optional.empty();

    /** Creates a client of the group to which {@code servers} belong, or have belonged. */
    GroupClient(List<Address> servers, UnaryCalls calls) {
        this.calls = calls;
        this.named = servers;
        this.servers = servers;
    }

    /** Asks all members. Those that do not reply within a few seconds are missing in the result. */
    GroupSurvey survey() {
        while (true) {
            List<Address> asked = servers;
            GroupSurvey survey = ask(asked);
            survey.group().ifPresent(group -> known = Optional.of(KnownGroups.newer(known.orElse(group), group)));
            known.ifPresent(group -> servers = Members.of(group.getMembers()).all());
            if (asked.containsAll(servers)) {
                if (survey.leader().isEmpty()) { // the members may be those that an outdated server has named
                    servers = Stream.concat(servers.stream(), named.stream())
                            .distinct()
                            .toList();
                }
                return survey;
            }
        }
    }

    private GroupSurvey ask(List<Address> receivers) {
        Map<Address, GroupView> views = describeAll(receivers);
        known.or(() -> mostLikelyMeant(views.values().stream()).map(GroupView::getGroup))
                .ifPresent(own -> views.values().removeIf(view -> !KnownGroups.isSameGroup(own, view.getGroup())));
        return new GroupSurvey(views);
    }

    /** The views of those of {@code receivers} that reply and are members of any group. */
    Map<Address, GroupView> describeAll(List<Address> receivers) {
        Map<Address, CompletableFuture<Optional<GroupView>>> replies = new LinkedHashMap<>();
        CompletableFuture<Void> leaderReplied = new CompletableFuture<>();
        for (Address server : receivers) {
            replies.put(server, requestView(server).thenApply(reply -> {
                if (reply.filter(view -> GroupSurvey.isLeader(server, view)).isPresent()) {
                    leaderReplied.complete(null);
                }
                return reply.filter(GroupView::hasGroup);
            }));
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(replies.values().toArray(CompletableFuture<?>[]::new));
        calls.await(CompletableFuture.anyOf(leaderReplied, all), calls.patience());
        calls.await(all, STRAGGLER_TIME);
        Map<Address, GroupView> views = new LinkedHashMap<>();
        replies.forEach((server, reply) -> reply.getNow(Optional.empty()).ifPresent(view -> views.put(server, view)));
        return views;
    }

    /** Tells the group that the user means from another cluster, which has taken over the address of a former member. */
    Optional<GroupView> mostLikelyMeant(Stream<GroupView> views) {
        return views.max(Comparator.comparingLong(view -> named.stream()
                .map(Address::text)
                .filter(view.getGroup().getAddressesList()::contains)
                .count()));
    }

    /** The other groups of the cluster by name, as far as the servers of {@code survey} and their config servers know. */
    Map<String, KnownGroup> otherGroups(GroupSurvey survey) {
        Map<String, KnownGroup> groups = survey.otherGroups();
        KnownGroup configServers = groups.get(ConfigLayers.KIND);
        if (configServers != null) {
            GroupClient client =
                    new GroupClient(Members.of(configServers.getMembers()).all(), calls);
            client.known = Optional.of(configServers);
            groups.putAll(client.survey().allGroups());
        }
        return groups;
    }

    /** The view of any server; empty if it does not reply. */
    Optional<GroupView> describe(Address server) {
        return resultOf(requestView(server));
    }

    private CompletableFuture<Optional<GroupView>> requestView(Address server) {
        return calls.call(
                server,
                GroupServiceGrpc.getDescribeMethod(),
                DescribeRequest.newBuilder().setAllGroups(true).build());
    }

    /** Asks {@code leader} to hand over to {@code target}; empty if it does not reply. */
    Optional<Result> transfer(Address leader, Address target) {
        TransferLeaderRequest request =
                TransferLeaderRequest.newBuilder().setTarget(target.text()).build();
        return call(leader, GroupServiceGrpc.getTransferMethod(), request).map(GroupChangeReply::getResult);
    }

    /** Asks {@code leader} to change the members; empty if it does not reply. */
    Optional<Result> change(Address leader, ChangeMembersRequest.Kind kind, Address server) {
        ChangeMembersRequest request = ChangeMembersRequest.newBuilder()
                .setKind(kind)
                .setServer(server.text())
                .build();
        return call(leader, GroupServiceGrpc.getChangeMembersMethod(), request).map(GroupChangeReply::getResult);
    }

    /** All pages of what a shard server says about its buckets, as one; empty if it does not reply. */
    Optional<StatusReply> bucketsOf(Address server) {
        List<BucketState> buckets = new ArrayList<>();
        StatusRequest.Builder request = StatusRequest.newBuilder();
        while (true) {
            Optional<StatusReply> page = call(server, ShardKvServiceGrpc.getStatusMethod(), request.build());
            page.ifPresent(reply -> buckets.addAll(reply.getBucketsList()));
            if (page.isEmpty() || page.get().getNextBucket() <= request.getFirstBucket()) {
                return page.map(last ->
                        last.toBuilder().clearBuckets().addAllBuckets(buckets).build());
            }
            request.setFirstBucket(page.get().getNextBucket());
        }
    }

    /** Calls any server; empty if it does not reply. */
    <Q, R> Optional<R> call(Address server, MethodDescriptor<Q, R> method, Q request) {
        return resultOf(calls.call(server, method, request));
    }

    private <R> Optional<R> resultOf(CompletableFuture<Optional<R>> call) {
        calls.await(call, calls.patience());
        return call.getNow(Optional.empty());
    }
}
