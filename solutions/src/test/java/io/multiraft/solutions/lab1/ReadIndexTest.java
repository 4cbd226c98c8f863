// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Replies;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.solutions.SimulatedProcesses.SentRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link RaftNode#readIndex}, on one server whose peers are played by the test, and on whole groups. */
class ReadIndexTest {
    private final TinyCluster cluster = new TinyCluster(3, RaftOptions.DEFAULT);
    private final List<ReadIndex> results = new ArrayList<>();

    // ---- one server, n1 --------------------------------------------------------------------------------------------

    @Test
    void aNewLeaderWaitsUntilAnEntryOfItsOwnTermIsCommitted() {
        cluster.boot(1);
        appendFirstEntry(1, 2); // n1 does not know whether n2, the leader of term 1, has committed this entry
        becomeLeader();
        read();
        assertThat(cluster.raft(1).status().lastIndex()).isEqualTo(2); // a no-op entry of its own term
        assertThat(cluster.raft(1).status().commitIndex()).isZero();
        acknowledge(lastAppendEntriesTo(3));
        assertThat(cluster.raft(1).status().commitIndex()).isEqualTo(2);
        assertThat(results).isEmpty();
        acknowledge(lastAppendEntriesTo(3));
        assertThat(results).containsExactly(new ReadIndex.Ready(2));
        assertThat(cluster.commands(1)).containsExactly("t1", "");
    }

    @Test
    void repliesToRequestsSentBeforeTheReadDoNotCount() {
        becomeLeaderWithACommittedEntry();
        cluster.run(60); // sends a heartbeat
        SentRequest sentBeforeRead = lastAppendEntriesTo(3);
        read();
        acknowledge(sentBeforeRead);
        acknowledge(requestSentWith(sentBeforeRead, 2));
        assertThat(results).isEmpty();
        acknowledge(lastAppendEntriesTo(3));
        assertThat(results).containsExactly(new ReadIndex.Ready(1));
    }

    @Test
    void aRejectionInTheSameTermAlsoConfirmsLeadership() {
        becomeLeaderWithACommittedEntry();
        read();
        cluster.reply(
                lastAppendEntriesTo(3),
                Replies.appendEntriesConflict(cluster.raft(1).status().term(), 0, 1));
        assertThat(results).containsExactly(new ReadIndex.Ready(1));
    }

    @Test
    void readsThatArriveDuringARoundShareTheNextOne() {
        becomeLeaderWithACommittedEntry();
        int before = cluster.sent.size();
        read();
        SentRequest first = lastAppendEntriesTo(3);
        read();
        read();
        assertThat(cluster.sent).hasSize(before + 2);
        acknowledge(first);
        assertThat(results).hasSize(1);
        assertThat(cluster.sent).hasSize(before + 4);
        acknowledge(lastAppendEntriesTo(3));
        assertThat(results).hasSize(3);
        assertThat(cluster.sent).hasSize(before + 4);
    }

    @Test
    void aReplyToTheNextHeartbeatCompletesAReadWhoseRequestsWereLost() {
        becomeLeaderWithACommittedEntry();
        cluster.dropRequests(request -> true);
        read();
        SentRequest lost = lastAppendEntriesTo(3);
        cluster.run(60);
        assertThat(lastAppendEntriesTo(3)).isNotEqualTo(lost);
        acknowledge(lastAppendEntriesTo(3));
        assertThat(results).hasSize(1);
    }

    @Test
    void readsFailWhenLeadershipIsLost() {
        becomeLeaderWithACommittedEntry();
        read();
        read();
        cluster.reply(lastAppendEntriesTo(3), Replies.appendEntries(1_000, false));
        assertThat(results)
                .containsExactly(new ReadIndex.NotLeader(Optional.empty()), new ReadIndex.NotLeader(Optional.empty()));
        read();
        assertThat(results).hasSize(3);
    }

