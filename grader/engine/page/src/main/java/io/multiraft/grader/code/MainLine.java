// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import com.google.common.collect.Streams;
import io.multiraft.grader.check.Diagnosis.Action;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.Recording.CallLine;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the line of an event to which the code panel scrolls. Line 0 stands for the beginning of its call. */
public record MainLine(RecordedCode code, MethodSources sources, int bucket) {
    /** {@code line}, or else the beginning of the student's first call, preferably of one that has had an effect. */
    public List<CallLine> orFirstCall(Optional<CallLine> line) {
        Optional<CallLine> first = code.calls().stream()
                .filter(call -> sources.isDecision(call) && !code.isAside(call, bucket))
                .min(Comparator.comparing(
                        call -> !code.hasEffect(call) && !call.method().isLambda()))
                .map(call -> new CallLine(call, 0));
        return line.or(() -> first).stream().toList();
    }

    /** The beginning of one of the {@code calls} for each method, preferably of one that is not about other buckets. */
    public List<CallLine> beginningsOf(List<MethodCall> calls) {
        Set<Integer> methods = new HashSet<>();
        return calls.stream()
                .sorted(Comparator.comparing(call -> code.isAside(call, bucket)))
                .filter(call -> methods.add(call.method().id()))
                .map(call -> new CallLine(call, 0))
                .toList();
    }

    /** The student's line that has thrown, or else the one that has performed {@code action}. */
    public Optional<CallLine> lineOf(Action action) {
        Stream<CallLine> sends = code.notes().stream()
                .filter(note -> note.place() != null
                        && action.payload().isPresent()
                        && action.payload().get().equals(note.payload()))
                .map(PendingNote::place);
        Stream<CallLine> calls = code.calls().stream()
                .filter(call -> !code.isAside(call, bucket))
                .flatMap(call -> lineThatCalls(call, action.givenMethods()).stream());
        // an exception that the student's code has caught again is not what went wrong
        return Streams.findLast(code.calls().stream().filter(call -> call.exceptionLine() > 0 && !isCaught(call)))
                .map(call -> new CallLine(call, call.exceptionLine()))
                .or(() -> Stream.concat(sends, calls)
                        .flatMap(line -> inOwnCode(line).stream())
                        .findFirst());
    }

    boolean isCaught(MethodCall call) {
        return code.withCallers(call).stream()
                .takeWhile(caller -> !sources.isOfLowerLayer(caller))
                .anyMatch(caller -> caller.exceptionLine() == 0);
    }

    /** For a line of given code, the student's line that has led to it. */
    private Optional<CallLine> inOwnCode(CallLine line) {
        List<MethodCall> chain = code.withCallers(line.call());
        for (int i = 0; i < chain.size(); i++) {
            if (sources.isDecision(chain.get(i))) {
                return i == 0
                        ? Optional.of(line)
                        : lineThatCalls(
                                chain.get(i), Set.of(chain.get(i - 1).method().qualifiedName()));
            }
        }
        return Optional.empty();
    }

    static Optional<CallLine> lineThatCalls(MethodCall call, Set<String> methods) {
        return call.blocks().stream()
                .filter(block -> !Collections.disjoint(block.content().methods(), methods))
                .findFirst()
                .map(block -> new CallLine(call, block.line()));
    }
}
