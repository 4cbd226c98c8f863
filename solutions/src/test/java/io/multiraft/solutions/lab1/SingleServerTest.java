// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.Replies;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.raft.rpc.SnapshotRecord;
import io.multiraft.solutions.SimulatedProcesses.SentRequest;
import io.multiraft.storage.Keys;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the rules of Figures 2 and 13 on one server, {@code n1}. The test plays its peers {@code n2} and {@code n3}.
 */
class SingleServerTest {
    private final TinyCluster cluster = new TinyCluster(3, RaftOptions.DEFAULT);

    @BeforeEach
    void boot() {
        cluster.boot(1);
    }

    // ---- RequestVote -----------------------------------------------------------------------------------------------

    @Test
    void aServerVotesForAtMostOneCandidatePerTerm() {
        assertThat(requestVote(2, 5, 0, 0).getVoteGranted()).isTrue();
        assertThat(requestVote(3, 5, 0, 0).getVoteGranted()).isFalse();
        assertThat(requestVote(2, 5, 0, 0).getVoteGranted()).isTrue();
        assertThat(requestVote(3, 6, 0, 0).getVoteGranted()).isTrue();
        assertThat(requestVote(2, 5, 0, 0)).isEqualTo(Replies.requestVote(6, false));
    }

    @Test
    void aVoteSurvivesARestart() {
        requestVote(2, 300, 0, 0);
        restart();
        assertThat(requestVote(3, 300, 0, 0)).isEqualTo(Replies.requestVote(300, false));
        assertThat(requestVote(2, 300, 0, 0).getVoteGranted()).isTrue();
    }

    @Test
    void onlyACandidateWithAnUpToDateLogGetsAVote() {
        appendEntries(2, 2, 0, 0, 0, entryTerms(1, 1, 2));
        assertThat(requestVote(3, 3, 2, 2).getVoteGranted()).isFalse();
        assertThat(requestVote(3, 3, 9, 1).getVoteGranted()).isFalse();
        assertThat(requestVote(3, 3, 3, 2).getVoteGranted()).isTrue();
        assertThat(requestVote(3, 4, 1, 3).getVoteGranted()).isTrue();
    }

    @Test
    void rejectingACandidateDoesNotResetTheElectionTimer() {
        appendEntries(2, 2, 0, 0, 0, entryTerms(1, 1, 2));
        for (int i = 0; i < 8; i++) {
            cluster.run(50);
            requestVote(3, cluster.raft(1).status().term(), 0, 0);
        }
        assertThat(cluster.raft(1).status().role()).isEqualTo(Role.CANDIDATE);
    }

    // ---- AppendEntries ---------------------------------------------------------------------------------------------

    @Test
    void aStaleRequestRemovesNothing() {
        appendEntries(2, 1, 0, 0, 0, entryTerms(1, 1, 1));
        assertThat(appendEntries(2, 1, 0, 0, 0, entryTerms(1)).getSuccess()).isTrue();
        assertThat(appendEntries(2, 1, 1, 1, 0).getSuccess()).isTrue();
        assertThat(cluster.raft(1).status().lastIndex()).isEqualTo(3);
    }

    @Test
    void aConflictingEntryIsRemovedWithAllThatFollowIt() {
        appendEntries(2, 1, 0, 0, 0, entryTerms(1, 1, 1, 1));
        appendEntries(3, 2, 1, 1, 0, entryTerms(2));
        assertThat(cluster.raft(1).status().lastIndex()).isEqualTo(2);
        restart();
        assertThat(cluster.raft(1).status().lastIndex()).isEqualTo(2);
        assertThat(appendEntries(3, 2, 2, 2, 0).getSuccess()).isTrue();
    }

    @Test
    void commitIndexDoesNotPassTheLastNewEntry() {
        appendEntries(2, 1, 0, 0, 0, entryTerms(1, 1, 1));
        appendEntries(3, 2, 1, 1, 3);
        assertThat(cluster.raft(1).status().commitIndex()).isEqualTo(1);
        appendEntries(3, 2, 1, 1, 3, entryTerms(2));
        assertThat(cluster.raft(1).status().commitIndex()).isEqualTo(2);
        assertThat(cluster.commands(1)).hasSize(2);
    }

    @Test
    void aRejectionCarriesAConflictHint() {
        appendEntries(2, 4, 0, 0, 0, entryTerms(1, 2, 2, 2, 4));
        assertThat(appendEntries(3, 5, 4, 3, 0)).isEqualTo(Replies.appendEntriesConflict(5, 2, 2));
        assertThat(appendEntries(3, 5, 9, 5, 0)).isEqualTo(Replies.appendEntriesConflict(5, 0, 6));
        assertThat(appendEntries(2, 4, 0, 0, 0)).isEqualTo(Replies.appendEntries(5, false));
    }

    @Test
    void aCandidateFollowsTheLeaderOfItsTerm() {
        cluster.run(500);
        long term = cluster.raft(1).status().term();
        assertThat(appendEntries(2, term, 0, 0, 0).getSuccess()).isTrue();
        assertThat(cluster.raft(1).status().role()).isEqualTo(Role.FOLLOWER);
        assertThat(cluster.raft(1).status().leader()).contains(TinyCluster.address(2));
        assertThat(requestVote(3, term, 9, 9).getVoteGranted()).isFalse();
    }

