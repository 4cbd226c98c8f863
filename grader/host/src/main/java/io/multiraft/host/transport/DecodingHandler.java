// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import io.grpc.ForwardingServerCall;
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
final class DecodingHandler<Q, R> implements ServerCallHandler<InputStream, R> {
    private final ServerMethodDefinition<Q, R> method;

    private DecodingHandler(ServerMethodDefinition<Q, R> method) {
        this.method = method;
    }

    /** A copy of {@code service} with such a handler in front of each method. */
    static ServerServiceDefinition protect(ServerServiceDefinition service) {
        List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
        service.getMethods().forEach(method -> methods.add(new DecodingHandler<>(method).definition()));
        ServiceDescriptor original = service.getServiceDescriptor();
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(original.getName()).setSchemaDescriptor(original.getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder result = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(result::addMethod);
        return result.build();
    }

    private ServerMethodDefinition<InputStream, R> definition() {
        MethodDescriptor<Q, R> typed = method.getMethodDescriptor();
        return ServerMethodDefinition.create(
                typed.toBuilder(new StreamMarshaller(), typed.getResponseMarshaller())
                        .build(),
                this);
    }

    @Override
    public ServerCall.Listener<InputStream> startCall(ServerCall<InputStream, R> call, Metadata headers) {
        TypedCall typed = new TypedCall(call);
        return new DecodingListener(typed, method.getServerCallHandler().startCall(typed, headers));
    }

    /** The call as the method's own handler sees it. What that handler sends after the call has ended is ignored. */
    private final class TypedCall extends ForwardingServerCall.SimpleForwardingServerCall<Q, R> {
        private boolean closed;

        @SuppressWarnings("unchecked") // only getMethodDescriptor depends on the type of the requests
        TypedCall(ServerCall<InputStream, R> call) {
            super((ServerCall<Q, R>) call);
        }

        @Override
        public MethodDescriptor<Q, R> getMethodDescriptor() {
            return method.getMethodDescriptor();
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

    private final class DecodingListener extends ServerCall.Listener<InputStream> {
        private final TypedCall call;
        private ServerCall.Listener<Q> next;

        DecodingListener(TypedCall call, ServerCall.Listener<Q> next) {
            this.call = call;
            this.next = next;
        }

        @Override
        public void onMessage(InputStream encoded) {
            Q message;
            try {
                message = method.getMethodDescriptor().parseRequest(encoded);
            } catch (RuntimeException e) {
                Status status = Status.fromThrowable(e);
                refuse(
                        status.getCode() == Status.Code.UNKNOWN
                                ? Status.INTERNAL.withDescription("cannot read the request")
                                : status);
                return;
            }
            if (message instanceof Greeting greeting && !Greetings.isComplete(greeting)) {
                refuse(Greetings.INCOMPLETE);
            } else {
                next.onMessage(message);
            }
        }

        private void refuse(Status status) {
            call.close(status, new Metadata());
            next.onCancel();
            next = new ServerCall.Listener<>() {};
        }

        @Override
        public void onHalfClose() {
            next.onHalfClose();
        }

        @Override
        public void onCancel() {
            next.onCancel();
        }

        @Override
        public void onComplete() {
            next.onComplete();
        }

        @Override
        public void onReady() {
            next.onReady();
        }
    }

    /** gRPC keeps the stream of a message open until the listener has returned. */
    private static final class StreamMarshaller implements MethodDescriptor.Marshaller<InputStream> {
        @Override
        public InputStream stream(InputStream value) {
            return value;
        }

        @Override
        public InputStream parse(InputStream stream) {
            return stream;
        }
    }
}
