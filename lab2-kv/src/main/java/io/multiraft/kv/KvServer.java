// SPDX-License-Identifier: Apache-2.0
package io.multiraft.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.LayerContext;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.node.Services;
import io.multiraft.raft.RaftStatus;
import io.multiraft.service.ClientRequest;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;

/** A server of the key-value store. It passes the requests of clients to the replicated service. */
public final class KvServer implements Node {
    private final ReplicatedService service;

    /** Creates a server that has not been started. The application of {@code service} is the key-value store. */
    public KvServer(ReplicatedService service) {
        this.service = service;
    }

    @Override
    public void start(NodeContext context, Services services) {
        service.start(new LayerContext(context, "service"), services);
        services.handleAsync(KvServiceGrpc.getDoCommandMethod(), this::doCommand);
    }

    /** The status of this server's Raft node. Called on the node's event loop, after {@code start}. */
    public RaftStatus status() {
        return service.status();
    }

    private void doCommand(KvRequest request, Reply<KvReply> reply) {
        ClientRequest clientRequest = new ClientRequest(
                request.getClientId(),
                request.getSequence(),
                request.getCommand().toByteString());
        if (request.getCommand().getOperation() == Operation.GET) {
            service.read(clientRequest, outcome -> reply.send(toReply(outcome)));
        } else {
            service.submit(clientRequest, outcome -> reply.send(toReply(outcome)));
        }
    }

    /** Converts {@code outcome} to the reply that is sent to the client. */
    public static KvReply toReply(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Replied replied -> decode(replied.reply());
            case Outcome.NotLeader notLeader ->
                KvReply.newBuilder()
                        .setError(ErrorCode.NOT_LEADER)
                        .setLeaderHint(notLeader.leaderHint().map(Address::text).orElse(""))
                        .build();
            case Outcome.TooLarge tooLarge ->
                KvReply.newBuilder()
                        .setError(ErrorCode.TOO_LARGE)
                        .setLimitBytes(tooLarge.limitBytes())
                        .build();
            case Outcome.Superseded _ ->
                KvReply.newBuilder().setError(ErrorCode.SUPERSEDED).build();
            case null, default ->
                KvReply.newBuilder().setError(ErrorCode.TIMEOUT).build();
        };
    }

    private static KvReply decode(ByteString reply) {
        try {
            return KvReply.parseFrom(reply);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the store's reply is not an encoded KvReply: " + reply, e);
        }
    }
}
