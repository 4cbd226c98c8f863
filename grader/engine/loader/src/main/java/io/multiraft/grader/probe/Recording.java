// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

import io.multiraft.node.port.NodeEffect;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What the code under test has done in one event. Its size is limited, however long the event takes. */
public final class Recording {
    private static final int MAX_CALLS = 300;
    private static final int MAX_OUTPUTS = 200;
    private static final int MAX_CHANGES = 500;

    /** A line in a call. */
    public record CallLine(MethodCall call, int line) {
        @Override
        public MethodCall call() {
            return call.representative;
        }

        /** The bucket of this very call, whichever other calls are equal to it. */
        public int bucket() {
            return call.bucket;
        }
    }

    /** An effect of a node. {@code place} is null if code without probes has caused it. */
    public record Output(NodeEffect effect, CallLine place) {}

    /**
     * A change of an object.
     *
     * @param field the field that got another value; null if {@code target} is an array or a collection
     * @param value the new value of the field; otherwise the first argument, which for a map is the key
     */
    public record ObjectChange(Object target, String field, Object value, CallLine place) {}

    private record CallKey(int method, BitSet blocks, int exceptionLine, boolean isTrue) {}

    private final Map<CallKey, MethodCall> calls = new HashMap<>();
    private final List<Output> outputs = new ArrayList<>();
    private final Deque<ObjectChange> changes = new ArrayDeque<>();
    boolean hasStoppedLoop;
    long omittedCalls;
    private int highestLab;
    private long omittedOutputs;

    boolean isFull() {
        return calls.size() >= MAX_CALLS;
    }

    void add(MethodCall finished) {
        highestLab = Math.max(highestLab, finished.method().source().lab());
        MethodCall equal = calls.putIfAbsent(
                new CallKey(finished.method().id(), finished.blocks, finished.exceptionLine, finished.isTrue()),
                finished);
        if (equal != null) {
            equal.merge(finished);
        }
    }

    void add(ObjectChange change) {
        changes.addLast(change);
        if (changes.size() > MAX_CHANGES) {
            changes.removeFirst();
        }
    }

    void add(NodeEffect effect, List<CallLine> places) {
        if (outputs.size() >= MAX_OUTPUTS) {
            omittedOutputs++;
        } else if (places.isEmpty()) {
            outputs.add(new Output(effect, null));
        } else {
            places.forEach(place -> outputs.add(new Output(effect, place)));
        }
    }

    /** The calls in the order in which they began. */
    public List<MethodCall> calls() {
        List<MethodCall> ordered = new ArrayList<>(calls.values());
        ordered.sort(Comparator.comparingLong(call -> call.sequence));
        return ordered;
    }

    /** The highest lab whose code has run; 0 if none has. */
    public int highestLab() {
        return highestLab;
    }

    /** Whether code of this lab may have changed an object that existed before. */
    public boolean hasChangesBy(int lab) {
        return changes.size() >= MAX_CHANGES
                || omittedCalls > 0
                || changes.stream()
                        .map(change -> change.place().call().method())
                        .anyMatch(method -> method.source().lab() == lab && !method.isConstructor());
    }

    public List<Output> outputs() {
        return outputs;
    }

    /** The last changes, oldest first. */
    public Collection<ObjectChange> changes() {
        return changes;
    }

    /** Whether the event has only ended because its loop was stopped. */
    public boolean hasStoppedLoop() {
        return hasStoppedLoop;
    }

    public long omittedCalls() {
        return omittedCalls;
    }

    public long omittedOutputs() {
        return omittedOutputs;
    }
}
