// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import io.multiraft.node.Address;
import io.multiraft.node.TraceEvent;

/** Is notified of what happens to a node. Called on the node's event loop, so it must neither block nor throw. */
public interface HostListener {

    /** Ignores all notifications. */
    HostListener SILENT = new HostListener() {};

    /**
     * The node emitted a trace event.
     *
     * @param nowMicros time of the event on the node's clock
     */
    default void traceEmitted(Address node, long nowMicros, TraceEvent event) {}

    /**
     * The node has stopped because its code or its storage threw {@code cause}, or its storage could not be closed. An
     * unfinished batch of events is discarded: its writes may be lost, and its messages are not sent, except for calls
     * marked {@code beforeFsync}. Other nodes in the process continue.
     *
     * @param during what the node was doing, as a noun phrase, for example {@code timer election}
     */
    default void nodeFailed(Address node, String during, Throwable cause) {}

    /**
     * A request or reply to {@code peer} was dropped before it was sent.
     *
     * @param method full name of the gRPC method; {@code reply} if a reply was dropped
     */
    default void messageDropped(Address node, Address peer, String method, String reason) {}

    /** An attempt to connect to {@code peer} has failed. It is repeated for as long as the connection is needed. */
    default void connectFailed(Address node, Address peer, Throwable cause) {}

    /** The server has waited long for others to start. {@code advice} is a line for the user who starts them. */
    default void waits(Address node, String advice) {}

    /** The stream to {@code peer} has ended, so the requests that were sent on it will get no reply. */
    default void streamClosed(Address node, Address peer) {}

    /** The writes of a batch of events are on disk, which has taken {@code nanos}. */
    default void synced(Address node, long nanos) {}

    /** All replies that the node has produced so far have been passed to the network. */
    default void repliesSent(Address node) {}
}
