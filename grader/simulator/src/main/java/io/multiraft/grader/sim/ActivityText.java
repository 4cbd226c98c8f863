// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import java.util.Comparator;
import java.util.Locale;
import java.util.Map;

/** Explains why a node makes no progress: what it sent last, whom it has not replied to, and what it waits for. */
final class ActivityText {
    /** A node may need this long to reply to a request. Only older requests count as unanswered. */
    private static final long MIN_WAIT_MICROS = 1_000_000;

    private ActivityText() {}

    /** Whether a node is running, but has either set no timer, or not replied to an old request. */
    static boolean isStalled(SimNode node, long now) {
        boolean hasTimer = node.timers().values().stream().anyMatch(timer -> timer.due != SimNode.TimerState.NEVER);
        return node.isRunning()
                && (!hasTimer || !describeUnansweredRequest(node, now).isEmpty());
    }

    static String of(SimNode node, long now) {
        if (!node.isUp()) {
            return node + " is down.";
        } else if (!node.isRunning()) {
            return node + " is paused.";
        }
        return node + " " + describeLastSent(node) + ", and " + describeNextTimer(node) + "."
                + describeUnansweredRequest(node, now);
    }

    private static String describeLastSent(SimNode node) {
        Message last = node.lastSent();
        if (last == null) {
            return "has not sent any requests since it started";
        }
        Message reply = node.laterReply();
        if (reply == null || last.isReply()) {
            return "last " + describeSent(reply == null ? last : reply);
        }
        return describeSent(last) + " and after that only replies, the last one to " + reply.to() + " at "
                + seconds(reply.sentMicros());
    }

    private static String describeSent(Message message) {
        return "sent " + (message.isReply() ? "a reply to " : "") + message.methodName() + " to " + message.to()
                + " at " + seconds(message.sentMicros());
    }

    private static String describeNextTimer(SimNode node) {
        return node.timers().entrySet().stream()
                .filter(timer -> timer.getValue().due != SimNode.TimerState.NEVER)
                .min(Comparator.comparingLong((Map.Entry<String, SimNode.TimerState> timer) -> timer.getValue().due)
                        .thenComparing(Map.Entry::getKey))
                .map(timer -> "its next timer is \"" + timer.getKey() + "\" at " + seconds(timer.getValue().due))
                .orElse("no timer is pending, so it only reacts to messages");
    }

    private static String describeUnansweredRequest(SimNode node, long now) {
        return node.pendingRequests().values().stream()
                .filter(request -> request.sentMicros() < now - MIN_WAIT_MICROS)
                .min(Comparator.comparingLong(Message::sentMicros).thenComparingLong(Message::id))
                .map(request -> " It has not replied to the " + request.methodName() + " that " + request.from()
                        + " sent at " + seconds(request.sentMicros()) + ".")
                .orElse("");
    }

    private static String seconds(long micros) {
        return String.format(Locale.ROOT, "%.3f s", micros / 1e6);
    }
}
