// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.multiraft.host.rpc.Frame;
import io.multiraft.host.rpc.HostServiceGrpc;
import io.multiraft.host.rpc.Item;
import io.multiraft.node.Address;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The connection to one peer: a gRPC channel, the current stream on it, and a queue of requests that are not sent yet.
 * A stream that ended is reopened when there is something to send. Failed connections and streams are retried after a
 * short backoff, so that a restarted peer soon hears from its leader. The retries end soon after the deadline of the last
 * request, because the peer may have left for good.
 */
final class PeerConnection {
    private static final long MIN_BACKOFF_MILLIS = 25;
    private static final long MAX_BACKOFF_MILLIS = 100;
    /** A slow lookup or handshake must be able to outlast requests with short deadlines. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Address peer;
    private final PeerChannel channel;
    private final Supplier<Metadata> headers;
    private final EventLoop loop;
    private final TransportLimits limits;
    private final TransportListener listener;
    private final ConnectionGuard guard;
    private final SendQueue sendQueue;

    private Optional<PeerStream> stream = Optional.empty();
    private long backoffMillis = MIN_BACKOFF_MILLIS;
    private long neededUntilNanos = System.nanoTime();
    private boolean backingOff;
    private boolean closed;

    /** True from {@link #connect} until the peer has accepted a stream. */
    private boolean wantsStream;

    /** Creates a connection without a stream; {@code route} is the address at which the peer is reachable. */
    PeerConnection(
            Address peer,
            Address route,
            Function<InetSocketAddress, ManagedChannel> channelFactory,
            Supplier<Metadata> headers,
            EventLoop loop,
            TransportLimits limits,
            TransportListener listener,
            ConnectionGuard guard) {
        this.peer = peer;
        this.channel = new PeerChannel(
                route, loop, channelFactory, this::endBackoff, cause -> listener.connectFailed(peer, cause));
        this.guard = guard;
        this.headers = headers;
        this.loop = loop;
        this.limits = limits;
        this.listener = listener;
        this.sendQueue = new SendQueue(limits, limits.maxQueuedBytesPerPeer());
    }

    /** Queues a request for the next {@link #flush}, or drops it if the queue is full. */
    void enqueue(long callId, String method, ByteString payload, long deadlineNanos) {
        keepUntil(deadlineNanos);
        Item item = Item.newBuilder()
                .setCallId(callId)
                .setMethod(method)
                .setPayload(payload)
                .build();
        if (!sendQueue.add(item, deadlineNanos, System.nanoTime())) {
            listener.messageDropped(peer, method, SendQueue.DROP_REASON);
        }
    }

    private void keepUntil(long deadlineNanos) {
        if (deadlineNanos - neededUntilNanos > 0) {
            neededUntilNanos = deadlineNanos;
        }
    }

    /** Whether the connection has been closed, or has given up. Further requests need a new one. */
    boolean isClosed() {
        return closed;
    }

    /** To be called before a retry. */
    private void closeUnlessNeeded() {
        if (System.nanoTime() - neededUntilNanos > LINGER_NANOS) {
            close();
        }
    }

    /** Opens a stream even if there is nothing to send, and retries for some seconds until the peer accepts one. */
    void connect() {
        keepUntil(System.nanoTime());
        wantsStream = true;
        flush();
    }

    /** Sends queued requests until the stream is no longer ready. The rest follows when it is ready again. */
    void flush() {
        if (closed || backingOff || (sendQueue.isEmpty() && !wantsStream)) {
            return;
        }
        channel.followName();
        if (stream.isEmpty()) {
            openStream();
        }
        stream.ifPresent(PeerStream::send);
    }

    /** Closes the stream and the channel; queued requests are lost. */
    void close() {
        closed = true;
        stream.ifPresent(open -> open.call.cancel("the node is stopping", null));
        stream = Optional.empty();
        channel.close();
    }

    private void openStream() {
        if (channel.get().isEmpty() || !guard.mayConnect(peer)) {
            channel.reconnect();
            backOff();
            return;
        }
        PeerStream opened = new PeerStream(channel.get().orElseThrow());
        stream = Optional.of(opened);
        opened.start();
        runAfterBackoff(() -> opened.retryConnecting());
    }

    private void runAfterBackoff(Runnable next) {
        var _ = loop.schedule(next, backoffMillis, TimeUnit.MILLISECONDS);
        backoffMillis = Math.min(2 * backoffMillis, MAX_BACKOFF_MILLIS);
    }

    private void handleClosedStream(PeerStream closedStream) {
        if (closed || stream.filter(present -> present == closedStream).isEmpty()) {
            return;
        }
        stream = Optional.empty();
        backOff();
        listener.streamClosed(peer);
    }

    private void backOff() {
        backingOff = true;
        runAfterBackoff(this::endBackoff);
    }

    private void endBackoff() {
        backingOff = false;
        closeUnlessNeeded();
        flush();
    }

    /** A single stream to the peer. */
    private final class PeerStream extends ClientCall.Listener<Frame> {
        private final ClientCall<Frame, Frame> call;
        private final int guardRevision = guard.revision();
        private boolean connected;

        PeerStream(ManagedChannel openChannel) {
            call = openChannel.newCall(HostServiceGrpc.getExchangeMethod(), CallOptions.DEFAULT.withWaitForReady());
        }

        void start() {
            call.start(this, headers.get());
            call.request(limits.maxUnhandledFrames());
        }

        void send() {
            sendQueue.flush(System.nanoTime(), call::isReady, call::sendMessage);
        }

        /** Retries until there is a connection. gRPC's own backoff grows to two minutes, which is too long here. */
        void retryConnecting() {
            if (!closed
                    && !connected
                    && stream.filter(present -> present == this).isPresent()) {
                channel.reconnect();
                runAfterBackoff(this::retryConnecting);
                closeUnlessNeeded();
            }
        }

        @Override
        public void onHeaders(Metadata replyHeaders) {
            wantsStream = false;
        }

        @Override
        public void onReady() {
            connected = true;
            flush();
        }

        @Override
        public void onMessage(Frame frame) {
            if (guardRevision != guard.revision()) {
                call.cancel("the stream must be opened again", null);
                return;
            }
            backoffMillis = MIN_BACKOFF_MILLIS; // only a reply shows that the peer works
            int last = frame.getItemsCount() - 1;
            for (int i = 0; i < last; i++) {
                listener.replyReceived(
                        frame.getItems(i).getCallId(), frame.getItems(i).getPayload(), () -> {});
            }
            if (last < 0) {
                call.request(1);
            } else {
                Item item = frame.getItems(last);
                listener.replyReceived(item.getCallId(), item.getPayload(), () -> call.request(1));
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (status.getCode() == ExchangeHandler.REFUSED.getCode()) {
                guard.refusedBy(peer);
            } else if (status.getCode() == Status.Code.NOT_FOUND) { // see RequiredCluster
                listener.connectFailed(peer, status.asException(trailers));
            }
            handleClosedStream(this);
        }
    }
}
