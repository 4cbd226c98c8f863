// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import io.multiraft.grader.check.Diagnosis.Action;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.ProbedMethod;
import io.multiraft.grader.probe.Recording.CallLine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the calls that are unfolded in a marked event. These rules apply in their order, while there is room:
 *
 * <ol>
 *   <li>the call that has performed the action, or has thrown;
 *   <li>its callers;
 *   <li>the methods that have returned a value or decided something for that call, directly or through others;
 *   <li>those that have done so for its callers;
 *   <li>the callbacks and the calls that have had an effect, and then the rest, again with the methods that they use.
 * </ol>
 *
 * Given code, lower layers and calls about other buckets stay folded.
 */
public record OpenCalls(RecordedCode code, MethodSources sources, int bucket) {
    /**
     * What the code panel shows of an event.
     *
     * @param main the line to which it scrolls; line 0 stands for the beginning of the call
     * @param open empty to let {@link CallFolding} choose
     */
    public record Choice(Optional<CallLine> main, Set<MethodCall> open) {
        public static final Choice DEFAULT = new Choice(Optional.empty(), Set.of());
    }

    /** Unfolds at most {@code maxLines} lines, unless the first call alone has more. */
    public Choice choose(Optional<CallLine> action, int maxLines) {
        Set<MethodCall> ordered = new LinkedHashSet<>();
        action.ifPresent(line -> {
            List<MethodCall> chain = withCallers(line.call());
            ordered.addAll(chain);
            addWithInputs(inputsOf(line.call()), ordered);
            addWithInputs(
                    chain.stream()
                            .skip(1)
                            .flatMap(caller -> inputsOf(caller).stream())
                            .toList(),
                    ordered);
        });
        List<MethodCall> others = code.calls().stream()
                .filter(call -> sources.isDecision(call) && !code.isAside(call, bucket))
                .toList();
        addWithInputs(
                others.stream()
                        .filter(call -> code.hasEffect(call) || call.method().isLambda())
                        .toList(),
                ordered);
        addWithInputs(others, ordered);

        Set<MethodCall> open = new LinkedHashSet<>();
        Set<Integer> methods = new HashSet<>();
        int lines = 0;
        for (MethodCall call : ordered) {
            boolean fits = open.isEmpty() || lines + sources.lengthOf(call) <= maxLines;
            boolean isWanted = sources.computes(call) || (open.isEmpty() && call.exceptionLine() > 0);
            if (isWanted && fits && methods.add(call.method().id())) {
                open.add(open.isEmpty() ? call : variantForBucket(call));
                lines += sources.lengthOf(call);
            }
        }
        return new Choice(action.or(() -> open.stream().findFirst().map(first -> new CallLine(first, 0))), open);
    }

    /** Unfolds only {@code calls}, one for each method, and scrolls to the first. */
    public Choice only(List<MethodCall> calls) {
        Set<Integer> methods = new HashSet<>();
        Set<MethodCall> open = new LinkedHashSet<>();
        calls.stream()
                .sorted(Comparator.comparing(call -> code.isAside(call, bucket)))
                .filter(call -> methods.add(call.method().id()))
                .forEach(call -> open.add(variantForBucket(call)));
        return new Choice(
                code.calls().stream().filter(open::contains).findFirst().map(first -> new CallLine(first, 0)), open);
    }

    /** Of several calls of a method, prefers one whose result has the number of the bucket. */
    private MethodCall variantForBucket(MethodCall call) {
        return Stream.concat(Stream.of(call), code.calls().stream())
                .filter(other -> other.method().id() == call.method().id()
                        && other.recordWith(bucket).isPresent())
                .findFirst()
                .orElse(call);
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

    private boolean isCaught(MethodCall call) {
        return withCallers(call).stream()
                .takeWhile(caller -> !sources.isOfLowerLayer(caller))
                .anyMatch(caller -> caller.exceptionLine() == 0);
    }

    /** For a line of given code, the student's line that has led to it. */
    private Optional<CallLine> inOwnCode(CallLine line) {
        List<MethodCall> chain = withCallers(line.call());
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

    private static Optional<CallLine> lineThatCalls(MethodCall call, Set<String> methods) {
        return call.blocks().stream()
                .filter(block -> !Collections.disjoint(block.content().methods(), methods))
                .findFirst()
                .map(block -> new CallLine(call, block.line()));
    }

    /** {@code call} and its callers, the innermost first. */
    private List<MethodCall> withCallers(MethodCall call) {
        List<MethodCall> chain = new ArrayList<>(List.of(call));
        for (int i = code.calls().indexOf(call) - 1; i >= 0; i--) {
            if (code.calls().get(i).depth() < Iterables.getLast(chain).depth()) {
                chain.add(code.calls().get(i));
            }
        }
        return chain;
    }

    /** Adds {@code calls}, and then the calls whose results they have used, the nearest first. */
    private void addWithInputs(List<MethodCall> calls, Set<MethodCall> ordered) {
        Deque<MethodCall> queue = new ArrayDeque<>(calls);
        while (!queue.isEmpty()) {
            MethodCall user = queue.remove();
            if (ordered.add(user)) {
                queue.addAll(inputsOf(user));
            }
        }
    }

    private List<MethodCall> inputsOf(MethodCall user) {
        if (sources.isOfLowerLayer(user)) {
            return List.of();
        }
        // equal calls are recorded only once, so a callee may be listed below another caller
        Set<String> named = new HashSet<>();
        user.blocks().forEach(block -> named.addAll(block.content().methods()));
        return Stream.concat(
                        code.within(user).stream().filter(call -> call.depth() == user.depth() + 1),
                        code.calls().stream()
                                .filter(call -> named.contains(call.method().qualifiedName())))
                .filter(call -> providesValue(call) && !code.isAside(call, bucket))
                .toList();
    }

    /** A method without a result may leave its decision in a field. */
    private static boolean providesValue(MethodCall call) {
        ProbedMethod method = call.method();
        return method.hasResult() || method.isConstructor() || method.hasBranches();
    }
}
