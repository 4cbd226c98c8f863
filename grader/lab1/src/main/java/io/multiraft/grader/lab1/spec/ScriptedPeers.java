// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.ScriptedServer.SELF;

import io.grpc.MethodDescriptor;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import io.multiraft.raft.Replies;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.raft.rpc.TimeoutNowReply;
import io.multiraft.raft.rpc.TimeoutNowRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The peers of a {@link Script}, as far as they receive requests of n1: they follow it, and keep its vote requests. */
final class ScriptedPeers {
    private static final class PeerState {
        final ScriptedPeer endpoint;
        final Deque<Incoming<RequestVoteRequest>> voteRequests = new ArrayDeque<>();
        final Deque<Incoming<?>> unanswered = new ArrayDeque<>();
        final Deque<Incoming<TimeoutNowRequest>> timeoutRequests = new ArrayDeque<>();
        final Deque<Incoming<?>> beforeElection = new ArrayDeque<>();
        Script.Link link = Script.Link.SILENT;

        /** How many entries of n1's log the peer has. */
        long lastIndex;

        PeerState(ScriptedPeer endpoint) {
            this.endpoint = endpoint;
        }
    }

    private final Map<Address, PeerState> peers = new LinkedHashMap<>();

    ScriptedPeers(Simulation simulation) {
        for (int number = 2; number <= Script.SERVERS; number++) {
            Address address = RaftHarness.address(number);
            peers.put(address, new PeerState(simulation.addScriptedPeer(address)));
        }
    }

    Set<Address> addresses() {
        return peers.keySet();
    }

    ScriptedPeer endpoint(Address peer) {
        return peers.get(peer).endpoint;
    }

    void connect(Address peer, Script.Link link) {
        peers.get(peer).link = link;
    }

    /** Whether {@code server} is a peer that answers all requests of the leader. */
    boolean replies(Address server) {
        return !server.equals(SELF) && peers.get(server).link == Script.Link.NORMAL;
    }

    /** Makes the peers follow the new leader n1. Its voters lack at most its last entry; the others have none. */
    void follow(Members members, long lastIndex) {
        peers.forEach((address, peer) -> {
            peer.link = Script.Link.NORMAL;
            peer.beforeElection.addAll(peer.unanswered);
            peer.unanswered.clear();
            peer.lastIndex = members.voters().contains(address)
                    ? Math.max(0, lastIndex - address.text().charAt(1) % 2)
                    : 0;
        });
    }

    /** Makes a peer lose its log, and the requests that it has not answered. */
    void wipe(Address address) {
        peers.get(address).lastIndex = 0;
        peers.get(address).unanswered.clear();
    }

    /** Takes the latest or the oldest PreVote or RequestVote that {@code peer} has not answered. */
    Optional<Incoming<RequestVoteRequest>> takeVoteRequest(Address peer, boolean oldest) {
        Deque<Incoming<RequestVoteRequest>> requests = peers.get(peer).voteRequests;
        return Optional.ofNullable(oldest ? requests.pollFirst() : requests.pollLast());
    }

    /** Lets {@code peer} answer the oldest request of the leader that it has not answered; false if there is none. */
    boolean replyLate(Address address) {
        PeerState peer = peers.get(address);
        Optional<Incoming<?>> request = Optional.ofNullable(peer.unanswered.poll());
        request.ifPresent(oldest -> reply(peer, oldest));
        return request.isPresent();
    }

    /** Lets the peers answer all requests of the leader, the latest first, so that some of them are rejected. */
    void replyToAllInReverse() {
        for (PeerState peer : peers.values()) {
            while (!peer.unanswered.isEmpty()) {
                reply(peer, peer.unanswered.removeLast());
            }
        }
    }

    /** Lets each peer confirm its oldest AppendEntries of a term before {@code term}; returns those that had one. */
    List<Address> replyToTermBefore(long term) {
        List<Address> senders = new ArrayList<>();
        peers.forEach((address, peer) -> {
            Incoming<?> oldest = peer.beforeElection.poll();
            if (oldest != null
                    && oldest.request() instanceof AppendEntriesRequest request
                    && request.getTerm() < term) {
                peer.endpoint.reply(oldest, Replies.appendEntries(request.getTerm(), true));
                senders.add(address);
            }
        });
        return senders;
    }

    /** Lets a peer answer its first TimeoutNow if that is older than {@code term}; returns the request's term. */
    Optional<Long> replyToTimeoutNow(Address address, long term) {
        PeerState peer = peers.get(address);
        Optional<Incoming<TimeoutNowRequest>> first = Optional.ofNullable(peer.timeoutRequests.poll())
                .filter(incoming -> incoming.request().getTerm() < term);
        first.ifPresent(incoming -> peer.endpoint.reply(
                incoming,
                TimeoutNowReply.newBuilder()
                        .setTerm(incoming.request().getTerm() + 1)
                        .build()));
        return first.map(incoming -> incoming.request().getTerm());
    }

    /** Handles the requests that have arrived. TimeoutNow has no effect, so that a transfer never succeeds by itself. */
    void handleRequests() {
        for (PeerState peer : peers.values()) {
            if (peer.endpoint.pendingRequests().isEmpty()) {
                continue;
            }
            takeAll(peer, RaftServiceGrpc.getPreVoteMethod(), peer.voteRequests::add);
            takeAll(peer, RaftServiceGrpc.getRequestVoteMethod(), peer.voteRequests::add);
            takeAll(peer, RaftServiceGrpc.getTimeoutNowMethod(), peer.timeoutRequests::add);
            takeAll(
                    peer,
                    RaftServiceGrpc.getAppendEntriesMethod(),
                    request -> receive(peer, request, request.request().getEntriesCount() == 0));
            takeAll(peer, RaftServiceGrpc.getInstallSnapshotMethod(), request -> receive(peer, request, false));
        }
    }

    private static <Q> void takeAll(PeerState peer, MethodDescriptor<Q, ?> rpc, Consumer<Incoming<Q>> handler) {
        Stream.generate(() -> peer.endpoint.take(rpc, request -> true))
                .takeWhile(Optional::isPresent)
                .flatMap(Optional::stream)
                .forEach(handler);
    }

    private static void receive(PeerState peer, Incoming<?> request, boolean isHeartbeat) {
        if (peer.link == Script.Link.NORMAL || (peer.link == Script.Link.HEARTBEATS_ONLY && isHeartbeat)) {
            reply(peer, request);
        } else {
            peer.unanswered.add(request);
        }
    }

    private static void reply(PeerState peer, Incoming<?> incoming) {
        if (incoming.request() instanceof InstallSnapshotRequest chunk) {
            peer.lastIndex = Math.max(peer.lastIndex, chunk.getDone() ? chunk.getLastIncludedIndex() : 0);
            long nextOffset = chunk.getOffset() + chunk.getRecordsCount();
            peer.endpoint.reply(incoming, Replies.installSnapshot(chunk.getTerm(), nextOffset, chunk.getDone()));
        } else if (incoming.request() instanceof AppendEntriesRequest request) {
            boolean matches = request.getPrevLogIndex() <= peer.lastIndex;
            peer.lastIndex =
                    Math.max(peer.lastIndex, matches ? request.getPrevLogIndex() + request.getEntriesCount() : 0);
            peer.endpoint.reply(
                    incoming,
                    matches
                            ? Replies.appendEntries(request.getTerm(), true)
                            : Replies.appendEntriesConflict(request.getTerm(), 0, peer.lastIndex + 1));
        }
    }
}
