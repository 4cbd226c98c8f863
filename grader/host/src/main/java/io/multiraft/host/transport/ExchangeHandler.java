// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.multiraft.host.rpc.Frame;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.Item;
import io.multiraft.node.Address;
import java.util.Optional;
import java.util.function.Consumer;

/** The server side of {@code HostService.Exchange}: receives the requests of other nodes and sends the replies. */
final class ExchangeHandler implements ServerCallHandler<Frame, Frame> {

    /** Header with the address of the node that opened the stream. */
    static final Metadata.Key<String> SENDER = Metadata.Key.of("multiraft-from", Metadata.ASCII_STRING_MARSHALLER);

    /** Header with the identity of the server that opened the stream. */
    static final Metadata.Key<Greeting> GREETING =
            Metadata.Key.of("multiraft-greeting-bin", ProtoUtils.metadataMarshaller(Greeting.getDefaultInstance()));

    /** The status of a stream that the {@link ConnectionGuard} has refused. */
    static final Status REFUSED =
            Status.FAILED_PRECONDITION.withDescription("the two servers are not members of the same cluster");

    /** Replies have no deadline of their own: the caller knows when it no longer needs them. */
    private static final long NO_DEADLINE_NANOS = Long.MAX_VALUE / 2;

    private final TransportLimits limits;
    private final TransportListener listener;
    private final ConnectionGuard guard;
    private final Consumer<Runnable> scheduleFlush;

    /** Passes requests to {@code listener}; {@code scheduleFlush} runs its argument at the transport's next flush. */
    ExchangeHandler(
            TransportLimits limits,
            TransportListener listener,
            ConnectionGuard guard,
            Consumer<Runnable> scheduleFlush) {
        this.limits = limits;
        this.listener = listener;
        this.guard = guard;
        this.scheduleFlush = scheduleFlush;
    }

    @Override
    public ServerCall.Listener<Frame> startCall(ServerCall<Frame, Frame> call, Metadata headers) {
        Address from = UnaryCallHandler.callerOf(headers.get(SENDER), call.getAttributes());
        if (!guard.accepts(from, Optional.ofNullable(headers.get(GREETING)))) {
            call.close(REFUSED, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        call.sendHeaders(new Metadata());
        call.request(limits.maxUnhandledFrames());
        listener.peerConnected(from);
        return new IncomingStream(call, from);
    }

    private final class IncomingStream extends ServerCall.Listener<Frame> {
        private final ServerCall<Frame, Frame> call;
        private final Address from;
        private final SendQueue replies = new SendQueue(limits);
        private boolean flushScheduled;
        private boolean closed;

        IncomingStream(ServerCall<Frame, Frame> call, Address from) {
            this.call = call;
            this.from = from;
        }

        @Override
        public void onMessage(Frame frame) {
            int last = frame.getItemsCount() - 1;
            for (int i = 0; i < last; i++) {
                passOn(frame.getItems(i), () -> {});
            }
            if (last < 0) {
                call.request(1);
            } else {
                passOn(frame.getItems(last), this::requestNextFrame);
            }
        }

        private void requestNextFrame() {
            if (!closed) {
                call.request(1);
            }
        }

        private void passOn(Item item, Runnable onHandled) {
            long callId = item.getCallId();
            listener.requestReceived(
                    from, item.getMethod(), item.getPayload(), payload -> reply(callId, payload), onHandled);
        }

        private void reply(long callId, ByteString payload) {
            if (closed) {
                return;
            }
            Item item = Item.newBuilder().setCallId(callId).setPayload(payload).build();
            long now = System.nanoTime();
            if (!replies.add(item, now + NO_DEADLINE_NANOS, now)) {
                listener.messageDropped(from, "reply", SendQueue.DROP_REASON);
            } else if (!flushScheduled) {
                flushScheduled = true;
                scheduleFlush.accept(this::flush);
            }
        }

        private void flush() {
            flushScheduled = false;
            if (!closed) {
                replies.flush(System.nanoTime(), call::isReady, call::sendMessage);
            }
        }

        @Override
        public void onReady() {
            flush();
        }

        @Override
        public void onHalfClose() {
            if (!closed) {
                closed = true;
                call.close(Status.OK, new Metadata());
            }
        }

        @Override
        public void onCancel() {
            closed = true;
        }

        @Override
        public void onComplete() {
            closed = true;
        }
    }
}
