// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.SentMessage;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

/** The messages of a simulation so far. */
final class MessageList {
    private final Simulation simulation;
    private final List<SentMessage> messages = new ArrayList<>();
    private final IdentityHashMap<Message, Integer> numbers = new IdentityHashMap<>();

    /** The arrival time of the last copy of each message, in microseconds. Lost messages are not in the map. */
    private final IdentityHashMap<Message, Long> arrivals = new IdentityHashMap<>();

    MessageList(Simulation simulation) {
        this.simulation = simulation;
    }

    List<SentMessage> all() {
        return messages;
    }

    void add(Message message, SentMessage sent) {
        sent.method = message.methodName();
        sent.reply = message.isReply();
        sent.sent = simulation.nowMicros();
        sent.lost = simulation.isCut(message.from(), message.to()) ? Text.format("page.connection-cut") : null;
        numbers.put(message, messages.size());
        messages.add(sent);
    }

    void recordPlannedArrival(Message message, long micros) {
        arrivals.merge(message, micros, Math::max);
    }

    /** The index of {@code message}; null if it was sent before the recording began. */
    Integer indexOf(Message message) {
        return numbers.get(message);
    }

    /** The next events are not recorded, so the fate of the messages on their way stays unknown. */
    void noteOmission() {
        numbers.forEach((message, number) -> {
            SentMessage sent = messages.get(number);
            if (sent.handlingEvents.isEmpty() && sent.lost == null && arrivals.containsKey(message)) {
                sent.lost = Text.format("page.not-among-events");
                sent.inFlight = true;
            }
        });
    }

    /** Annotates each message that was never handled with the reason. */
    void explainLosses(boolean runHasFailed) {
        // an oracle that rejects a message ends the run before the network gets it
        SentMessage last = messages.isEmpty() ? null : messages.getLast();
        SentMessage violatingMessage =
                runHasFailed && last != null && last.sent == simulation.nowMicros() ? last : null;
        numbers.forEach((message, number) -> {
            SentMessage sent = messages.get(number);
            if (!sent.handlingEvents.isEmpty()) {
                sent.lost = null;
            } else if (sent.lost == null && arrivals.getOrDefault(message, -1L) >= simulation.nowMicros()) {
                sent.inFlight = true;
                sent.lost = Text.format("page.in-flight");
            } else if (sent.lost == null && sent != violatingMessage) {
                sent.lost = reasonOfLoss(message);
            }
        });
    }

    private String reasonOfLoss(Message message) {
        if (!arrivals.containsKey(message)) {
            return Text.format("page.lost");
        } else if (message.isReply()) {
            return Text.format("page.reply-not-received", message.to());
        }
        return Text.format("page.request-not-received", message.to());
    }
}
