// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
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
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A blocking client of the {@code GroupService} of one group. It follows the group when its members change. */
final class GroupClient implements AutoCloseable {
    private static final long TIMEOUT_MILLIS = 3_000;

    /** Once the leader has replied, a survey waits only this long for the others. */
    private static final long STRAGGLER_MILLIS = 300;

    private final Map<Address, ManagedChannel> channels = new HashMap<>();
    private List<Address> servers;
    private Optional<KnownGroup> known = Optional.empty();

    /** Creates a client of the group to which {@code servers} belong, or have belonged. */
    GroupClient(List<Address> servers) {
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
                return survey;
            }
        }
    }

    /** The group with the latest committed members that a survey has found. */
    Optional<KnownGroup> group() {
        return known;
    }

    private GroupSurvey ask(List<Address> receivers) {
        Map<Address, CompletableFuture<Optional<GroupView>>> replies = new LinkedHashMap<>();
        CompletableFuture<Void> enough = new CompletableFuture<>();
        for (Address server : receivers) {
            replies.put(server, requestView(server).thenApply(reply -> {
                if (reply.filter(view -> GroupSurvey.isLeader(server, view)).isPresent()) {
                    enough.completeOnTimeout(null, STRAGGLER_MILLIS, TimeUnit.MILLISECONDS);
                }
                return reply.filter(GroupView::hasGroup);
            }));
        }
        CompletableFuture.anyOf(enough, CompletableFuture.allOf(replies.values().toArray(CompletableFuture<?>[]::new)))
                .join();
        Map<Address, GroupView> views = new LinkedHashMap<>();
        replies.forEach((server, reply) -> reply.getNow(Optional.empty()).ifPresent(view -> views.put(server, view)));
        known.or(() -> views.values().stream().map(GroupView::getGroup).findFirst())
                .ifPresent(own -> views.values().removeIf(view -> !KnownGroups.isSameGroup(own, view.getGroup())));
        return new GroupSurvey(views);
    }

    /** The view of any server; empty if it does not reply. */
    Optional<GroupView> describe(Address server) {
        return requestView(server).join();
    }

    private CompletableFuture<Optional<GroupView>> requestView(Address server) {
        return call(server, GroupServiceGrpc.getDescribeMethod(), DescribeRequest.getDefaultInstance());
    }

    /** Asks {@code leader} to hand over to {@code target}; empty if it does not reply. */
    Optional<Result> transfer(Address leader, Address target) {
        TransferLeaderRequest request =
                TransferLeaderRequest.newBuilder().setTarget(target.text()).build();
        return call(leader, GroupServiceGrpc.getTransferMethod(), request)
                .join()
                .map(GroupChangeReply::getResult);
    }

    /** Asks {@code leader} to change the members; empty if it does not reply. */
    Optional<Result> change(Address leader, ChangeMembersRequest.Kind kind, Address server) {
        ChangeMembersRequest request = ChangeMembersRequest.newBuilder()
                .setKind(kind)
                .setServer(server.text())
                .build();
        return call(leader, GroupServiceGrpc.getChangeMembersMethod(), request)
                .join()
                .map(GroupChangeReply::getResult);
    }

    /** Any error counts as "no reply". */
    private <Q, R> CompletableFuture<Optional<R>> call(Address server, MethodDescriptor<Q, R> method, Q request) {
        ManagedChannel channel = channels.computeIfAbsent(
                server, address -> StatusQuery.channelTo(address).orElse(null));
        if (channel == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        channel.resetConnectBackoff();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        CompletableFuture<Optional<R>> result = new CompletableFuture<>();
        FutureCallback<R> callback = new FutureCallback<>() {
            @Override
            public void onSuccess(R reply) {
                result.complete(Optional.of(reply));
            }

            @Override
            public void onFailure(Throwable error) {
                result.complete(Optional.empty());
            }
        };
        Futures.addCallback(
                ClientCalls.futureUnaryCall(channel.newCall(method, options), request), callback, Runnable::run);
        return result;
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
