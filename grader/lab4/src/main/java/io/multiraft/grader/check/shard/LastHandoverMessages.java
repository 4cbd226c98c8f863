// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import io.multiraft.grader.check.shard.KnownConfigs.Transfer;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PushReply;
import io.multiraft.shard.rpc.TransferError;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Remembers the last request and the last reply of each handover, to explain why a group waits for a bucket or has not
 * deleted one. A finding gets only the outcome, by which hints are chosen; the line {@code stuck} has the details.
 */
public final class LastHandoverMessages implements Observer {
    private static final Set<String> METHODS = Set.of("Pull", "Push", "Delete");

    /** An older request or reply says nothing about what the servers are doing now. */
    private static final long RECENT_MICROS = 1_000_000;

    private static final class Messages {
        Message lastRequest;

        /** The reply to {@code lastRequest}, or else the latest one to an earlier request; null if there is none. */
        Message reply;

        boolean isReplyIgnored;

        boolean hasReplyToLastRequest() {
            return reply != null && reply.request().id() == lastRequest.id();
        }
    }

    private final Map<Handover, Messages> messagesByHandover = new HashMap<>();
    private final Map<Integer, Messages> deletesByBucket = new HashMap<>();
    private final Map<Integer, Messages> pushesByBucket = new HashMap<>();
    private final Simulation simulation;

    /** Creates an observer for {@code simulation}. The caller must add it to the simulation. */
    public LastHandoverMessages(Simulation simulation) {
        this.simulation = simulation;
    }

    @Override
    public void onSend(Message message) {
        if (!message.isReply() && METHODS.contains(message.methodName())) {
            Messages messages = messagesOf(message);
            messages.lastRequest = message;
            if (message.methodName().equals("Push")) {
                pushesByBucket.put(HandoverMessages.handoverOf(message).bucket(), messages);
            }
        }
    }

    @Override
    public void onDeliver(Message message) {
        if (message.isReply() && METHODS.contains(message.methodName())) {
            Messages messages = messagesOf(message.request());
            if (!messages.hasReplyToLastRequest()) {
                messages.reply = message;
                messages.isReplyIgnored = simulation.isIgnored(message);
            }
        }
    }

    private Messages messagesOf(Message request) {
        Handover handover = HandoverMessages.handoverOf(request);
        return request.methodName().equals("Delete")
                ? deletesByBucket.computeIfAbsent(handover.bucket(), key -> new Messages())
                : messagesByHandover.computeIfAbsent(handover, key -> new Messages());
    }

    /** Whether a server has asked for the data of {@code transfer}, or has sent it. */
    public boolean hasBegun(Transfer transfer) {
        return messagesByHandover.containsKey(transfer.handover());
    }

    /** The latest reply to a Pull or Push request of {@code transfer}; empty if none has arrived. */
    public Optional<TransferError> lastReply(Transfer transfer) {
        return Optional.ofNullable(messagesByHandover.get(transfer.handover()))
                .map(messages -> messages.reply)
                .map(LastHandoverMessages::errorOf);
    }

    /** Explains why a group still waits for {@code transfer}. The text becomes part of a longer sentence. */
    public Text explainDelay(Transfer transfer) {
        if (hasBegun(transfer)) {
            return describe(messagesByHandover.get(transfer.handover()));
        }
        return messagesByHandover.entrySet().stream()
                .filter(other -> other.getKey().bucket() == transfer.handover().bucket())
                .filter(other -> other.getValue().lastRequest.sentMicros() > simulation.nowMicros() - RECENT_MICROS)
                .max(Comparator.comparingLong(
                        other -> other.getValue().lastRequest.id()))
                .map(other -> Text.of(
                        "shard.other-version-requested",
                        transfer.fromGid(),
                        other.getKey().version()))
                .orElse(Text.of("shard.not-requested", transfer.fromGid()));
    }

    /** Says in a sentence what has become of the last Delete request for {@code bucket}, or else of its last Push. */
    public Text describeLastDelete(int bucket) {
        Messages messages = deletesByBucket.getOrDefault(bucket, pushesByBucket.get(bucket));
        return messages == null
                ? Text.of("shard.no-delete-sent")
                : Text.of("shard.deletion-requested", messages.lastRequest.methodName(), describe(messages));
    }

    /** An old reply to an earlier request does not explain the wait. */
    private Text describe(Messages messages) {
        boolean isAnswered = messages.reply != null
                && !messages.isReplyIgnored
                && (messages.hasReplyToLastRequest()
                        || messages.reply.sentMicros() > simulation.nowMicros() - RECENT_MICROS);
        long event = messages.lastRequest.sentEvent();
        return isAnswered
                ? Text.of("shard.reply-was", event, errorOf(messages.reply))
                : Text.of("shard.no-reply", event);
    }

    private static TransferError errorOf(Message reply) {
        return switch (reply.methodName()) {
            case "Pull" -> reply.parse(PullReply.parser()).getError();
            case "Push" -> reply.parse(PushReply.parser()).getError();
            default -> reply.parse(DeleteReply.parser()).getError();
        };
    }
}
