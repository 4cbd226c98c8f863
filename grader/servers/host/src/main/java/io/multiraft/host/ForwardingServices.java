// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.multiraft.node.Reply;
import io.multiraft.node.Services;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Base of classes that wrap the handlers of a node in {@link #handleAsync}, and pass them on to {@link #services}. */
public abstract class ForwardingServices implements Services {
    protected final Services services;

    protected ForwardingServices(Services services) {
        this.services = services;
    }

    @Override
    public <Q, R> void handle(MethodDescriptor<Q, R> rpc, Function<Q, R> handler) {
        handleAsync(rpc, (request, reply) -> reply.send(handler.apply(request)));
    }

    @Override
    public void handleTask(String name, BiConsumer<ByteString, Reply<ByteString>> handler) {
        services.handleTask(name, handler);
    }
}
