// SPDX-License-Identifier: Apache-2.0
package io.multiraft.node;

import io.grpc.MethodDescriptor;
import io.multiraft.storage.Storage;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Passes all calls to another context. A subclass overrides the methods that it wants to change. */
public abstract class ForwardingNodeContext implements NodeContext {
    private final NodeContext delegate;

    /** Creates a context that passes all calls to {@code delegate}. */
    protected ForwardingNodeContext(NodeContext delegate) {
        this.delegate = delegate;
    }

    @Override
    public Address self() {
        return delegate.self();
    }

    @Override
    public long nowMicros() {
        return delegate.nowMicros();
    }

    @Override
    public void setTimer(String name, Duration delay, Runnable task) {
        delegate.setTimer(name, delay, task);
    }

    @Override
    public void cancelTimer(String name) {
        delegate.cancelTimer(name);
    }

    @Override
    public RandomGenerator random() {
        return delegate.random();
    }

    @Override
    public Storage storage() {
        return delegate.storage();
    }

    @Override
    public <Q, R> void call(
            Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
        delegate.call(peer, rpc, request, options, onReply);
    }

    @Override
    public void trace(TraceEvent event) {
        delegate.trace(event);
    }
}
