// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;
import static io.multiraft.kv.KvCommands.command;

import io.multiraft.grader.campaign.GraderClient;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.KvCluster;
import io.multiraft.grader.tests.KvTrial;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.tests.ServerUnderTest;
import io.multiraft.grader.tests.StoreClient;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tests for linearizable reads that write nothing to the log: ReadIndex in Raft, and how the service uses it. */
final class Lab2ReadTests {
    private static final int CONCURRENT_READS = 60;
    private static final int NORMAL_CLOCK_PERMILLE = 1000;
    private static final int SLOW_CLOCK_PERMILLE = 50;

    private static final String LEADERSHIP_RULE =
            "ReadIndex: before you return an index, a majority must confirm your leadership with replies to requests"
                    + " that you sent after the read had arrived (Raft dissertation, §6.4).";

    private static final String CURRENT_TERM_RULE =
            "ReadIndex: before you return an index, you must have committed an entry of your own term. Only then do"
                    + " you know which entries are committed (Raft dissertation, §6.4).";

    // ---- ReadIndex in Raft ----------------------------------------------------------------------------------------

    /** Makes n1 the leader, and commits an entry of its term on all servers; returns the index of that entry. */
    private static long becomeEstablishedLeader(RaftNodeUnderTest n1) {
        n1.becomeLeader();
        Optional<RaftHarness.ProposedEntry> accepted = n1.propose("x");
        n1.expect(
                accepted.isPresent(),
                "Figure 2, Leaders 2: accept commands from clients.",
                "n1, the leader, did not accept a command");
        replyToAppendEntries(n1, 2, 5);
        long index = accepted.get().index();
        n1.expect(
                n1.lastApplied() >= index,
                "Figure 2, Leaders 4: an entry of the current term is committed when a majority of the servers has it.",
                "n1, the leader, did not apply its entry within 300 ms after accepting it, although all peers"
                        + " replied to all requests");
        n1.discardRequests();
        return index;
    }

    /** For 300 ms, the peers {@code firstPeer} to {@code lastPeer} accept the AppendEntries of n1's current term. */
    private static void replyToAppendEntries(RaftNodeUnderTest n1, int firstPeer, int lastPeer) {
        long term = n1.leaderTerm();
        for (int i = 0; i < 30; i++) {
            n1.run(Duration.ofMillis(10));
            for (int peer = firstPeer; peer <= lastPeer; peer++) {
                n1.pollAppendEntries(peer, request -> request.getTerm() == term).ifPresent(n1::receiveSuccess);
            }
        }
    }

    /** Starts a read on the leader n1, and gives n1 time to send its requests. No peer replies to them yet. */
    private static PendingResult<ReadIndex> startRead(RaftNodeUnderTest n1) {
        PendingResult<ReadIndex> read = n1.readIndex();
        n1.run(Duration.ofMillis(2));
        n1.expect(
                !isReady(read),
                Property.LINEARIZABILITY,
                LEADERSHIP_RULE,
                "n1 returned a read index before any peer had replied to a request that n1 sent after the read had"
                        + " arrived");
        return read;
    }

    private static void expectAtMostOneNoOpPerTerm(RaftNodeUnderTest n1) {
        n1.noOpsByTerm()
                .forEach((term, count) -> n1.expect(
                        count <= 1,
                        Property.SIZE_BUDGET,
                        "ReadIndex: reads must write nothing to the log, apart from one no-op per term.",
                        "n1, the leader of term " + term + ", sent " + count + " different entries of this term"
                                + " in addition to those of the proposed commands"));
    }

    private static boolean isReady(PendingResult<ReadIndex> read) {
        return read.result().filter(ReadIndex.Ready.class::isInstance).isPresent();
    }

    /** The read index; 0 if there is none. */
    private static long index(PendingResult<ReadIndex> read) {
        return read.result().orElse(null) instanceof ReadIndex.Ready ready ? ready.index() : 0;
    }

    /** Waits for the next AppendEntries to {@code peer}. A successful reply to it can confirm the leadership. */
    private static Incoming<AppendEntriesRequest> awaitLeadershipCheck(RaftNodeUnderTest n1, int peer) {
        return n1.awaitAppendEntries(peer, "an AppendEntries to confirm its leadership", request -> true);
    }

