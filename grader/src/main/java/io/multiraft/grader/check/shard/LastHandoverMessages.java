// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.PushReply;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.TransferError;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Remembers the last request and the last reply of each handover, to explain why a group waits for a bucket. */
public final class LastHandoverMessages implements Observer {

    /** A transfer: the bucket, and the configuration version in which its previous owner lost it. */
    private record Handover(int bucket, long version) {}

    private static final class Messages {
        Message lastRequest;

        /** The reply to {@code lastRequest}; null if none has arrived. */
        Message reply;

        boolean isReplyIgnored;

        /** The latest reply to an earlier request; null if there is none. */
        Message previousReply;
    }

    private final Map<Handover, Messages> messagesByHandover = new HashMap<>();
    private final Simulation simulation;

    /** Creates an observer for {@code simulation}. The caller must add it to the simulation. */
    public LastHandoverMessages(Simulation simulation) {
        this.simulation = simulation;
    }

    @Override
    public void onSend(Message message) {
        if (!message.isReply() && isHandoverMessage(message)) {
            Messages messages = messagesOf(message);
            messages.lastRequest = message;
            messages.previousReply = messages.reply == null ? messages.previousReply : messages.reply;
            messages.reply = null;
        }
    }

    @Override
    public void onDeliver(Message message) {
        if (message.isReply() && isHandoverMessage(message)) {
            Messages messages = messagesOf(message.request());
            if (message.request().id() != messages.lastRequest.id()) {
                messages.previousReply = message;
            } else if (messages.reply == null) {
                messages.reply = message;
                messages.isReplyIgnored = simulation.isIgnored(message);
            }
        }
    }

    private static boolean isHandoverMessage(Message message) {
        return message.methodName().equals("Pull") || message.methodName().equals("Push");
    }

    private Messages messagesOf(Message request) {
        Handover transfer;
        if (request.methodName().equals("Pull")) {
            PullRequest pull = request.parse(PullRequest.parser());
            transfer = new Handover(pull.getBucket(), pull.getVersion());
        } else {
            PushRequest push = request.parse(PushRequest.parser());
            transfer = new Handover(push.getChunk().getBucket(), push.getChunk().getVersion());
        }
        return messagesByHandover.computeIfAbsent(transfer, key -> new Messages());
    }

    /** Explains why a group still waits for {@code bucket}. The text becomes part of a longer sentence. */
    public String explainDelay(BucketState bucket) {
        Messages messages = messagesByHandover.get(new Handover(bucket.getBucket(), bucket.getFromVersion()));
        if (messages == null || messages.lastRequest == null) {
            return "nobody has asked group " + bucket.getFromGid()
                    + " for the data of this handover, and that group has not sent the data on its own";
        }
        Message request = messages.lastRequest;
        String lastRequestText =
                request.from() + (request.methodName().equals("Pull") ? " last asked " : " last sent a chunk to ")
                        + request.to() + " at " + String.format(Locale.ROOT, "%.3f s", request.sentMicros() / 1e6);
        if (messages.reply != null) {
            return lastRequestText
                    + (messages.isReplyIgnored
                            ? ", and the reply arrived after the deadline of the call"
                            : ", and the reply was " + errorOf(messages.reply));
        }
        Message previous = messages.previousReply;
        long waitedMillis = (simulation.nowMicros() - request.sentMicros()) / 1_000;
        return lastRequestText + ", and no reply has arrived in the " + waitedMillis + " ms since"
                + (previous == null
                        ? ""
                        : " (" + previous.from() + " answered an earlier request with " + errorOf(previous) + ")");
    }

    private static TransferError errorOf(Message reply) {
        return reply.methodName().equals("Pull")
                ? reply.parse(PullReply.parser()).getError()
                : reply.parse(PushReply.parser()).getError();
    }
}
