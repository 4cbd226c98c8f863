// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.multiraft.host.membership.ConfigLink;
import io.multiraft.host.membership.KnownGroups;
import io.multiraft.host.membership.Membership;
import io.multiraft.host.rpc.ChangeMembersRequest;
import io.multiraft.host.rpc.DescribeRequest;
import io.multiraft.host.rpc.ForgetRequest;
import io.multiraft.host.rpc.GroupChangeReply;
import io.multiraft.host.rpc.GroupChangeReply.Result;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.host.transport.SocketAddresses;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.TodoException;
import io.multiraft.raft.ChangeResult;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.Members;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A server's node together with its {@code GroupService}. It also passes the members that Raft commits on to the
 * {@link Membership}, and lets the node find other groups through a {@link GroupRouter}.
 */
final class GroupMemberNode implements Node {
    /** Name of the task that ends when a leader has handed over, or has given up. */
    static final String HAND_OVER = "server/hand-over";

    private static final String TIMER = "host/members";
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private static final long IDLE_GREETING_MICROS = 5_000_000;
    private static final long REMOVED_GREETING_MICROS = 1_000_000;

    private final ServerDefinition definition;
    private final Membership membership;
    private final Consumer<String> warnings;
    private NodeContext context;
    private GroupRouter router;
    private boolean isRemoved;
    private long termOfLastRead;
    private long lastCommitIndex;
    private long idleSinceMicros;

    GroupMemberNode(ServerDefinition definition, Membership membership, Consumer<String> warnings) {
        this.definition = definition;
        this.membership = membership;
        this.warnings = warnings;
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        List<Address> configServers =
                definition.configLink().map(ConfigLink::servers).orElse(List.of());
        router = new GroupRouter(context, configServers, membership::recordConfigServers);
        membership.configServers().ifPresent(router::learn);
        definition.node().start(new SilentAfterRemoval(router), services);
        definition.raft().startRetention(new SilentAfterRemoval(context));
        if (latestMembers().isEmpty()) {
            membership.requireFixedMembers();
        }
        services.handle(GroupServiceGrpc.getDescribeMethod(), this::view);
        services.handle(GroupServiceGrpc.getTransferMethod(), request -> toReply(transfer(request.getTarget())));
        services.handle(GroupServiceGrpc.getChangeMembersMethod(), request -> toReply(changeMembers(request)));
        services.handle(GroupServiceGrpc.getForgetMethod(), request -> toReply(forget(request)));
        services.handleTask(HAND_OVER, (none, reply) -> handOver(() -> reply.send(ByteString.EMPTY)));
        checkMembers();
    }

    private Optional<Raft> raft() {
        return definition.raft().raft();
    }

    private Optional<Members> latestMembers() {
        return raft().flatMap(Raft::members);
    }

    private void checkMembers() {
        latestMembers().ifPresent(membership::requireCurrentLog);
        greetPeersIfIdle();
        recordCommittedMembers();
        commitInheritedChange();
        membership.configServers().ifPresent(router::learn);
        if (!isRemoved && membership.isRemoved()) {
            isRemoved = true;
            warnings.accept(context.self() + " has been removed from its group, and only tells clients the new members."
                    + " Its data directory can be deleted when it has stopped.");
        }
        context.setTimer(TIMER, CHECK_INTERVAL, this::checkMembers);
    }

    /** Raft sends nothing to a removed server, not even its removal. So a server whose log stands still has to ask. */
    private void greetPeersIfIdle() {
        long commitIndex = definition.status().get().commitIndex();
        if (commitIndex != lastCommitIndex) {
            lastCommitIndex = commitIndex;
            idleSinceMicros = context.nowMicros();
        } else if (context.nowMicros() - idleSinceMicros
                >= (isRemoved ? REMOVED_GREETING_MICROS : IDLE_GREETING_MICROS)) {
            idleSinceMicros = context.nowMicros();
            membership.greetPeers();
        }
    }

    private void recordCommittedMembers() {
        latestMembers()
                .filter(members -> members.index() <= definition.status().get().commitIndex())
                .ifPresent(members -> membership.recordCommitted(members.toMessage()));
    }

