// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import io.multiraft.grader.probe.MethodCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The code of one event, before it is known whether a page shows it.
 *
 * @param calls in the order in which they began
 * @param remarks what is left out
 */
public record RecordedCode(List<MethodCall> calls, List<PendingNote> notes, List<String> remarks) {
    /** For null, the notes that belong to no call. */
    public List<PendingNote> notesOf(MethodCall call) {
        return notes.stream()
                .filter(note -> Objects.equals(
                        call, note.place() == null ? null : note.place().call()))
                .toList();
    }

    /** {@code call}, and the calls that it has led to. */
    public List<MethodCall> within(MethodCall call) {
        int first = calls.indexOf(call);
        int end = first + 1;
        while (end < calls.size() && calls.get(end).depth() > call.depth()) {
            end++;
        }
        return calls.subList(first, end);
    }

    /** {@code call} and its callers, the innermost first. */
    public List<MethodCall> withCallers(MethodCall call) {
        List<MethodCall> chain = new ArrayList<>(List.of(call));
        for (int i = calls.indexOf(call) - 1; i >= 0; i--) {
            if (calls.get(i).depth() < chain.getLast().depth()) {
                chain.add(calls.get(i));
            }
        }
        return chain;
    }

    /** Whether {@code call} has sent, written or changed something, itself or through other calls. */
    public boolean hasEffect(MethodCall call) {
        return within(call).stream().anyMatch(inner -> !notesOf(inner).isEmpty());
    }

    /** The bucket with which the event has begun. */
    public int firstBucket() {
        return calls.stream()
                .mapToInt(MethodCall::bucket)
                .filter(bucket -> bucket != MethodCall.NO_BUCKET)
                .findFirst()
                .orElse(MethodCall.NO_BUCKET);
    }

    public boolean isAbout(int bucket) {
        return bucket != MethodCall.NO_BUCKET && calls.stream().anyMatch(call -> call.isAbout(bucket));
    }

    /** Whether the event deals with {@code bucket}, but {@code call} only with other buckets. */
    public boolean isAside(MethodCall call, int bucket) {
        return !call.isAbout(bucket) && !call.isAbout(MethodCall.NO_BUCKET) && isAbout(bucket);
    }

    /** What the code takes in memory, in calls and notes. */
    public int size() {
        return calls.size() + notes.size();
    }
}
