// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.check.Diagnosis.Action;
import io.multiraft.grader.check.Diagnosis.WrongAction;
import io.multiraft.grader.check.HandledEvent;
import io.multiraft.grader.check.Inspection;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.MemoryStorage.Image;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A vote or a confirmation of entries, which must survive a crash.
 *
 * @param candidate the server that has got the vote; empty for a confirmation
 * @param index the last entry that is confirmed; 0 for a vote
 * @param status of the server after the event
 * @param storage all that the server has written up to the end of the event
 */
record Promise(
        HandledEvent event, ByteString message, String candidate, long index, StatusReply status, Image storage) {

    private static final String REQUEST_VOTE =
            RaftServiceGrpc.getRequestVoteMethod().getFullMethodName();

    /** Empty also if the code under test cannot report its status yet. */
    static Optional<Promise> in(HandledEvent event, long nowMicros) {
        return Inspection.attempt(() -> {
            for (NodeEffect effect : event.effects()) {
                if (effect instanceof NodeEffect.Call call && call.method().equals(REQUEST_VOTE)) {
                    return of(event, call.payload(), event.node().address().text(), 0, nowMicros);
                } else if (effect instanceof NodeEffect.Reply reply
                        && event.input() instanceof NodeEvent.Request request
                        && request.requestId() == reply.requestId()) {
                    return inReply(event, request, reply.payload(), nowMicros);
                }
            }
            return Optional.empty();
        });
    }

    private static Optional<Promise> inReply(
            HandledEvent event, NodeEvent.Request request, ByteString reply, long nowMicros)
            throws InvalidProtocolBufferException {
        if (request.method().equals(REQUEST_VOTE)
                && RequestVoteReply.parseFrom(reply).getVoteGranted()) {
            return of(
                    event,
                    reply,
                    RequestVoteRequest.parseFrom(request.payload()).getCandidate(),
                    0,
                    nowMicros);
        } else if (request.method().endsWith("/AppendEntries")
                && AppendEntriesReply.parseFrom(reply).getSuccess()) {
            AppendEntriesRequest append = AppendEntriesRequest.parseFrom(request.payload());
            return of(event, reply, "", append.getPrevLogIndex() + append.getEntriesCount(), nowMicros);
        } else if (request.method().endsWith("/InstallSnapshot")
                && InstallSnapshotReply.parseFrom(reply).getDone()) {
            return of(
                    event,
                    reply,
                    "",
                    InstallSnapshotRequest.parseFrom(request.payload()).getLastIncludedIndex(),
                    nowMicros);
        }
        return Optional.empty();
    }

    private static Optional<Promise> of(
            HandledEvent event, ByteString message, String candidate, long index, long nowMicros)
            throws InvalidProtocolBufferException {
        StatusReply status = ReportedStatus.in(event.node().query(ReportedStatus.TASK, nowMicros));
        return Optional.of(new Promise(
                event, message, candidate, index, status, event.node().currentImage()));
    }

    boolean isVote() {
        return !candidate.isEmpty();
    }

    boolean repeats(Promise other) {
        return candidate.equals(other.candidate)
                && index == other.index
                && status.getTerm() == other.status.getTerm()
                && status.getLastIndex() == other.status.getLastIndex();
    }

    private WrongAction wrong(Text facts) {
        return new WrongAction(event, Action.sending(message), facts);
    }

    /** Starts a copy of the server from the {@link #storage}. Empty if the copy keeps the promise, or throws. */
    Optional<WrongAction> checkStorage() {
        SimNode node = event.node();
        return Inspection.attempt(() -> {
            NodeRuntime copy = new NodeRuntime(
                    node.address(), node.nodeFactory(), new MemoryStorage(storage), node.randomForCopy(0));
            copy.deliver(new NodeEvent.Start(), 0);
            StatusReply restarted = ReportedStatus.in(copy.deliver(ReportedStatus.TASK, 0));
            return (isVote()
                            ? checkVote(copy, restarted.getTerm()).map(this::withRuleOfVote)
                            : checkLog(restarted.getLastIndex()))
                    .map(this::wrong);
        });
    }

    /** The finding for a server whose log ends before the entries that it has confirmed, now or {@code earlier}. */
    WrongAction lacksEntries(long earlier) {
        long lastIndex = status.getLastIndex();
        long confirmed = Math.max(earlier, index);
        if (lastIndex < earlier) {
            Text facts = Text.of("raft-mistake.removes-confirmed", event.node(), lastIndex, confirmed);
            return wrong(facts.breaking(isOfSnapshot() ? "1D.7" : "1B.3"));
        }
        Text facts = Text.of("raft-mistake.confirms-missing", event.node(), lastIndex, confirmed);
        return wrong(
                isOfSnapshot()
                        ? facts.breaking(hasInstalled() ? "1D.7" : "1D.5")
                        : facts.breaking(prevIndex() > lastIndex ? "1B.2" : "1B.4"));
    }

    private boolean isOfSnapshot() {
        return event.message()
                .filter(request -> request.methodName().equals("InstallSnapshot"))
                .isPresent();
    }

    private boolean hasInstalled() {
        return event.effects().stream()
                .anyMatch(effect -> effect instanceof NodeEffect.Report report
                        && report.kind().equals("installed"));
    }

    private long prevIndex() {
        return event.message()
                .map(request -> request.parse(AppendEntriesRequest.parser()).getPrevLogIndex())
                .orElse(0L);
    }

    private Optional<Text> checkLog(long restoredIndex) {
        if (restoredIndex > status.getLastIndex()) {
            Text facts =
                    Text.of("raft-mistake.removal-not-restored", event.node(), status.getLastIndex(), restoredIndex);
            return Optional.of(facts.breaking(isOfSnapshot() ? "1D.7" : "1C.4"));
        }
        String ruleOfEntries = status.getFirstIndex() > 1 ? "1D.2" : "1C.3";
        Text facts = Text.of("raft-mistake.entries-not-restored", event.node(), index, restoredIndex);
        return restoredIndex < index
                ? Optional.of(facts.breaking(isOfSnapshot() ? "1D.7" : ruleOfEntries))
                : Optional.empty();
    }

    /** If the event has written nothing, the vote was not saved. Otherwise the write or the restart can be wrong. */
    private Text withRuleOfVote(Text facts) {
        boolean hasWritten = event.effects().stream().anyMatch(NodeEffect.Write.class::isInstance);
        return hasWritten ? facts : facts.breaking("1C.1");
    }

    private Optional<Text> checkVote(NodeRuntime copy, long restoredTerm) throws InvalidProtocolBufferException {
        long term = status.getTerm();
        if (restoredTerm < term) {
            return Optional.of(Text.of("raft-mistake.term-not-restored", event.node(), term, restoredTerm));
        }
        Address other = IntStream.rangeClosed(1, 3)
                .mapToObj(RaftHarness::address)
                .filter(member -> !member.text().equals(candidate)
                        && !member.equals(event.node().address()))
                .findFirst()
                .orElseThrow();
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setTerm(term)
                .setCandidate(other.text())
                .setLastLogTerm(term)
                .setLastLogIndex(status.getLastIndex() + 1)
                .build();
        for (NodeEffect effect :
                copy.deliver(new NodeEvent.Request(1, other, REQUEST_VOTE, request.toByteString()), 0)) {
            if (effect instanceof NodeEffect.Reply reply
                    && RequestVoteReply.parseFrom(reply.payload()).getVoteGranted()) {
                return Optional.of(Text.of("raft-mistake.vote-not-restored", event.node(), candidate, term, other));
            }
        }
        return Optional.empty();
    }
}
