// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import io.multiraft.grader.check.shard.KnownConfigs.Transfer;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PushReply;
import io.multiraft.shard.rpc.TransferError;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Remembers the last request and the last reply of each handover, to explain why a group waits for a bucket or has not
 * deleted one.
 */
public final class LastHandoverMessages implements Observer {
    private static final Set<String> METHODS = Set.of("Pull", "Push", "Delete");

    /** A server that has sent a request within this time is assumed to be still waiting for its result. */
    private static final long RECENT_MICROS = 1_000_000;

    private static final class Messages {
        Message lastRequest;

        /** The reply to {@code lastRequest}; null if none has arrived. */
        Message reply;

        boolean isReplyIgnored;

        /** The latest reply to an earlier request; null if there is none. */
        Message previousReply;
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
            messages.previousReply = messages.reply == null ? messages.previousReply : messages.reply;
            messages.reply = null;
            if (message.methodName().equals("Push")) {
                pushesByBucket.put(HandoverMessages.handoverOf(message).bucket(), messages);
            }
        }
    }

    @Override
    public void onDeliver(Message message) {
        if (message.isReply() && METHODS.contains(message.methodName())) {
            Messages messages = messagesOf(message.request());
            if (message.request().id() != messages.lastRequest.id()) {
                messages.previousReply = message;
            } else if (messages.reply == null) {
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
                .map(messages -> messages.reply != null ? messages.reply : messages.previousReply)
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
                        other.getKey().version(),
                        describe(other.getValue())))
                .orElse(Text.of("shard.not-requested", transfer.fromGid()));
    }

    /** Describes the last Delete request for {@code bucket}, or else its last Push, and the reply, in a sentence. */
    public Text describeLastDelete(int bucket) {
        Messages messages = deletesByBucket.getOrDefault(bucket, pushesByBucket.get(bucket));
        return messages == null
                ? Text.of("shard.no-delete-sent")
                : describe(messages).asSentence();
    }

    private Text describe(Messages messages) {
        Message request = messages.lastRequest;
        String time = String.format(Locale.ROOT, "%.3f", request.sentMicros() / 1e6);
        Text sent = switch (request.methodName()) {
            case "Pull" -> Text.of("shard.last-pull", request.from(), request.to(), time, request.sentEvent());
            case "Push" -> Text.of("shard.last-push", request.from(), request.to(), time, request.sentEvent());
            default -> {
                long version = request.parse(DeleteRequest.parser()).getVersion();
                yield Text.of("shard.last-delete", request.from(), request.to(), time, request.sentEvent(), version);
            }
        };
        if (messages.reply != null) {
            return messages.isReplyIgnored
                    ? Text.of("shard.reply-too-late", sent)
                    : Text.of("shard.reply-was", sent, errorOf(messages.reply));
        } else if (simulation.node(request.from()).incarnation() != request.senderIncarnation()) {
            return Text.of("shard.restarted-before-reply", sent);
        }
        long millis = (simulation.nowMicros() - request.sentMicros()) / 1_000;
        Message previous = messages.previousReply;
        if (previous == null) {
            return Text.of("shard.no-reply", sent, millis);
        }
        return previous.sentMicros() > simulation.nowMicros() - RECENT_MICROS
                ? Text.of("shard.recent-reply", sent, previous.from(), errorOf(previous))
                : Text.of("shard.only-earlier-reply", sent, millis, previous.from(), errorOf(previous));
    }

    private static TransferError errorOf(Message reply) {
        return switch (reply.methodName()) {
            case "Pull" -> reply.parse(PullReply.parser()).getError();
            case "Push" -> reply.parse(PushReply.parser()).getError();
            default -> reply.parse(DeleteReply.parser()).getError();
        };
    }
}
