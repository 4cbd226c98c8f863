// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.node.Address;
import io.multiraft.service.ReplicatedService;
import io.multiraft.shard.group.GroupCommands;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.group.PreviousOwner;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.TransferError;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The leader's periodic action that asks previous owners to delete the copies which the group has received. */
final class DeletionAction implements Runnable {
    private final ShardKV server;
    private final ReplicatedService service;
    private final PeerCalls calls;

    DeletionAction(ShardKV server, ReplicatedService service, PeerCalls calls) {
        this.server = server;
        this.service = service;
        this.calls = calls;
    }

    @Override
    public void run() {
        Set<Handover> unfinished = new TreeSet<>();
        for (Bucket bucket : server.buckets()) {
            for (PreviousOwner holder : bucket.garbage()) {
                Handover handover = new Handover(bucket.id(), holder.version());
                unfinished.add(handover);
                requestDeletion(handover, holder.addresses());
            }
        }
        calls.retainOnly(unfinished);
    }

    private void requestDeletion(Handover handover, List<Address> servers) {
        DeleteRequest request = DeleteRequest.newBuilder()
                .setGid(server.gid())
                .setBucket(handover.bucket())
                .setVersion(handover.version())
                .build();
        PeerCalls.Task task = calls.taskFor(handover);
        task.call(servers, ShardKvServiceGrpc.getDeleteMethod(), request, reply -> {
            if (reply.getError() == TransferError.OK) {
                service.proposeInternal(GroupCommands.confirmDeletion(handover), outcome -> task.finish());
            } else {
                task.fail();
            }
        });
    }
}
