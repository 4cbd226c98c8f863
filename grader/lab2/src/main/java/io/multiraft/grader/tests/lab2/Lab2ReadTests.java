// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import static io.multiraft.grader.check.Property.LINEARIZABILITY;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.RPC_BUDGET;
import static io.multiraft.grader.check.Property.SIZE_BUDGET;
import static io.multiraft.grader.harness.RaftHarness.address;
import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.lab1.spec.Peer.N4;
import static io.multiraft.grader.lab1.spec.Peer.N5;
import static io.multiraft.grader.lab1.spec.Peer.peer;
import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;
import static io.multiraft.grader.tests.lab2.Requests.awaitAll;
import static io.multiraft.grader.tests.lab2.Requests.hasValue;
import static io.multiraft.kv.KvCommands.command;
import static io.multiraft.kv.rpc.Operation.GET;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.lab2.spec.ServiceStage;
import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.KvCluster;
import io.multiraft.grader.tests.KvTrial;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.tests.ServerUnderTest;
import io.multiraft.grader.tests.StoreClient;
import io.multiraft.grader.tests.lab1.ScriptedFollower;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.node.Address;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.LogEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Tests for linearizable reads that write nothing to the log: ReadIndex in Raft, and how the service uses it. */
final class Lab2ReadTests {
    private static final Limit READ_TIME = new Limit("2D.6", 20, Limit.Unit.MILLIS);
    private static final Limit CONCURRENT_READS = new Limit("2D.6", 60);

    /** For each of the concurrent reads, three requests to each of two followers, and one more as a margin. */
    private static final Limit REQUESTS_FOR_READS = new Limit("2D.6", 420);

    /** How long Raft may take to act on a read, a reply or the loss of its leadership. */
    private static final Limit REACTION = new Limit("2D.4", 20, Limit.Unit.MILLIS);

    private static final Duration REACTION_TIME = REACTION.duration();

    /** How long a leader may take to make up for lost entries (rule 1B.14). */
    private static final Duration CATCH_UP_TIME = Duration.ofSeconds(10);

    private static final int NORMAL_CLOCK_PERMILLE = 1000;
    private static final int SLOW_CLOCK_PERMILLE = 50;

    private static final Text LEADERSHIP_RULE = Text.of("kv-tests.rule-confirm-leadership");

    private static final Text CURRENT_TERM_RULE = Text.of("kv-tests.rule-commit-own-term");

    private static final Text CONFIRMING_REQUEST = Text.of("kv-tests.confirming-request");

    // ---- ReadIndex in Raft ----------------------------------------------------------------------------------------

    /** Makes n1 the leader, and commits an entry of its term on all servers; returns the index of that entry. */
    private static long becomeEstablishedLeader(RaftNodeUnderTest n1, ScriptedFollower[] followers) {
        n1.becomeLeader();
        Optional<RaftHarness.ProposedEntry> accepted = n1.propose("x");
        n1.require(
                accepted.isPresent(),
                Text.of("kv-tests.rule-accept-commands"),
                Text.of("kv-tests.command-not-accepted"));
        respond(n1, followers);
        long index = accepted.get().index();
        n1.require(
                n1.lastApplied() >= index,
                Text.of("kv-tests.rule-commit-on-majority"),
                Text.of("kv-tests.entry-not-applied"));
        return index;
    }

    private static void respond(RaftNodeUnderTest n1, ScriptedFollower... followers) {
        ScriptedFollower.respondFor(n1, Duration.ofMillis(300), followers);
    }

    /** Starts a read on the leader n1, and gives n1 time to send its requests. No peer replies to them yet. */
    private static PendingResult<ReadIndex> startRead(RaftNodeUnderTest n1) {
        PendingResult<ReadIndex> read = n1.readIndex();
        n1.run(REACTION_TIME);
        n1.require(!isReady(read), LINEARIZABILITY, LEADERSHIP_RULE, Text.of("kv-tests.read-index-without-replies"));
        return read;
    }

    /** Rule 1A.13 lets a leader step down while no majority replies to it. It then rejects its reads. */
    private static boolean hasSteppedDown(RaftNodeUnderTest n1, PendingResult<ReadIndex> read) {
        return read.result().orElse(null) instanceof ReadIndex.NotLeader
                && n1.propose("y").isEmpty();
    }