    @Graded(step = "2D", points = 1, rules = "2D.3", runs = 3)
    void aLeaderConfirmsItsLeadershipForEachRead(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        long committed = becomeEstablishedLeader(n1);
        PendingResult<ReadIndex> read = startRead(n1);
        Incoming<AppendEntriesRequest> toN2 = awaitLeadershipCheck(n1, 2);
        for (int copy = 0; copy < 3; copy++) {
            n1.receiveSuccess(toN2);
        }
        replyToAppendEntries(n1, 2, 2);
        n1.expect(
                !isReady(read),
                Property.LINEARIZABILITY,
                LEADERSHIP_RULE,
                "n1, the leader in a group of 5, returned a read index after replies from n2 only");
        replyToAppendEntries(n1, 2, 3);
        n1.expect(
                isReady(read),
                Property.LIVENESS,
                LEADERSHIP_RULE,
                "n1 returned no read index, although n2 and n3 were replying to AppendEntries for the last 300 ms."
                        + " Its result: " + read);
        n1.expect(
                index(read) >= committed,
                Property.LINEARIZABILITY,
                "ReadIndex: the index must not be lower than the commitIndex at the time when the read arrived.",
                "n1 returned the read index " + index(read) + ", although index " + committed + " was committed");
        startRead(n1);
        replyToAppendEntries(n1, 2, 5);
        expectAtMostOneNoOpPerTerm(n1);
    }

    @Graded(step = "2D", points = 1, rules = "2D.3", runs = 3)
    void repliesToRequestsSentBeforeAReadDoNotConfirmTheLeadership(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        becomeEstablishedLeader(n1);
        List<Incoming<AppendEntriesRequest>> heartbeats = new ArrayList<>();
        for (int peer = 2; peer <= 5; peer++) {
            heartbeats.add(n1.awaitAppendEntries(peer, "a heartbeat", request -> true));
        }
        PendingResult<ReadIndex> firstRead = startRead(n1);
        List<Incoming<AppendEntriesRequest>> requestsForFirstRead = new ArrayList<>();
        for (int peer = 2; peer <= 5; peer++) {
            requestsForFirstRead.add(awaitLeadershipCheck(n1, peer));
        }
        // the second read arrives while n1 is confirming its leadership for the first one
        PendingResult<ReadIndex> secondRead = startRead(n1);
        n1.receiveSuccess(requestsForFirstRead.get(0));
        n1.receiveSuccess(requestsForFirstRead.get(1));
        n1.run(Duration.ofMillis(5));
        n1.expect(
                isReady(firstRead),
                Property.LIVENESS,
                LEADERSHIP_RULE,
                "n1 returned no read index within 5 ms after n2 and n3 had confirmed its leadership");
        n1.expect(
                !isReady(secondRead),
                Property.LINEARIZABILITY,
                LEADERSHIP_RULE,
                "n1 returned a read index for a second read, but it had received replies only to requests that it had"
                        + " sent before this read arrived");
        // replies to earlier requests arrive after the third read; two of these replies are duplicates
        PendingResult<ReadIndex> thirdRead = startRead(n1);
        heartbeats.forEach(n1::receiveSuccess);
        requestsForFirstRead.forEach(n1::receiveSuccess);
        n1.run(Duration.ofMillis(20));
        n1.expect(
                !isReady(thirdRead),
                Property.LINEARIZABILITY,
                LEADERSHIP_RULE,
                "n1 returned a read index, although all replies were to requests that it had sent before the read"
                        + " arrived");
        replyToAppendEntries(n1, 2, 5);
        n1.expect(
                isReady(secondRead) && isReady(thirdRead),
                Property.LIVENESS,
                LEADERSHIP_RULE,
                "n1 returned no read index for at least one of two reads that arrived while it was confirming its"
                        + " leadership for an earlier read, although all peers replied to all requests");
        expectAtMostOneNoOpPerTerm(n1);
    }

