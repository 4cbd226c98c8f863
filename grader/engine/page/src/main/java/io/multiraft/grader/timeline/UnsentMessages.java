// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.sim.Message;
import io.multiraft.grader.text.Text;
import io.multiraft.node.port.NodeEffect;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The messages that nodes have produced but not sent yet, because they wait for the disk. Remembers in which event each
 * of them was produced.
 */
final class UnsentMessages {

    /** Identifies a request that a node has made. */
    private record CallKey(int lane, int incarnation, long callId) {}

    private record UnsentMessage(int lane, int event, String text) {}

    private final EventList events;
    private final Map<CallKey, UnsentMessage> calls = new LinkedHashMap<>();

    /** The unsent replies to each request. A request that was duplicated can have several replies. */
    private final IdentityHashMap<Message, Deque<UnsentMessage>> replies = new IdentityHashMap<>();

    UnsentMessages(EventList events) {
        this.events = events;
    }

    void add(int lane, int incarnation, int event, NodeEffect.Call call) {
        String name = call.method().substring(call.method().lastIndexOf('/') + 1);
        calls.put(
                new CallKey(lane, incarnation, call.callId()),
                new UnsentMessage(lane, event, Text.format("page.request-to", name, call.to())));
    }

    void addReply(int lane, int event, Message request) {
        String text = Text.format("page.reply-to", request.methodName(), request.from());
        replies.computeIfAbsent(request, key -> new ArrayDeque<>()).add(new UnsentMessage(lane, event, text));
    }

    /** Removes {@code message}, because it is being sent now. Returns the event in which it was produced. */
    Optional<Integer> take(int lane, Message message) {
        UnsentMessage unsentMessage;
        if (message.isReply()) {
            Deque<UnsentMessage> candidates = replies.get(message.request());
            unsentMessage = candidates == null ? null : candidates.poll();
        } else {
            unsentMessage = calls.remove(new CallKey(lane, message.senderIncarnation(), message.callId()));
        }
        return Optional.ofNullable(unsentMessage).map(UnsentMessage::event);
    }

    /** Removes the messages of a node that has crashed, and notes them in the events in which they were produced. */
    void discard(int lane) {
        discard(calls.values(), lane);
        replies.values().forEach(each -> discard(each, lane));
    }

    private void discard(Collection<UnsentMessage> unsentMessages, int lane) {
        unsentMessages.removeIf(message -> {
            boolean isDiscarded = message.lane() == lane;
            if (isDiscarded) {
                events.get(message.event()).discarded.add(message.text());
            }
            return isDiscarded;
        });
    }
}
