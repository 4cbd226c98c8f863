// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import com.google.common.collect.Iterables;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The transactions that have certainly taken effect, and their dependencies. Those of real time are implicit. */
final class DependencyGraph {
    /** From how many more transactions a shorter cycle is sought once there is one. */
    private static final int MAX_RETRIES = 100;

    private static final Comparator<RecordedTxn> BY_CALL = Comparator.comparingInt(txn -> txn.number);

    private final NavigableMap<RecordedTxn, Map<RecordedTxn, Dependency>> successors = new TreeMap<>(BY_CALL);

    void add(RecordedTxn txn) {
        successors.computeIfAbsent(txn, each -> new LinkedHashMap<>());
    }

    void add(Dependency edge) {
        successors
                .get(edge.from())
                .merge(edge.to(), edge, (old, other) -> old.kind().compareTo(other.kind()) <= 0 ? old : other);
    }

    boolean contains(RecordedTxn txn) {
        return successors.containsKey(txn);
    }

    boolean directlyPrecedes(RecordedTxn first, RecordedTxn second) {
        return first.returnsBefore(second)
                || successors.getOrDefault(first, Map.of()).containsKey(second);
    }

    /** A topological order. It lacks the transactions in and after a cycle. */
    Set<RecordedTxn> order() {
        Map<RecordedTxn, Integer> predecessors = new HashMap<>();
        successors.values().forEach(edges -> edges.keySet().forEach(to -> predecessors.merge(to, 1, Integer::sum)));
        NavigableSet<RecordedTxn> remaining = new TreeSet<>(
                Comparator.<RecordedTxn>comparingLong(txn -> txn.returnIndex).thenComparing(BY_CALL));
        remaining.addAll(successors.keySet());
        Queue<RecordedTxn> ready = new PriorityQueue<>(BY_CALL);
        remaining.stream().filter(txn -> !predecessors.containsKey(txn)).forEach(ready::add);
        Set<RecordedTxn> order = new LinkedHashSet<>();
        while (!ready.isEmpty() && !remaining.first().returnsBefore(ready.peek())) {
            RecordedTxn next = ready.remove();
            order.add(next);
            remaining.remove(next);
            for (RecordedTxn to : successors.get(next).keySet()) {
                if (predecessors.merge(to, -1, Integer::sum) == 0) {
                    ready.add(to);
                }
            }
        }
        return order;
    }

    /** A short cycle, if there is any. */
    Optional<List<Dependency>> cycle() {
        Set<RecordedTxn> ordered = order();
        Optional<List<Dependency>> best = Optional.empty();
        int retries = 0;
        for (RecordedTxn start : successors.keySet()) {
            if (!ordered.contains(start) && (best.isEmpty() || retries++ < MAX_RETRIES)) {
                best = Stream.concat(best.stream(), shortestCycle(start).stream())
                        .min(Comparator.comparingInt(List::size));
            }
        }
        return best;
    }

    private Optional<List<Dependency>> shortestCycle(RecordedTxn start) {
        Map<RecordedTxn, Dependency> reachedBy = new HashMap<>();
        Deque<RecordedTxn> byCall = new ArrayDeque<>(successors.keySet());
        Queue<RecordedTxn> queue = new ArrayDeque<>(List.of(start));
        while (!queue.isEmpty() && !reachedBy.containsKey(start)) {
            RecordedTxn from = queue.remove();
            List<Dependency> later = new ArrayList<>();
            while (!byCall.isEmpty() && from.returnsBefore(byCall.getLast())) {
                later.add(new Dependency(Dependency.Kind.REAL_TIME, from, byCall.removeLast(), from, Optional.empty()));
            }
            for (Dependency edge : Iterables.concat(successors.get(from).values(), later.reversed())) {
                if (reachedBy.putIfAbsent(edge.to(), edge) == null) {
                    queue.add(edge.to());
                }
            }
        }
        return Optional.ofNullable(reachedBy.get(start)).map(last -> {
            Deque<Dependency> cycle = new ArrayDeque<>(List.of(last));
            while (!cycle.getFirst().from().equals(start)) {
                cycle.addFirst(reachedBy.get(cycle.getFirst().from()));
            }
            return List.copyOf(cycle);
        });
    }
}
