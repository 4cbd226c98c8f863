// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import com.google.common.base.Strings;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;

/** Sequential specification of a key-value store with get, put, append and delete. Each key is a separate partition. */
public final class KvModel implements Model<Optional<Rope>, KvModel.Input, KvModel.Output> {

    /** The operations of the store. */
    public enum Kind {
        /** Reads the value. */
        GET,
        /** Replaces the value. */
        PUT,
        /** Adds to the end of the value; a missing key counts as an empty value. */
        APPEND,
        /** Removes the key and its value, and reports whether the key existed. */
        DELETE
    }

    /**
     * A command of a client.
     *
     * @param value the value to put or to append; empty for the other kinds
     */
    public record Input(Kind kind, String key, String value) {

        /** Reads the value of {@code key}. */
        public static Input get(String key) {
            return new Input(Kind.GET, key, "");
        }

        /** Sets {@code key} to {@code value}. */
        public static Input put(String key, String value) {
            return new Input(Kind.PUT, key, value);
        }

        /** Adds {@code value} to the end of the value of {@code key}. */
        public static Input append(String key, String value) {
            return new Input(Kind.APPEND, key, value);
        }

        /** Removes {@code key}. */
        public static Input delete(String key) {
            return new Input(Kind.DELETE, key, "");
        }
    }

    /** The result of a command. */
    public sealed interface Output {}

    /** A get has found {@code value}. */
    public record Found(String value) implements Output {}

    /** A get or a delete has not found the key. */
    public record NoSuchKey() implements Output {}

    /** A put, append or delete has taken effect. */
    public record Done() implements Output {}

    /** The store has refused the command, for example as too large: it has no effect, now or later. */
    public record Refused(String reason) implements Output {}

    /** If a value is longer than this, messages show only an excerpt. */
    private static final int MAX_SHOWN_CHARACTERS = 60;

    private static final int MAX_SHOWN_AFTER_DIFFERENCE = 30;

    /** If two values are at most this long, their difference is obvious and needs no explanation. */
    private static final int SHORT_VALUE_CHARACTERS = 20;

    private final Optional<Rope> initial;

    /** An initially empty store. */
    public KvModel() {
        this(Optional.empty());
    }

    /**
     * A store with the given initial state.
     *
     * @param initial the initial value of every key; empty if no key exists initially
     */
    public KvModel(Optional<String> initial) {
        this.initial = initial.map(Rope::of);
    }

    @Override
    public Optional<Rope> initial() {
        return initial;
    }

    @Override
    public Optional<Optional<Rope>> step(Optional<Rope> state, Input input, Optional<Output> output) {
        if (output.isPresent() && !isValidOutput(output.get(), state, input.kind())) {
            return Optional.empty();
        } else if (isReadOnly(input, output)) {
            return Optional.of(state);
        }
        return Optional.of(
                switch (input.kind()) {
                    case GET -> state;
                    case PUT -> Optional.of(Rope.of(input.value()));
                    case APPEND -> Optional.of(state.orElse(Rope.of("")).concat(input.value()));
                    case DELETE -> Optional.empty();
                });
    }

    private static boolean isValidOutput(Output output, Optional<Rope> state, Kind kind) {
        return output instanceof Found found
                ? kind == Kind.GET && state.isPresent() && state.get().contentEquals(found.value())
                : isValidWithoutValue(output, state.isPresent(), kind);
    }

    /** Whether an operation can have {@code output}, which is not {@link Found}. */
    static boolean isValidWithoutValue(Output output, boolean keyExists, Kind kind) {
        if (output instanceof NoSuchKey) {
            return !keyExists && (kind == Kind.GET || kind == Kind.DELETE);
        }
        return output instanceof Refused || (kind != Kind.GET && (kind != Kind.DELETE || keyExists));
    }

    @Override
    public Object partition(Input input) {
        return input.key();
    }

    @Override
    public boolean isReadOnly(Input input, Optional<Output> output) {
        return input.kind() == Kind.GET || (output.isPresent() && output.get() instanceof Refused);
    }

    @Override
    public Model<?, Input, Output> specialisedFor(List<Operation<Input, Output>> operations) {
        return new ObservableKvModel(this, operations);
    }

    @Override
    public String describe(Input input, Optional<Output> output) {
        return operationText(input, output).toString();
    }

    @Override
    public Text operationText(Input input, Optional<Output> output) {
        String key = input.key().isEmpty() ? "\"\"" : input.key();
        Text request = switch (input.kind()) {
            case GET -> Text.concat("get(", key, ")");
            case PUT -> Text.concat("put(", key, ", ", abbreviated(input.value()), ")");
            case APPEND -> Text.concat("append(", key, ", ", abbreviated(input.value()), ")");
            case DELETE -> Text.concat("delete(", key, ")");
        };
        return output.filter(known -> !(known instanceof Done) || input.kind() == Kind.DELETE)
                .map(known -> Text.concat(request, " -> ", resultText(known)))
                .orElse(request);
    }

    private static Text resultText(Output output) {
        if (output instanceof Found found) {
            return abbreviated(found.value());
        } else if (output instanceof Refused refused) {
            return Text.of("result.refused", refused.reason());
        }
        return Text.of(output instanceof NoSuchKey ? "result.no-such-key" : "result.done");
    }

    @Override
    public String describe(Optional<Rope> state) {
        return stateText(state).toString();
    }

    @Override
    public Text stateText(Optional<Rope> state) {
        return state.map(value -> abbreviated(value.toString())).orElse(Text.of("history.absent"));
    }

    @Override
    public String difference(Optional<Rope> state, Input input, Output output) {
        return differenceText(state, input, output).toString();
    }

    /** Where a long value differs from the expected one. */
    @Override
    public Text differenceText(Optional<Rope> state, Input input, Output output) {
        if (!(output instanceof Found found) || state.isEmpty()) {
            return Text.EMPTY;
        }
        String expected = state.get().toString();
        int equal = Strings.commonPrefix(expected, found.value()).length();
        return Math.max(expected.length(), found.value().length()) <= SHORT_VALUE_CHARACTERS
                ? Text.EMPTY
                : Text.of(
                        "history.difference", equal, describeRest(found.value(), equal), describeRest(expected, equal));
    }

    @Override
    public Optional<Proof<Input, Output>> refute(
            Operation<Input, Output> offending, List<Operation<Input, Output>> operations) {
        return MissedWrite.of(offending, operations);
    }

    private static Text describeRest(String value, int from) {
        int to = Math.min(value.length(), from + MAX_SHOWN_AFTER_DIFFERENCE);
        return from == to
                ? Text.of("history.nothing")
                : Text.verbatim('"' + value.substring(from, to) + (to < value.length() ? "…\"" : "\""));
    }

    static Text abbreviated(String value) {
        return value.length() <= MAX_SHOWN_CHARACTERS
                ? Text.verbatim('"' + value + '"')
                : Text.of("history.long-value", ValueExcerpt.of(value, MAX_SHOWN_CHARACTERS), value.length());
    }
}
