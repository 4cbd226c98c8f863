// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import com.google.common.base.Strings;
import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.multiraft.host.rpc.Frame;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.Item;
import io.multiraft.host.rpc.Refusal;
import io.multiraft.node.Address;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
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

    /** Further refusals for a caller that does not read them are dropped. So many fit into one frame. */
    private static final int MAX_QUEUED_REFUSALS = 4_096;

    /** A full queue of replies stops further requests. Those that have arrived may fill it to this multiple of its size. */
    private static final long REPLY_QUEUE_FACTOR = 6;

    /** The replies of all streams may fill this multiple of one queue. Beyond it, each stream may queue only one frame. */
    private static final long ALL_QUEUES_FACTOR = 16;

    private final TransportLimits limits;
    private final TransportListener listener;
    private final ConnectionGuard guard;
    private final EventLoop loop;
    private final Consumer<Runnable> scheduleFlush;
    private long allQueuedBytes;

    /** Passes requests to {@code listener}; {@code scheduleFlush} runs its argument at the transport's next flush. */
    ExchangeHandler(
            TransportLimits limits,
            TransportListener listener,
            ConnectionGuard guard,
            EventLoop loop,
            Consumer<Runnable> scheduleFlush) {
        this.limits = limits;
        this.listener = listener;
        this.guard = guard;
        this.loop = loop;
        this.scheduleFlush = scheduleFlush;
    }

    @Override
    public ServerCall.Listener<Frame> startCall(ServerCall<Frame, Frame> call, Metadata headers) {
        Address from = UnaryCallHandler.callerOf(headers.get(SENDER), call.getAttributes());
        Optional<Greeting> greeting;
        try {
            greeting = Optional.ofNullable(headers.get(GREETING));
        } catch (IllegalArgumentException e) {
            return refuse(call, Status.INTERNAL.withDescription("cannot parse the header " + GREETING.name()));
        }
        if (!greeting.map(Greetings::isComplete).orElse(true)) {
            return refuse(call, Greetings.INCOMPLETE);
        } else if (!guard.accepts(from, greeting)) {
            return refuse(call, REFUSED);
        }
        call.sendHeaders(new Metadata());
        call.request(limits.maxUnhandledFrames());
        listener.peerConnected(from);
        return new IncomingStream(call, from, guard.identify(from, greeting));
    }

    static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, Status status) {
        call.close(status, new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private final class IncomingStream extends ServerCall.Listener<Frame> {
        private final ServerCall<Frame, Frame> call;
        private final Address from;
        private final Caller caller;
        private final SendQueue replies = new SendQueue(limits, REPLY_QUEUE_FACTOR * limits.maxQueuedBytesPerPeer());
        private final List<Refusal> refusals = new ArrayList<>();
        private final int guardRevision = guard.revision();

        /** The part of {@link #allQueuedBytes} that belongs to this stream. */
        private long countedBytes;

        private long pendingRequests;
        private int framesToRequest;

        /** Present once the caller has sent its last request. */
        private Optional<Future<?>> timeout = Optional.empty();

        private boolean flushScheduled;
        private boolean closed;

        IncomingStream(ServerCall<Frame, Frame> call, Address from, Caller caller) {
            this.call = call;
            this.from = from;
            this.caller = caller;
        }

        @Override
        public void onMessage(Frame frame) {
            if (caller != Caller.CLIENT && guardRevision != guard.revision()) {
                close(Status.UNAVAILABLE.withDescription("the stream must be opened again"));
                return;
            }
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
            framesToRequest++;
            requestFramesIfRepliesFit();
        }

        private void requestFramesIfRepliesFit() {
            if (!closed && framesToRequest > 0 && replies.bytes() < limits.maxQueuedBytesPerPeer()) {
                int count = framesToRequest;
                framesToRequest = 0;
                call.request(count);
            }
        }

        private void passOn(Item item, Runnable onHandled) {
            pendingRequests++;
            listener.requestReceived(
                    from, item.getMethod(), item.getPayload(), new PendingRequest(item.getCallId()), onHandled);
        }

        private void reply(long callId, ByteString payload) {
            if (closed) {
                return;
            }
            Item item = Item.newBuilder().setCallId(callId).setPayload(payload).build();
            long now = System.nanoTime();
            boolean exceedsShare = allQueuedBytes >= ALL_QUEUES_FACTOR * limits.maxQueuedBytesPerPeer()
                    && !replies.isEmpty()
                    && replies.bytes() + payload.size() > limits.maxFrameBytes();
            if (exceedsShare || !replies.add(item, now + NO_DEADLINE_NANOS, now)) {
                listener.messageDropped(from, "reply", SendQueue.DROP_REASON);
            }
            countQueuedBytes();
        }

        private void countQueuedBytes() {
            allQueuedBytes += replies.bytes() - countedBytes;
            countedBytes = replies.bytes();
        }

        private void finishRequest() {
            pendingRequests--;
            if (!flushScheduled) {
                flushScheduled = true;
                scheduleFlush.accept(this::flush);
            }
        }

        private void flush() {
            flushScheduled = false;
            if (closed) {
                return;
            }
            replies.flush(System.nanoTime(), call::isReady, call::sendMessage);
            countQueuedBytes();
            requestFramesIfRepliesFit();
            if (!refusals.isEmpty() && call.isReady()) {
                call.sendMessage(Frame.newBuilder().addAllRefusals(refusals).build());
                refusals.clear();
            }
            if (timeout.isPresent() && pendingRequests == 0 && replies.isEmpty() && refusals.isEmpty()) {
                close(Status.OK);
            }
        }

        @Override
        public void onReady() {
            flush();
        }

        @Override
        public void onHalfClose() {
            timeout = Optional.of(loop.schedule(
                    () -> close(UnaryCallHandler.NO_REPLY),
                    limits.unaryCallTimeout().toMillis(),
                    TimeUnit.MILLISECONDS));
            flush();
        }

        private void close(Status status) {
            if (!closed) {
                closed = true;
                call.close(status, new Metadata());
            }
        }

        @Override
        public void onCancel() {
            onComplete();
        }

        @Override
        public void onComplete() {
            closed = true;
            replies.clear();
            countQueuedBytes();
            timeout.ifPresent(task -> task.cancel(false));
        }

        private final class PendingRequest implements TransportListener.ReplySender {
            private final long callId;

            PendingRequest(long callId) {
                this.callId = callId;
            }

            @Override
            public void send(ByteString payload) {
                reply(callId, payload);
                finishRequest();
            }

            @Override
            public void refuse(Status status) {
                if (refusals.size() < MAX_QUEUED_REFUSALS) {
                    refusals.add(Refusal.newBuilder()
                            .setCallId(callId)
                            .setCode(status.getCode().value())
                            .setDescription(Strings.nullToEmpty(status.getDescription()))
                            .build());
                }
                finishRequest();
            }

            @Override
            public Caller caller() {
                return caller;
            }
        }
    }
}
