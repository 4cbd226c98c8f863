// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import static io.multiraft.grader.sim.ScheduleText.seconds;

import io.multiraft.grader.text.Text;
import java.util.Comparator;
import java.util.Map;

/** Explains why a node makes no progress: what it sent last, whom it has not replied to, and what it waits for. */
final class ActivityText {
    /** A node may need this long to reply to a request. Only older requests count as unanswered. */
    private static final long MIN_WAIT_MICROS = 1_000_000;

    private ActivityText() {}

    /** Whether a node is running, but has either set no timer, or not replied to an old request. */
    static boolean isStalled(SimNode node, long now) {
        boolean hasTimer = node.timers.values().stream().anyMatch(timer -> timer.due != SimNode.TimerState.NEVER);
        return node.isRunning()
                && (!hasTimer || !describeUnansweredRequest(node, now).isEmpty());
    }

    static Text of(SimNode node, long now) {
        if (!node.isUp()) {
            return Text.of("sim.is-down", node);
        } else if (!node.isRunning()) {
            return Text.of("sim.is-paused", node);
        }
        return Text.sentences(
                Text.of("sim.activity", node, describeLastSent(node), describeNextTimer(node)),
                describeUnansweredRequest(node, now));
    }

    private static Text describeLastSent(SimNode node) {
        Message last = node.lastSent();
        if (last == null) {
            return Text.of("sim.sent-nothing");
        }
        Message reply = node.laterReply();
        if (reply == null || last.isReply()) {
            return Text.of("sim.sent-last", describeSent(reply == null ? last : reply));
        }
        return Text.of("sim.sent-only-replies", describeSent(last), reply.to(), seconds(reply.sentMicros()));
    }

    private static Text describeSent(Message message) {
        String time = seconds(message.sentMicros());
        return message.isReply()
                ? Text.of("sim.sent-reply", message.methodName(), message.to(), time)
                : Text.of("sim.sent-request", message.methodName(), message.to(), time);
    }

    private static Text describeNextTimer(SimNode node) {
        return node.timers.entrySet().stream()
                .filter(timer -> timer.getValue().due != SimNode.TimerState.NEVER)
                .min(Comparator.comparingLong((Map.Entry<String, SimNode.TimerState> timer) -> timer.getValue().due)
                        .thenComparing(Map.Entry::getKey))
                .map(timer -> Text.of("sim.next-timer", timer.getKey(), seconds(timer.getValue().due)))
                .orElse(Text.of("sim.no-timer"));
    }

    private static Text describeUnansweredRequest(SimNode node, long now) {
        return node.pendingRequests.values().stream()
                .filter(request -> request.sentMicros() < now - MIN_WAIT_MICROS)
                .min(Comparator.comparingLong(Message::sentMicros).thenComparingLong(Message::id))
                .map(request ->
                        Text.of("sim.unanswered", request.methodName(), request.from(), seconds(request.sentMicros())))
                .orElse(Text.EMPTY);
    }
}
