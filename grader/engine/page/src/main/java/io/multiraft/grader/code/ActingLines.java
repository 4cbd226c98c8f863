// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.ProbedMethod;
import io.multiraft.grader.probe.ProbedMethod.Block;
import io.multiraft.grader.probe.Recording.CallLine;
import io.multiraft.service.ExecutionResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the line of the student that has performed an action in one event. A helper that acts without a condition does
 * the same for all its callers, so the line that has called it stands for it.
 *
 * @param bucket calls that are only about other buckets are passed over
 */
public record ActingLines(RecordedCode code, MethodSources sources, int bucket) {
    /** The innermost line at which an exception has ended a method, unless the student's code has caught it again. */
    public Optional<CallLine> thatThrew() {
        return Streams.findLast(uncaught().map(call -> new CallLine(call, call.exceptionLine())));
    }

    /** Like {@link #thatThrew}, among the methods that the student has written. */
    public Optional<CallLine> ownThatThrew() {
        return Streams.findLast(
                uncaught().filter(sources::isOwn).map(call -> new CallLine(call, call.exceptionLine())));
    }

    private Stream<MethodCall> uncaught() {
        MainLine main = new MainLine(code, sources, bucket);
        return code.calls().stream().filter(call -> call.exceptionLine() > 0 && !main.isCaught(call));
    }

    /** The line that has sent the message {@code payload}. */
    public Optional<CallLine> thatSent(ByteString payload) {
        return withNote(note -> payload.equals(note.payload()));
    }

    /** The line that has chosen the reply {@code payload} and returned it to its sender, or else has sent it. */
    public Optional<CallLine> thatReplied(ByteString payload) {
        return originOf(payload)
                .or(() -> thatSent(payload))
                .or(() -> linesThatReturned(payload).findFirst());
    }

    /** The line that has chosen the result of the call with which the event has begun. */
    public Optional<CallLine> thatReturned() {
        return Streams.findLast(code.calls().stream().filter(call -> call.depth() == 0))
                .flatMap(outermost -> outermost
                        .resultFor(bucket)
                        .flatMap(result -> originOf(result.value())
                                .or(() -> Optional.of(new CallLine(outermost, result.line()))
                                        .filter(line -> sources.isOwn(outermost)))));
    }

    /** The innermost call with a choice that has returned {@code value}. */
    private Optional<CallLine> originOf(Object value) {
        return linesThatReturned(value)
                .filter(this::decides)
                .max(Comparator.comparingInt(line -> line.call().depth()));
    }

    private Stream<CallLine> linesThatReturned(Object value) {
        return code.calls().stream()
                .filter(call -> sources.isOwn(call) && !code.isAside(call, bucket))
                .flatMap(call -> call.resultFor(bucket).stream()
                        .filter(result -> carries(value, result.value()))
                        .map(result -> new CallLine(call, result.line())));
    }

    /** It runs no code under test. Equal numbers and truth values come from everywhere, so they do not count. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean carries(Object whole, Object part) {
        return switch (part) {
            case null -> false;
            case Number _, Boolean _ -> false;
            case MessageLite message
            when whole instanceof ByteString bytes -> message.toByteString().equals(bytes);
            default -> whole == part || (whole instanceof ExecutionResult result && carries(result.reply(), part));
        };
    }

    /** The last line that has called one of these methods of the given code, such as {@code State.put}. */
    public Optional<CallLine> thatCalled(Set<String> methods) {
        return Streams.findLast(code.calls().stream()
                .filter(call -> !code.isAside(call, bucket))
                .flatMap(call -> MainLine.lineThatCalls(call, methods).stream())
                .flatMap(line -> deciding(line).stream()));
    }

    /** The line of the first note that meets {@code condition}. */
    public Optional<CallLine> withNote(Predicate<PendingNote> condition) {
        return code.notes().stream()
                .filter(note -> note.place() != null && condition.test(note))
                .flatMap(note -> deciding(note.place()).stream())
                .findFirst();
    }

    /**
     * Of {@code line} and its callers in the code of the student, the innermost one that runs only under a condition.
     * If there is none, it is the innermost one of all.
     */
    private Optional<CallLine> deciding(CallLine line) {
        List<CallLine> own = withCallers(line).stream()
                .filter(each -> sources.isOwn(each.call()))
                .toList();
        return own.stream().filter(this::decides).findFirst().or(own.stream()::findFirst);
    }

    /** The student's lines that have led to {@code line}, the innermost first, as far as the recording shows them. */
    public List<CallLine> callersOf(CallLine line) {
        return withCallers(line).stream()
                .skip(1)
                .filter(each -> sources.isOwn(each.call()))
                .toList();
    }

    private List<CallLine> withCallers(CallLine line) {
        List<MethodCall> chain = code.withCallers(line.call());
        List<CallLine> lines = new ArrayList<>(List.of(line));
        for (int i = 1; i < chain.size(); i++) {
            callOf(chain.get(i - 1), chain.get(i)).ifPresent(lines::add);
        }
        return lines;
    }

    /** If the last condition before {@code line} has asked a method of the student, the line that has returned the answer. */
    public Optional<CallLine> answerBefore(CallLine line) {
        int condition = lastConditionBefore(line).orElse(0);
        List<String> asked = line.call().blocks().stream()
                .filter(block -> block.line() == condition && hasSkippedWorkAfter(condition, line.call()))
                .flatMap(block -> block.content().methods().stream())
                .toList();
        return Streams.findLast(code.within(line.call()).stream()
                .filter(call -> asked.contains(call.method().qualifiedName()))
                .filter(call -> sources.isDecision(call) && !code.isAside(call, bucket))
                .flatMap(call -> call.resultFor(bucket).stream().map(result -> new CallLine(call, result.line()))));
    }

    /** A condition that only chooses a value has not decided what the method does. */
    private static boolean hasSkippedWorkAfter(int line, MethodCall call) {
        ProbedMethod method = call.method();
        return IntStream.range(method.firstBlock(), method.endBlock())
                .filter(number -> !call.hasRun(number))
                .mapToObj(method.blocks()::get)
                .anyMatch(block -> block.line() >= line
                        && (block.content().acts() || block.content().returnsValue()));
    }

    private static OptionalInt lastConditionBefore(CallLine line) {
        return line.call().blocks().stream()
                .filter(block -> block.content().hasCondition() && block.line() <= line.line())
                .mapToInt(Block::line)
                .max();
    }

    /** Empty if several lines of {@code caller} can have made the call, because the recording does not say which. */
    private static Optional<CallLine> callOf(MethodCall callee, MethodCall caller) {
        List<Integer> lines = caller.blocks().stream()
                .filter(block ->
                        block.content().methods().contains(callee.method().qualifiedName()))
                .map(Block::line)
                .distinct()
                .toList();
        return lines.size() == 1 ? Optional.of(new CallLine(caller, lines.getFirst())) : Optional.empty();
    }

    private boolean decides(CallLine line) {
        return lastConditionBefore(line).isPresent() && !code.isAside(line.call(), bucket);
    }
}
