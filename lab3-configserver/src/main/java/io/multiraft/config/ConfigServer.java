// SPDX-License-Identifier: Apache-2.0
package io.multiraft.config;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.config.rpc.ErrorCode;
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

/** A config server. It passes the requests of clients to the replicated service. */
public final class ConfigServer implements Node {
    private final ReplicatedService service;
    private final int nBuckets;

    /**
     * Creates a server that has not been started.
     *
     * @param service replicates an application that a {@link ConfigFactory} has created
     * @param nBuckets the number of buckets that this application was created with. The server adds the number to
     *     every command, so that the log contains it and a server with a different number is detected.
     */
    public ConfigServer(ReplicatedService service, int nBuckets) {
        this.service = service;
        this.nBuckets = nBuckets;
    }

    @Override
    public void start(NodeContext context, Services services) {
        service.start(new LayerContext(context, "service"), services);
        services.handleAsync(ConfigServiceGrpc.getDoCommandMethod(), this::doCommand);
    }

    /** The status of this server's Raft node. Called on the node's event loop, after {@code start}. */
    public RaftStatus status() {
        return service.status();
    }

    private void doCommand(ConfigRequest request, Reply<ConfigReply> reply) {
        ConfigCommand command =
                request.getCommand().toBuilder().setNBuckets(nBuckets).build();
        ClientRequest clientRequest =
                new ClientRequest(request.getClientId(), request.getSequence(), command.toByteString());
        if (command.hasQuery()) {
            service.read(clientRequest, outcome -> reply.send(toReply(outcome)));
        } else {
            service.submit(clientRequest, outcome -> reply.send(toReply(outcome)));
        }
    }

    /** Converts {@code outcome} to the reply that is sent to the client. */
    public static ConfigReply toReply(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Replied replied -> decode(replied.reply());
            case Outcome.NotLeader notLeader ->
                ConfigReply.newBuilder()
                        .setError(ErrorCode.NOT_LEADER)
                        .setLeaderHint(notLeader.leaderHint().map(Address::text).orElse(""))
                        .build();
            case Outcome.TooLarge tooLarge ->
                ConfigReply.newBuilder()
                        .setError(ErrorCode.TOO_LARGE)
                        .setLimitBytes(tooLarge.limitBytes())
                        .build();
            case Outcome.Superseded _ ->
                ConfigReply.newBuilder().setError(ErrorCode.SUPERSEDED).build();
            case null, default ->
                ConfigReply.newBuilder().setError(ErrorCode.TIMEOUT).build();
        };
    }

    private static ConfigReply decode(ByteString reply) {
        try {
            return ConfigReply.parseFrom(reply);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the application's reply is not an encoded ConfigReply: " + reply, e);
        }
    }
}
