// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import static io.multiraft.grader.check.shard.HandoverMessages.CONFIG_METHOD;

import com.google.protobuf.ByteString;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.grader.check.GroupRequests;
import io.multiraft.grader.check.shard.HandoverMessages;
import io.multiraft.grader.lab4.campaign.SimulatedShardSystem;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.TransferError;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Finds the moments of one handover from outside, so that any design has them. A moment follows each event that is the
 * first of its kind: a group hears of the configuration, a message of the other group arrives, a follower stores an
 * entry, or a server applies one. A server that has just handled a message has not synced its writes yet.
 */
final class HandoverMoments implements Observer {

    private final SimulatedShardSystem system;
    private final boolean includesDeletion;
    private final long version;
    private final Map<Long, Long> storedIndices = new HashMap<>();
    private final Map<Long, Long> appliedIndices = new HashMap<>();
    private final Set<Long> informedGids = new HashSet<>();
    private final Set<Content> seen = new HashSet<>();
    private final List<Text> descriptions = new ArrayList<>();
    private final BitSet momentsOfEntries = new BitSet();
    private OptionalInt lastChunk = OptionalInt.empty();
    private boolean hasDeletionBegun;
    private boolean hasLastReplyArrived;

    /** What a retry has in common with its original. */
    private record Content(String method, ByteString request, Optional<ByteString> reply) {}

    /** The first moment is now: the config servers have just created the version of the handover. */
    HandoverMoments(SimulatedShardSystem system, boolean includesDeletion) {
        this.system = system;
        this.includesDeletion = includesDeletion;
        this.version = system.configs().latestVersion();
        system.groups()
                .forEach((gid, group) -> appliedIndices.put(gid, group.monitor().committedIndex()));
        storedIndices.putAll(appliedIndices);
        add(Text.of("handover.moment.created", version));
    }

    int count() {
        return descriptions.size();
    }

    /** A clause that says what has just happened at {@code moment}, which is counted from 0. */
    Text describe(int moment) {
        return descriptions.get(moment);
    }

    /** The same, but for an entry also names the last message before it, which tells a reader what the entry is. */
    Text describeWithCause(int moment) {
        int lastMessage = momentsOfEntries.previousClearBit(moment);
        return lastMessage == moment
                ? describe(moment)
                : Text.of("handover.moment.after", describe(lastMessage), describe(moment));
    }

    /** The moment at which the last chunk has arrived; 0 if it has not. */
    int momentOfLastChunk() {
        return lastChunk.orElse(0);
    }

    /** Whether only the commands that follow from the last reply can still add moments. */
    boolean hasLastReplyArrived() {
        return hasLastReplyArrived;
    }

    private void add(Text description) {
        if (includesDeletion || !hasDeletionBegun) {
            descriptions.add(description);
        }
    }

    @Override
    public void onDeliver(Message message) {
        Optional<Long> receiver = system.gidOf(message.to());
        Optional<Long> sender = system.gidOf(message.from());
        if (receiver.isEmpty()) {
            return;
        }
        if (message.isReply() && message.method().equals(CONFIG_METHOD)) {
            long received = message.parse(ConfigReply.parser()).getConfig().getVersion();
            if (received == version && informedGids.add(receiver.get())) {
                add(Text.of("handover.moment.config", message.to(), version));
            }
        } else if (sender.isPresent() && !sender.equals(receiver) && seen.add(contentOf(message))) {
            handleMessageOfOtherGroup(message);
        }
    }

    private static Content contentOf(Message message) {
        return message.isReply()
                ? new Content(message.method(), message.request().payload(), Optional.of(message.payload()))
                : new Content(message.method(), message.payload(), Optional.empty());
    }

    private void handleMessageOfOtherGroup(Message message) {
        boolean isDelete = message.methodName().equals("Delete");
        hasDeletionBegun |= isDelete;
        Optional<TransferError> error = Optional.of(message)
                .filter(each -> each.isReply()
                        && GroupRequests.handoverOf(each.request()).isPresent())
                .map(HandoverMessages::errorOf);
        boolean isOk = error.equals(Optional.of(TransferError.OK));
        Optional<Chunk> chunk = HandoverMessages.validChunkIn(message);
        if (chunk.filter(Chunk::getDone).isPresent()) {
            lastChunk = OptionalInt.of(lastChunk.orElse(count()));
            add(Text.of("handover.moment.last-chunk", message.to()));
        } else if (chunk.isPresent()) {
            add(Text.of("handover.moment.chunk", message.to()));
        } else if (error.isPresent()) {
            add(Text.of("handover.moment.reply", message.to(), error.get(), message.methodName()));
        } else if (!message.isReply()) {
            add(Text.of("handover.moment.request", message.to(), message.methodName()));
        }
        hasLastReplyArrived |= isOk && lastChunk.isPresent() && (isDelete || !includesDeletion);
    }

    @Override
    public void onSend(Message message) {
        if (message.isReply()
                && message.methodName().equals("AppendEntries")
                && message.parse(AppendEntriesReply.parser()).getSuccess()) {
            AppendEntriesRequest request = message.request().parse(AppendEntriesRequest.parser());
            long index = request.getPrevLogIndex() + request.getEntriesCount();
            if (advances(storedIndices, message.from(), index)) {
                momentsOfEntries.set(count());
                add(Text.of("handover.moment.stored", message.from(), index));
            }
        }
    }

    @Override
    public void onEffect(SimNode node, NodeEffect effect) {
        if (effect instanceof NodeEffect.Applied applied && advances(appliedIndices, node.address(), applied.index())) {
            momentsOfEntries.set(count());
            add(Text.of("handover.moment.applied", node.address(), applied.index()));
        }
    }

    /** Records that the group of {@code server} has reached {@code index}, and returns whether that is new. */
    private boolean advances(Map<Long, Long> indices, Address server, long index) {
        Optional<Long> advancing = system.gidOf(server).filter(gid -> index > indices.get(gid));
        advancing.ifPresent(gid -> indices.put(gid, index));
        return advancing.isPresent();
    }
}
