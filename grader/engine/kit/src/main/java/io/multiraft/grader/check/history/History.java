// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Records the calls and returns of concurrent operations, in the order in which they happen.
 *
 * @param <I> input of an operation
 * @param <O> output of an operation
 */
public final class History<I, O> {
    private final List<Operation<I, O>> operations = new ArrayList<>();
    private long nextEventIndex;

    /**
     * Records that a client has called an operation.
     *
     * @param time the time of the call, for display
     * @return the number of the operation, for {@link #recordReturn}
     */
    public int recordCall(int client, I input, long time) {
        operations.add(new Operation<>(
                client, input, Optional.empty(), nextEventIndex++, Operation.PENDING, time, Operation.PENDING));
        return operations.size() - 1;
    }

    /**
     * Records that an operation has returned. Until then, it is pending.
     *
     * @param output empty if it is not known
     * @param time the time of the return, for display
     */
    public void recordReturn(int operation, Optional<O> output, long time) {
        Operation<I, O> call = operations.get(operation);
        if (!call.isPending()) {
            throw new IllegalStateException("operation " + operation + " has returned already: " + call);
        }
        operations.set(
                operation,
                new Operation<>(
                        call.client(),
                        call.input(),
                        output,
                        call.callIndex(),
                        nextEventIndex++,
                        call.callTime(),
                        time));
    }

    /** All operations, in the order of their calls; those that have not returned are pending. */
    public List<Operation<I, O>> operations() {
        return List.copyOf(operations);
    }
}
