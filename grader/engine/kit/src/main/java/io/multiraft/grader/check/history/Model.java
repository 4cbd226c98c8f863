// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;

/**
 * A sequential specification: how the system behaves if it executes one operation after the other.
 *
 * <p>The state of the system consists of independent parts, called partitions. For example, each key of a key-value
 * store is a partition. The methods of the model work with the state of a single partition.
 *
 * @param <S> state of one partition, for example the value of a key; immutable, with {@code equals} and {@code
 *     hashCode}
 * @param <I> input of an operation; with {@code equals} and {@code hashCode}
 * @param <O> output of an operation; with {@code equals} and {@code hashCode}
 */
public interface Model<S, I, O> {

    /** The state of each partition before the first operation. */
    S initial();

    /**
     * Executes an operation in {@code state}.
     *
     * @param output the output that the client got; empty if it is not known, which allows any output
     * @return the next state; empty if the operation cannot have this output in {@code state}
     */
    Optional<S> step(S state, I input, Optional<O> output);

    /** The partition that the operation uses, for example its key. Each partition is checked on its own. */
    Object partition(I input);

    /** An operation as text, for example {@code get(x) -> 3}. */
    String describe(I input, Optional<O> output);

    /** A state as text, for example {@code "3"}. */
    String describe(S state);

    /**
     * How a wrong output differs from the correct one in {@code state}, for values too long to compare by eye; empty if
     * the difference is obvious.
     */
    default String difference(S state, I input, O output) {
        return "";
    }

    /** Like {@link #describe(Object, Optional)}, for a model whose words are in the catalogue. */
    default Text operationText(I input, Optional<O> output) {
        return Text.verbatim(describe(input, output));
    }

    /** Like {@link #describe(Object)}, for a model whose words are in the catalogue. */
    default Text stateText(S state) {
        return Text.verbatim(describe(state));
    }

    /** Like {@link #difference}, for a model whose words are in the catalogue. */
    default Text differenceText(S state, I input, O output) {
        String words = difference(state, input, output);
        return words.isEmpty() ? Text.EMPTY : Text.verbatim(words);
    }

    /**
     * Why a result is impossible in every order of the operations.
     *
     * @param operations the other operations that the proof needs
     */
    record Proof<I, O>(Text problem, List<Operation<I, O>> operations) {}

    /** Shows without a search that {@code offending} contradicts some of the {@code operations} of its partition. */
    default Optional<Proof<I, O>> refute(Operation<I, O> offending, List<Operation<I, O>> operations) {
        return Optional.empty();
    }

    // ---- hints for Pruning.FULL; the defaults are correct for every model -------------------------------------------

    /**
     * Returns a simpler model that gives the same verdict on these operations of one partition. If none of these
     * operations can distinguish two states, the model may treat them as equal. Then the checker has fewer states to
     * compare.
     */
    default Model<?, I, O> specialisedFor(List<Operation<I, O>> operations) {
        return this;
    }

    /**
     * Returns an object that represents how the operation changes the state. If two operations have equal effects, they
     * lead from any state to the same next state.
     */
    default Object effect(I input, Optional<O> output) {
        return List.of(input, output);
    }

    /** Whether the operation never changes the state. */
    default boolean isReadOnly(I input, Optional<O> output) {
        return false;
    }

    /**
     * Whether every sequence of operations that is possible in {@code other} is possible in {@code state}; false if
     * unknown.
     */
    default boolean subsumes(S state, S other) {
        return state.equals(other);
    }

    // The next three methods let the checker notice early that it cannot explain an output any more. For example,
    // appends only make a value longer. So once the value is "ab", a get can no longer return "a", whatever is
    // appended. Only a put or a delete can make this output possible again, because they replace the whole value.

    /** Whether this output of the operation can become impossible; false if unknown. */
    default boolean canBecomeImpossible(I input, O output) {
        return false;
    }

    /**
     * Whether the operation can have this output in {@code state} or later, as long as no operation replaces the whole
     * state; true if unknown. In the example: whether "a" starts with the present value.
     */
    default boolean isStillPossible(S state, I input, O output) {
        return true;
    }

    /**
     * Whether an operation with input {@code other} can replace the whole state so that {@code blockedOutput}, which
     * has become impossible, is possible again; true if unknown. In the example: whether {@code other} is a delete, or
     * a put of a value with which "a" starts.
     */
    default boolean canMakePossibleAgain(I other, I blockedInput, O blockedOutput) {
        return true;
    }
}
