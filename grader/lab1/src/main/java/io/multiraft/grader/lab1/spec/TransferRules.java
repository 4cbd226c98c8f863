// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.require;
import static io.multiraft.grader.lab1.spec.ScriptedServer.NEVER;
import static io.multiraft.grader.lab1.spec.ScriptedServer.SELF;
import static io.multiraft.grader.lab1.spec.ScriptedServer.SLACK;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.ChangeResult;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.TimeoutNowRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The rules of step 1F for the server n1, as the leader and as the target of a transfer. */
public final class TransferRules implements Observer {
    /**
     * A transfer that n1 has accepted when its log ended at {@code lastIndex}. Another call for the same target may begin
     * a new transfer, or change nothing, as in etcd. So the first call says how long it must last, and the latest one how
     * long it may.
     */
    private record Attempt(Address target, long term, long beganAt, long repeatedAt, long lastIndex) {}

    /** In maximum election timeouts: how long a transfer may last. */
    private static final Limit TRANSFER_TIMEOUTS = new Limit("1F.5", 2);

    /** In heartbeat intervals: how long a target that is ready may have to wait for the next TimeoutNow. */
    private static final Limit TIMEOUT_NOW_INTERVALS = new Limit("1F.3", 2);

    private final ScriptedServer n1;
    private Optional<Attempt> attempt = Optional.empty();

    /** Since when the target has had the whole log, or when n1 last sent it TimeoutNow. */
    private long waitingSince = NEVER;

    private boolean hasSentTimeoutNow;
    private boolean hasRefusedTransfer;

    /** Whether n1 has accepted a command since its latest transfer, which shows that the transfer has ended. */
    private boolean hasAcceptedCommand;

    /** The term of the election that the latest TimeoutNow has asked of n1. */
    private long requestedTerm;

    TransferRules(ScriptedServer n1) {
        this.n1 = n1;
    }

    /** Whether a transfer can still be in progress. */
    boolean mayBeInProgress() {
        return isYoungerThan(Attempt::repeatedAt, TRANSFER_TIMEOUTS.value() * n1.maxTimeout + SLACK);
    }

    /** Whether n1 must not have given up its transfer yet. */
    public boolean isInProgress() {
        return n1.isLeader() && isYoungerThan(Attempt::beganAt, n1.minTimeout - SLACK);
    }

    private boolean isYoungerThan(ToLongFunction<Attempt> start, long age) {
        if (attempt.isEmpty() || attempt.get().term() != n1.ledTerm) {
            return false;
        }
        return n1.now() - start.applyAsLong(attempt.get()) < age;
    }

    /** n1 has accepted a transfer to {@code target}. */
    private void beginOrRepeat(Address target) {
        boolean isRepeated = mayBeInProgress()
                && !hasAcceptedCommand
                && attempt.orElseThrow().target().equals(target);
        if (isRepeated) {
            Attempt first = attempt.orElseThrow();
            attempt = Optional.of(new Attempt(target, n1.ledTerm, first.beganAt(), n1.now(), first.lastIndex()));
        } else {
            attempt = Optional.of(new Attempt(target, n1.ledTerm, n1.now(), n1.now(), n1.log.lastIndex()));
            hasSentTimeoutNow = false;
        }
        waitingSince = NEVER;
        hasAcceptedCommand = false;
    }

    /** Whether n1 has told a target to start an election, so that it may step down. */
    boolean hasHandedOver() {
        return mayBeInProgress() && hasSentTimeoutNow;
    }

    /** Whether TimeoutNow has asked n1 for the election of {@code term}. */
    boolean hasRequested(long term) {
        return term == requestedTerm;
    }

    void recordTimeoutNow(long term) {
        requestedTerm = term + 1;
    }

    /** Records that n1, which is no voter, has ignored the latest TimeoutNow. */
    void forgetTimeoutNow() {
        requestedTerm = 0;
    }

