// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard;

import io.grpc.MethodDescriptor;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.node.TraceEvent;
import io.multiraft.storage.Storage;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The context of a {@link ShardMember}. It has no storage, because records written there would not be replicated. */
record ContextWithoutStorage(NodeContext delegate) implements NodeContext {
    @Override
    public Storage storage() {
        throw new UnsupportedOperationException("The storage of a node belongs to Raft and the replicated service."
                + " A shard server keeps its data in the State that its application receives.");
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
    public <Q, R> void call(
            Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
        delegate.call(peer, rpc, request, options, onReply);
    }

    @Override
    public void trace(TraceEvent event) {
        delegate.trace(event);
    }
}
