// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.history.LinearizabilityChecker;
import io.multiraft.grader.check.history.Operation;
import io.multiraft.grader.check.txn.Footprint.Read;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Searches for a serial order. If there is none, finds a few reads that no order explains. */
final class OrderSearch {
    private static final int MAX_SHOWN_READS = 4;
    private static final int MAX_SHOWN_WRITERS = 2;

    /** Bounds the memory: each step can store a value for each key. */
    private static final int KEYS_PER_STEP = 16;

    /** The searches that only shorten an explanation get this fraction of the steps. */
    private static final int REDUCTION_DIVISOR = 20;

    private record Observation(RecordedTxn reader, Read read) {}

    private final List<RecordedTxn> history;
    private final long maxSteps;
    private boolean isUndecided;

    OrderSearch(List<RecordedTxn> history, long maxSteps) {
        this.history = history;
        this.maxSteps = maxSteps;
    }

    boolean isUndecided() {
        return isUndecided;
    }

    Optional<Anomaly> findAnomaly() {
        List<Observation> all = history.stream()
                .flatMap(txn -> txn.footprint.reads().stream().map(read -> new Observation(txn, read)))
                .toList();
        Optional<Boolean> hasOrder = hasOrder(all, maxSteps);
        if (hasOrder.orElse(false)) {
            return Optional.empty();
        }
        Optional<List<Observation>> impossible = all.stream()
                .collect(Collectors.groupingBy(each -> each.read.key(), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .filter(this::isImpossible)
                .findFirst()
                .or(() -> hasOrder.map(no -> all));
        isUndecided = impossible.isEmpty();
        return impossible.map(this::reduce).map(this::explain);
    }

    /** Ignores all other reads, which can only allow more orders. Empty if undecided. */
    private Optional<Boolean> hasOrder(List<Observation> observations, long steps) {
        TxnModel model = new TxnModel(Lists.transform(observations, Observation::read));
        Map<RecordedTxn, List<Read>> reads = observations.stream()
                .collect(Collectors.groupingBy(
                        Observation::reader, Collectors.mapping(Observation::read, Collectors.toList())));
        List<Operation<Footprint, Boolean>> operations = new ArrayList<>();
        for (RecordedTxn txn : history) {
            Footprint footprint = new Footprint(reads.getOrDefault(txn, List.of()), txn.footprint.writes())
                    .restrictedTo(model.keys());
            if (!footprint.isEmpty()) {
                operations.add(new Operation<>(
                        txn.client,
                        footprint,
                        Optional.of(true),
                        txn.callIndex,
                        txn.returnIndex,
                        txn.callTime,
                        txn.returnTime));
            }
        }
        return LinearizabilityChecker.isLinearizable(
                model, operations, steps / (1 + model.keys().size() / KEYS_PER_STEP));
    }

    private boolean isImpossible(List<Observation> observations) {
        return !hasOrder(observations, maxSteps / REDUCTION_DIVISOR).orElse(true);
    }

    /** Drops ever smaller runs of reads, the latest first. Gives up if many remain, because searches are undecided. */
    private List<Observation> reduce(List<Observation> impossible) {
        List<Observation> kept = impossible;
        for (int run = Integer.highestOneBit(kept.size()); run > 0 && kept.size() / run < REDUCTION_DIVISOR; run /= 2) {
            for (int end = kept.size(); end > 0; end -= run) {
                List<Observation> fewer = new ArrayList<>(kept);
                fewer.subList(Math.max(0, end - run), end).clear();
                kept = isImpossible(fewer) ? fewer : kept;
            }
        }
        return kept;
    }

    private Anomaly explain(List<Observation> impossible) {
        List<Observation> returned =
                impossible.stream().filter(each -> !each.reader.isPending()).toList();
        Observation last = returned.getLast();
        Set<ByteString> keys = impossible.stream().map(each -> each.read.key()).collect(Collectors.toSet());
        List<RecordedTxn> involved = new ArrayList<>(returned.reversed().stream()
                .limit(MAX_SHOWN_READS)
                .map(Observation::reader)
                .toList());
        involved.addAll(history.reversed().stream()
                .filter(txn -> !involved.contains(txn)
                        && !last.reader.returnsBefore(txn)
                        && !Collections.disjoint(keys, txn.footprint.writes().keySet()))
                .limit(MAX_SHOWN_WRITERS)
                .toList());
        Text reads = TxnText.list(Lists.transform(returned, each -> each.reader.describe(each.read)), MAX_SHOWN_READS);
        return new Anomaly(
                returned.size() == 1 && last.read.isCondition() ? "wrong-condition" : "no-order",
                reads.asSentence(),
                involved,
                keys);
    }
}
