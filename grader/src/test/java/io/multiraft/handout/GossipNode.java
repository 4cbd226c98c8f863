// SPDX-License-Identifier: Apache-2.0
package io.multiraft.handout;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import java.time.Duration;
import java.util.List;

/**
 * A complete node, which the handout of lab 1 shows. It spreads the highest number that any node has chosen. To keep
 * the example short, it uses the RequestVote RPC and sends the number as the term.
 */
// snippet node
final class GossipNode implements Node {
    private static final ByteString KEY = Keys.ofText("highest");

    private final List<Address> peers;
    private NodeContext context;
    private long highest;

    GossipNode(List<Address> peers) {
        this.peers = peers;
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        // This method is also called after a restart. Only the storage survives a restart, so load the number from it.
        context.storage().get("numbers", KEY).ifPresent(stored -> highest = Keys.toLong(stored, 0));
        if (highest == 0) {
            learn(1 + context.random().nextInt(1_000_000));
        }
        services.handle(RaftServiceGrpc.getRequestVoteMethod(), this::onGossip);
        gossip();
    }

    /** Handles a request and returns the reply. It must not block. Its writes are on disk before the reply is sent. */
    private RequestVoteReply onGossip(RequestVoteRequest request) {
        learn(request.getTerm());
        return RequestVoteReply.newBuilder().setTerm(highest).build();
    }

    /** Sends the number to a random peer, and sets a timer to do so again. A timer fires only once. */
    private void gossip() {
        Address peer = peers.get(context.random().nextInt(peers.size()));
        RequestVoteRequest request =
                RequestVoteRequest.newBuilder().setTerm(highest).build();
        // call() returns immediately; the callback runs in a later event if a reply arrives
        context.call(
                peer,
                RaftServiceGrpc.getRequestVoteMethod(),
                request,
                CallOptions.DEFAULT,
                reply -> learn(reply.getTerm()));
        context.setTimer("gossip", Duration.ofMillis(100), this::gossip);
    }

    private void learn(long number) {
        if (number > highest) {
            highest = number;
            context.storage().write(Durability.DURABLE, WriteBatch.put("numbers", KEY, Keys.ofLong(highest)));
        }
    }

    long highest() {
        return highest;
    }
}
// end