    @Test
    void aFollowerNamesItsLeader() {
        cluster.boot(1);
        appendFirstEntry(1, 2);
        read();
        assertThat(results).containsExactly(new ReadIndex.NotLeader(Optional.of(TinyCluster.address(2))));
    }

    // ---- whole groups ----------------------------------------------------------------------------------------------

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void readsAppendNothingToTheLog(int size) {
        TinyCluster group = TinyCluster.booted(size);
        group.run(2000);
        int leader = group.leader();
        group.on(leader, raft -> raft.propose(ByteString.copyFromUtf8("x")));
        group.run(100);
        for (int i = 0; i < 10; i++) {
            group.on(leader, raft -> {
                raft.readIndex(results::add);
                return raft;
            });
            group.run(10);
        }
        assertThat(results).hasSize(10).containsOnly(new ReadIndex.Ready(1));
        assertThat(group.raft(leader).status().lastIndex()).isEqualTo(1);
    }

    @Test
    void aLeaderWithoutAMajorityCompletesNoReads() {
        TinyCluster group = TinyCluster.booted(3);
        group.run(2000);
        int leader = group.leader();
        group.dropRequests(request -> request.from().equals(TinyCluster.address(leader))
                || request.to().equals(TinyCluster.address(leader)));
        group.on(leader, raft -> {
            raft.readIndex(results::add);
            return raft;
        });
        group.run(3000);
        assertThat(results).isEmpty();
        group.dropRequests(request -> false);
        group.run(1000);
        assertThat(results).singleElement().isInstanceOf(ReadIndex.NotLeader.class);
    }

    // ---- helpers ---------------------------------------------------------------------------------------------------

    private void read() {
        cluster.on(1, raft -> {
            raft.readIndex(results::add);
            return raft;
        });
    }

    private void becomeLeaderWithACommittedEntry() {
        cluster.boot(1);
        becomeLeader();
        cluster.on(1, raft -> raft.propose(ByteString.copyFromUtf8("x")));
        acknowledge(lastAppendEntriesTo(3));
        assertThat(cluster.raft(1).status().commitIndex()).isEqualTo(1);
    }

    private void becomeLeader() {
        cluster.run(500);
        SentRequest request = cluster.sent.get(cluster.sent.size() - 1);
        long term = request.parse(RaftServiceGrpc.getRequestVoteMethod()).getTerm();
        cluster.reply(request, Replies.requestVote(term, true));
        assertThat(cluster.raft(1).status().role()).isEqualTo(Role.LEADER);
    }

    /** Sends the first entry to n1 in the name of server {@code leader}. */
    private void appendFirstEntry(long term, int leader) {
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .setTerm(term)
                .setLeader("n" + leader)
                .addEntries(LogEntry.newBuilder().setTerm(term).setCommand(ByteString.copyFromUtf8("t" + term)))
                .build();
        assertThat(cluster.call(1, RaftServiceGrpc.getAppendEntriesMethod(), request)
                        .getSuccess())
                .isTrue();
    }

    private void acknowledge(SentRequest request) {
        long term = request.parse(RaftServiceGrpc.getAppendEntriesMethod()).getTerm();
        cluster.reply(request, Replies.appendEntries(term, true));
    }

    private SentRequest lastAppendEntriesTo(int peer) {
        List<SentRequest> sent = cluster.sent.stream()
                .filter(request -> request.is(RaftServiceGrpc.getAppendEntriesMethod()))
                .filter(request -> request.to().equals(TinyCluster.address(peer)))
                .toList();
        return sent.get(sent.size() - 1);
    }

    /** The request to {@code peer} that was sent together with {@code other}, a request to the other peer. */
    private SentRequest requestSentWith(SentRequest other, int peer) {
        return cluster.sent.stream()
                .filter(request -> request.to().equals(TinyCluster.address(peer)))
                .filter(request -> Math.abs(request.callId() - other.callId()) == 1)
                .findFirst()
                .orElseThrow();
    }
}
