// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.harness.ProtocolText;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Remembers how far the log of each follower has got, according to its replies. It also sees omitted events. */
final class Followers implements Observer {
    /**
     * A server to which a leader has sent requests.
     *
     * @param confirmedIndex the highest index that it has confirmed in this term
     */
    record Follower(Address address, Address leader, long term, long confirmedIndex) {}

    private record Leadership(Address leader, long term) {}

    private final Simulation simulation;
    private final ProtocolText protocol = new ProtocolText();
    private final Map<Address, Follower> followers = new LinkedHashMap<>();
    private final Map<Leadership, Long> highestSentIndices = new HashMap<>();

    Followers(Simulation simulation) {
        this.simulation = simulation;
    }

    Collection<Follower> all() {
        return followers.values();
    }

    /** Whether its leader has sent an entry to any server that this follower has not confirmed. */
    boolean lags(Follower follower) {
        return follower.confirmedIndex < highestSentIndices.get(new Leadership(follower.leader, follower.term));
    }

    @Override
    public void onSend(Message message) {
        if (!message.isReply()) {
            onRequest(message);
        } else if (simulation.isScripted(message.to())) {
            onReply(message);
        }
    }

    @Override
    public void onDeliver(Message message) {
        if (message.isReply()) {
            onReply(message);
        } else if (simulation.isScripted(message.from())) {
            onRequest(message);
        }
    }

    private void onRequest(Message request) {
        Object content = contentOf(request);
        if (content instanceof AppendEntriesRequest append) {
            onReplication(request, append.getTerm(), append.getPrevLogIndex() + append.getEntriesCount());
        } else if (content instanceof InstallSnapshotRequest chunk) {
            onReplication(request, chunk.getTerm(), chunk.getLastIncludedIndex());
        }
    }

    private void onReplication(Message request, long term, long lastIndex) {
        highestSentIndices.merge(new Leadership(request.from(), term), lastIndex, Math::max);
        followers.remove(request.from());
        followers.merge(
                request.to(),
                new Follower(request.to(), request.from(), term, 0),
                (known, fresh) -> fresh.term > known.term ? fresh : known);
    }

    private void onReply(Message reply) {
        Object request = contentOf(reply.request());
        Object content = simulation.isIgnored(reply) ? null : contentOf(reply);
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
}