    // ---- InstallSnapshot -------------------------------------------------------------------------------------------

    @Test
    void aSnapshotRetainsTheEntriesAfterItsLastIncludedEntry() {
        appendEntries(2, 1, 0, 0, 0, entryTerms(1, 1, 1, 1));
        assertThat(installSnapshot(2, 1, 2, 1).getDone()).isTrue();
        assertThat(cluster.raft(1).status().firstIndex()).isEqualTo(3);
        assertThat(cluster.raft(1).status().lastIndex()).isEqualTo(4);
        assertThat(cluster.raft(1).status().lastApplied()).isEqualTo(2);
        restart();
        assertThat(appendEntries(2, 1, 4, 1, 4).getSuccess()).isTrue();
        assertThat(cluster.raft(1).status().lastApplied()).isEqualTo(4);
    }

    @Test
    void aSnapshotReplacesAConflictingLog() {
        appendEntries(2, 1, 0, 0, 0, entryTerms(1, 1, 1, 1));
        assertThat(installSnapshot(3, 2, 2, 2).getDone()).isTrue();
        assertThat(cluster.raft(1).status().lastIndex()).isEqualTo(2);
        restart();
        assertThat(cluster.raft(1).status().lastIndex()).isEqualTo(2);
        assertThat(cluster.raft(1).status().lastApplied()).isEqualTo(2);
        assertThat(appendEntries(3, 2, 2, 2, 0).getSuccess()).isTrue();
    }

    @Test
    void aStaleSnapshotChangesNothing() {
        appendEntries(2, 1, 0, 0, 3, entryTerms(1, 1, 1, 1));
        assertThat(installSnapshot(2, 1, 2, 1)).isEqualTo(Replies.installSnapshot(1, 0, true));
        assertThat(cluster.raft(1).status().firstIndex()).isEqualTo(1);
        assertThat(cluster.commands(1)).hasSize(3);
        assertThat(installSnapshot(2, 0, 4, 1)).isEqualTo(Replies.installSnapshot(1, 0, false));
    }

    @Test
    void entriesThatTheSnapshotCoversAreSkipped() {
        installSnapshot(2, 1, 3, 1);
        assertThat(appendEntries(2, 1, 0, 0, 0, entryTerms(1, 1)).getSuccess()).isTrue();
        assertThat(cluster.raft(1).status().lastIndex()).isEqualTo(3);
        assertThat(appendEntries(2, 1, 1, 1, 0, entryTerms(1, 1, 1, 1)).getSuccess())
                .isTrue();
        assertThat(cluster.raft(1).status().lastIndex()).isEqualTo(5);
        assertThat(cluster.raft(1).status().lastApplied()).isEqualTo(3);
    }

    @Test
    void logsAreComparedEvenIfAllEntriesAreCompacted() {
        installSnapshot(2, 4, 3, 4);
        assertThat(requestVote(3, 5, 3, 3).getVoteGranted()).isFalse();
        assertThat(requestVote(3, 5, 3, 4).getVoteGranted()).isTrue();
    }

    // ---- replies to a candidate and to a leader --------------------------------------------------------------------

    @Test
    void aVoteForAnEarlierTermDoesNotCount() {
        cluster.run(500);
        SentRequest earlier = lastSentToN3(RaftServiceGrpc.getRequestVoteMethod());
        cluster.run(500);
        SentRequest current = lastSentToN3(RaftServiceGrpc.getRequestVoteMethod());
        assertThat(termOfRequestVote(current)).isGreaterThan(termOfRequestVote(earlier));
        cluster.reply(earlier, Replies.requestVote(termOfRequestVote(earlier), true));
        assertThat(cluster.raft(1).status().role()).isEqualTo(Role.CANDIDATE);
        cluster.reply(current, Replies.requestVote(termOfRequestVote(current), true));
        assertThat(cluster.raft(1).status().role()).isEqualTo(Role.LEADER);
    }

    @Test
    void anEntryOfAnEarlierTermIsCommittedOnlyTogetherWithOneOfTheCurrentTerm() {
        appendEntries(2, 1, 0, 0, 0, entryTerms(1));
        long term = becomeLeader();
        acknowledgeLast();
        assertThat(cluster.raft(1).status().commitIndex()).isZero();

        propose("x");
        assertThat(cluster.raft(1).status().commitIndex()).isZero();
        acknowledgeLast();
        assertThat(cluster.raft(1).status().commitIndex()).isEqualTo(2);
        assertThat(cluster.raft(1).status().term()).isEqualTo(term);
    }

    @Test
    void aSuccessfulReplyCoversOnlyTheEntriesOfItsRequest() {
        becomeLeader();
        propose("a");
        SentRequest first = lastSentToN3(RaftServiceGrpc.getAppendEntriesMethod());
        propose("b");
        cluster.reply(first, Replies.appendEntries(termOfAppendEntries(first), true));
        assertThat(cluster.raft(1).status().commitIndex()).isEqualTo(1);
    }

