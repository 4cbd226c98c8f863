// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.Iterables;
import io.multiraft.grader.describe.Label;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.probe.MethodCall;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What a node does again and again at the end of a run: one late event for each path that its code repeats. */
final class Round {
    private static final int MIN_REPEATS = 3;
    private static final Set<MarkKind> PROGRESS =
            Set.of(MarkKind.BUCKET, MarkKind.CONFIG, MarkKind.LEADER, MarkKind.RESTART, MarkKind.CALL);

    private final RecordedRun run;
    private final int lane;
    private final ExpectedAction expected;

    /** The events of each path since the node's last progress. The paths are in the order of their first events. */
    private final Map<Long, List<Integer>> series = new LinkedHashMap<>();

    Round(RecordedRun run, ExpectedAction expected) {
        this.run = run;
        this.lane = expected.lane();
        this.expected = expected;
        // a node can send too many requests and still make progress
        int progress = run.latestOf(lane)
                .filter(index -> expected.isMissing())
                .filter(index -> run.event(index).marks.stream().anyMatch(mark -> PROGRESS.contains(mark.kind())))
                .findFirst()
                .orElse(0);
        for (int index = progress + 1; index < run.size(); index++) {
            if (run.hasOwnCode(index) && takesPart(index)) {
                series.computeIfAbsent(run.event(index).path, path -> new ArrayList<>())
                        .add(index);
            }
        }
        int last = series.values().stream().mapToInt(Iterables::getLast).max().orElse(progress);
        long middle = expected.isMissing() ? (run.event(progress).time + run.event(last).time) / 2 : 0;
        series.values().removeIf(events -> events.size() < MIN_REPEATS || run.event(events.getLast()).time < middle);
    }

    /** The node's own events take part, those that handle its messages, and the requests to its group. */
    private boolean takesPart(int index) {
        return run.isOn(lane, index)
                || run.messageOf(index)
                        .filter(message -> message.label != null || !run.isSharded())
                        .filter(message -> message.from == lane
                                || (message.label != null && !message.reply && run.isInGroupOf(lane, index)))
                        .isPresent();
    }

    /** How often the path of this event is repeated; 0 if the event is no part of a repetition. */
    int repeatsOf(int index) {
        List<Integer> events = series.getOrDefault(run.event(index).path, List.of());
        return Collections.binarySearch(events, index) >= 0 ? events.size() : 0;
    }

    /**
     * At most {@code limit} events of one late round, if possible about {@code bucket}. The first one is where the round
     * gets furthest with the expected action, and the others lead up to it.
     */
    List<Integer> events(int limit, int bucket) {
        List<List<Integer>> relevant = series.values().stream()
                .filter(events -> isRelevant(events.getLast()))
                .toList();
        Set<Object> sorts = new HashSet<>();
        List<List<Integer>> frequent = relevant.stream()
                .sorted(Comparator.comparing((List<Integer> events) -> !run.isInGroupOf(lane, events.get(0)))
                        .thenComparing(events -> -events.size()))
                .filter(events -> sorts.add(sortOf(events.getLast())))
                .limit(limit)
                .sorted(Comparator.comparing((List<Integer> events) -> !run.isInGroupOf(lane, events.get(0)))
                        .thenComparing(events -> expected.rpc().isEmpty()
                                || !run.event(events.get(0)).hasMark(MarkKind.APPLY))
                        .thenComparing(events -> findsNoConfiguration(events.get(0)))
                        .thenComparing(events -> run.event(events.get(0)).kind == EventKind.TIMER)
                        .thenComparing(events -> -events.get(0)))
                .toList();
        List<Integer> chosen = new ArrayList<>();
        for (List<Integer> events : frequent) {
            int end = chosen.isEmpty() ? run.size() : chosen.get(0);
            events.reversed().stream()
                    .filter(index -> !run.codeOf(index).calls().isEmpty())
                    .min(Comparator.comparing((Integer index) -> index > end)
                            .thenComparing(index -> run.codeOf(index).firstBucket() != bucket))
                    .ifPresent(chosen::add);
        }
        return chosen;
    }

    private boolean findsNoConfiguration(int index) {
        return run.isSharded()
                && run.triggerOf(index)
                        .filter(reply -> reply.topic == Label.Topic.QUERY && reply.refusal)
                        .isPresent();
    }

    /** Whether an event is like those of the round, although its code may have taken other branches. */
    boolean resembles(int index) {
        return series.values().stream()
                .anyMatch(events ->
                        events.get(0) <= index && sortOf(events.getLast()).equals(sortOf(index)));
    }

    /** Messages and entries are of the same sort if their handling begins in the same way. What follows varies a lot. */
    private Object sortOf(int index) {
        return run.event(index).kind == EventKind.TIMER
                ? run.event(index).path
                : run.decisionsIn(index).stream().limit(2).map(MethodCall::path).toList();
    }

    /** In each of its timers, a node could act. Its other events count if they deal with the expected action. */
    private boolean isRelevant(int index) {
        return run.event(index).kind == EventKind.TIMER || expected.includes(run, index);
    }
}
