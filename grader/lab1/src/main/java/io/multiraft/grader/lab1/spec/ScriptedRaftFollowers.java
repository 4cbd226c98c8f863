// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.MILLI;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.MessageLite;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab1.spec.RaftStep.AllReply;
import io.multiraft.grader.lab1.spec.RaftStep.Reply;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RequestVoteReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Plays the peers as voters and followers: they reply to the requests of the server under test, perhaps late. */
final class ScriptedRaftFollowers implements Observer {
    /** A reply of a peer that has not arrived yet. */
    private record LateReply(ScriptedRaftPeer peer, Message request, MessageLite reply) {}

    /**
     * A reply that a peer has sent. If the test fails, the transcript must say which replies the server has handled.
     *
     * @param onNeverHandled corrects the transcript if the test fails before the reply arrives
     * @param omittedSentence describes the reply if the transcript does not mention it
     */
    private record ReplyInFlight(Runnable onNeverHandled, Optional<Text> omittedSentence) {}

    private record OmittedReply(Text sentence, int position) {}

    private final RaftModelTest test;
    private final JudgedServer n1;
    private final List<ScriptedRaftPeer> peers;
    private final List<LateReply> lateReplies = new ArrayList<>();
    private final Map<Message, ReplyInFlight> repliesInFlight = new HashMap<>();

    /** For each peer, its last message to the server if the transcript omits it; the latest one comes last. */
    private final Map<Address, OmittedReply> lastOmittedReplies = new LinkedHashMap<>();

    private Address lastSender;

    ScriptedRaftFollowers(RaftModelTest test) {
        this.test = test;
        this.n1 = test.n1;
        this.peers = test.peers;
    }

    @Override
    public void onDeliver(Message message) {
        ReplyInFlight reply = message.isReply() ? repliesInFlight.remove(message.request()) : null;
        lastOmittedReplies.remove(message.from());
        if (reply != null && reply.omittedSentence().isPresent()) {
            Text sentence = reply.omittedSentence().get();
            lastOmittedReplies.put(
                    message.from(), new OmittedReply(sentence, test.sentences().size()));
            test.simulation.recordSentence(sentence);
        }
        lastSender = message.from();
    }

    /** Hands each request of the server to the peer that will reply to it. */
    @Override
    public void onSend(Message message) {
        if (!message.isReply()) {
            receiverOf(message).requests().add(message);
        }
    }

    private ScriptedRaftPeer receiverOf(Message request) {
        String rule = request.methodName().equals("RequestVote") ? "1A.2" : "1A.12";
        return peers.stream()
                .filter(peer -> peer.address().equals(request.to()))
                .findFirst()
                .orElseThrow(() -> new Violation(
                        Property.PROTOCOL,
                        Text.of("raft-spec.request-to-stranger", request.to()).breaking(rule)));
    }

    /**
     * After a failure, makes the transcript say which replies the server has handled. Of the omitted ones, it gets the
     * very last one, and the last one of each peer that the {@code finding} names.
     */
    void correctTranscript(Text finding) {
        repliesInFlight.values().forEach(reply -> reply.onNeverHandled().run());
        List<Text> sentences = test.sentences();
        for (Address peer : Lists.reverse(List.copyOf(lastOmittedReplies.keySet()))) {
            if (peer.equals(lastSender) || finding.contains(peer.text())) {
                OmittedReply reply = lastOmittedReplies.get(peer);
                sentences.add(Math.min(reply.position(), sentences.size()), reply.sentence());
            }
        }
    }

    void reply(Reply step) {
        ScriptedRaftPeer peer = step.peer().from(peers);
        if (!peer.requests().isEmpty()) {
            Message request = step.request().removeFrom(peer.requests());
            peer.loseSnapshotRecords(step.keptRecords());
            sendReply(peer, request, peer.handleRequest(request, n1.log()), step.isLate(), true);
            test.run(2 * MILLI);
        }
    }

    void replyInHigherTerm(Reply step) {
        ScriptedRaftPeer peer = step.peer().from(peers);
        if (!peer.requests().isEmpty()) {
            peer.startElection(1 + Math.max(peer.term(), n1.term()));
            reply(step);
        }
    }

    void replyFromAll(AllReply step) {
        int endOfSilent = step.firstSilentPeer() + Math.min(step.silentPeers(), peers.size() / 2);
        for (int i = 0; i < peers.size(); i++) {
            ScriptedRaftPeer peer = peers.get(i);
            if (i >= step.firstSilentPeer() && i < endOfSilent) {
                continue;
            }
            List<Message> requests = peer.takeRequests(any -> true);
            int first = step.losesOlderRequests() ? Math.max(0, requests.size() - 1) : 0;
            reply(peer, requests.subList(first, requests.size()), true);
        }
        test.run(2 * MILLI);
    }

    void acceptHeartbeats() {
        for (ScriptedRaftPeer peer : peers) {
            reply(
                    peer,
                    peer.takeRequests(request -> ScriptedRaftPeer.isHeartbeat(request) && peer.wouldAccept(request)),
                    true);
        }
        test.run(2 * MILLI);
    }

