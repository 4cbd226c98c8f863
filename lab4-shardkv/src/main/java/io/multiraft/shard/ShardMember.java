// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard;

import io.multiraft.config.ConfigClient;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.service.Application;
import io.multiraft.service.ReplicatedService;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.PushReply;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import io.multiraft.shard.rpc.TransferError;

/**
 * One member of a group that owns buckets. It defines the application that the group replicates and handles the RPCs of
 * the group. On the leader, it also proposes new configurations and transfers buckets. All methods are called on the
 * node's event loop.
 */
public interface ShardMember {

    /** The application that the group replicates. Called once, before {@link #start}. */
    Application<?> application();

    /**
     * Starts the member. Called once, during the node's first event. The layers below have been started and have loaded
     * their state.
     *
     * @param context has no storage, because all data of a member belongs in the replicated state
     * @param service replicates the {@link #application}
     * @param configClient a client of the config servers, used only by this member
     */
    void start(NodeContext context, ReplicatedService service, ConfigClient configClient);

    /** Handles a client's command; see {@code ShardKvService.DoCommand}. */
    void doCommand(ShardRequest request, Reply<KvReply> reply);

    /** See {@code ShardKvService.Pull}. Only needed if the new owner of a bucket pulls it from the previous owner. */
    default void pull(PullRequest request, Reply<PullReply> reply) {
        reply.send(PullReply.newBuilder().setError(TransferError.REFUSED).build());
    }

    /** See {@code ShardKvService.Push}. Only needed if the previous owner of a bucket pushes it to the new owner. */
    default void push(PushRequest request, Reply<PushReply> reply) {
        reply.send(PushReply.newBuilder().setError(TransferError.REFUSED).build());
    }

    /** See {@code ShardKvService.Delete}. */
    default void delete(DeleteRequest request, Reply<DeleteReply> reply) {
        reply.send(DeleteReply.newBuilder().setError(TransferError.REFUSED).build());
    }

    /** See {@code ShardKvService.Status}. Every member replies immediately, not only the leader. */
    StatusReply status(StatusRequest request);
}
