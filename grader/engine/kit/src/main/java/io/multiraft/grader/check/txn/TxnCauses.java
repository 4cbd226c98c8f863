// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;
import io.multiraft.grader.check.txn.TxnCause.Kind;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnReply.Status;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * A wrong result of a transaction usually comes long after its cause. This class finds the requests that have discarded
 * or exposed a write, and those that have led to that. It assumes the protocol of the handout, so it only explains a
 * failure, and never decides one.
 */
public final class TxnCauses {
    /** What a request was seen to do to the state of its bucket. */
    public record StateChange(boolean changesValue, boolean discardsWrite) {
        public static final StateChange UNKNOWN = new StateChange(false, false);
    }

    private final ListMultimap<Long, ExecutedRequest> byAttempt;
    private final Set<Long> everCommitted = new HashSet<>();
    private final List<TxnCause> causes = new ArrayList<>();

    // what has happened up to the request that is being examined, by the id of the attempt
    private final Table<Long, String, List<TxnOperation>> prepared = HashBasedTable.create();
    private final SetMultimap<Long, String> oncePrepared = HashMultimap.create();
    private final Map<Long, Integer> bucketCounts = new HashMap<>();
    private final Set<Long> committed = new HashSet<>();
    private final Set<Long> aborted = new HashSet<>();

    private TxnCauses(List<ExecutedRequest> requests) {
        byAttempt = Multimaps.index(requests, ExecutedRequest::attempt);
        for (ExecutedRequest request : requests) {
            if (request.commits()) {
                everCommitted.add(request.attempt());
            }
        }
    }

    /** The causes in the order of their {@code requests}. Of several for one request, the most harmful comes first. */
    public static List<TxnCause> find(List<ExecutedRequest> requests, Function<ExecutedRequest, StateChange> changes) {
        TxnCauses search = new TxnCauses(requests);
        for (ExecutedRequest request : requests) {
            search.examine(request, changes.apply(request));
        }
        return search.causes;
    }

    private void examine(ExecutedRequest request, StateChange change) {
        if (isRelease(request)) {
            prepared.remove(request.attempt(), request.bucket());
            return;
        }
        checkWrites(request, change);
        checkDecision(request);
        checkLocks(request);
        if ((request.commits() || request.aborts()) && !preparedWrites(request).isEmpty()) {
            add(Kind.OUTCOME, request);
        }
        apply(request);
    }

    /** An undecided attempt may release a bucket while it waits for another one, and prepare it again later. */
    private boolean isRelease(ExecutedRequest finish) {
        if (!finish.is(TxnRequest.Type.FINISH) || finish.commits() || isDecided(finish.attempt())) {
            return false;
        }
        for (ExecutedRequest other : byAttempt.get(finish.attempt())) {
            if (other.event() > finish.event() && other.bucket().equals(finish.bucket()) && other.prepares()) {
                return true;
            }
        }
        return false;
    }

    private boolean isDecided(long attempt) {
        return committed.contains(attempt) || aborted.contains(attempt);
    }

    private void checkWrites(ExecutedRequest request, StateChange change) {
        long attempt = request.attempt();
        boolean discards = request.aborts() || (request.commits() && change.discardsWrite());
        if (discards && prepared.contains(attempt, request.bucket()) && everCommitted.contains(attempt)) {
            add(Kind.DISCARDED_PART, request);
        }
        boolean finishesEarly = request.is(TxnRequest.Type.FINISH) && request.commits() && !committed.contains(attempt);
        if (finishesEarly && !preparedWrites(request).isEmpty()) {
            add(Kind.EXPOSED_WRITE, request);
        }
        boolean mayWrite = request.commits()
                || request.is(TxnRequest.Type.OTHER)
                || (request.is(TxnRequest.Type.RUN) && request.status() == Status.OK);
        if (change.changesValue() && !mayWrite) {
            add(Kind.WRITE_WITHOUT_COMMIT, request);
        }
    }

    private void checkDecision(ExecutedRequest request) {
        long attempt = request.attempt();
        boolean isCommitNeeded = committed.contains(attempt) && prepared.containsRow(attempt);
        boolean lacksBuckets = prepared.row(attempt).size() < bucketCounts.getOrDefault(attempt, 0);
        if (isCommitNeeded && request.is(TxnRequest.Type.FORGET)) {
            add(Kind.EARLY_FORGET, request);
        } else if (isCommitNeeded && request.status() == Status.ABORTED) {
            add(Kind.DENIED_COMMIT, request);
        } else if (request.commits() && !isDecided(attempt) && lacksBuckets) {
            add(Kind.UNPREPARED_COMMIT, request);
        } else if (aborted.contains(attempt) && everCommitted.contains(attempt)) {
            if (request.prepares() && !oncePrepared.containsEntry(attempt, request.bucket())) {
                add(Kind.LATE_PREPARE, request);
            } else if (request.prepares() || request.status() == Status.COMMITTED) {
                add(Kind.SUCCESS_AFTER_ABORT, request);
            }
        }
    }

    private void checkLocks(ExecutedRequest request) {
        if (request.status() == Status.LOCKED) {
            return;
        }
        for (Table.Cell<Long, String, List<TxnOperation>> part : prepared.cellSet()) {
            long holder = part.getRowKey();
            for (TxnOperation locked : part.getValue()) {
                if (holder != request.attempt() && conflicts(request, locked)) {
                    causes.add(new TxnCause(Kind.PASSED_LOCK, request, holder, List.of(locked)));
                }
            }
        }
    }

    /** Only a read that takes no lock itself may pass the lock of another read. */
    private static boolean conflicts(ExecutedRequest request, TxnOperation locked) {
        for (TxnOperation own : request.request().getOperationsList()) {
            if (own.getKey().equals(locked.getKey())
                    && (writes(own) || writes(locked) || request.is(TxnRequest.Type.PREPARE))) {
                return true;
            }
        }
        return false;
    }

    private void apply(ExecutedRequest request) {
        long attempt = request.attempt();
        if (request.commits()) {
            committed.add(attempt);
            prepared.remove(attempt, request.bucket());
        } else if (request.aborts()) {
            aborted.add(attempt);
            prepared.remove(attempt, request.bucket());
        } else if (request.prepares()) {
            bucketCounts.put(attempt, request.request().getBucketsCount());
            prepared.put(attempt, request.bucket(), request.request().getOperationsList());
            oncePrepared.put(attempt, request.bucket());
        }
    }

    private void add(Kind kind, ExecutedRequest request) {
        causes.add(new TxnCause(kind, request, request.attempt(), preparedWrites(request)));
    }

    private List<TxnOperation> preparedWrites(ExecutedRequest request) {
        List<TxnOperation> operations = prepared.row(request.attempt()).getOrDefault(request.bucket(), List.of());
        return operations.stream().filter(TxnCauses::writes).toList();
    }

    private static boolean writes(TxnOperation operation) {
        return operation.getKind() != TxnOperation.Kind.GET && operation.getKind() != TxnOperation.Kind.EXPECT;
    }
}
