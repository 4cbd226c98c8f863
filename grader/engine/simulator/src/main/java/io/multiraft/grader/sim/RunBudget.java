// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import io.multiraft.grader.text.Text;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Ends a run that has too many events or sends too many bytes, and says what the nodes were doing at its end. */
final class RunBudget {

    /** A run may have this many events, plus {@link #EVENTS_PER_SECOND} per virtual second, rounded up. */
    private static final long BASE_EVENTS = 200_000;

    private static final long EVENTS_PER_SECOND = 50_000;

    /** An endless exchange of large messages reaches this limit long before the limit of events. */
    private static final long MAX_SENT_BYTES = 2_000_000_000;

    /** Activities and messages are counted only this close to a limit, so that other runs are not slowed down. */
    private static final long LAST_EVENTS = 1_000;

    private static final long LAST_BYTES = 100_000_000;

    private final Map<Text, Long> activities = new LinkedHashMap<>();
    private final Map<Text, Long> bytesOfMessages = new LinkedHashMap<>();
    private boolean isCloseToLimit;
    private long sentBytes;

    void onHandled(SimNode node, SimNode.MailboxEntry entry) {
        if (isCloseToLimit) {
            activities.merge(Text.of("sim.activity-of", node.address(), entry.activity()), 1L, Long::sum);
        }
    }

    void onSent(Message message) {
        sentBytes += message.payload().size();
        if (sentBytes > MAX_SENT_BYTES - LAST_BYTES) {
            Text kind = Text.of(
                    message.isReply() ? "sim.replies-of" : "sim.requests-of", message.methodName(), message.from());
            bytesOfMessages.merge(kind, (long) message.payload().size(), Long::sum);
        }
    }

    long sentBytes() {
        return sentBytes;
    }

    /** Must be called before each event. */
    void check(long events, long nowMicros, int nodes) {
        long remaining = BASE_EVENTS + EVENTS_PER_SECOND * (nowMicros / 1_000_000 + 1) - events;
        if (remaining < 0) {
            Text cause = largest(activities)
                    .map(most -> Text.of("sim.most-events", LAST_EVENTS, most.getKey(), most.getValue()))
                    .orElse(Text.EMPTY);
            throw new BudgetExceeded(
                    Text.sentences(Text.of("sim.too-many-events", events, nowMicros / 1_000_000, nodes), cause));
        } else if (sentBytes > MAX_SENT_BYTES) {
            Text cause = Text.of(
                    "sim.most-bytes",
                    LAST_BYTES / 1_000_000,
                    largest(bytesOfMessages).orElseThrow().getKey());
            throw new BudgetExceeded(
                    Text.sentences(Text.of("sim.too-many-bytes", MAX_SENT_BYTES / 1_000_000_000), cause));
        }
        if (isCloseToLimit && remaining >= LAST_EVENTS) {
            activities.clear(); // a new second has raised the limit
        }
        isCloseToLimit = remaining < LAST_EVENTS;
    }

    private static Optional<Map.Entry<Text, Long>> largest(Map<Text, Long> counts) {
        return counts.entrySet().stream().max(Map.Entry.comparingByValue());
    }
}
