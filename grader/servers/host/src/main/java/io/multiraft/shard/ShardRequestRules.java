// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard;

import io.grpc.Status;
import io.grpc.StatusException;
import io.multiraft.config.Config;
import io.multiraft.host.RequestRules;
import io.multiraft.host.transport.Caller;
import io.multiraft.kv.KvLayers;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusRequest;

/** What a real shard server demands of requests. Those of other servers come from the code of the labs, and all pass. */
final class ShardRequestRules {
    static final RequestRules ALL = RequestRules.NONE
            .with(ShardKvServiceGrpc.getDoCommandMethod(), ShardRequestRules::admitCommand)
            .with(ShardKvServiceGrpc.getPullMethod(), ShardRequestRules::admitPull)
            .with(ShardKvServiceGrpc.getPushMethod(), ShardRequestRules::admitPush)
            .with(ShardKvServiceGrpc.getDeleteMethod(), ShardRequestRules::admitDelete)
            .with(ShardKvServiceGrpc.getStatusMethod(), ShardRequestRules::admitStatus);

    /** Only the two groups of a handover know what a valid chunk is, and when a frozen copy is no longer needed. */
    private static final Status NO_SERVER =
            Status.PERMISSION_DENIED.withDescription("only a server of the cluster may send this request");

    private ShardRequestRules() {}

    /** Clients without an id get no session. In a shared one, the command of one would pass for a retry of another. */
    private static ShardRequest admitCommand(ShardRequest request, Caller caller) throws StatusException {
        RequestRules.requireCommand(request.hasCommand(), request.getSequence());
        KvLayers.requireSessionForAppend(request.getCommand(), request.getClientId(), request.getSequence());
        return request.getClientId() == 0 ? request.toBuilder().clearSequence().build() : request;
    }

    private static PullRequest admitPull(PullRequest request, Caller caller) throws StatusException {
        if (caller == Caller.CLIENT) {
            requireHandover(request.getBucket(), request.getVersion());
        }
        return request;
    }

    private static PushRequest admitPush(PushRequest request, Caller caller) throws StatusException {
        if (caller == Caller.CLIENT) {
            requireHandover(request.getChunk().getBucket(), request.getChunk().getVersion());
            throw NO_SERVER.asException();
        }
        return request;
    }

    private static DeleteRequest admitDelete(DeleteRequest request, Caller caller) throws StatusException {
        if (caller == Caller.CLIENT) {
            requireHandover(request.getBucket(), request.getVersion());
            throw NO_SERVER.asException();
        }
        return request;
    }

    private static StatusRequest admitStatus(StatusRequest request, Caller caller) throws StatusException {
        RequestRules.require(request.getFirstBucket() >= 0, "first_bucket must not be negative");
        return request;
    }

    private static void requireHandover(int bucket, long version) throws StatusException {
        RequestRules.require(bucket >= 0 && bucket < Config.MAX_BUCKETS, "bucket is out of range");
        RequestRules.require(version > 0, "version must be positive");
    }
}
