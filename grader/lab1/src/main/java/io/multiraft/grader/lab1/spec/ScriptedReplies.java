// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.require;
import static io.multiraft.grader.lab1.spec.OptionalStepsModelTest.MOMENT;
import static io.multiraft.grader.lab1.spec.ScriptedServer.SLACK;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import io.grpc.MethodDescriptor;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.Replies;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.raft.rpc.TimeoutNowReply;
import io.multiraft.raft.rpc.TimeoutNowRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The steps of a {@link Script} in which the peers answer n1: as its voters, or as its followers. */
final class ScriptedReplies {
    private final OptionalStepsModelTest test;
    private final ScriptedServer n1;
    private final PreVoteRules preVote;
    /** A peer without a link is silent. */
    private final Map<Address, Script.Link> links = new HashMap<>();

    // By peer: the requests that only a step answers, oldest first.
    private final ListMultimap<Address, Message> voteRequests = ArrayListMultimap.create();
    private final ListMultimap<Address, Message> timeoutRequests = ArrayListMultimap.create();
    private final ListMultimap<Address, Message> beforeElection = ArrayListMultimap.create();

    ScriptedReplies(OptionalStepsModelTest test, PreVoteRules preVote) {
        this.test = test;
        this.n1 = test.n1;
        this.preVote = preVote;
    }

    /** Handles the requests that have arrived. TimeoutNow has no effect, so that a transfer never succeeds by itself. */
    void handleRequests() {
        for (ScriptedRaftPeer peer : test.peers) {
            if (!test.endpoint(peer.address()).pendingRequests().isEmpty()) {
                takeAll(peer, RaftServiceGrpc.getPreVoteMethod(), voteRequests.get(peer.address())::add);
                takeAll(peer, RaftServiceGrpc.getRequestVoteMethod(), voteRequests.get(peer.address())::add);
                takeAll(peer, RaftServiceGrpc.getTimeoutNowMethod(), timeoutRequests.get(peer.address())::add);
                takeAll(peer, RaftServiceGrpc.getAppendEntriesMethod(), request -> receive(peer, request));
                takeAll(peer, RaftServiceGrpc.getInstallSnapshotMethod(), request -> receive(peer, request));
            }
        }
    }

    private void takeAll(ScriptedRaftPeer peer, MethodDescriptor<?, ?> rpc, Consumer<Message> handler) {
        Stream.generate(() -> test.endpoint(peer.address()).take(rpc, request -> true))
                .takeWhile(Optional::isPresent)
                .forEach(incoming -> handler.accept(incoming.orElseThrow().message()));
    }

    private static Optional<Message> take(List<Message> requests, boolean oldest) {
        return requests.isEmpty() ? Optional.empty() : Optional.of(requests.remove(oldest ? 0 : requests.size() - 1));
    }

    // ---- as voters --------------------------------------------------------------------------------------------------

    void awaitCampaign() {
        long before = preVote.campaignedAt();
        test.run(n1.maxTimeout + 2 * SLACK, () -> preVote.campaignedAt() > before || n1.isLeader());
        test.run(MOMENT);
    }

    /** Lets {@code peer} answer the oldest or the latest PreVote or RequestVote that it has not answered. */
    void answer(Address peer, Script.Reply reply, boolean oldest) {
        take(voteRequests.get(peer), oldest).ifPresent(request -> answer(request, reply));
    }

    private void answer(Message request, Script.Reply reply) {
        boolean isPreVote = request.methodName().equals("PreVote");
        long asked = request.parse(RequestVoteRequest.parser()).getTerm();
        long usualTerm = isPreVote ? asked - 1 : asked;
        long term = reply == Script.Reply.REJECT_WITH_HIGHER_TERM ? asked + 1 : usualTerm;
        boolean mustAdopt = isPreVote && term > usualTerm && preVote.isCurrent(request.to(), request.sentMicros());
        long ageMillis = (n1.now() - request.sentMicros()) / 1_000;
        test.record(
                reply == Script.Reply.GRANT
                        ? Text.of("raft-optional.grants", request.to(), request.methodName(), asked, ageMillis)
                        : Text.of("raft-optional.rejects", request.to(), request.methodName(), asked, term));
        preVote.recordTerm(term);
        test.sendReply(request, Replies.requestVote(term, reply == Script.Reply.GRANT));
        test.run(MOMENT);
        test.run(2 * SLACK, () -> !preVote.isElectionDue());
        require(
                !mustAdopt || n1.status().term() >= term,
                () -> Text.of(
                        "raft-optional.term-not-learned",
                        request.to(),
                        term,
                        n1.status().term()));
    }