    /** Elects n1 again, and starts a read. This time, the {@code followers} reply at once. */
    private static PendingResult<ReadIndex> readInNewTerm(RaftNodeUnderTest n1, ScriptedFollower... followers) {
        n1.discardRequests();
        n1.becomeLeader();
        PendingResult<ReadIndex> read = startRead(n1);
        respond(n1, followers);
        return read;
    }

    /** {@code earlier} are the no-ops up to the first commit in the term, after which rule 2D.1 cannot explain another. */
    private static void expectAtMostOneNoOpPerTerm(RaftNodeUnderTest n1, Map<Long, ?> earlier) {
        Text rule = Text.of("kv-tests.rule-one-no-op");
        Text broken = n1.noOpsByTerm().equals(earlier) ? rule.breaking("2D.1") : rule.breaking("2D.6", "2D.1");
        n1.noOpsByTerm()
                .forEach((term, count) -> n1.requireEfficiency(
                        count <= 1, SIZE_BUDGET, broken, Text.of("kv-tests.too-many-no-ops", term, count)));
    }

    private static boolean isReady(PendingResult<ReadIndex> read) {
        return read.result().filter(ReadIndex.Ready.class::isInstance).isPresent();
    }

    /** The read index; 0 if there is none. */
    private static long index(PendingResult<ReadIndex> read) {
        return read.result().orElse(null) instanceof ReadIndex.Ready ready ? ready.index() : 0;
    }

    /** Takes the requests that are on their way to each follower; returns the action with which each answers them. */
    private static List<Runnable> delayRequests(Text expected, ScriptedFollower... followers) {
        List<Runnable> answers = new ArrayList<>();
        for (ScriptedFollower follower : followers) {
            List<Incoming<AppendEntriesRequest>> requests = follower.delayRequests(expected);
            answers.add(() -> requests.forEach(follower::answer));
        }
        return answers;
    }

    @Graded(step = "2D", points = 1, rules = "2D.3", runs = 3)
    void aLeaderConfirmsItsLeadershipForEachRead(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        ScriptedFollower[] followers = ScriptedFollower.allOf(n1, 5);
        long committed = becomeEstablishedLeader(n1, followers);
        PendingResult<ReadIndex> read = startRead(n1);
        Runnable n2Answers = delayRequests(CONFIRMING_REQUEST, followers[0]).get(0);
        for (int copy = 0; copy < 3; copy++) {
            n2Answers.run();
        }
        respond(n1, followers[0]);
        n1.require(!isReady(read), LINEARIZABILITY, LEADERSHIP_RULE, Text.of("kv-tests.read-index-without-majority"));
        respond(n1, followers[0], followers[1]);
        if (hasSteppedDown(n1, read)) {
            read = readInNewTerm(n1, followers[0], followers[1]);
        }
        n1.require(
                isReady(read), LIVENESS, LEADERSHIP_RULE, Text.of("kv-tests.no-read-index-with-majority", read.text()));
        n1.require(
                index(read) >= committed,
                LINEARIZABILITY,
                Text.of("kv-tests.rule-read-index-covers-commits"),
                Text.of("kv-tests.read-index-too-low", index(read), committed));
        startRead(n1);
        respond(n1, followers);
        checkSingleServerConfirmsItself(trial);
    }

    @Graded(step = "2D", points = 1, rules = "2D.3", runs = 3)
    void repliesToRequestsSentBeforeAReadDoNotConfirmTheLeadership(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        ScriptedFollower[] followers = ScriptedFollower.allOf(n1, 5);
        becomeEstablishedLeader(n1, followers);
        List<Runnable> heartbeats = delayRequests(Text.of("kv-tests.heartbeat"), followers);
        PendingResult<ReadIndex> firstRead = startRead(n1);
        List<Runnable> requestsForFirstRead = delayRequests(CONFIRMING_REQUEST, followers);
        // the second read arrives while n1 is confirming its leadership for the first one
        PendingResult<ReadIndex> secondRead = startRead(n1);
        requestsForFirstRead.subList(0, 2).forEach(Runnable::run);
        n1.run(REACTION_TIME);
        n1.require(
                isReady(firstRead) || hasSteppedDown(n1, firstRead),
                LIVENESS,
                LEADERSHIP_RULE,
                Text.of("kv-tests.read-index-delayed"));
        n1.require(!isReady(secondRead), LINEARIZABILITY, LEADERSHIP_RULE, Text.of("kv-tests.second-read-joins-round"));
        // replies to earlier requests arrive after the third read; two of these replies are duplicates
        PendingResult<ReadIndex> thirdRead = startRead(n1);
        heartbeats.forEach(Runnable::run);
        requestsForFirstRead.forEach(Runnable::run);
        n1.run(REACTION_TIME);
        n1.require(
                !isReady(thirdRead), LINEARIZABILITY, LEADERSHIP_RULE, Text.of("kv-tests.read-index-from-old-replies"));
        respond(n1, followers);
        n1.require(
                (isReady(secondRead) && isReady(thirdRead)) || hasSteppedDown(n1, thirdRead),
                LIVENESS,
                LEADERSHIP_RULE,
                Text.of("kv-tests.later-reads-not-confirmed"));
    }