    /**
     * A change that an earlier leader has begun is committed only with an entry of the current term, and an idle leader
     * may have none.
     */
    private void commitInheritedChange() {
        if (latestMembers()
                .filter(members -> members.index() > definition.status().get().commitIndex())
                .isPresent()) {
            commitEntryOfCurrentTerm();
        }
    }

    /** A read makes a leader append an entry of its term, if it has none. */
    private void commitEntryOfCurrentTerm() {
        RaftStatus status = definition.status().get();
        if (status.role() == Role.LEADER && status.term() > termOfLastRead) {
            termOfLastRead = status.term();
            try {
                raft().ifPresent(raft -> raft.readIndex(result -> {}));
            } catch (TodoException e) {
                // without step 2D, the next command of a client is such an entry
            }
        }
    }

    private GroupView view(DescribeRequest request) {
        recordCommittedMembers();
        RaftStatus status = definition.status().get();
        GroupView.Builder view = membership
                .describe(GroupView.newBuilder())
                .setTerm(status.term())
                .setLeader(leaderIn(status).map(Address::text).orElse(""))
                .setLastIndex(status.lastIndex())
                .setCommitIndex(status.commitIndex())
                .setLastApplied(status.lastApplied());
        latestMembers().ifPresent(members -> view.setLatest(members.toMessage()));
        if (!request.getAllGroups()) {
            List.copyOf(Maps.filterValues(view.getOtherGroupsMap(), group -> !KnownGroups.hasChanged(group))
                            .keySet())
                    .forEach(view::removeOtherGroups);
        }
        return view.build();
    }

    private Optional<Address> leaderIn(RaftStatus status) {
        return status.role() == Role.LEADER ? Optional.of(context.self()) : status.leader();
    }

    private Result transfer(String target) {
        return target.isBlank() ? Result.INVALID : tryChange(raft -> raft.transferLeadership(new Address(target)));
    }

    private Result changeMembers(ChangeMembersRequest request) {
        Address server = new Address(request.getServer().isBlank() ? "?" : request.getServer());
        if (request.getKind() == ChangeMembersRequest.Kind.UNRECOGNIZED || !SocketAddresses.isWellFormed(server)) {
            return Result.INVALID;
        }
        recordCommittedMembers(); // Raft only tells the latest members, which will soon be uncommitted ones
        MemberChange.Kind kind = MemberChange.Kind.valueOf(request.getKind().name());
        if (kind == MemberChange.Kind.ADD_LEARNER
                && definition.status().get().role() == Role.LEADER
                && isUsed(server)) {
            return Result.INVALID;
        }
        return tryChange(raft -> raft.changeMembers(new MemberChange(kind, server)));
    }

    private Result forget(ForgetRequest request) {
        commitEntryOfCurrentTerm(); // a former leader may have an uncommitted Delete of the lost group
        return membership.forget(request.getName(), request.getNext()) ? Result.ACCEPTED : Result.INVALID;
    }

    /** Whether this server knows that a group of its cluster has or had {@code address}. */
    private boolean isUsed(Address address) {
        GroupView.Builder view = membership.describe(GroupView.newBuilder());
        return Stream.concat(Stream.of(view.getGroup()), view.getOtherGroupsMap().values().stream())
                .anyMatch(group -> group.getAddressesList().contains(address.text()));
    }

    private Result tryChange(Function<Raft, ChangeResult> change) {
        try {
            return raft().map(change)
                    .map(result -> Result.valueOf(result.name()))
                    .orElse(Result.NOT_IMPLEMENTED);
        } catch (TodoException e) {
            return Result.NOT_IMPLEMENTED;
        }
    }

    private static GroupChangeReply toReply(Result result) {
        return GroupChangeReply.newBuilder().setResult(result).build();
    }

    private void handOver(Runnable onDone) {
        List<Address> voters = latestMembers()
                .map(members -> members.votersExcept(context.self()))
                .orElse(List.copyOf(definition.peers()));
        new LeaderHandover(context, definition.status(), target -> transfer(target.text()), onDone).start(voters);
    }

    /** Raft never tells a removed server that its removal is committed, so it would ask for votes for ever. */
    private final class SilentAfterRemoval extends ForwardingNodeContext {
        SilentAfterRemoval(NodeContext delegate) {
            super(delegate);
        }

        @Override
        public <Q, R> void call(
                Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
            if (!isRemoved) {
                super.call(peer, rpc, request, options, onReply);
            }
        }
    }
}
