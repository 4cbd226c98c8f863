// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.Ordering;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.code.RecordedCode;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.text.Argument;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the last relevant event in which the code of a task has run. This code consists of the task's methods, their
 * callbacks, and the methods of no other task that they call. An event about the node, bucket or key of the finding is
 * preferred. Up to three more events show the task's other methods.
 */
final class TaskFocus {
    private static final int MAX_EVENTS = 4;
    private static final Set<String> METHODS_OF_ALL_TASKS = LabStep.REQUIRED.stream()
            .flatMap(step -> LabTask.of(step.name()).stream())
            .flatMap(task -> task.methods().stream())
            .collect(Collectors.toSet());

    private final RecordedRun run;
    private final LabTask task;
    private final Optional<Integer> namedLane;
    private final List<String> namedGroups;
    private final List<String> namedKeys;

    /** The lambdas and method references that the task's code has created so far. */
    private final Set<String> callbacks = new HashSet<>();

    private final Map<Integer, List<MethodCall>> callsByEvent = new HashMap<>();

    TaskFocus(RecordedRun run, LabTask task, Finding finding) {
        this.run = run;
        this.task = task;
        namedLane = run.laneNamedIn(finding);
        namedGroups =
                finding.valuesOf(Argument.Type.GROUP).map(gid -> "g" + gid).toList();
        namedKeys = finding.valuesOf(Argument.Type.KEY).map(String::valueOf).toList();
        for (int index = 0; index < run.size(); index++) {
            List<MethodCall> calls = findCalls(index);
            if (!calls.isEmpty()) {
                callsByEvent.put(index, calls);
            }
        }
    }

    private List<MethodCall> findCalls(int index) {
        List<MethodCall> found = new ArrayList<>();
        Deque<MethodCall> callers = new ArrayDeque<>();
        for (MethodCall call : run.codeOf(index).calls()) {
            while (!callers.isEmpty() && callers.peek().depth() >= call.depth()) {
                callers.pop();
            }
            String name = call.method().qualifiedName();
            boolean isHelper = callbacks.contains(name) || found.contains(callers.peek());
            if (task.methods().contains(name) || (isHelper && !METHODS_OF_ALL_TASKS.contains(name))) {
                found.add(call);
                call.blocks().forEach(block -> callbacks.addAll(block.content().callbacks()));
            }
            callers.push(call);
        }
        found.removeIf(call -> !run.sources().computes(call));
        return found;
    }

    /**
     * The events to show, the most relevant one first. A further event is included only if it has run a method that the
     * events before it have not, and is mapped to the calls of such methods. Empty if the task's code has not run.
     */
    Map<Integer, List<MethodCall>> lastEvents(int bucket, Optional<Integer> preferred) {
        Comparator<Integer> mostRelevantFirst = Comparator.comparing(
                        (Integer index) -> !preferred.equals(Optional.of(index)))
                .thenComparing(index -> !concernsNode(index))
                .thenComparing(index -> concernsOtherBuckets(index, bucket))
                .thenComparing(
                        index -> run.event(index).kind == EventKind.START) // it only loads what others have saved
                .thenComparing(index -> !concernsKey(index))
                .thenComparing(this::repeatsOtherReplica)
                .thenComparing(Comparator.reverseOrder());
        Map<Integer, List<MethodCall>> chosen = new LinkedHashMap<>();
        Set<Integer> shown = new HashSet<>();
        for (int index : Ordering.from(mostRelevantFirst).sortedCopy(callsByEvent.keySet())) {
            List<MethodCall> added = callsByEvent.get(index).stream()
                    .filter(call -> !shown.contains(call.method().id()))
                    .toList();
            if (!added.isEmpty() && chosen.size() < MAX_EVENTS) {
                chosen.put(index, added);
                added.forEach(call -> shown.add(call.method().id()));
            }
        }
        return chosen;
    }

    private boolean repeatsOtherReplica(int index) {
        Timeline.Event event = run.event(index);
        return event.appliedBefore && !namedLane.equals(Optional.of(event.lane));
    }

    private boolean concernsOtherBuckets(int index, int bucket) {
        RecordedCode code = run.codeOf(index);
        return bucket != MethodCall.NO_BUCKET && code.firstBucket() != MethodCall.NO_BUCKET && !code.isAbout(bucket);
    }

    private boolean concernsNode(int index) {
        int lane = run.event(index).lane;
        return namedLane.equals(Optional.of(lane))
                || namedGroups.contains(run.lane(lane).group());
    }

    private boolean concernsKey(int index) {
        Timeline.Event event = run.event(index);
        return namedKeys.stream()
                .anyMatch(key -> Stream.of(
                                event.applied,
                                event.writes,
                                run.messageOf(index).map(message -> message.fields))
                        .anyMatch(content -> content.toString().contains(key)));
    }
}
