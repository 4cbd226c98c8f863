// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.multiraft.host.transport.Caller;
import io.multiraft.host.transport.Transport;
import io.multiraft.host.transport.TransportListener;
import io.multiraft.node.port.NodeEffect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;

/**
 * Holds back a node's messages until its durable writes are on disk, and keeps track of the requests and tasks that
 * await a reply.
 */
final class OutputBuffer {
    private final Transport transport;
    private final int maxPendingRequests;
    private final SequencedMap<Long, TransportListener.ReplySender> pendingRequests = new LinkedHashMap<>();
    private final Map<Long, CompletableFuture<ByteString>> pendingTasks = new HashMap<>();
    private final List<NodeEffect> heldEffects = new ArrayList<>();
    private final List<NodeEffect.Call> callsBeforeFsync = new ArrayList<>();
    private long lastId;
    private long replyBytes;

    OutputBuffer(Transport transport, int maxPendingRequests) {
        this.transport = transport;
        this.maxPendingRequests = maxPendingRequests;
    }

    /** Registers a pending request and returns its id. */
    long register(TransportListener.ReplySender replySender) {
        if (pendingRequests.size() >= maxPendingRequests) {
            // A node need not reply to every request. The oldest one is the least likely to get a reply.
            pendingRequests.pollFirstEntry();
        }
        pendingRequests.put(++lastId, replySender);
        return lastId;
    }

    /** Registers a pending task and returns its id. */
    long register(CompletableFuture<ByteString> result) {
        pendingTasks.put(++lastId, result);
        return lastId;
    }

    /** Who has sent a request that has just been registered. */
    Caller callerOf(long requestId) {
        return pendingRequests.get(requestId).caller();
    }

    /** Refuses a request that has just been registered. A refusal depends on no write, so it is not held back. */
    void refuse(long requestId, Status status) {
        pendingRequests.remove(requestId).refuse(status);
    }

    /** Adds an effect, which stays in the buffer until it is released. */
    void add(NodeEffect effect) {
        if (effect instanceof NodeEffect.Call call && call.beforeFsync()) {
            callsBeforeFsync.add(call);
        } else {
            heldEffects.add(effect);
        }
        if (effect instanceof NodeEffect.Reply reply) {
            replyBytes += reply.payload().size();
        }
    }

    /** The size of the replies that are held back. */
    long replyBytes() {
        return replyBytes;
    }

    /** Whether there are calls that may be sent before the durable writes are synced. */
    boolean hasCallsBeforeFsync() {
        return !callsBeforeFsync.isEmpty();
    }

    /** Sends the calls that need not wait for the sync. */
    void releaseCallsBeforeFsync() {
        callsBeforeFsync.forEach(this::send);
        callsBeforeFsync.clear();
        transport.flush();
    }

    /** Sends all messages and delivers all task results. Called when the batch's durable writes are on disk. */
    void release() {
        callsBeforeFsync.forEach(this::send);
        callsBeforeFsync.clear();
        heldEffects.forEach(this::release);
        heldEffects.clear();
        replyBytes = 0;
        transport.flush();
    }

    private void release(NodeEffect effect) {
        if (effect instanceof NodeEffect.Call call) {
            send(call);
        } else if (effect instanceof NodeEffect.Reply reply) {
            TransportListener.ReplySender replySender = pendingRequests.remove(reply.requestId());
            if (replySender != null) { // null if it was removed because there were too many requests
                replySender.send(reply.payload());
            }
        } else if (effect instanceof NodeEffect.TaskResult task) {
            pendingTasks.remove(task.taskId()).complete(task.result());
        }
    }

    private void send(NodeEffect.Call call) {
        transport.call(call.to(), call.callId(), call.method(), call.payload(), call.timeoutMicros());
    }
}
