// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.grader.check.Awaited;
import io.multiraft.grader.check.Awaited.Purpose;
import io.multiraft.grader.harness.ProtocolText;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.ShardRequest;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Remembers the last request for each {@link Purpose}, and what has become of it. It also sees omitted events. */
final class LastRequests implements Observer {
    /** How far a request and its reply have got. Of a scripted peer, only the replies that arrive can be seen. */
    enum Progress {
        SENT,
        LINK_CUT,
        RECEIVER_DOWN,
        RECEIVED,
        REPLY_SENT,
        REPLY_IGNORED,
        REPLY_RECEIVED
    }

    /** The last request, and the last reply that has arrived, which may belong to an earlier request. */
    record Exchange(Message request, Progress progress, Optional<Message> reply) {}

    /**
     * A server to which a leader has sent requests.
     *
     * @param confirmedIndex the highest index that it has confirmed in this term
     */
    record Follower(Address address, Address leader, long term, long confirmedIndex) {}

    private record Leadership(Address leader, long term) {}

    private final Simulation simulation;
    private final ProtocolText protocol = new ProtocolText();
    private final Map<Purpose, Exchange> exchanges = new HashMap<>();
    private final Map<Address, Follower> followers = new LinkedHashMap<>();
    private final Map<Leadership, Long> highestSentIndices = new HashMap<>();

    LastRequests(Simulation simulation) {
        this.simulation = simulation;
    }

    Optional<Exchange> of(Purpose purpose) {
        return Optional.ofNullable(exchanges.get(purpose));
    }

    Collection<Follower> followers() {
        return followers.values();
    }

    /** Whether its leader has sent an entry to any server that this follower has not confirmed. */
    boolean lags(Follower follower) {
        return follower.confirmedIndex < highestSentIndices.get(new Leadership(follower.leader, follower.term));
    }

    @Override
    public void onSend(Message message) {
        if (!message.isReply()) {
            begin(message, progressAtStart(message));
        } else if (simulation.isScripted(message.to())) {
            onReply(message);
        } else {
            advance(message.request(), Progress.REPLY_SENT);
        }
    }

    @Override
    public void onDeliver(Message message) {
        if (message.isReply()) {
            onReply(message);
        } else if (simulation.isScripted(message.from())) {
            begin(message, Progress.RECEIVED);
        } else {
            advance(message, Progress.RECEIVED);
        }
    }

    private Progress progressAtStart(Message request) {
        boolean runs = simulation.isScripted(request.to())
                || simulation.nodes().stream().anyMatch(node -> node.address().equals(request.to()) && node.isUp());
        if (!runs) {
            return Progress.RECEIVER_DOWN;
        }
        return simulation.isCut(request.from(), request.to()) ? Progress.LINK_CUT : Progress.SENT;
    }

    private void begin(Message request, Progress progress) {
        Object content = contentOf(request);
        if (content instanceof AppendEntriesRequest append) {
            onReplication(request, append.getTerm(), append.getPrevLogIndex() + append.getEntriesCount());
        } else if (content instanceof InstallSnapshotRequest chunk) {
            onReplication(request, chunk.getTerm(), chunk.getLastIncludedIndex());
        }
        purposeOf(request)
                .ifPresent(purpose -> exchanges.put(
                        purpose, new Exchange(request, progress, of(purpose).flatMap(Exchange::reply))));
    }

    private void onReplication(Message request, long term, long lastIndex) {
        highestSentIndices.merge(new Leadership(request.from(), term), lastIndex, Math::max);
        followers.remove(request.from());
        followers.merge(
                request.to(),
                new Follower(request.to(), request.from(), term, 0),
                (known, fresh) -> fresh.term > known.term ? fresh : known);
    }

    /** A duplicate of the request does not take its progress back. */
    private void advance(Message request, Progress progress) {
        purposeOf(request)
                .ifPresent(purpose -> exchanges.computeIfPresent(
                        purpose,
                        (same, last) -> last.request.id() == request.id() && progress.compareTo(last.progress) > 0
                                ? new Exchange(last.request, progress, last.reply)
                                : last));
    }

    private void onReply(Message reply) {
        if (simulation.isIgnored(reply)) {
            advance(reply.request(), Progress.REPLY_IGNORED);
            return;
        }
        advance(reply.request(), Progress.REPLY_RECEIVED);
        purposeOf(reply.request())
                .ifPresent(purpose -> exchanges.computeIfPresent(
                        purpose,
                        (same, last) -> last.progress == Progress.REPLY_RECEIVED
                                        && last.request.id() != reply.request().id()
                                ? last
                                : new Exchange(last.request, last.progress, Optional.of(reply))));
        Object request = contentOf(reply.request());
        Object content = contentOf(reply);
        if (request instanceof AppendEntriesRequest append
                && content instanceof AppendEntriesReply result
                && result.getSuccess()) {
            confirm(reply.from(), append.getTerm(), append.getPrevLogIndex() + append.getEntriesCount());
        } else if (request instanceof InstallSnapshotRequest chunk
                && content instanceof InstallSnapshotReply result
                && result.getDone()) {
            confirm(reply.from(), chunk.getTerm(), chunk.getLastIncludedIndex());
        }
    }

    private void confirm(Address follower, long term, long index) {
        followers.computeIfPresent(
                follower,
                (same, known) -> known.term == term && index > known.confirmedIndex
                        ? new Follower(follower, known.leader, term, index)
                        : known);
    }

    /** Null for bytes that are no message of the labs. */
    private Object contentOf(Message message) {
        return protocol.parse(message.method(), message.isReply(), message.payload())
                .orElse(null);
    }

    private Optional<Purpose> purposeOf(Message request) {
        Object content = contentOf(request);
        Optional<String> group = groupOf(request.from());
        if (content instanceof AppendEntriesRequest append && append.getEntriesCount() == 0) {
            return Optional.of(new Awaited.Heartbeats(request.to()));
        } else if (content instanceof AppendEntriesRequest || content instanceof InstallSnapshotRequest) {
            return Optional.of(new Awaited.Replication(request.to()));
        } else if (group.isPresent() && group.equals(groupOf(request.to()))) {
            return Optional.empty(); // a server only passes the request on within its group
        } else if (content instanceof ConfigRequest && group.isPresent()) {
            return group.map(Awaited.Queries::new);
        } else if (content instanceof KvRequest
                || content instanceof ShardRequest
                || content instanceof ConfigRequest) {
            return Optional.of(new Awaited.Commands(request.from()));
        } else if (content instanceof PullRequest pull) {
            return Optional.of(new Awaited.Handover(request.methodName(), pull.getBucket(), pull.getVersion()));
        } else if (content instanceof PushRequest push) {
            return Optional.of(new Awaited.Handover(
                    request.methodName(),
                    push.getChunk().getBucket(),
                    push.getChunk().getVersion()));
        }
        return content instanceof DeleteRequest delete
                ? Optional.of(new Awaited.Handover(request.methodName(), delete.getBucket(), delete.getVersion()))
                : Optional.empty();
    }

    /** The tests name the servers of a group like {@code g1-2}. */
    private static Optional<String> groupOf(Address node) {
        int hyphen = node.text().indexOf('-');
        return node.text().startsWith("g") && hyphen > 0
                ? Optional.of(node.text().substring(0, hyphen))
                : Optional.empty();
    }
}
