// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.multiraft.host.transport.Caller;
import java.util.HashMap;
import java.util.Map;

/**
 * What a real server demands of requests before its node sees them. The code of the labs trusts its requests, because
 * in the simulator they all come from other nodes. A port gets whatever somebody sends. Immutable.
 */
public final class RequestRules {
    /** Admits every request that can be decoded. */
    public static final RequestRules NONE = new RequestRules(Map.of());

    private final Map<String, Rule<?>> byMethod;

    /** The rule for the requests of one method. */
    @FunctionalInterface
    public interface Rule<Q> {
        /**
         * Returns the request that the node shall handle. Called on the node's event loop.
         *
         * @throws StatusException to refuse the request
         */
        Q admit(Q request, Caller caller) throws StatusException;
    }

    private RequestRules(Map<String, Rule<?>> byMethod) {
        this.byMethod = byMethod;
    }

    /** A copy in which {@code method} has this rule. */
    public <Q> RequestRules with(MethodDescriptor<Q, ?> method, Rule<Q> rule) {
        Map<String, Rule<?>> all = new HashMap<>(byMethod);
        all.put(method.getFullMethodName(), rule);
        return new RequestRules(all);
    }

    /** For rules: refuses the request with {@code INVALID_ARGUMENT} unless {@code condition} holds. */
    public static void require(boolean condition, String description) throws StatusException {
        if (!condition) {
            throw Status.INVALID_ARGUMENT.withDescription(description).asException();
        }
    }

    /** For rules: checks what the commands of all clients have in common. */
    public static void requireCommand(boolean hasCommand, long sequence) throws StatusException {
        require(hasCommand, "command is missing");
        require(sequence >= 0, "sequence must not be negative");
    }

    @SuppressWarnings("unchecked") // guaranteed by with
    <Q> Rule<Q> ruleFor(MethodDescriptor<Q, ?> method) {
        Rule<Q> admitAll = (request, caller) -> request;
        return (Rule<Q>) byMethod.getOrDefault(method.getFullMethodName(), admitAll);
    }
}