    @Graded(step = "2D", points = 1, rules = "2D.3", runs = 3)
    void repliesToRequestsOfAnOlderTermDoNotConfirmTheLeadership(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        ScriptedFollower[] followers = ScriptedFollower.allOf(n1, 5);
        long index = becomeEstablishedLeader(n1, followers);
        long oldTerm = n1.leaderTerm();
        List<Runnable> olderRequests = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            startRead(n1);
            olderRequests.addAll(delayRequests(CONFIRMING_REQUEST, followers));
            // two successful replies confirm the leadership for this read, so n1 sends new requests for the next one
            olderRequests.subList(4 * round, 4 * round + 2).forEach(Runnable::run);
            n1.run(REACTION_TIME);
        }
        // a heartbeat from n5, the leader of the next term, deposes n1
        n1.receive(
                peer(N5).inTerm(oldTerm + 1).heartbeat().after(index, oldTerm).leaderCommit(index));
        n1.discardRequests(); // so the first replies to requests of the older term arrive during the next read
        becomeEstablishedLeader(n1, followers);
        long term = n1.leaderTerm();
        PendingResult<ReadIndex> read = startRead(n1);
        olderRequests.forEach(Runnable::run); // the followers reject them, with the new term
        n1.run(REACTION_TIME);
        n1.require(
                !isReady(read),
                LINEARIZABILITY,
                LEADERSHIP_RULE,
                Text.of("kv-tests.read-index-from-old-term", term, oldTerm));
        respond(n1, followers);
        n1.require(
                isReady(read) || hasSteppedDown(n1, read),
                LIVENESS,
                LEADERSHIP_RULE,
                Text.of("kv-tests.no-read-index-in-new-term", read.text()).breaking("2D.3"));
    }

    @Graded(step = "2D", points = 1, rules = "2D.1", runs = 3)
    void aNewLeaderServesReadsOnlyAfterItHasCommittedAnEntryOfItsTerm(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        // n2 has committed both entries, but n1 only knows that the first one is committed
        LogEntry[] log = {entry(1, "known"), entry(1, "not known")};
        n1.receive(peer(N2).inTerm(1).entries(log).leaderCommit(1));
        n1.becomeLeader();
        ScriptedFollower[] followers = ScriptedFollower.allOf(n1, 5, log);
        // the followers confirm the leadership, but new entries are lost
        Stream.of(followers).forEach(follower -> follower.loseEntriesAfter(log.length));
        PendingResult<ReadIndex> read = n1.readIndex();
        for (int i = 0; i < 10; i++) {
            ScriptedFollower.respondFor(n1, Duration.ofMillis(30), followers);
            // an index that covers the whole log is safe, because the service waits until it is applied
            n1.require(
                    !isReady(read) || index(read) >= 2,
                    LINEARIZABILITY,
                    CURRENT_TERM_RULE,
                    Text.of("kv-tests.read-index-before-own-commit", index(read)));
        }
        n1.discardRequests();
        Stream.of(followers).forEach(ScriptedFollower::stopLosingEntries);
        ScriptedFollower.respondUntil(n1, CATCH_UP_TIME, () -> n1.lastApplied() > log.length, followers);
        respond(n1, followers);
        if (hasSteppedDown(n1, read)) {
            read = readInNewTerm(n1, followers);
        }
        n1.require(
                isReady(read),
                LIVENESS,
                Text.sentences(CURRENT_TERM_RULE, LEADERSHIP_RULE),
                Text.of("kv-tests.no-read-index-in-new-term", read.text())
                        .breaking(n1.lastApplied() > log.length ? "2D.3" : "2D.1"));
        n1.require(
                index(read) >= 2,
                LINEARIZABILITY,
                CURRENT_TERM_RULE,
                Text.of("kv-tests.read-index-omits-entry", index(read)));
        n1.require(
                n1.lastApplied() >= index(read),
                LIVENESS,
                Text.sentences(CURRENT_TERM_RULE, Text.of("kv-tests.append-no-op")),
                Text.of("kv-tests.read-index-not-applied", index(read), n1.lastApplied()));
        var noOpsBefore = Map.copyOf(n1.noOpsByTerm());
        startRead(n1);
        respond(n1, followers);
        expectAtMostOneNoOpPerTerm(n1, noOpsBefore);
    }

    @Graded(step = "2D", points = 1, rules = "2D.4", runs = 2)
    void aServerThatIsNotTheLeaderRejectsReads(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        n1.receive(peer(N3).inTerm(1).heartbeat());
        PendingResult<ReadIndex> atFollower = n1.readIndex();
        n1.run(REACTION_TIME);
        n1.require(
                atFollower.result().equals(Optional.of(new ReadIndex.NotLeader(Optional.of(new Address("n3"))))),
                LIVENESS,
                Text.of("kv-tests.rule-follower-rejects-reads"),
                Text.of("kv-tests.follower-returned", atFollower.text()));
        long term = n1.becomeLeader();
        PendingResult<ReadIndex> waiting = n1.readIndex();
        n1.run(REACTION_TIME);
        n1.receive(peer(N4).inTerm(term + 1).heartbeat());
        n1.run(REACTION_TIME);
        n1.require(
                waiting.result().orElse(null) instanceof ReadIndex.NotLeader,
                isReady(waiting) ? LINEARIZABILITY : LIVENESS,
                Text.of("kv-tests.rule-deposed-leader-rejects-reads"),
                Text.of("kv-tests.deposed-leader-returned", term + 1, waiting.text()));
    }

    /** What a leader does with its reads before it can confirm them. */
    static void checkWaitingReads(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(5);
        n1.receive(peer(N2).inTerm(1).entries(entry(1, "old")));
        ScriptedFollower[] followers = ScriptedFollower.allOf(n1, 5, entry(1, "old"));
        long term = n1.becomeLeader();
        startRead(n1);
        startRead(n1);
        respond(n1, followers);
        n1.require(
                n1.lastApplied() > 0,
                LIVENESS,
                Text.sentences(CURRENT_TERM_RULE, Text.of("kv-tests.append-no-op")),
                Text.of("kv-tests.nothing-committed-for-read"));

        var noOpsBefore = Map.copyOf(n1.noOpsByTerm());
        List<PendingResult<ReadIndex>> waiting = List.of(startRead(n1), startRead(n1));
        expectAtMostOneNoOpPerTerm(n1, noOpsBefore);
        n1.receive(peer(N4).inTerm(term + 1).heartbeat());
        n1.run(REACTION_TIME);
        for (PendingResult<ReadIndex> read : waiting) {
            n1.require(
                    read.result().orElse(null) instanceof ReadIndex.NotLeader rejection
                            && rejection.leaderHint().stream().allMatch(address(N4)::equals),
                    LIVENESS,
                    Text.of("kv-tests.rule-deposed-leader-names-successor"),
                    Text.of("kv-tests.deposed-leader-returned", term + 1, read.text()));
        }
    }

    private static void checkSingleServerConfirmsItself(RaftTrial trial) {
        RaftNodeUnderTest single = trial.nodeWithScriptedPeers(1);
        single.run(Duration.ofSeconds(1));
        PendingResult<ReadIndex> read = single.readIndex();
        single.run(Duration.ofMillis(100));
        single.require(
                isReady(read),
                LIVENESS,
                Text.of("kv-tests.rule-single-server-majority").breaking(single.lastApplied() > 0 ? "2D.3" : "2D.1"),
                Text.of("kv-tests.single-server-returned", read.text()));
    }

    // ---- reads in the service -------------------------------------------------------------------------------------

    @Graded(step = "2D", points = 1, rules = "2B.5 2D.5 2D.6")
    void aReadWaitsUntilItsReadIndexIsApplied(KvTrial trial) {
        trial.runEvents(ServiceStage.READS);

        ServerUnderTest full = trial.serverOnScriptedRaft();
        new WorkBudget(full)
                .check(
                        Text.of("kv-tests.a-short-command", GET),
                        client -> full.doCommand(command(GET, WorkBudget.keyOf(client), "")));
    }

    @Graded(step = "2D", points = 1, rules = "2D.6", runs = 3)
    void readsWriteNothingToTheLogAndWaitForNoTimer(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        StoreClient client = cluster.nonRetryingClient();
        expectCheapReads(cluster, client);
        cluster.silenceEachFollower(() -> client.put("k", "0"));
        expectCheapReads(cluster, client);
        cluster.replaceLeader();
        expectCheapReads(cluster, client);
    }

    private static void expectCheapReads(KvCluster cluster, StoreClient client) {
        int leader = cluster.awaitLeader();
        client.put("k", "1");
        client.get("k");
        cluster.awaitAllCaughtUp();
        long committed = cluster.commitIndex();
        long bytes = cluster.raftStateBytes(leader);
        Duration begin = cluster.now();
        for (int i = 0; i < 50; i++) {
            client.expectValue("k", "1", LINEARIZABILITY, Text.of("kv-tests.put-last"));
        }
        long millis = cluster.now().minus(begin).toMillis() / 50;
        long laterIndex = cluster.commitIndex();
        long laterBytes = cluster.raftStateBytes(leader);
        Text growth =
                Text.of("kv-tests.log-grows-with-reads", committed, laterIndex, address(leader), bytes, laterBytes);
        cluster.require(laterIndex == committed && laterBytes < bytes + 50, SIZE_BUDGET, growth);
        cluster.require(
                READ_TIME.admits("lab2.cost.read-time", millis * 1_000),
                RPC_BUDGET,
                Text.of("kv-tests.slow-reads", millis, READ_TIME.amount()));
        List<StoreClient> readers = Stream.generate(cluster::nonRetryingClient)
                .limit(CONCURRENT_READS.value())
                .toList();
        long requestsBefore = cluster.requestsSent();
        List<PendingResult<KvResult>> pending = new ArrayList<>();
        readers.forEach(reader -> pending.add(reader.submit(command(GET, "k", ""))));
        awaitAll(cluster, pending, Duration.ofSeconds(2), Text.of("kv-tests.concurrent-reads-fail", readers.size()));
        long sentByServers = cluster.requestsSent() - requestsBefore;
        cluster.require(
                REQUESTS_FOR_READS.admits("lab2.cost.read-requests", sentByServers),
                RPC_BUDGET,
                Text.of(
                        "kv-tests.too-many-requests-for-reads",
                        readers.size(),
                        REQUESTS_FOR_READS.value(),
                        sentByServers));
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
            client.expectValue("k", oldValue, LINEARIZABILITY, Text.of("kv-tests.put-last"));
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
            directClient.send(cluster.address(oldLeader), directClient.request(1, command(GET, "k", "")), reply -> {});
            cluster.awaitLeader();
            client.put("k", Integer.toString(round));
            directClient.send(cluster.address(oldLeader), directClient.request(2, command(GET, "k", "")), replies::add);
            cluster.runMillis(200);
            if (pause) {
                cluster.setPaused(oldLeader, false);
            } else {
                cluster.setClockRate(oldLeader, NORMAL_CLOCK_PERMILLE);
                cluster.rejoin(oldLeader);
            }
            cluster.runMillis(1_500);
            Text state = pause ? Text.of("kv-tests.paused") : Text.of("kv-tests.slow-clock");
            Text facts = Text.of("kv-tests.stale-read", round, address(oldLeader), state, oldValue);
            cluster.require(replies.stream().noneMatch(reply -> hasValue(reply, oldValue)), LINEARIZABILITY, facts);
            cluster.awaitAllCaughtUp();
        }
        StoreClient reader = cluster.retryingClient();
        long committed = cluster.commitIndex();
        for (int i = 0; i < 20; i++) {
            reader.expectValue("k", "4", LINEARIZABILITY, Text.of("kv-tests.put-last"));
        }
        long newEntries = cluster.commitIndex() - committed;
        cluster.require(newEntries < 10, SIZE_BUDGET, Text.of("kv-tests.entries-for-reads", newEntries));
        cluster.expectReadsConfirmed();
    }
}
