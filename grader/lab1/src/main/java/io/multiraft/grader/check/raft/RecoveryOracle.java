// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.raft.AcknowledgementOracle.AcknowledgedLog;
import io.multiraft.grader.check.raft.AcknowledgementOracle.GrantedVote;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.storage.MemoryStorage;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks that a server could recover its acknowledged state. It boots a copy of the server, outside the run, from the
 * storage that would survive a power failure at this moment. Then it sends requests to the copy. The replies show
 * whether the last vote and the acknowledged log entries are there. This happens at every crash, and regularly between
 * crashes.
 */
final class RecoveryOracle extends RaftOracle {

    /** The number of votes and acknowledgements between two checks that are not caused by a crash. */
    private static final int SAMPLING_INTERVAL = 200;

    /** The booted copy of a server receives its request within this time after the boot. */
    private static final long MAX_ARRIVAL_MICROS = 50_000;

    private final AcknowledgementOracle acknowledgements;
    private final ObservedGroup group;

    /** By server: the highest term in which it has been the leader, or a leader has sent it a request. */
    private final PerServer<HighestTerm> latestLeaderTerms = new PerServer<>(HighestTerm::new);

    private static final class HighestTerm {
        long value;

        void raiseTo(long term) {
            value = Math.max(value, term);
        }
    }

    private int nextCheckAtConfirmation;
    private int checkCount;

    RecoveryOracle(AcknowledgementOracle acknowledgements, ObservedGroup group) {
        this.acknowledgements = acknowledgements;
        this.group = group;
    }

    int checkCount() {
        return checkCount;
    }

    @Override
    void onSentAsLeader(Message request, long term) {
        latestLeaderTerms.of(request.from()).raiseTo(term);
        latestLeaderTerms.of(request.to()).raiseTo(term);
    }

    @Override
    void afterDurabilityBarrier(SimNode node) {
        if (acknowledgements.confirmationCount() >= nextCheckAtConfirmation) {
            nextCheckAtConfirmation = acknowledgements.confirmationCount() + SAMPLING_INTERVAL;
            check(node);
        }
    }

    @Override
    void onCrash(SimNode node) {
        check(node);
    }

    private void check(SimNode node) {
        Optional<GrantedVote> vote = acknowledgements.vote(node.address());
        Optional<AcknowledgedLog> log = acknowledgements.log(node.address());
        checkCount += vote.isPresent() || log.isPresent() ? 1 : 0;
        vote.ifPresent(granted -> checkVote(node, granted));
        log.ifPresent(acknowledged -> checkLog(node, acknowledged));
    }

    /** In a group of two, no other candidate can ask for the vote. Only the term can be checked then. */
    private void checkVote(SimNode node, GrantedVote vote) {
        Optional<Address> rival = otherMembers(node)
                .filter(member -> !member.text().equals(vote.candidate()))
                .findFirst();
        rival.ifPresent(other -> requireSaved(
                node,
                !requestVote(node, other, vote.term()).getVoteGranted(),
                () -> Text.of("raft.vote-not-saved", node, vote.candidate(), vote.term(), other, vote.event())));
        checkTerm(
                node,
                vote.term(),
                reply -> Text.of("raft.term-of-vote-not-saved", node, vote.term(), reply, vote.event()));
    }

    /** The term in the reply is not shown, because the copy may have adopted it from the oracle's request. */
    private static Text termAfterRestart(RequestVoteReply reply) {
        return reply.getTerm() == 0 ? Text.of("raft.would-not-reply") : Text.of("raft.would-reply-lower");
    }

    private Stream<Address> otherMembers(SimNode node) {
        return IntStream.rangeClosed(1, group.size())
                .mapToObj(RaftHarness::address)
                .filter(member -> !member.equals(node.address()));
    }

    private void checkLog(SimNode node, AcknowledgedLog log) {
        long event = log.reply().sentEvent();
        Supplier<Text> facts =
                () -> Text.of("raft.entries-not-saved", node, log.leader(), entry(log.index(), log.entryTerm()), event)
                        .breaking(rulesOfStoredLog(node));
        requireSaved(node, couldHaveRecovered(node, log) || hasAppliedBeyond(node, log.index()), facts);
        checkTerm(node, log.term(), reply -> Text.of("raft.term-not-saved", node, log.term(), reply, event));
    }

    private String[] rulesOfStoredLog(SimNode node) {
        LogHistory history = group.logHistory(node.address());
        return history.hasRemovedEntries() ? history.rules("1C.4", "1C.3") : history.rules("1C.3", "1C.4");
    }

