// SPDX-License-Identifier: Apache-2.0
package io.multiraft.node.port;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.node.TraceEvent;
import io.multiraft.storage.Durability;
import io.multiraft.storage.WriteBatch;

/** An output of a node while it handles an event: a message, a write, a timer or a report. */
public sealed interface NodeEffect {

    /**
     * The node sends a request to another node.
     *
     * @param callId identifies the call and its reply; unique until the node restarts
     * @param method full name of the gRPC method
     * @param timeoutMicros time from now after which a reply is ignored
     * @param beforeFsync whether the request may be sent before the event's durable writes are on disk
     */
    record Call(long callId, Address to, String method, ByteString payload, long timeoutMicros, boolean beforeFsync)
            implements NodeEffect {}

    /** The node replies to a {@link NodeEvent.Request}. */
    record Reply(long requestId, ByteString payload) implements NodeEffect {}

    /** The node returns the result of a {@link NodeEvent.Task}. */
    record TaskResult(long taskId, ByteString result) implements NodeEffect {}

    /** The node sets a timer, which replaces a timer of the same name. */
    record SetTimer(String name, long delayMicros) implements NodeEffect {}

    /** The node cancels a timer. */
    record CancelTimer(String name) implements NodeEffect {}

    /** The node writes to its storage. */
    record Write(Durability durability, WriteBatch batch) implements NodeEffect {}

    /**
     * The node's state machine has applied a log entry. Emitted by the grader's test harness around Raft, not by Raft.
     */
    record Applied(long index, ByteString command) implements NodeEffect {}

    /**
     * An observation that the grader's test harness reports to the oracles, for example that a snapshot has replaced
     * the node's state.
     *
     * @param kind the kind of observation, for example {@code installed}
     * @param number an index, a count or a hash, depending on the kind
     * @param detail more data, whose type depends on the kind; null if there is none
     */
    record Report(String kind, long number, Object detail) implements NodeEffect {
        /** A report without a detail. */
        public Report(String kind, long number) {
            this(kind, number, null);
        }
    }

    /** The node emits a trace event. */
    record Traced(TraceEvent event) implements NodeEffect {}
}