    /** Calls n1 in its event, and returns the check of the result. */
    Runnable transfer(Raft raft, Address target) {
        List<ChangeResult> allowed = allowedResults(target);
        ChangeResult result = raft.transferLeadership(target);
        if (result == ChangeResult.ACCEPTED) {
            beginOrRepeat(target);
        } else {
            hasRefusedTransfer = true;
        }
        return () -> require(
                result != null && allowed.contains(result),
                () -> Text.of(
                        "raft-optional.wrong-transfer-result",
                        target,
                        String.valueOf(result),
                        Text.join("text.join.or", allowed)));
    }

    private List<ChangeResult> allowedResults(Address target) {
        if (!n1.isLeader()) {
            return List.of(ChangeResult.NOT_LEADER);
        }
        ChangeResult usual =
                n1.members().votersExcept(SELF).contains(target) ? ChangeResult.ACCEPTED : ChangeResult.INVALID;
        boolean mayBeBusy =
                mayBeInProgress() || n1.members().index() > n1.status().commitIndex() || !n1.isVoter();
        return mayBeBusy ? List.of(usual, ChangeResult.BUSY) : List.of(usual);
    }

    /** Proposes a command in an event of n1, and returns the check of the result. */
    Runnable propose(Raft raft, ByteString command) {
        boolean mustRefuse = isInProgress();
        boolean mustAccept = n1.isLeader() && n1.isVoter() && !mayBeInProgress();
        long millis =
                attempt.map(current -> (n1.now() - current.beganAt()) / 1_000).orElse(0L);
        Proposal result = raft.propose(command);
        if (result instanceof Proposal.Accepted accepted) {
            hasAcceptedCommand = true;
            n1.addNoOpsUpTo(accepted.index() - 1);
            n1.log = n1.log.plus(LogEntry.newBuilder().setTerm(n1.ledTerm).setCommand(command));
            return () -> require(!mustRefuse, () -> Text.of("raft-optional.command-during-transfer", millis));
        }
        return () -> require(
                !mustAccept,
                Property.LIVENESS,
                () -> attempt.isPresent()
                        ? Text.of("raft-optional.transfer-never-ends", n1.ledTerm, millis)
                        : Text.of("raft-optional.command-refused", n1.ledTerm)
                                .breaking(hasRefusedTransfer ? "1F.1" : "1B.8"));
    }

    @Override
    public void onSend(Message message) {
        if (message.isReply() || !message.methodName().equals("TimeoutNow")) {
            return;
        }
        Address follower = message.to();
        long term = message.parse(TimeoutNowRequest.parser()).getTerm();
        boolean wasTarget = attempt.map(Attempt::target).equals(Optional.of(follower));
        boolean isTarget = wasTarget && mayBeInProgress();
        boolean isSuccessor = !n1.isVoter() && n1.members().voters().contains(follower);
        require(
                term == n1.ledTerm && (isTarget || isSuccessor),
                () -> Text.of("raft-optional.timeout-now-without-transfer", follower, term)
                        .breaking(wasTarget ? "1F.5" : "1F.3"));
        if (isTarget) {
            long confirmed = n1.confirmed.getOrDefault(follower, 0L);
            long lastIndex = attempt.orElseThrow().lastIndex();
            require(
                    confirmed >= lastIndex,
                    () -> Text.of("raft-optional.timeout-now-too-early", follower, confirmed, lastIndex));
            waitingSince = n1.now();
            hasSentTimeoutNow = true;
        }
    }

    /** Checks what is due by now. {@code replies} says whether a follower answers all requests. */
    void checkDeadlines(Predicate<Address> replies) {
        Optional<Address> target = attempt.map(Attempt::target).filter(replies);
        if (!isInProgress() || target.isEmpty() || n1.confirmed.getOrDefault(target.get(), -1L) < n1.log.lastIndex()) {
            waitingSince = NEVER;
        } else if (waitingSince == NEVER) {
            waitingSince = n1.now();
        } else {
            long millis = (n1.now() - waitingSince) / 1_000;
            require(
                    n1.now() - waitingSince <= TIMEOUT_NOW_INTERVALS.value() * n1.heartbeat + SLACK,
                    Property.LIVENESS,
                    () -> hasSentTimeoutNow
                            ? Text.of("raft-optional.timeout-now-not-repeated", target.get(), millis)
                            : Text.of("raft-optional.no-timeout-now", target.get(), millis));
        }
    }
}