    /** Some peers reply to all requests of the server, except to those of the methods {@code ignored}. */
    void replyToPendingRequests(List<ScriptedRaftPeer> replying, Set<String> ignored) {
        for (ScriptedRaftPeer peer : replying) {
            reply(peer, peer.takeRequests(request -> !ignored.contains(request.methodName())), false);
        }
    }

    /** The requests of the server are lost, except for its heartbeats if the peers answer them. */
    void loseRequests(boolean answersHeartbeats) {
        for (ScriptedRaftPeer peer : peers) {
            reply(
                    peer,
                    peer.takeRequests(request -> answersHeartbeats && ScriptedRaftPeer.isHeartbeat(request)),
                    false);
            peer.requests().clear();
        }
    }

    boolean hasLateReplies() {
        return !lateReplies.isEmpty();
    }

    void deliverLateReply(Pick which) {
        if (lateReplies.isEmpty()) {
            return;
        }
        deliver(which.removeFrom(lateReplies));
    }

    /** The peer handles {@code request}, but its reply does not arrive now. */
    void replyLate(ScriptedRaftPeer peer, Message request) {
        peer.requests().remove(request);
        sendReply(peer, request, peer.handleRequest(request, n1.log()), /* isLate= */ true, /* isRecorded= */ true);
    }

    /** The chunks to which a reply of {@code peer} is still on its way, the latest first. */
    List<Message> chunksWithLateReply(ScriptedRaftPeer peer) {
        return lateReplies.reversed().stream()
                .filter(late -> late.peer() == peer)
                .map(LateReply::request)
                .filter(request -> request.methodName().equals("InstallSnapshot"))
                .toList();
    }

    void deliverLateReplyTo(Message request) {
        deliver(lateReplies.remove(Iterables.indexOf(lateReplies, late -> late.request() == request)));
    }

    private void deliver(LateReply late) {
        test.record(Text.of(
                "raft-spec.late-reply", describe(late.request()), late.peer().name(), describe(late.reply())));
        test.sendReply(late.request(), late.reply());
        test.run(2 * MILLI);
    }

    private void sendReply(
            ScriptedRaftPeer peer, Message request, MessageLite reply, boolean isLate, boolean isRecorded) {
        if (isRecorded) {
            Text sentence = Text.of("raft-spec.peer-replies", peer.name(), describe(request), describe(reply));
            Consumer<Text> correction = test.recordPreliminary(sentence);
            Runnable markAsUndelivered =
                    () -> correction.accept(Text.sentences(sentence, Text.of("raft-spec.reply-delayed")));
            if (isLate) {
                markAsUndelivered.run();
            } else {
                repliesInFlight.put(request, new ReplyInFlight(markAsUndelivered, Optional.empty()));
            }
        } else if (!isLate) {
            Text sentence = Text.of("raft-spec.peers-reply", peer.name(), describe(request), describe(reply));
            repliesInFlight.put(request, new ReplyInFlight(() -> {}, Optional.of(sentence)));
        }
        if (isLate) {
            lateReplies.add(new LateReply(peer, request, reply));
        } else {
            test.sendReply(request, reply);
        }
    }

    /** A peer replies to several requests. If it rejects more than one, only the first rejection arrives now. */
    private void reply(ScriptedRaftPeer peer, List<Message> requests, boolean isRecorded) {
        boolean hasRejected = false;
        for (Message request : requests) {
            MessageLite reply = peer.handleRequest(request, n1.log());
            boolean isRejection = reply instanceof AppendEntriesReply append && !append.getSuccess();
            sendReply(peer, request, reply, /* isLate= */ isRejection && hasRejected, isRecorded);
            hasRejected |= isRejection;
        }
    }

    private Text describe(Message request) {
        long millis = (n1.nowMicros() - request.sentMicros()) / MILLI;
        if (!request.methodName().equals("InstallSnapshot")) {
            return Text.of("raft-spec.earlier-request", request.methodName(), millis);
        }
        InstallSnapshotRequest chunk = request.parse(InstallSnapshotRequest.parser());
        return Text.of("raft-spec.earlier-chunk", chunk.getOffset(), chunk.getLastIncludedIndex(), millis);
    }

    private static Text describe(MessageLite reply) {
        if (reply instanceof RequestVoteReply vote) {
            return vote.getVoteGranted()
                    ? Text.of("raft-spec.with-vote", vote.getTerm())
                    : Text.of("raft-spec.without-vote", vote.getTerm());
        } else if (reply instanceof InstallSnapshotReply chunk) {
            return Text.of("raft-spec.reply-in-term", RaftChunkRules.describe(chunk), chunk.getTerm());
        }
        AppendEntriesReply append = (AppendEntriesReply) reply;
        Text result = append.getSuccess()
                ? Text.of("raft-spec.success")
                : append.getConflictIndex() == 0
                        ? Text.of("raft-spec.no-success")
                        : Text.of(
                                "raft-spec.no-success-with-hint", append.getConflictTerm(), append.getConflictIndex());
        return Text.of("raft-spec.reply-in-term", result, append.getTerm());
    }
}
