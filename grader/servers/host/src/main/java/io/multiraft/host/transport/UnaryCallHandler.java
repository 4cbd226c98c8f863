// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.multiraft.node.Address;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Serves unary gRPC methods to any gRPC client. Messages stay encoded until the node decodes them. */
final class UnaryCallHandler implements ServerCallHandler<ByteString, ByteString> {
    static final Status NO_REPLY = Status.DEADLINE_EXCEEDED.withDescription("the node did not reply");

    private static final Status NOT_ONE_MESSAGE =
            Status.INTERNAL.withDescription("a unary call needs exactly one request");

    private static final Status REPLY_DROPPED =
            Status.UNAVAILABLE.withDescription("the reply was dropped, because too many others wait to be read");

    /** Replies that their callers have not read yet may take this multiple of the size of the pending requests. */
    private static final long UNSENT_REPLIES_FACTOR = 4;

    /** A smaller reply is always sent, so that callers who do not read cannot silence the server. */
    private static final int LARGE_REPLY_BYTES = 4 << 10;

    private final TransportLimits limits;
    private final TransportListener listener;
    private final EventLoop loop;
    private int pendingCalls;
    private long pendingBytes;
    private long unsentReplyBytes;

    UnaryCallHandler(TransportLimits limits, TransportListener listener, EventLoop loop) {
        this.limits = limits;
        this.listener = listener;
        this.loop = loop;
    }

    /**
     * Defines a service whose methods are all handled by this object.
     *
     * @throws IllegalArgumentException if one of the methods is not unary
     */
    ServerServiceDefinition definitionOf(ServiceDescriptor service) {
        List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
        service.getMethods()
                .forEach(method -> methods.add(ServerMethodDefinition.create(withByteStrings(method), this)));
        return DecodingHandler.withMethods(service, methods);
    }

    private static MethodDescriptor<ByteString, ByteString> withByteStrings(MethodDescriptor<?, ?> method) {
        if (method.getType() != MethodType.UNARY) {
            throw new IllegalArgumentException(method.getFullMethodName() + " is not unary");
        }
        return method.toBuilder(new ByteStringMarshaller(), new ByteStringMarshaller())
                .build();
    }

    /** The name that the caller gives in its headers, or else its remote address. */
    static Address callerOf(String declaredName, Attributes connection) {
        return new Address(
                declaredName == null || declaredName.isBlank()
                        ? String.valueOf(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                        : declaredName);
    }

    @Override
    public ServerCall.Listener<ByteString> startCall(ServerCall<ByteString, ByteString> call, Metadata headers) {
        // A second message is an error in a unary call, but it arrives only if two messages are requested.
        call.request(2);
        return new UnaryCall(call, callerOf(headers.get(ExchangeHandler.SENDER), call.getAttributes()));
    }

    private final class UnaryCall extends ServerCall.Listener<ByteString> implements TransportListener.ReplySender {
        private final ServerCall<ByteString, ByteString> call;
        private final Address from;
        private ByteString request = ByteString.EMPTY;
        private int messages;
        private int bytes;
        private int replyBytes;
        /** Present while the call is counted as pending. */
        private Optional<Future<?>> timeout = Optional.empty();

        private boolean closed;

        UnaryCall(ServerCall<ByteString, ByteString> call, Address from) {
            this.call = call;
            this.from = from;
        }

        @Override
        public void onMessage(ByteString message) {
            request = message;
            if (++messages > 1) {
                close(NOT_ONE_MESSAGE);
            }
        }

        @Override
        public void onHalfClose() {
            if (messages != 1) {
                close(NOT_ONE_MESSAGE);
                return;
            }
            if (pendingCalls >= limits.maxPendingUnaryCalls()
                    || pendingBytes + request.size() > limits.maxPendingUnaryBytes()) {
                close(Status.RESOURCE_EXHAUSTED.withDescription("too many pending calls"));
                return;
            }
            bytes = request.size();
            pendingCalls++;
            pendingBytes += bytes;
            timeout = Optional.of(loop.schedule(
                    () -> close(NO_REPLY), limits.unaryCallTimeout().toMillis(), TimeUnit.MILLISECONDS));
            listener.requestReceived(from, call.getMethodDescriptor().getFullMethodName(), request, this, () -> {});
            request = ByteString.EMPTY;
        }

        @Override
        public void send(ByteString payload) {
            if (payload.size() >= LARGE_REPLY_BYTES
                    && unsentReplyBytes >= UNSENT_REPLIES_FACTOR * limits.maxPendingUnaryBytes()) {
                close(REPLY_DROPPED);
            } else if (!closed && !call.isCancelled()) {
                replyBytes = payload.size();
                unsentReplyBytes += replyBytes;
                call.sendHeaders(new Metadata());
                call.sendMessage(payload);
                close(Status.OK);
            }
        }

        @Override
        public void refuse(Status status) {
            close(status);
        }

        private void close(Status status) {
            if (!closed) {
                release();
                if (!call.isCancelled()) {
                    call.close(status, new Metadata());
                }
            }
        }

        @Override
        public void onCancel() {
            release();
            onComplete();
        }

        @Override
        public void onComplete() {
            unsentReplyBytes -= replyBytes;
            replyBytes = 0;
        }

        private void release() {
            closed = true;
            if (timeout.isPresent()) {
                timeout.get().cancel(false);
                timeout = Optional.empty();
                pendingCalls--;
                pendingBytes -= bytes;
            }
        }
    }

    /** Passes messages through without decoding them. */
    private static final class ByteStringMarshaller implements MethodDescriptor.Marshaller<ByteString> {
        @Override
        public InputStream stream(ByteString value) {
            return value.newInput();
        }

        @Override
        public ByteString parse(InputStream stream) {
            try {
                return ByteString.readFrom(stream);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
