// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.check.history.ExplainedHistory;
import io.multiraft.grader.check.history.ExplainedHistory.ExplainedOperation;
import io.multiraft.grader.check.history.Operation;
import io.multiraft.grader.check.history.TimeFormat;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.Lane;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Shows a history of client operations on the same kind of page as a run. The only lanes are the clients. */
public final class HistoryTimeline {
    private final ExplainedHistory history;
    private final Map<Integer, Integer> lanes = new TreeMap<>();
    private final List<Event> events = new ArrayList<>();

    /** Maps the index of a call or return in the history to its position in {@link #events}. */
    private final Map<Long, Integer> eventPositions = new HashMap<>();

    private HistoryTimeline(ExplainedHistory history) {
        this.history = history;
    }

    /** Writes a page that shows {@code history}. */
    public static void writePage(Path file, String title, ExplainedHistory history) {
        boolean isViolated = history.operations().stream().anyMatch(ExplainedOperation::hasImpossibleResult);
        TimelinePage.Heading heading = new TimelinePage.Heading(
                isViolated,
                history.verdict(),
                null,
                history.explanation(),
                null,
                null,
                null,
                title,
                List.of(),
                false,
                null);
        TimelinePage.write(file, heading, new HistoryTimeline(history).timeline());
    }

    private Timeline timeline() {
        history.operations().forEach(each -> lanes.putIfAbsent(each.client(), 0));
        List<Lane> clientLanes = new ArrayList<>();
        lanes.replaceAll((client, none) -> {
            clientLanes.add(new Lane(Text.format("page.client", client), "", "client"));
            return clientLanes.size() - 1;
        });
        addEvents();
        List<Timeline.Operation> operations = new ArrayList<>();
        Set<Integer> keyEvents = new TreeSet<>();
        for (ExplainedOperation each : history.operations()) {
            int call = eventPositions.get(each.callIndex());
            operations.add(Timeline.Operation.of(lanes.get(each.client()), each.text(), call)
                    .between(call, eventPositions.get(each.returnIndex()))
                    .explainedAs(each));
            if (each.isRelated()) {
                keyEvents.addAll(operations.getLast().callAndReturn());
            }
        }
        keyEvents.addAll(Timeline.Operation.markImpossibleResults(operations, events));
        boolean hasLineNumbers = history.timeFormat() == TimeFormat.LINE_NUMBERS;
        return new Timeline(
                clientLanes,
                events,
                List.of(),
                List.of(),
                operations,
                List.of(),
                List.of(),
                List.copyOf(keyEvents),
                0,
                hasLineNumbers);
    }

    /** Adds an event for each call and each return, in their order. */
    private void addEvents() {
        Map<Long, ExplainedOperation> operationAtIndex = new TreeMap<>();
        for (ExplainedOperation each : history.operations()) {
            operationAtIndex.put(each.callIndex(), each);
            if (each.returnIndex() != Operation.PENDING) {
                operationAtIndex.put(each.returnIndex(), each);
            }
        }
        operationAtIndex.forEach((index, operation) -> {
            boolean isCall = index == operation.callIndex();
            long time = isCall ? operation.callTime() : operation.returnTime();
            EventKind kind = isCall ? EventKind.CALL : EventKind.RETURN;
            Event event = Event.of(time, index, lanes.get(operation.client()), kind, isCall ? "call" : "return");
            event.cause = isCall ? null : eventPositions.get(operation.callIndex());
            event.mark(isCall ? MarkKind.CALL : MarkKind.RESULT, operation.text());
            eventPositions.put(index, events.size());
            events.add(event);
        });
    }
}
