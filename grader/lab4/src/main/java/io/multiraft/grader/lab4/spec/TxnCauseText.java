// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.txn.ExecutedRequest;
import io.multiraft.grader.check.txn.TxnCause;
import io.multiraft.grader.check.txn.TxnCauses;
import io.multiraft.grader.check.txn.TxnCauses.StateChange;
import io.multiraft.grader.text.Text;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnReply.Status;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

/** Says in one sentence which of the {@link TxnCauses} has made a bucket discard its part of a committed attempt. */
final class TxnCauseText {
    private final List<ExecutedRequest> requests = new ArrayList<>();
    private final LongFunction<String> nameOfAttempt;

    TxnCauseText(LongFunction<String> nameOfAttempt) {
        this.nameOfAttempt = nameOfAttempt;
    }

    /** Notes that {@code bucket} has handled {@code request} in this {@code event} of the simulation. */
    void observe(int bucket, TxnRequest request, TxnReply reply, long event) {
        if (reply.getStatus() != Status.LOCKED) {
            String server = ScriptedBuckets.addressOf(bucket).text();
            requests.add(new ExecutedRequest(event, server, request, reply.getStatus()));
        }
    }

    /** Returns {@code found} with a sentence about its cause, if that is known. */
    Violation explain(Violation found) {
        if (found.history().isEmpty()) {
            return found;
        }
        List<TxnCause> causes = TxnCauses.find(requests, request -> StateChange.UNKNOWN);
        for (TxnCause cause : causes) {
            if (cause.kind() != TxnCause.Kind.DISCARDED_PART || !cause.request().is(TxnRequest.Type.FINISH)) {
                continue;
            }
            List<ExecutedRequest> commits = decisions(cause.attempt(), Status.COMMITTED);
            if (!commits.isEmpty()) {
                Text facts = Text.sentences(found.finding().facts(), describe(causes, commits.get(0), cause.request()));
                return new Violation(found.property(), facts)
                        .withHistory(found.history().get());
            }
        }
        return found;
    }

    private Text describe(List<TxnCause> causes, ExecutedRequest commit, ExecutedRequest discard) {
        String name = nameOfAttempt.apply(commit.attempt());
        String primary = commit.bucket();
        Optional<ExecutedRequest> abort = decisions(commit.attempt(), Status.ABORTED).stream()
                .filter(each -> each.bucket().equals(primary) && each.event() < discard.event())
                .findFirst();
        if (abort.isEmpty()) {
            return Text.of("txn.cause.discarded", name, primary, discard.bucket(), discard.event());
        }
        long aborted = abort.get().event();
        for (TxnCause cause : causes) {
            if (cause.attempt() != commit.attempt() || !cause.request().bucket().equals(primary)) {
                continue;
            }
            long event = cause.request().event();
            if (cause.kind() == TxnCause.Kind.LATE_PREPARE && event > aborted) {
                return Text.of("txn.cause.late-prepare", name, primary, discard.bucket(), event);
            } else if (cause.kind() == TxnCause.Kind.EARLY_FORGET && event < aborted) {
                return Text.of("txn.cause.forgotten", name, primary, discard.bucket(), event);
            }
        }
        return Text.of("txn.cause.two-decisions", name, primary, discard.bucket(), Math.max(aborted, commit.event()));
    }

    private List<ExecutedRequest> decisions(long attempt, Status status) {
        return requests.stream()
                .filter(each -> each.attempt() == attempt && each.is(TxnRequest.Type.DECIDE) && each.status() == status)
                .toList();
    }
}
