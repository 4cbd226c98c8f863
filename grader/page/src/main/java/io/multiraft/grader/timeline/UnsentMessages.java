// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.sim.Message;
import io.multiraft.grader.text.Text;
import io.multiraft.node.port.NodeEffect;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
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

    /** The requests that each node has received, by lane and request ID. */
    private final Map<Integer, Map<Long, Message>> requests = new HashMap<>();

    UnsentMessages(EventList events) {
        this.events = events;
    }

    void expectReplyTo(int lane, long requestId, Message request) {
        requests.computeIfAbsent(lane, key -> new HashMap<>()).put(requestId, request);
    }

    void add(int lane, int incarnation, int event, NodeEffect.Call call) {
        String name = call.method().substring(call.method().lastIndexOf('/') + 1);
        calls.put(
                new CallKey(lane, incarnation, call.callId()),
                new UnsentMessage(lane, event, Text.format("page.request-to", name, call.to())));
    }

    void add(int lane, int event, NodeEffect.Reply reply) {
        Message request = requests.getOrDefault(lane, Map.of()).get(reply.requestId());
        if (request != null) {
            replies.computeIfAbsent(request, key -> new ArrayDeque<>())
                    .add(new UnsentMessage(
                            lane, event, Text.format("page.reply-to", request.methodName(), request.from())));
        }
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
        requests.remove(lane);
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