    private static void requireSaved(SimNode node, boolean isSaved, Supplier<Text> facts) {
        Violation.require(
                isSaved,
                Property.DURABILITY,
                () -> Text.sentences(facts.get().asSentence(), RelaxedWrites.missingOnDiskOf(node)));
    }

    private boolean couldHaveRecovered(SimNode node, AcknowledgedLog log) {
        AppendEntriesReply reply = sendHeartbeat(node, log, log.term());
        if (reply.getTerm() <= log.term()) {
            return reply.getSuccess();
        }
        return !mustStillHave(node, log)
                || sendHeartbeat(node, log, reply.getTerm() + 1).getSuccess();
    }

    /**
     * Whether the saved state machine has applied later entries. Then the server may have compacted them, and may reject
     * a request that follows {@code index}. It can crash before it has told anybody about these entries.
     */
    private boolean hasAppliedBeyond(SimNode node, long index) {
        return copyOf(node).deliver(new NodeEvent.Start(), 0).stream()
                .anyMatch(effect -> effect instanceof NodeEffect.Report report
                        && report.kind().equals("booted")
                        && report.number() > index);
    }

    /**
     * Whether no later leader can have changed the log of a server; a higher term alone does not excuse a missing
     * entry. The oracle does not see what scripted leaders send.
     */
    private boolean mustStillHave(SimNode node, AcknowledgedLog log) {
        return !group.hasScriptedMembers() && latestLeaderTerms.of(node.address()).value <= log.term();
    }

    /** Sends a copy of the server an AppendEntries of {@code term} that follows the last acknowledged entry. */
    private AppendEntriesReply sendHeartbeat(SimNode node, AcknowledgedLog log, long term) {
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .setTerm(term)
                .setLeader(log.leader())
                .setPrevLogIndex(log.index())
                .setPrevLogTerm(log.entryTerm())
                .build();
        return callRecoveredCopy(
                node,
                new Address(log.leader()),
                RaftServiceGrpc.getAppendEntriesMethod(),
                request,
                AppendEntriesReply.getDefaultInstance());
    }

    /** A delayed request of the term before {@code term} must get a reply with at least {@code term}. */
    private void checkTerm(SimNode node, long term, UnaryOperator<Text> facts) {
        otherMembers(node).findFirst().filter(any -> term > 1).ifPresent(candidate -> {
            RequestVoteReply reply = requestVote(node, candidate, term - 1);
            requireSaved(node, reply.getTerm() >= term, () -> facts.apply(termAfterRestart(reply)));
        });
    }

    /** Asks a copy of the server to vote for a candidate whose log is as up-to-date as it can be before {@code term}. */
    private RequestVoteReply requestVote(SimNode node, Address candidate, long term) {
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setTerm(term)
                .setCandidate(candidate.text())
                .setLastLogIndex(term > 1 ? Long.MAX_VALUE / 2 : 0)
                .setLastLogTerm(term - 1)
                .build();
        return callRecoveredCopy(
                node,
                candidate,
                RaftServiceGrpc.getRequestVoteMethod(),
                request,
                RequestVoteReply.getDefaultInstance());
    }

    private NodeRuntime copyOf(SimNode node) {
        return new NodeRuntime(
                node.address(),
                node.nodeFactory(),
                new MemoryStorage(node.durableImage()),
                node.randomForCopy(checkCount));
    }

    @SuppressWarnings("unchecked")
    private <Q extends com.google.protobuf.Message, R extends MessageLite> R callRecoveredCopy(
            SimNode node, Address sender, MethodDescriptor<Q, R> rpc, Q request, R noReply) {
        // the copy must not be able to tell from its random numbers or its clock that this is not a real restart
        long arrivalMicros = node.randomForCopy(-checkCount).nextLong(1, MAX_ARRIVAL_MICROS);
        try {
            Optional<ByteString> reply = new RecoveredCopy(copyOf(node))
                    .call(
                            new NodeEvent.Request(1, sender, rpc.getFullMethodName(), request.toByteString()),
                            arrivalMicros);
            return reply.isEmpty() ? noReply : (R) noReply.getParserForType().parseFrom(reply.get());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a reply of " + rpc.getFullMethodName() + " cannot be parsed", e);
        } catch (IllegalStateException | IndexOutOfBoundsException | NullPointerException e) {
            throw new Violation(
                    Property.DURABILITY,
                    Text.sentences(
                            Text.of("raft.copy-throws", node, e).breaking(rulesOfStoredLog(node)),
                            Text.of("raft.request-to-copy", rpc.getBareMethodName(), sender, FieldText.of(request))));
        }
    }
}