    @Graded(step = "2D", points = 1, rules = "2D.3", runs = 3)
    void repliesToRequestsOfAnOlderTermDoNotConfirmTheLeadership(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        long index = becomeEstablishedLeader(n1);
        long oldTerm = n1.leaderTerm();
        List<Incoming<AppendEntriesRequest>> olderRequests = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            startRead(n1);
            for (int peer = 2; peer <= 5; peer++) {
                olderRequests.add(awaitLeadershipCheck(n1, peer));
            }
            // two successful replies confirm the leadership for this read, so n1 sends new requests for the next one
            n1.receiveSuccess(olderRequests.get(4 * round));
            n1.receiveSuccess(olderRequests.get(4 * round + 1));
            n1.run(Duration.ofMillis(2));
        }
        // a heartbeat from n5, the leader of the next term, deposes n1
        n1.appendEntries(5, oldTerm + 1, index, oldTerm, index);
        becomeEstablishedLeader(n1);
        long term = n1.leaderTerm();
        PendingResult<ReadIndex> read = startRead(n1);
        AppendEntriesReply rejection =
                AppendEntriesReply.newBuilder().setTerm(term).build();
        olderRequests.forEach(request -> n1.receiveReply(request, rejection));
        n1.run(Duration.ofMillis(20));
        n1.expect(
                !isReady(read),
                Property.LINEARIZABILITY,
                LEADERSHIP_RULE,
                "n1 returned a read index in term " + term + ", although all replies were to requests of term "
                        + oldTerm);
        expectAtMostOneNoOpPerTerm(n1);
    }

    @Graded(step = "2D", points = 1, rules = "2D.1", runs = 3)
    void aNewLeaderServesReadsOnlyAfterItHasCommittedAnEntryOfItsTerm(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        // n2 has committed both entries, but n1 only knows that the first one is committed
        n1.appendEntries(2, 1, 0, 0, 1, entry(1, "known"), entry(1, "not known"));
        n1.becomeLeader();
        PendingResult<ReadIndex> read = n1.readIndex();
        for (int i = 0; i < 10; i++) {
            n1.run(Duration.ofMillis(30));
            for (int peer = 2; peer <= 5; peer++) {
                // the peers confirm the leadership, but requests with entries are lost
                n1.pollAppendEntries(peer, request -> request.getEntriesCount() == 0 && request.getPrevLogIndex() <= 2)
                        .ifPresent(n1::receiveSuccess);
            }
            n1.expect(
                    !isReady(read),
                    Property.LINEARIZABILITY,
                    CURRENT_TERM_RULE,
                    "n1 returned the read index " + index(read)
                            + " before any follower had acknowledged an entry of its new term");
        }
        n1.discardRequests();
        replyToAppendEntries(n1, 2, 5);
        n1.expect(
                isReady(read),
                Property.LIVENESS,
                CURRENT_TERM_RULE + " If no client sends a command, append a no-op.",
                "n1 returned no read index, although all peers replied to all requests. Its result: " + read);
        n1.expect(
                index(read) >= 2,
                Property.LINEARIZABILITY,
                CURRENT_TERM_RULE,
                "n1 returned the read index " + index(read)
                        + ", although an earlier leader may have committed index 2");
        startRead(n1);
        replyToAppendEntries(n1, 2, 5);
        expectAtMostOneNoOpPerTerm(n1);
    }

    @Graded(step = "2D", points = 1, rules = "2D.4", runs = 2)
    void aServerThatIsNotTheLeaderRejectsReads(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        n1.appendEntries(3, 1, 0, 0, 0); // a heartbeat from n3, the leader of term 1
        PendingResult<ReadIndex> atFollower = n1.readIndex();
        n1.run(Duration.ofMillis(20));
        n1.expect(
                atFollower.result().equals(Optional.of(new ReadIndex.NotLeader(Optional.of(new Address("n3"))))),
                Property.LIVENESS,
                "ReadIndex: a follower must return NotLeader with the current leader as hint.",
                "n1, a follower of n3, returned " + atFollower);
        long term = n1.becomeLeader();
        PendingResult<ReadIndex> waiting = n1.readIndex();
        n1.run(Duration.ofMillis(20));
        n1.appendEntries(4, term + 1, 0, 0, 0);
        n1.run(Duration.ofMillis(20));
        n1.expect(
                waiting.result().orElse(null) instanceof ReadIndex.NotLeader,
                isReady(waiting) ? Property.LINEARIZABILITY : Property.LIVENESS,
                "ReadIndex: a leader that steps down must return NotLeader for all pending reads.",
                "n1 received a heartbeat from n4, the leader of term " + (term + 1) + ", and returned " + waiting
                        + " for a pending read");

        RaftNodeUnderTest single = trial.nodeWithScriptedPeers(1);
        single.run(Duration.ofSeconds(1));
        PendingResult<ReadIndex> read = single.readIndex();
        single.run(Duration.ofMillis(100));
        single.expect(
                isReady(read),
                Property.LIVENESS,
                "ReadIndex: in a group of one, the leader alone is a majority.",
                "n1, the only server of its group, returned " + read);
    }

    // ---- reads in the service -------------------------------------------------------------------------------------

    @Graded(step = "2D", points = 1, rules = "2D.5", runs = 3)
    void aReadWaitsUntilItsReadIndexIsApplied(KvTrial trial) {
        ServerUnderTest n1 = trial.serverOnScriptedRaft();
        PendingResult<KvReply> first = n1.doCommand(command(Operation.PUT, "k", "1"));
        n1.run(Duration.ofMillis(5));
        n1.applyNext(1);
        n1.expect(
                first.result().isPresent(),
                Property.LIVENESS,
                "The server must reply to a command as soon as it is applied, but it did not reply");
        n1.doCommand(command(Operation.PUT, "k", "2"));
        n1.run(Duration.ofMillis(5));
        n1.doCommand(command(Operation.PUT, "k", "3"));
        PendingResult<KvReply> read = n1.doCommand(command(Operation.GET, "k", ""));
        PendingResult<KvReply> another = n1.doCommand(command(Operation.GET, "k", ""));
        n1.run(Duration.ofMillis(5));
        n1.confirmLeadership();
        n1.confirmLeadership(); // the server may request the read index for the second read only now
        n1.expect(
                read.result().isEmpty(),
                Property.LINEARIZABILITY,
                "A read with read index 3 must wait, because only index 1 is applied, but the reply was "
                        + read.result()
                                .map(reply -> reply.getError() + " \""
                                        + reply.getValue().toStringUtf8())
                                .orElse("")
                        + '"');
        n1.applyNext(1);
        n1.expect(
                read.result().isEmpty(),
                Property.LINEARIZABILITY,
                "A read with read index 3 must wait, because only index 2 is applied, but the server replied");
        n1.applyNext(1);
        n1.expect(
                read.result().isPresent()
                        && read.result().get().getValue().toStringUtf8().equals("3"),
                read.result().isPresent() ? Property.LINEARIZABILITY : Property.LIVENESS,
                "Two reads wait for index 3. The first one must return \"3\" as soon as index 3 is applied, but "
                        + read.result()
                                .map(reply -> "it returned " + reply.getError() + " \""
                                        + reply.getValue().toStringUtf8() + '"')
                                .orElse("there was no reply"));
        n1.expect(
                another.result().isPresent(),
                Property.LIVENESS,
                "The server must reply to all reads that wait for index 3 as soon as this index is applied, but one of"
                        + " them got no reply");
        n1.appendNoOp();
        PendingResult<KvReply> last = n1.doCommand(command(Operation.GET, "k", ""));
        n1.run(Duration.ofMillis(5));
        n1.confirmLeadership();
        n1.applyNext(1);
        n1.expect(
                last.result().isPresent(),
                Property.LIVENESS,
                "The server must reply to a read with read index 4 when the no-op at index 4 is applied, but it did"
                        + " not reply");
    }

    @Graded(step = "2D", points = 1, rules = "2D.6", runs = 3)
    void readsWriteNothingToTheLogAndWaitForNoTimer(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        StoreClient client = cluster.nonRetryingClient();
        int leader = cluster.awaitLeader();
        client.put("k", "1");
        client.get("k");
        cluster.awaitAllCaughtUp();
        long committed = cluster.commitIndex();
        long bytes = cluster.raftStateBytes(leader);
        Duration begin = cluster.now();
        for (int i = 0; i < 50; i++) {
            client.expectValue("k", "1", Property.LINEARIZABILITY, "it was put last");
        }
        long millis = cluster.now().minus(begin).toMillis() / 50;
        cluster.expect(
                cluster.commitIndex() == committed && cluster.raftStateBytes(leader) == bytes,
                Property.SIZE_BUDGET,
                "Reads must write nothing to the log, but during 50 reads the commit index went from "
                        + committed + " to "
                        + cluster.commitIndex() + ", and the size of the log of n" + leader + " from " + bytes + " to "
                        + cluster.raftStateBytes(leader) + " bytes");
        cluster.expect(
                millis <= 20,
                Property.RPC_BUDGET,
                "A read takes one round trip to the leader and one to its followers. It may take at most 20 ms, but it"
                        + " took "
                        + millis + " ms on average. Does it wait for the next heartbeat?");
        List<StoreClient> readers = new ArrayList<>();
        for (int i = 0; i < CONCURRENT_READS; i++) {
            readers.add(cluster.nonRetryingClient());
        }
        long requestsBefore = cluster.requestsSent();
        List<PendingResult<KvResult>> pending = new ArrayList<>();
        readers.forEach(reader -> pending.add(reader.submit(command(Operation.GET, "k", ""))));
        cluster.await(Duration.ofSeconds(2), () -> pending.stream().allMatch(PendingResult::isDone));
        long sentByServers = cluster.requestsSent() - requestsBefore;
        // for each read, 3 requests to each of the 2 followers, and one more as a margin
        long maxSentByServers = CONCURRENT_READS * (2 * 3 + 1);
        cluster.expect(
                pending.stream().allMatch(StoreClient::isExecuted),
                Property.LIVENESS,
                CONCURRENT_READS + " concurrent reads must all get a result, because there are no faults, but some"
                        + " got an error or no reply within 2 s");
        cluster.expect(
                sentByServers <= maxSentByServers,
                Property.RPC_BUDGET,
                "For " + CONCURRENT_READS + " concurrent reads, 3 servers may send at most " + maxSentByServers
                        + " requests, but they sent " + sentByServers);
        cluster.expectReadsConfirmed();
    }

    @Graded(step = "2D", points = 1, rules = "2D.7", runs = 10)
    void aPausedLeaderOrOneWithASlowClockReturnsNoStaleReads(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        StoreClient client = cluster.client();
        client.put("k", "0");
        for (int round = 1; round <= 4; round++) {
            int oldLeader = cluster.awaitLeader();
            String oldValue = Integer.toString(round - 1);
            client.expectValue("k", oldValue, Property.LINEARIZABILITY, "it was put last");
            // this client sends its requests only to the old leader
            GraderClient<KvRequest> directClient = cluster.graderClient(50 + round);
            List<KvReply> replies = new ArrayList<>();
            boolean pause = round % 2 == 1;
            if (pause) {
                cluster.setPaused(oldLeader, true);
            } else {
                cluster.setClockRate(oldLeader, SLOW_CLOCK_PERMILLE);
                cluster.isolate(oldLeader);
            }
            // this read is pending while another leader is elected; its reply may contain the old value, and is ignored
            directClient.send(
                    cluster.address(oldLeader), directClient.request(1, command(Operation.GET, "k", "")), reply -> {});
            cluster.awaitLeader();
            client.put("k", Integer.toString(round));
            directClient.send(
                    cluster.address(oldLeader), directClient.request(2, command(Operation.GET, "k", "")), replies::add);
            cluster.runMillis(200);
            if (pause) {
                cluster.setPaused(oldLeader, false);
            } else {
                cluster.setClockRate(oldLeader, NORMAL_CLOCK_PERMILLE);
                cluster.rejoin(oldLeader);
            }
            cluster.runMillis(1_500);
            cluster.expect(
                    replies.stream()
                            .noneMatch(reply -> reply.getError() == ErrorCode.OK
                                    && reply.getValue().toStringUtf8().equals(oldValue)),
                    Property.LINEARIZABILITY,
                    "A read that was sent after the put of \"" + round + "\" must return \"" + round
                            + "\" or an error, but n" + oldLeader + ", the previous leader, which was "
                            + (pause ? "paused" : "isolated and had a slow clock") + ", returned \"" + oldValue
                            + '"');
            cluster.awaitAllCaughtUp();
        }
        StoreClient reader = cluster.retryingClient();
        long committed = cluster.commitIndex();
        for (int i = 0; i < 20; i++) {
            reader.expectValue("k", "4", Property.LINEARIZABILITY, "it was put last");
        }
        long newEntries = cluster.commitIndex() - committed;
        cluster.expect(
                newEntries < 10,
                Property.SIZE_BUDGET,
                "Reads must write nothing to the log, but " + newEntries + " entries were committed during 20 reads");
        cluster.expectReadsConfirmed();
    }
}
