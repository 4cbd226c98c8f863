// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.base.Suppliers;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Records the calls of a test that has no simulation. The page gets the last ones. */
final class DirectCallRecorder {
    private static final int MAX_CALLS = 200;

    /** Later calls are described only if they are among the last ones, and only the very last one has variables. */
    private static final int MAX_TRACED_CALLS = 1_000;

    private static final int MAX_LENGTH = 20_000;

    private static final class Call {
        final Event event = new Event();
        Object target;
        Supplier<Text> input;
        Supplier<Text> result = () -> Text.of("page.throws");
        Map<String, String> variablesBefore = Map.of();
        Map<String, String> variables;
    }

    private final RunRecorder trace;
    private final Function<List<Object>, Variables> readVariables;
    private final CodeRecorder code;
    private final Deque<Call> calls = new ArrayDeque<>();

    /** What was printed outside of a call, for example in a constructor, is shown with the next call. */
    private final List<String> prints = new ArrayList<>();

    private long count;

    DirectCallRecorder(RunRecorder trace, Function<List<Object>, Variables> readVariables, CodeRecorder code) {
        this.code = code;
        this.trace = trace;
        this.readVariables = readVariables;
    }

    void before(Object target, Supplier<Text> input) {
        Call call = new Call();
        call.target = target;
        call.input = input;
        call.event.kind = EventKind.DIRECT;
        call.event.number = ++count;
        calls.addLast(call);
        if (calls.size() > MAX_CALLS) {
            Call oldest = calls.removeFirst();
            if (code.isAskedFor(oldest.event)) {
                calls.removeFirst();
                calls.addFirst(oldest);
            }
        }
        if (count <= MAX_TRACED_CALLS) {
            trace.record(new TraceRecord(0, count, "test", "calls", input.get().toString()));
            call.variablesBefore =
                    readVariables.apply(Stream.ofNullable(target).toList()).rows();
        }
    }

    void after(Supplier<Text> result) {
        Call call = calls.getLast();
        call.result = Suppliers.memoize(result::get);
        call.event.prints.addAll(prints);
        prints.clear();
        if (count <= MAX_TRACED_CALLS) {
            trace.record(
                    new TraceRecord(0, count, "-", "returns", call.result.get().toString()));
            readVariablesAndCode(call);
        } else {
            code.record(call.event, code.take(), Map.of(), Variables.read(List.of()), output -> Optional.empty());
        }
    }

    private void readVariablesAndCode(Call call) {
        Variables after = readVariables.apply(Stream.ofNullable(call.target).toList());
        call.variables = after.rows();
        code.record(call.event, code.take(), call.variablesBefore, after, output -> Optional.empty());
    }

    void printed(String line) {
        prints.add(line);
        trace.record(new TraceRecord(0, count, "-", "prints", line));
    }

    /** Each object that was called has a lane. */
    Timeline finish() {
        if (calls.isEmpty()) {
            return Timeline.EMPTY;
        }
        Call last = calls.getLast();
        readVariablesAndCode(last);
        last.event.prints.addAll(prints);
        IdentityHashMap<Object, Integer> lanes = new IdentityHashMap<>();
        VariableChanges changes = new VariableChanges();
        for (Call call : calls) {
            call.event.lane = lanes.computeIfAbsent(call.target, target -> lanes.size());
            call.event.name = call.input.get().limitedTo(MAX_LENGTH).shown();
            call.event.mark(
                    MarkKind.RESULT, call.result.get().limitedTo(MAX_LENGTH).shown());
            if (call.variables != null) {
                changes.record(call.event, call.variables);
            }
        }
        return Timeline.ofEvents(
                IntStream.rangeClosed(1, lanes.size())
                        .mapToObj(number -> new Timeline.Lane("#" + number, "", "server"))
                        .toList(),
                calls.stream().map(call -> call.event).toList());
    }
}
