// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.multiraft.node.Address;

/** Receives a node's messages from its transport. Called on the node's event loop. */
public interface TransportListener {

    /** The node {@code from} has opened a stream to this node. */
    void peerConnected(Address from);

    /**
     * A request has arrived.
     *
     * @param from the node that sent it, or the remote address of the connection if the client is not a node
     * @param method full name of the gRPC method
     * @param replySender sends the reply
     * @param onHandled must be run when the node has handled the request; then the transport accepts more from the
     *     sender
     */
    void requestReceived(Address from, String method, ByteString payload, ReplySender replySender, Runnable onHandled);

    /**
     * The reply to a call of this node has arrived.
     *
     * @param callId the id that was given to {@link Transport#call}
     * @param onHandled must be run when the node has handled the reply; then the transport accepts more from the peer
     */
    void replyReceived(long callId, ByteString payload, Runnable onHandled);

    /**
     * A request or reply to {@code peer} was dropped before it was sent.
     *
     * @param method full name of the gRPC method; the text {@code "reply"} if a reply was dropped
     */
    void messageDropped(Address peer, String method, String reason);

    /** An attempt to connect to {@code peer} has failed. It is repeated for as long as the connection is needed. */
    default void connectFailed(Address peer, Throwable cause) {}

    /** The stream to {@code peer} has ended, so the requests that were sent on it will get no reply. */
    default void streamClosed(Address peer) {}

    /** Sends the reply to one request. */
    interface ReplySender {
        /** Queues the reply for the next {@link Transport#flush}. Called at most once, on the event loop. */
        void send(ByteString payload);

        /** Tells the caller that the request was not executed. Called instead of {@link #send}. */
        default void refuse(Status status) {}

        /** Who waits for the reply. */
        default Caller caller() {
            return Caller.CLIENT;
        }
    }
}
