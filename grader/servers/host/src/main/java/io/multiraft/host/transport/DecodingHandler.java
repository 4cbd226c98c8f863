// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.multiraft.host.rpc.Greeting;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Ends a call whose message cannot be decoded with the status that gRPC specifies for this. By itself, grpc-java takes
 * it for a bug of the server: it replies {@code UNKNOWN}, and logs a stack trace.
 */
final class DecodingHandler<R> implements ServerCallHandler<Object, R> {
    private final ServerMethodDefinition<Object, R> method;

    @SuppressWarnings("unchecked") // the method gets only what its own marshaller has parsed
    private DecodingHandler(ServerMethodDefinition<?, R> method) {
        this.method = (ServerMethodDefinition<Object, R>) method;
    }

    /** A copy of {@code service} with such a handler in front of each method. */
    static ServerServiceDefinition protect(ServerServiceDefinition service) {
        List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
        service.getMethods().forEach(method -> methods.add(new DecodingHandler<>(method).definition()));
        return withMethods(service.getServiceDescriptor(), methods);
    }

    /** A service with other methods. It keeps the name and the schema of {@code original}, which reflection needs. */
    static ServerServiceDefinition withMethods(ServiceDescriptor original, List<ServerMethodDefinition<?, ?>> methods) {
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(original.getName()).setSchemaDescriptor(original.getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder result = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(result::addMethod);
        return result.build();
    }

    private ServerMethodDefinition<Object, R> definition() {
        MethodDescriptor<Object, R> typed = method.getMethodDescriptor();
        return ServerMethodDefinition.create(
                typed.toBuilder().setRequestMarshaller(new Decoder()).build(), this);
    }

    @Override
    public ServerCall.Listener<Object> startCall(ServerCall<Object, R> original, Metadata headers) {
        ServerCall<Object, R> call = new SilentAfterClose(original);
        return new ForwardingServerCallListener<>() {
            private ServerCall.Listener<Object> next =
                    method.getServerCallHandler().startCall(call, headers);

            @Override
            protected ServerCall.Listener<Object> delegate() {
                return next;
            }

            @Override
            public void onMessage(Object message) {
                if (message instanceof Status refusal) {
                    call.close(refusal, new Metadata());
                    next.onCancel();
                    next = new ServerCall.Listener<>() {};
                } else {
                    next.onMessage(message);
                }
            }
        };
    }

    /** The call as the method's own handler sees it. What that handler sends after the call has ended is ignored. */
    private final class SilentAfterClose extends ForwardingServerCall.SimpleForwardingServerCall<Object, R> {
        private boolean closed;

        SilentAfterClose(ServerCall<Object, R> call) {
            super(call);
        }

        @Override
        public void sendMessage(R message) {
            if (!closed) {
                super.sendMessage(message);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                super.close(status, trailers);
            }
        }
    }

    /** Parses a request, or returns the {@link Status} with which it is refused. */
    private final class Decoder implements MethodDescriptor.Marshaller<Object> {
        @Override
        public InputStream stream(Object request) {
            return method.getMethodDescriptor().streamRequest(request);
        }

        @Override
        public Object parse(InputStream encoded) {
            try {
                Object request = method.getMethodDescriptor().parseRequest(encoded);
                return request instanceof Greeting greeting && !Greetings.isComplete(greeting)
                        ? Greetings.INCOMPLETE
                        : request;
            } catch (RuntimeException e) {
                Status status = Status.fromThrowable(e);
                return status.getCode() == Status.Code.UNKNOWN
                        ? Status.INTERNAL.withDescription("cannot read the request")
                        : status;
            }
        }
    }
}
