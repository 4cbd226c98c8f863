// SPDX-License-Identifier: Apache-2.0
package io.multiraft.node;

import io.grpc.MethodDescriptor;
import io.multiraft.storage.Storage;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A node's access to its environment. All methods are called, and all callbacks run, on the node's event loop.
 * {@link #self}, {@link #random} and {@link #storage} always return the same objects.
 */
public interface NodeContext {

    /** This node's own address. */
    Address self();

    /**
     * Monotonic time in microseconds. It does not change during an event. Times from before a restart, or from another
     * node, cannot be compared with it.
     */
    long nowMicros();

    /**
     * Runs {@code task} once, in a separate event, after {@code delay}.
     *
     * @param name at most 1,000 characters; the timer replaces a timer of the same name that has not fired yet.
     *     Each layer of a node has names of its own
     * @param delay not negative
     */
    void setTimer(String name, Duration delay, Runnable task);

    /** Cancels the timer; has no effect if it is not set. */
    void cancelTimer(String name);

    /** The node's only source of randomness. */
    RandomGenerator random();

    /** The node's storage, which survives a crash. */
    Storage storage();

    /**
     * Sends {@code request} to {@code peer}. Request and reply can each be lost, delayed, reordered or duplicated.
     *
     * @param onReply called in a later event, at most once. It is never called if the call fails: there is no error
     *     notification
     */
    <Q, R> void call(Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply);

    /** Emits a trace event, which people and tools can read; it has no effect on the run or its grade. */
    void trace(TraceEvent event);
}