    @Test
    void aSuccessfulReplyFromAnEarlierTermDoesNotCount() {
        long earlierTerm = becomeLeader();
        propose("a");
        SentRequest stale = lastSentToN3(RaftServiceGrpc.getAppendEntriesMethod());
        appendEntries(2, earlierTerm + 1, 0, 0, 0, entryTerms((int) earlierTerm + 1));
        becomeLeader();
        propose("b");
        cluster.reply(stale, Replies.appendEntries(earlierTerm, true));
        assertThat(cluster.raft(1).status().commitIndex()).isZero();
    }

    @Test
    void aLeaderStepsDownWhenItSeesAHigherTerm() {
        long term = becomeLeader();
        cluster.reply(lastSentToN3(RaftServiceGrpc.getAppendEntriesMethod()), Replies.appendEntries(term + 7, false));
        assertThat(cluster.raft(1).status().role()).isEqualTo(Role.FOLLOWER);
        assertThat(cluster.raft(1).status().term()).isEqualTo(term + 7);
        cluster.run(500);
        assertThat(cluster.raft(1).status().role()).isEqualTo(Role.CANDIDATE);
    }

    // ---- helpers ---------------------------------------------------------------------------------------------------

    private RequestVoteReply requestVote(int candidate, long term, long lastLogIndex, long lastLogTerm) {
        return cluster.call(
                1,
                RaftServiceGrpc.getRequestVoteMethod(),
                RequestVoteRequest.newBuilder()
                        .setTerm(term)
                        .setCandidate("n" + candidate)
                        .setLastLogIndex(lastLogIndex)
                        .setLastLogTerm(lastLogTerm)
                        .build());
    }

    /** Sends entries of the given terms to n1, after {@code prevLogIndex}, in the name of {@code leader}. */
    private AppendEntriesReply appendEntries(
            int leader, long term, long prevLogIndex, long prevLogTerm, long leaderCommit, int... terms) {
        AppendEntriesRequest.Builder request = AppendEntriesRequest.newBuilder()
                .setTerm(term)
                .setLeader("n" + leader)
                .setPrevLogIndex(prevLogIndex)
                .setPrevLogTerm(prevLogTerm)
                .setLeaderCommit(leaderCommit);
        for (int entryTerm : terms) {
            request.addEntries(
                    LogEntry.newBuilder().setTerm(entryTerm).setCommand(ByteString.copyFromUtf8("t" + entryTerm)));
        }
        return cluster.call(1, RaftServiceGrpc.getAppendEntriesMethod(), request.build());
    }

    /** Returns its arguments. It marks which numbers in a call of {@link #appendEntries} are entry terms. */
    private static int[] entryTerms(int... terms) {
        return terms;
    }

    /** Sends a snapshot in one chunk to n1, in the name of {@code leader}. */
    private InstallSnapshotReply installSnapshot(int leader, long term, long lastIncludedIndex, long lastIncludedTerm) {
        return cluster.call(
                1,
                RaftServiceGrpc.getInstallSnapshotMethod(),
                InstallSnapshotRequest.newBuilder()
                        .setTerm(term)
                        .setLeader("n" + leader)
                        .setLastIncludedIndex(lastIncludedIndex)
                        .setLastIncludedTerm(lastIncludedTerm)
                        .addRecords(SnapshotRecord.newBuilder()
                                .setKey(Keys.ofText("appliedIndex"))
                                .setValue(Keys.ofLong(lastIncludedIndex)))
                        .setDone(true)
                        .build());
    }

    private void restart() {
        cluster.crash(1);
        cluster.boot(1);
    }

    private void propose(String command) {
        cluster.on(1, raft -> raft.propose(ByteString.copyFromUtf8(command)));
    }

    /** Lets n1 win an election and returns the new term. */
    private long becomeLeader() {
        cluster.run(500);
        SentRequest request = lastSentToN3(RaftServiceGrpc.getRequestVoteMethod());
        cluster.reply(request, Replies.requestVote(termOfRequestVote(request), true));
        assertThat(cluster.raft(1).status().role()).isEqualTo(Role.LEADER);
        return termOfRequestVote(request);
    }

    /** Replies with success to the last AppendEntries that was sent to n3. */
    private void acknowledgeLast() {
        SentRequest request = lastSentToN3(RaftServiceGrpc.getAppendEntriesMethod());
        cluster.reply(request, Replies.appendEntries(termOfAppendEntries(request), true));
    }

    private SentRequest lastSentToN3(MethodDescriptor<?, ?> rpc) {
        List<SentRequest> sent = cluster.sent.stream()
                .filter(request -> request.is(rpc) && request.to().equals(TinyCluster.address(3)))
                .toList();
        return sent.get(sent.size() - 1);
    }

    private static long termOfRequestVote(SentRequest request) {
        return request.parse(RaftServiceGrpc.getRequestVoteMethod()).getTerm();
    }

    private static long termOfAppendEntries(SentRequest request) {
        return request.parse(RaftServiceGrpc.getAppendEntriesMethod()).getTerm();
    }
}
