// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.require;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.ResultText;
import io.multiraft.grader.sim.CallbackFailure;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Checks that the results of {@code readIndex} on the server under test, {@code n1}, follow rules 1 to 4 of step 2D. It
 * relies on {@link RaftJudge} for what is committed, so that judge must observe each event before this one does.
 */
final class ReadJudge implements Observer {

    /** How long a server that is not the leader may take to reject a read. */
    private static final Limit REJECTION_DELAY = new Limit("2D.4", 20, Limit.Unit.MILLIS);

    /** A read, with its result if there is one. */
    static final class Read {
        private final int number;
        private final ServerState stateAtArrival;
        private final long requestsSentBeforeArrival;
        private final Set<String> confirmedBy = new HashSet<>();

        /**
         * The time at which the judge first saw that n1 must reject this read; empty if n1 has been the leader ever
         * since the read arrived.
         */
        private OptionalLong mustRejectSinceMicros = OptionalLong.empty();

        private ReadIndex result;
        private RaftStatus statusAtResult;

        private Read(int number, ServerState stateAtArrival, long requestsSentBeforeArrival) {
            this.number = number;
            this.stateAtArrival = stateAtArrival;
            this.requestsSentBeforeArrival = requestsSentBeforeArrival;
        }

        /** Records the result of {@code readIndex}, and the server's status at this time. */
        void complete(ReadIndex newResult, RaftStatus status) {
            if (result != null) {
                boolean hasFailed = result instanceof ReadIndex.NotLeader || newResult instanceof ReadIndex.NotLeader;
                throw CallbackFailure.of(Text.of(
                                "raft-spec.read-completed-twice",
                                number,
                                ResultText.of(result),
                                ResultText.of(newResult))
                        .breaking(hasFailed ? "2D.4" : "2D.3"));
            }
            result = newResult;
            statusAtResult = status;
        }

        /** Whether {@code readIndex} has passed a read index to its callback. */
        boolean hasSucceeded() {
            return result instanceof ReadIndex.Ready;
        }
    }

    private final JudgedServer n1;

    /** Reads that have no result yet, or whose result has not been checked yet. */
    private final List<Read> pending = new ArrayList<>();

    /** For each AppendEntries and InstallSnapshot that n1 has sent: its position in the order of sending, from 0. */
    private final Map<Message, Long> sendOrder = new HashMap<>();

    /** By term: the highest read index that n1 has returned. */
    private final Map<Long, Long> highestResults = new HashMap<>();

    private int readCount;

    ReadJudge(JudgedServer n1) {
        this.n1 = n1;
    }

    /** Records that a read has arrived. */
    Read recordArrival() {
        // A leader may commit an entry later than it could. Until then, no client has got a reply for it.
        long reported = n1.server().status().map(RaftStatus::commitIndex).orElse(0L);
        long committed = Math.max(reported, n1.server().appliedCommands().size());
        ServerState state = n1.state().withCommitIndex(Math.min(n1.commitIndex(), committed));
        Read read = new Read(++readCount, state, sendOrder.size());
        pending.add(read);
        return read;
    }

    /** Whether {@code read} has no result yet, or its result has not been checked yet. */
    boolean isPending(Read read) {
        return pending.contains(read);
    }

    /** The service waits until this entry is applied, so the leader must commit it without a new command. */
    long highestReadIndex() {
        return highestResults.getOrDefault(n1.term(), 0L);
    }

    List<Read> pendingReads() {
        return List.copyOf(pending);
    }

    boolean hasNoPendingReads() {
        return pending.isEmpty();
    }

    @Override
    public void onCrash(SimNode crashed) {
        pending.clear();
    }

    @Override
    public void onSend(Message message) {
        if (!message.isReply() && !message.methodName().equals("RequestVote")) {
            sendOrder.put(message, (long) sendOrder.size());
        }
    }

    private static long termOf(Message request) {
        return request.methodName().equals("AppendEntries")
                ? request.parse(AppendEntriesRequest.parser()).getTerm()
                : request.parse(InstallSnapshotRequest.parser()).getTerm();
    }

    /**
     * Rule 3: a reply confirms the leadership for a read only if it answers a request that n1 sent after the read
     * arrived.
     */
    @Override
    public void onDeliver(Message message) {
        Long position = message.isReply() ? sendOrder.get(message.request()) : null;
        if (position == null || n1.ignores(message)) {
            return;
        }
        for (Read read : pending) {
            if (position >= read.requestsSentBeforeArrival && termOf(message.request()) == read.stateAtArrival.term()) {
                read.confirmedBy.add(message.from().text());
            }
        }
    }

    /** Called after the durability barrier: the server's writes are on disk, and its messages have been sent. */
    @Override
    public void afterDurabilityBarrier(SimNode server) {
        judgePendingReads();
    }

