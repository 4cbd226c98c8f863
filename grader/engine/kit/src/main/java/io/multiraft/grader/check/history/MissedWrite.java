// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import io.multiraft.grader.check.history.KvModel.Found;
import io.multiraft.grader.check.history.KvModel.Input;
import io.multiraft.grader.check.history.KvModel.Kind;
import io.multiraft.grader.check.history.KvModel.Output;
import io.multiraft.grader.check.history.Model.Proof;
import io.multiraft.grader.text.Text;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds a write that a get must have seen. An append only makes a value longer. So a result contains all that was in the
 * value before the get was called, unless a put or a delete that explains the result can have come in between.
 */
final class MissedWrite {
    private final Operation<Input, Output> get;
    private final List<Operation<Input, Output>> operations;

    /** Empty if the get has found no value. */
    private final Optional<String> result;

    private MissedWrite(Operation<Input, Output> get, List<Operation<Input, Output>> operations) {
        this.get = get;
        this.operations = operations;
        this.result = valueOf(get);
    }

    /** The {@code operations} are all those on the key of {@code offending}. */
    static Optional<Proof<Input, Output>> of(
            Operation<Input, Output> offending, List<Operation<Input, Output>> operations) {
        boolean hasRead =
                offending.input().kind() == Kind.GET && offending.output().isPresent() && !isRefused(offending);
        return hasRead ? new MissedWrite(offending, operations).find() : Optional.empty();
    }

    private Optional<Proof<Input, Output>> find() {
        long lastReplacement = operations.stream()
                .filter(each -> each.callIndex() < get.returnIndex() && canBeginResult(each))
                .mapToLong(Operation::returnIndex)
                .max()
                .orElse(-1);
        List<Operation<Input, Output>> earlier = operations.stream()
                .filter(each -> lastReplacement < each.callIndex() && each.returnIndex() < get.callIndex())
                .sorted(Comparator.comparingLong(Operation::returnIndex))
                .toList();
        return earlier.stream()
                .filter(each -> isMissing(each) && each.output().isPresent())
                .findFirst()
                .map(write -> proof("history.lacks-write", write, List.of(write)))
                .or(() ->
                        earlier.stream().flatMap(read -> seenBy(read).stream()).findFirst());
    }

    /** A write that has not returned yet has taken effect, too, once a get has returned its value. */
    private Optional<Proof<Input, Output>> seenBy(Operation<Input, Output> read) {
        return valueOf(read)
                .filter(seen -> result.filter(value -> value.startsWith(seen)).isEmpty())
                .flatMap(seen -> operations.stream()
                        .filter(each -> each.callIndex() < read.returnIndex() && isMissing(each))
                        .filter(write -> seen.contains(write.input().value()))
                        .findFirst())
                .map(write -> proof("history.lacks-value-read", write, List.of(write, read)));
    }

    private Proof<Input, Output> proof(
            String key, Operation<Input, Output> write, List<Operation<Input, Output>> needed) {
        return new Proof<>(Text.of(key, KvModel.abbreviated(write.input().value())), needed);
    }

    /** Whether {@code operation} replaces the value, so that appends alone can then lead to the result. */
    private boolean canBeginResult(Operation<Input, Output> operation) {
        Input input = operation.input();
        boolean fits = input.kind() == Kind.DELETE
                || (input.kind() == Kind.PUT
                        && result.filter(value -> value.startsWith(input.value()))
                                .isPresent());
        return fits && !isRefused(operation);
    }

    private boolean isMissing(Operation<Input, Output> operation) {
        Input input = operation.input();
        return (input.kind() == Kind.PUT || input.kind() == Kind.APPEND)
                && !isRefused(operation)
                && result.filter(value -> value.contains(input.value())).isEmpty();
    }

    private static boolean isRefused(Operation<Input, Output> operation) {
        return operation.output().orElse(null) instanceof KvModel.Refused;
    }

    private static Optional<String> valueOf(Operation<Input, Output> operation) {
        return operation.output().orElse(null) instanceof Found found ? Optional.of(found.value()) : Optional.empty();
    }
}
