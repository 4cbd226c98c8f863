// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import io.multiraft.grader.check.history.KvModel.Found;
import io.multiraft.grader.check.history.KvModel.Input;
import io.multiraft.grader.check.history.KvModel.Kind;
import io.multiraft.grader.check.history.KvModel.Output;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * {@link KvModel} for one key, with fewer states: values that no read of the given history can distinguish are one
 * state. Appends only extend a value. So until the next put or delete, a read can only return results that start with
 * the present value. All values that are not a prefix of any read result are therefore equivalent, and are represented
 * by a single state, {@link Unobserved}.
 */
final class ObservableKvModel implements Model<ObservableKvModel.State, Input, Output> {

    /** What reads can observe of the key. */
    sealed interface State {}

    /** The key does not exist. */
    record Absent() implements State {}

    /** The key exists, but its value is not a prefix of any value that was read. */
    record Unobserved() implements State {}

    /**
     * The value is a prefix of some read values. These are adjacent in the sorted array {@link #readValues}.
     *
     * @param first index of the first element of {@code readValues} with this prefix
     * @param end index after the last element of {@code readValues} with this prefix
     * @param length number of characters of the prefix
     */
    record ReadPrefix(int first, int end, int length) implements State {}

    private static final State ABSENT = new Absent();
    private static final State UNOBSERVED = new Unobserved();

    private final KvModel model;
    /** The different values that were read, in alphabetical order. */
    private final String[] readValues;
    /**
     * Index of each output in {@link #readValues}. The map compares outputs by identity, because values are long and
     * the same outputs are looked up many times.
     */
    private final IdentityHashMap<Output, Integer> indexOfRead = new IdentityHashMap<>();

    /** The read values that are not a prefix of another one; computed on first use. */
    private final List<String> maximalReads = new ArrayList<>();

    /** Whether the result of some delete in the history shows that the key existed. */
    private final boolean deletesRevealPresence;

    ObservableKvModel(KvModel model, List<Operation<Input, Output>> operations) {
        this.model = model;
        List<String> distinct = new ArrayList<>();
        operations.stream()
                .flatMap(each -> each.output().orElse(null) instanceof Found found ? Stream.of(found) : Stream.empty())
                .sorted(Comparator.comparing(Found::value))
                .forEach(found -> {
                    int last = distinct.size() - 1;
                    if (last < 0 || !distinct.get(last).equals(found.value())) {
                        distinct.add(found.value());
                    }
                    indexOfRead.put(found, distinct.size() - 1);
                });
        this.readValues = distinct.toArray(String[]::new);
        this.deletesRevealPresence = operations.stream()
                .anyMatch(each ->
                        each.input().kind() == Kind.DELETE && each.output().orElse(null) instanceof KvModel.Done);
    }

    @Override
    public State initial() {
        return model.initial()
                .map(value -> append(emptyValue(), value.toString()))
                .orElse(ABSENT);
    }

    private State emptyValue() {
        return readValues.length == 0 ? UNOBSERVED : new ReadPrefix(0, readValues.length, 0);
    }

    @Override
    public Optional<State> step(State state, Input input, Optional<Output> output) {
        if (output.isPresent() && !isValidOutput(output.get(), state, input.kind())) {
            return Optional.empty();
        } else if (isReadOnly(input, output)) {
            return Optional.of(state);
        }
        return Optional.of(
                switch (input.kind()) {
                    case GET -> state;
                    case PUT -> append(emptyValue(), input.value());
                    case APPEND -> append(state instanceof Absent ? emptyValue() : state, input.value());
                    case DELETE -> ABSENT;
                });
    }

    private boolean isValidOutput(Output output, State state, Kind kind) {
        return output instanceof Found found
                ? kind == Kind.GET && state instanceof ReadPrefix prefix && isWholeValue(prefix, found)
                : KvModel.isValidWithoutValue(output, !(state instanceof Absent), kind);
    }

    /** Of the read values with this prefix, only the first in alphabetical order can be equal to it. */
    private boolean isWholeValue(ReadPrefix prefix, Found found) {
        return indexOfRead.get(found) == prefix.first() && found.value().length() == prefix.length();
    }