    /** Checks each new result, and reports a violation if n1 takes too long to reject a read. */
    void judgePendingReads() {
        for (Read read : pending) {
            boolean hasBeenLeaderSinceArrival = n1.role() == Role.LEADER
                    && n1.term() == read.stateAtArrival.term()
                    && read.stateAtArrival.role() == Role.LEADER;
            if (!hasBeenLeaderSinceArrival && read.mustRejectSinceMicros.isEmpty()) {
                read.mustRejectSinceMicros = OptionalLong.of(n1.nowMicros());
            }
            Supplier<Text> facts = () -> Text.of("raft-spec.read-not-rejected", read.number, whyNotLeader(read));
            require(
                    read.result != null
                            || hasBeenLeaderSinceArrival
                            || n1.nowMicros() - read.mustRejectSinceMicros.getAsLong() <= REJECTION_DELAY.value(),
                    Property.LIVENESS,
                    facts);
            if (read.result instanceof ReadIndex.Ready ready) {
                judgeReady(read, ready.index());
            } else if (read.result instanceof ReadIndex.NotLeader notLeader) {
                judgeNotLeader(read, notLeader, hasBeenLeaderSinceArrival);
            }
        }
        pending.removeIf(read -> read.result != null);
    }

    private static Text whyNotLeader(Read read) {
        return read.stateAtArrival.role() == Role.LEADER
                ? Text.of("raft-spec.no-longer-leader", read.stateAtArrival.term())
                : Text.of("raft-spec.not-leader-at-arrival");
    }

    private void judgeReady(Read read, long index) {
        ServerState atArrival = read.stateAtArrival;
        if (atArrival.role() != Role.LEADER
                || read.statusAtResult.role() != Role.LEADER
                || read.statusAtResult.term() != atArrival.term()) {
            throw wrongIndex(read, index, whyNotLeader(read));
        }
        int others = read.confirmedBy.size();
        if (1 + others < n1.majority()) {
            Text confirmers = others == 0
                    ? Text.of("raft-spec.no-other-server")
                    : Text.of("raft-spec.only-other-servers", others);
            throw wrongIndex(read, index, Text.of("raft-spec.read-unconfirmed", confirmers, n1.majority() - 1));
        }
        LogModel log = n1.log();
        // the entries of earlier terms are a prefix of the log, so their count is the index of the last of them
        long lastIndexOfEarlierTerms = log.entries().stream()
                .filter(entry -> entry.getTerm() < atArrival.term())
                .count();
        long lowestAllowedIndex = Math.max(atArrival.commitIndex(), lastIndexOfEarlierTerms);
        if (index < lowestAllowedIndex) {
            throw wrongIndex(
                    read,
                    index,
                    Text.of("raft-spec.read-index-too-low", lowestAllowedIndex)
                            .breaking(index < atArrival.commitIndex() ? "2D.2" : "2D.1"));
        } else if (index > log.lastIndex()) {
            throw wrongIndex(read, index, Text.of("raft-spec.read-index-too-high", log.lastIndex()));
        }
        highestResults.merge(atArrival.term(), index, Math::max);
    }

    private static Violation wrongIndex(Read read, long index, Text problem) {
        return JudgedServer.violation(
                Property.LINEARIZABILITY, Text.of("raft-spec.wrong-read-index", index, read.number, problem));
    }

    private void judgeNotLeader(Read read, ReadIndex.NotLeader result, boolean hasBeenLeaderSinceArrival) {
        Supplier<Text> leaderRejectsRead =
                () -> Text.of("raft-spec.leader-rejects-read", read.number, read.stateAtArrival.term())
                        .breaking(ruleOfWaiting("2D.4"));
        require(!hasBeenLeaderSinceArrival, Property.LIVENESS, leaderRejectsRead);
        Optional<String> namedLeader = result.leaderHint().map(Object::toString);
        Supplier<Text> readNamesItself = () -> Text.of("raft-spec.read-names-itself", read.number);
        Violation.require(
                !namedLeader.equals(Optional.of("n1")), Property.PROTOCOL, Property.LIVENESS, readNamesItself);
        Optional<String> known = read.stateAtArrival.leader();
        Supplier<Text> wrongLeader = () -> namedLeader.isPresent()
                ? Text.of("raft-spec.read-names-wrong-leader", known.orElseThrow(), namedLeader.get(), read.number)
                : Text.of("raft-spec.read-names-no-leader", known.orElseThrow(), read.number);
        boolean mustNameLeader = read.stateAtArrival.role() != Role.LEADER && known.isPresent();
        Violation.require(
                !mustNameLeader || namedLeader.equals(known), Property.PROTOCOL, Property.LIVENESS, wrongLeader);
    }

    /**
     * The failure message for the oldest pending read. Call this only if n1 is the leader and all peers have been
     * answering its requests.
     */
    Text describeUnansweredRead() {
        Text facts = n1.majority() == 1
                ? Text.of("raft-spec.read-unanswered-alone", pending.get(0).number)
                : Text.of("raft-spec.read-unanswered", pending.get(0).number);
        return facts.breaking(ruleOfWaiting("2D.3"));
    }

    /**
     * The rule for a leader that returns no read index: 2D.1 until it has an entry of its term, and then the {@code
     * usual} one.
     */
    String ruleOfWaiting(String usual) {
        return n1.log().lastTerm() == n1.term() ? usual : "2D.1";
    }
}
