// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** A request that is sent to one server once, however often its client retries meanwhile. */
final class PendingRequest {
    private final Address server;

    /**
     * The first attempt and, after a retry, the latest one. Both get the reply: the client learns from the first which
     * server has replied, but it ignores an error unless that is the reply to its latest attempt.
     */
    private final Deque<Attempt> attempts = new ArrayDeque<>(2);

    /** One call of a client. {@code sender} passes it to the network, and takes the receiver of the reply. */
    record Attempt(
            SessionCommand command,
            long deadlineMicros,
            Consumer<Consumer<KvReply>> sender,
            Consumer<KvReply> onReply) {}

    PendingRequest(Address server, Attempt first) {
        this.server = server;
        attempts.add(first);
    }

    Address server() {
        return server;
    }

    SessionCommand command() {
        return attempts.getFirst().command();
    }

    /** Lets {@code retry} wait for the reply to this request, in place of an earlier retry. */
    void attach(Attempt retry) {
        if (attempts.size() > 1) {
            attempts.removeLast();
        }
        attempts.add(retry);
    }

    boolean isExpired(long nowMicros) {
        return nowMicros > attempts.getLast().deadlineMicros();
    }

    void send(Consumer<KvReply> onReply) {
        attempts.getFirst().sender().accept(onReply);
    }

    List<Attempt> attempts() {
        return List.copyOf(attempts);
    }

    /** Releases the command, because the host refers to a lost request until the deadline of its call. */
    void end() {
        attempts.clear();
    }

    boolean hasEnded() {
        return attempts.isEmpty();
    }
}
