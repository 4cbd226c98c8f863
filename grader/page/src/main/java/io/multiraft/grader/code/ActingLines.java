// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.ProbedMethod.Block;
import io.multiraft.grader.probe.Recording.CallLine;
import io.multiraft.service.ExecutionResult;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the line of the student that has performed an action in one event. A helper without branches does the same for
 * all its callers, so the line that has called it stands for it.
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
        return Streams.findLast(uncaught().filter(sources::isOwn).map(call -> new CallLine(call, call.exceptionLine())));
    }

    private Stream<MethodCall> uncaught() {
        MainLine main = new MainLine(code, sources, bucket);
        return code.calls().stream().filter(call -> call.exceptionLine() > 0 && !main.isCaught(call));
    }

    /** The line that has sent the message {@code payload}. */
    public Optional<CallLine> thatSent(ByteString payload) {
        return lastWithNote(note -> payload.equals(note.payload()));
    }

    /** The line that has chosen the reply {@code payload} and returned it to its sender, or else has sent it. */
    public Optional<CallLine> thatReplied(ByteString payload) {
        return originOf(payload).or(() -> thatSent(payload));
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
        return code.calls().stream()
                .filter(this::decides)
                .flatMap(call -> call.resultFor(bucket).stream()
                        .filter(result -> carries(value, result.value()))
                        .map(result -> new CallLine(call, result.line())))
                .max(Comparator.comparingInt(line -> line.call().depth()));
    }

    /** It runs no code under test. Equal numbers and truth values come from everywhere, so they do not count. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean carries(Object whole, Object part) {
        return switch (part) {
            case null -> false;
            case Number _, Boolean _ -> false;
            case MessageLite message when whole instanceof ByteString bytes ->
                message.toByteString().equals(bytes);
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

    /** The line of the last note that meets {@code condition}. */
    public Optional<CallLine> lastWithNote(Predicate<PendingNote> condition) {
        return Streams.findLast(code.notes().stream()
                .filter(note -> note.place() != null && condition.test(note))
                .flatMap(note -> deciding(note.place()).stream()));
    }

    /** {@code line} or one that has led to it: the innermost in a method with a choice, or else in an own method. */
    private Optional<CallLine> deciding(CallLine line) {
        List<MethodCall> chain = code.withCallers(line.call());
        return lineInChain(chain, line, this::decides).or(() -> lineInChain(chain, line, sources::isOwn));
    }

    private static Optional<CallLine> lineInChain(List<MethodCall> chain, CallLine line, Predicate<MethodCall> isWanted) {
        for (int i = 0; i < chain.size(); i++) {
            if (isWanted.test(chain.get(i))) {
                return i == 0 ? Optional.of(line) : callOf(chain.get(i - 1), chain.get(i));
            }
        }
        return Optional.empty();
    }

    /** Empty if several lines of {@code caller} can have made the call, because the recording does not say which. */
    private static Optional<CallLine> callOf(MethodCall callee, MethodCall caller) {
        List<Integer> lines = caller.blocks().stream()
                .filter(block -> block.content().methods().contains(callee.method().qualifiedName()))
                .map(Block::line)
                .distinct()
                .toList();
        return lines.size() == 1 ? Optional.of(new CallLine(caller, lines.getFirst())) : Optional.empty();
    }

    private boolean decides(MethodCall call) {
        return sources.isOwn(call) && call.method().hasBranches() && !code.isAside(call, bucket);
    }
}
