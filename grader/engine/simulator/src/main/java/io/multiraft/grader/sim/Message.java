// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A request or a reply that one node sends to another. */
public final class Message {

    /** Number of bytes that are added to each payload when the size of a message is counted. */
    public static final int ENVELOPE_BYTES = 32;

    /** Observers compare the name of each message with constants, which is fastest if it is the same string. */
    private static final Map<String, String> METHOD_NAMES = new ConcurrentHashMap<>();

    private final long id;
    private final Address from;
    private final Address to;
    private final String method;
    private final String methodName;
    private final ByteString payload;
    private final long callId;
    private final int senderIncarnation;
    private final Message request;
    private final long sentMicros;
    private final boolean sentBeforeFsync;
    private final long deadlineMicros;
    private long sentEvent;
    private MessageLite parsed;

    /** The link on which the message travels; null until it is sent. */
    SimNetwork.LinkState link;

    /** A request. */
    Message(
            long id,
            Address from,
            int incarnation,
            Address to,
            String method,
            ByteString payload,
            long callId,
            long now,
            boolean sentBeforeFsync,
            long deadlineMicros) {
        this.id = id;
        this.from = from;
        this.to = to;
        this.method = method;
        this.methodName = nameOf(method);
        this.payload = payload;
        this.callId = callId;
        this.senderIncarnation = incarnation;
        this.request = null;
        this.sentMicros = now;
        this.sentBeforeFsync = sentBeforeFsync;
        this.deadlineMicros = deadlineMicros;
    }

    /** The reply to {@code request}. */
    Message(long id, Message request, int incarnation, ByteString payload, long now) {
        this.id = id;
        this.from = request.to;
        this.to = request.from;
        this.method = request.method;
        this.methodName = request.methodName;
        this.payload = payload;
        this.callId = request.callId;
        this.senderIncarnation = incarnation;
        this.request = request;
        this.sentMicros = now;
        this.sentBeforeFsync = false;
        this.deadlineMicros = request.deadlineMicros;
    }

    private static String nameOf(String method) {
        String known = METHOD_NAMES.get(method);
        return known != null
                ? known
                : METHOD_NAMES.computeIfAbsent(
                        method, key -> key.substring(key.lastIndexOf('/') + 1).intern());
    }

    /** Number of the message in its run. All copies of a duplicated message have the same number. */
    public long id() {
        return id;
    }

    /** The sender. */
    public Address from() {
        return from;
    }

    /** The receiver. */
    public Address to() {
        return to;
    }

    /** Full name of the gRPC method. A reply has the same method as its request. */
    public String method() {
        return method;
    }

    /** Name of the method without its service. */
    public String methodName() {
        return methodName;
    }

    /** The serialised message. */
    public ByteString payload() {
        return payload;
    }

    /** Size of the payload plus {@link #ENVELOPE_BYTES}. */
    public int sizeBytes() {
        return payload.size() + ENVELOPE_BYTES;
    }

    /** Whether this is a reply. */
    public boolean isReply() {
        return request != null;
    }

    /**
     * The request to which this message is the reply.
     *
     * @throws IllegalStateException if this is a request
     */
    public Message request() {
        if (request == null) {
            throw new IllegalStateException("message " + id + " is not a reply");
        }
        return request;
    }

    /** Virtual time at which the message was sent, in microseconds. */
    public long sentMicros() {
        return sentMicros;
    }

    /** Number of the event during which the message was sent, see {@link Simulation#eventCount()}. */
    public long sentEvent() {
        return sentEvent;
    }

    void setSentEvent(long event) {
        sentEvent = event;
    }

    /** Whether the message was sent without waiting for the sender's disk sync. */
    public boolean sentBeforeFsync() {
        return sentBeforeFsync;
    }

    /** Incarnation of the sender; see {@link SimNode#incarnation()}. */
    public int senderIncarnation() {
        return senderIncarnation;
    }

    /**
     * Number of the call that this message belongs to, as in {@link NodeEffect.Call}; 0 if the caller is a scripted
     * peer.
     */
    public long callId() {
        return callId;
    }

    /** The time after which the caller ignores a reply, on the caller's clock. */
    long deadlineMicros() {
        return deadlineMicros;
    }

    /** Parses the payload. The result is kept, so that each message is parsed only once. */
    @SuppressWarnings("unchecked")
    public <M extends MessageLite> M parse(Parser<M> parser) {
        if (parsed == null) {
            try {
                parsed = parser.parseFrom(payload);
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException(
                        "message " + id + " from " + from + " is not a valid " + methodName() + " message", e);
            }
        }
        return (M) parsed;
    }

    @Override
    public String toString() {
        return methodName() + (isReply() ? " reply " : " ") + from + " -> " + to;
    }
}
