// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.shard.group.GroupCommands;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.group.PreviousOwner;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.TransferError;
import java.util.Set;
import java.util.TreeSet;

/** The leader's periodic action that pulls the buckets which the group has gained. */
final class MigrationAction implements Runnable {
    private final ShardKV server;
    private final ReplicatedService service;
    private final PeerCalls calls;

    MigrationAction(ShardKV server, ReplicatedService service, PeerCalls calls) {
        this.server = server;
        this.service = service;
        this.calls = calls;
    }

    @Override
    public void run() {
        Set<Handover> unfinished = new TreeSet<>();
        for (Bucket bucket : server.buckets()) {
            if (bucket.status() == BucketStatus.PULLING) {
                unfinished.add(new Handover(bucket.id(), bucket.source().version()));
                pull(bucket.id());
            }
        }
        calls.retainOnly(unfinished);
    }

    private void pull(int id) {
        Bucket bucket = server.bucket(id);
        if (bucket.status() != BucketStatus.PULLING || !server.isLeader()) {
            return;
        }
        PreviousOwner source = bucket.source();
        PullRequest request = PullRequest.newBuilder()
                .setGid(server.gid())
                .setBucket(id)
                .setVersion(source.version())
                .setCursor(bucket.cursor())
                .build();
        PeerCalls.Task task = calls.taskFor(new Handover(id, source.version()));
        task.call(source.addresses(), ShardKvServiceGrpc.getPullMethod(), request, reply -> onReply(id, task, reply));
    }

    private void onReply(int id, PeerCalls.Task task, PullReply reply) {
        if (reply.getError() != TransferError.OK || !server.bucket(id).expects(reply.getChunk())) {
            task.fail();
            return;
        }
        service.proposeInternal(GroupCommands.installChunk(reply.getChunk()), outcome -> {
            task.finish();
            if (outcome instanceof Outcome.Replied) {
                pull(id);
            }
        });
    }
}
