// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import io.multiraft.grader.text.Text;
import java.util.Objects;
import java.util.Optional;

/** Sequential specification of a register with read, write and compare-and-set. The register has no initial value. */
public final class RegisterModel implements Model<Optional<Long>, RegisterModel.Input, RegisterModel.Output> {

    private static final Text REGISTER = Text.of("history.register");

    /** An operation of the register. */
    public sealed interface Input {}

    /** Reads the value. */
    public record Read() implements Input {}

    /** Writes {@code value}. */
    public record Write(long value) implements Input {}

    /** Writes {@code value} if the register holds {@code expected}. */
    public record CompareAndSet(long expected, long value) implements Input {}

    /**
     * The result of an operation.
     *
     * @param value the value that was read; empty if the register had no value, or if the operation is not a read
     * @param isSuccess whether the operation was executed; a refused write or compare-and-set has no effect
     */
    public record Output(Optional<Long> value, boolean isSuccess) {}

    @Override
    public Optional<Long> initial() {
        return Optional.empty();
    }

    @Override
    public Optional<Optional<Long>> step(Optional<Long> state, Input input, Optional<Output> output) {
        if (input instanceof Write write) {
            return Optional.of(isRefused(output) ? state : Optional.of(write.value()));
        }
        if (input instanceof CompareAndSet cas) {
            boolean equal = Objects.equals(state, Optional.of(cas.expected()));
            Optional<Long> next = equal ? Optional.of(cas.value()) : state;
            return output.isEmpty() || output.get().isSuccess() == equal ? Optional.of(next) : Optional.empty();
        }
        return output.isEmpty() || output.get().value().equals(state) ? Optional.of(state) : Optional.empty();
    }

    private static boolean isRefused(Optional<Output> output) {
        return output.isPresent() && !output.get().isSuccess();
    }

    @Override
    public boolean isReadOnly(Input input, Optional<Output> output) {
        return input instanceof Read || isRefused(output);
    }

    @Override
    public Object partition(Input input) {
        return REGISTER;
    }

    @Override
    public String describe(Input input, Optional<Output> output) {
        if (input instanceof Write write) {
            return "write(" + write.value() + ")" + (isRefused(output) ? " -> " + Text.english("history.refused") : "");
        }
        if (input instanceof CompareAndSet cas) {
            return "cas(" + cas.expected() + ", " + cas.value() + ")"
                    + output.map(known -> " -> " + Text.english(known.isSuccess() ? "result.done" : "history.refused"))
                            .orElse("");
        }
        return "read()" + output.map(known -> " -> " + describe(known.value())).orElse("");
    }

    @Override
    public String describe(Optional<Long> state) {
        return state.map(String::valueOf).orElse("nil");
    }
}