    @Override
    public boolean canBecomeImpossible(Input input, Output output) {
        return output instanceof Found || output instanceof KvModel.NoSuchKey;
    }

    @Override
    public boolean isStillPossible(State state, Input input, Output output) {
        if (output instanceof Found found) {
            return state instanceof Absent
                    || (state instanceof ReadPrefix prefix
                            && prefix.first() <= indexOfRead.get(found)
                            && indexOfRead.get(found) < prefix.end());
        }
        return state instanceof Absent || !(output instanceof KvModel.NoSuchKey);
    }

    @Override
    public boolean canMakePossibleAgain(Input other, Input blockedInput, Output blockedOutput) {
        return other.kind() == Kind.DELETE
                || (other.kind() == Kind.PUT
                        && blockedOutput instanceof Found found
                        && found.value().startsWith(other.value()));
    }

    private State append(State state, String appended) {
        if (!(state instanceof ReadPrefix prefix) || appended.isEmpty()) {
            return state;
        }
        int first = findBoundary(prefix, appended, /* minComparison= */ 0);
        int end = findBoundary(prefix, appended, /* minComparison= */ 1);
        return first == end ? UNOBSERVED : new ReadPrefix(first, end, prefix.length() + appended.length());
    }

    /**
     * Binary search among the read values that start with {@code prefix}. If {@code minComparison} is 0, returns the
     * index of the first one that continues with {@code appended}. If it is 1, returns the index after the last one.
     * The two indices are equal if there is no such value.
     */
    private int findBoundary(ReadPrefix prefix, String appended, int minComparison) {
        int low = prefix.first();
        int high = prefix.end();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compareContinuation(readValues[middle], prefix.length(), appended) >= minComparison) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /**
     * Compares {@code value.substring(from)} with {@code appended}: 0 if it starts with {@code appended}, otherwise -1
     * if it is lower and 1 if it is higher.
     */
    private static int compareContinuation(String value, int from, String appended) {
        for (int i = 0; i < appended.length(); i++) {
            if (from + i == value.length()) {
                return -1;
            }
            int compared = Character.compare(value.charAt(from + i), appended.charAt(i));
            if (compared != 0) {
                return Integer.signum(compared);
            }
        }
        return 0;
    }

    /**
     * Two kinds of pending writes lead from any state to {@link Unobserved}, so they are equivalent: a put if no read
     * result starts with its value, and an append if no read result contains its value.
     */
    @Override
    public Object effect(Input input, Optional<Output> output) {
        boolean isUnobserved = output.isEmpty()
                && ((input.kind() == Kind.PUT && append(emptyValue(), input.value()) instanceof Unobserved)
                        || (input.kind() == Kind.APPEND && occursInNoRead(input.value())));
        return isUnobserved ? UNOBSERVED : List.of(input, output);
    }

    private boolean occursInNoRead(String appended) {
        if (maximalReads.isEmpty()) {
            for (int i = 0; i < readValues.length; i++) {
                if (i + 1 == readValues.length || !readValues[i + 1].startsWith(readValues[i])) {
                    maximalReads.add(readValues[i]);
                }
            }
        }
        return maximalReads.stream().noneMatch(each -> each.contains(appended));
    }

    @Override
    public boolean isReadOnly(Input input, Optional<Output> output) {
        return model.isReadOnly(input, output);
    }

    /**
     * No read can return an {@link Unobserved} value, so a {@link ReadPrefix} always subsumes it. {@link Absent}
     * subsumes it only if no delete in the history shows that the key existed: an absent key makes the result of such a
     * delete impossible.
     */
    @Override
    public boolean subsumes(State state, State other) {
        return state.equals(other)
                || (other instanceof Unobserved && (state instanceof ReadPrefix || !deletesRevealPresence));
    }

    @Override
    public Object partition(Input input) {
        return model.partition(input);
    }

    @Override
    public String describe(Input input, Optional<Output> output) {
        return model.describe(input, output);
    }

    @Override
    public String describe(State state) {
        if (state instanceof ReadPrefix prefix) {
            return model.describe(Optional.of(Rope.of(readValues[prefix.first()].substring(0, prefix.length()))));
        }
        return state instanceof Absent ? Text.english("history.absent") : Text.english("history.unread-value");
    }
}