    void elect() {
        test.record(Text.of("raft-optional.peers-support"));
        fallSilent();
        long end = n1.now() + 10 * n1.maxTimeout;
        while (!n1.isLeader() && n1.now() < end) {
            awaitCampaign();
            // servers that are no voters answer first, so that a server which counts them wins too early
            List<Address> order = test.peers.stream()
                    .map(ScriptedRaftPeer::address)
                    .sorted(Comparator.comparing(n1.members().voters()::contains))
                    .toList();
            long term = n1.status().term();
            grantInTurn(order, () -> preVote.electionTerm() > term);
            grantInTurn(order, n1::isLeader);
        }
        require(
                n1.isLeader(),
                Property.LIVENESS,
                () -> Text.of(
                                "raft-optional.never-elected",
                                Text.list(n1.members().voters()))
                        .breaking(n1.rulesAboutMajority("1E.2")));
        test.peers.forEach(this::follow);
        test.run(n1.heartbeat + MOMENT);
    }

    private void grantInTurn(List<Address> voters, BooleanSupplier isEnough) {
        for (Address voter : voters) {
            if (!isEnough.getAsBoolean() && !n1.isLeader()) {
                answer(voter, Script.Reply.GRANT, /* oldest= */ false);
            }
        }
    }

    // ---- as followers -----------------------------------------------------------------------------------------------

    /** Makes a peer follow the new leader n1. A voter lacks at most its last entry; the others have none. */
    private void follow(ScriptedRaftPeer peer) {
        links.put(peer.address(), Script.Link.NORMAL);
        beforeElection.putAll(peer.address(), peer.takeRequests(any -> true));
        long lastIndex = Math.max(0, n1.log.lastIndex() - peer.name().charAt(1) % 2);
        peer.startWith(n1.members().voters().contains(peer.address()) ? n1.log.prefix(lastIndex) : LogModel.EMPTY);
    }

    /** Makes a peer lose its log, and the requests that it has not answered. */
    void wipe(Address address) {
        peerAt(address).startWith(LogModel.EMPTY);
        peerAt(address).requests().clear();
    }

    private ScriptedRaftPeer peerAt(Address address) {
        return Iterables.find(test.peers, peer -> peer.address().equals(address));
    }

    void fallSilent() {
        links.clear();
        test.run(MOMENT);
    }

    void connect(ScriptStep.Connect connect) {
        List<Address> servers =
                connect.peers().stream().map(RaftHarness::address).toList();
        if (n1.isLeader() && !servers.isEmpty()) {
            servers.forEach(peer -> links.put(peer, connect.link()));
            test.record(
                    switch (connect.link()) {
                        case NORMAL -> Text.of("raft-optional.link-normal", Text.list(servers));
                        case HEARTBEATS_ONLY -> Text.of("raft-optional.link-heartbeats", Text.list(servers));
                        case SILENT -> Text.of("raft-optional.link-silent", Text.list(servers));
                    });
        }
    }

    /** Whether {@code server} is a peer that answers all requests of the leader. */
    boolean answersAll(Address server) {
        return links.get(server) == Script.Link.NORMAL;
    }

    private void receive(ScriptedRaftPeer peer, Message request) {
        if (answersAll(peer.address())
                || (links.get(peer.address()) == Script.Link.HEARTBEATS_ONLY
                        && ScriptedRaftPeer.isHeartbeat(request))) {
            reply(peer, request);
        } else {
            peer.requests().add(request);
        }
    }

    private void reply(ScriptedRaftPeer peer, Message request) {
        test.sendReply(request, peer.handleRequest(request, n1.log));
    }

    /** Lets a peer answer the oldest request of the leader that it has not answered. */
    void replyLate(Address address) {
        ScriptedRaftPeer peer = peerAt(address);
        if (n1.isLeader() && !peer.requests().isEmpty()) {
            reply(peer, peer.requests().removeFirst());
            test.record(Text.of("raft-optional.replies-late", address));
        }
    }

    /** The peers answer the latest request first, so that they reject some of the requests. */
    void replyToFormerLeader() {
        if (!n1.isLeader()) {
            test.record(Text.of("raft-optional.replies-to-former-leader"));
            for (ScriptedRaftPeer peer : test.peers) {
                peer.takeRequests(any -> true).reversed().forEach(request -> reply(peer, request));
            }
        }
    }

    void replyToEarlierTerm() {
        List<Address> senders = new ArrayList<>();
        for (ScriptedRaftPeer peer : test.peers) {
            take(beforeElection.get(peer.address()), /* oldest= */ true)
                    .filter(request -> request.methodName().equals("AppendEntries"))
                    .ifPresent(request -> {
                        long term = request.parse(AppendEntriesRequest.parser()).getTerm();
                        if (term < n1.status().term()) {
                            test.sendReply(request, Replies.appendEntries(term, true));
                            senders.add(peer.address());
                        }
                    });
        }
        if (!senders.isEmpty()) {
            test.record(Text.of("raft-optional.stale-replies", Text.list(senders)));
        }
    }

    void replyToTimeoutNow(Address target) {
        take(timeoutRequests.get(target), /* oldest= */ true).ifPresent(request -> {
            long term = request.parse(TimeoutNowRequest.parser()).getTerm();
            if (term < n1.status().term()) {
                test.sendReply(
                        request, TimeoutNowReply.newBuilder().setTerm(term + 1).build());
                test.record(Text.of("raft-optional.late-timeout-now-reply", target, term));
            }
        });
    }
}
