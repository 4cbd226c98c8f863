// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.multiraft.node.Node;
import io.multiraft.node.Reply;
import io.multiraft.node.Services;
import io.multiraft.node.port.MalformedMessageException;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodePort;
import io.multiraft.node.port.NodeRuntime;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Delivers events to a node, except for messages that cannot be decoded, have no handler, or break the
 * {@link RequestRules}. These are refused before any code of the node runs, so every exception that remains is a bug
 * of the node. A message is still decoded only once.
 */
final class RequestFilter implements NodePort {
    private static final Status NO_HANDLER =
            Status.UNIMPLEMENTED.withDescription("this server does not have the method");

    private final RequestRules rules;
    private final OutputBuffer output;
    private final NodePort node;
    private long requestId;
    private boolean hasFoundHandler;

    /** Creates the node of {@code nodeFactory}, in the runtime that {@code runtimeFactory} returns. */
    RequestFilter(
            RequestRules rules,
            OutputBuffer output,
            NodeRuntime.NodeFactory nodeFactory,
            Function<NodeRuntime.NodeFactory, NodePort> runtimeFactory) {
        this.rules = rules;
        this.output = output;
        this.node = runtimeFactory.apply(report -> {
            Node created = nodeFactory.create(report);
            return (context, services) -> created.start(context, new FilteredServices(services));
        });
    }

    @Override
    public List<NodeEffect> deliver(NodeEvent event, long nowMicros) {
        try {
            return event instanceof NodeEvent.Request request
                    ? deliverRequest(request, nowMicros)
                    : node.deliver(event, nowMicros);
        } catch (MalformedMessageException e) {
            if (event instanceof NodeEvent.Request) { // a malformed reply counts as lost
                output.refuse(requestId, Status.INTERNAL.withDescription(e.getMessage()));
            }
            return List.of();
        }
    }

    private List<NodeEffect> deliverRequest(NodeEvent.Request request, long nowMicros) {
        requestId = request.requestId();
        hasFoundHandler = false;
        List<NodeEffect> effects = node.deliver(request, nowMicros);
        if (!hasFoundHandler) {
            output.refuse(requestId, NO_HANDLER);
        }
        return effects;
    }

    private final class FilteredServices extends ForwardingServices {

        FilteredServices(Services services) {
            super(services);
        }

        @Override
        public <Q, R> void handleAsync(MethodDescriptor<Q, R> rpc, BiConsumer<Q, Reply<R>> handler) {
            RequestRules.Rule<Q> rule = rules.ruleFor(rpc);
            services.handleAsync(rpc, (request, reply) -> {
                hasFoundHandler = true;
                Q admitted;
                try {
                    admitted = rule.admit(request, output.callerOf(requestId));
                } catch (StatusException e) {
                    output.refuse(requestId, e.getStatus());
                    return;
                }
                handler.accept(admitted, reply);
            });
        }
    }
}
