// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.multiraft.host.rpc.ChangeMembersRequest;
import io.multiraft.host.rpc.DescribeRequest;
import io.multiraft.host.rpc.GroupChangeReply;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.host.rpc.TransferLeaderRequest;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.MemberList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * A server that has the whole log, but has not applied it, becomes neither a voter nor the leader. The test plays a group
 * that commits one entry per millisecond. Its server {@code slow} applies two, and always stays a few entries behind.
 */
class BacklogTest implements UnaryCalls {
    private static final Address LEADER = new Address("leader:1");
    private static final Address SLOW = new Address("slow:1");
    private static final Address FAST = new Address("fast:1");
    private static final long BACKLOG = 10_000;

    private final MemberList.Builder members = MemberList.newBuilder().addVoters(LEADER.text());
    private final List<Long> backlogsAtRequests = new ArrayList<>();
    private Address leader = LEADER;
    private long millis;

    @Test
    void aLearnerIsPromotedWhenItHasAppliedItsLog() {
        members.addLearners(SLOW.text());
        assertWaitsForTheBacklog(admin -> admin.add(SLOW));
    }

    @Test
    void aTransferWaitsForItsTarget() {
        members.addVoters(SLOW.text());
        assertWaitsForTheBacklog(admin -> admin.transfer(Optional.of(SLOW)));
    }

    @Test
    void theRemovalOfTheLeaderWaitsForItsSuccessor() {
        members.addVoters(SLOW.text());
        assertWaitsForTheBacklog(admin -> admin.remove(LEADER));
    }

    @Test
    void theSuccessorIsTheVoterThatHasAppliedMost() {
        members.addVoters(SLOW.text()).addVoters(FAST.text());
        run(admin -> assertThat(admin.transfer(Optional.empty())).isEqualTo(FAST));
    }

    private void assertWaitsForTheBacklog(Consumer<GroupAdmin> command) {
        run(command);
        assertThat(backlogsAtRequests).isNotEmpty().allMatch(backlog -> backlog <= 500);
    }

    private void run(Consumer<GroupAdmin> command) {
        try (GroupAdmin admin = new GroupAdmin(List.of(LEADER), Duration.ofSeconds(20), missing -> {}, this)) {
            command.accept(admin);
        }
    }

    private long backlog() {
        return Math.max(5, BACKLOG - millis);
    }

    private GroupView viewOf(Address server) {
        long commitIndex = BACKLOG + millis;
        return GroupView.newBuilder()
                .setGroup(KnownGroup.newBuilder().addDirectories("d").setMembers(members))
                .setLatest(members)
                .setLeader(leader.text())
                .setLastIndex(commitIndex)
                .setCommitIndex(commitIndex)
                .setLastApplied(commitIndex - (server.equals(SLOW) ? backlog() : 0))
                .build();
    }

    private GroupChangeReply accept(Object request) {
        backlogsAtRequests.add(backlog());
        if (request instanceof TransferLeaderRequest transfer) {
            leader = new Address(transfer.getTarget());
        } else if (((ChangeMembersRequest) request).getKind() == ChangeMembersRequest.Kind.PROMOTE) {
            members.clearLearners().addVoters(SLOW.text());
        } else {
            members.clearVoters().addVoters(SLOW.text());
        }
        return GroupChangeReply.getDefaultInstance();
    }

    @Override
    @SuppressWarnings("unchecked") // these are the replies to these requests
    public <Q, R> CompletableFuture<Optional<R>> call(Address server, MethodDescriptor<Q, R> method, Q request) {
        Object reply = request instanceof DescribeRequest ? viewOf(server) : accept(request);
        return CompletableFuture.completedFuture(Optional.of((R) reply));
    }

    @Override
    public void await(CompletableFuture<?> future, Duration limit) {
        millis += future.isDone() ? 0 : limit.toMillis();
    }

    @Override
    public long nanoTime() {
        return millis * 1_000_000;
    }

    @Override
    public void close() {}
}
