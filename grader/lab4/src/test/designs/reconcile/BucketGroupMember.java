// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.config.ConfigClient;
import io.multiraft.kv.KvServer;
import io.multiraft.kv.rpc.*;
import io.multiraft.node.*;
import io.multiraft.service.*;
import io.multiraft.shard.*;
import io.multiraft.shard.rpc.*;

final class BucketGroupMember implements ShardMember {
    private final GroupMachine group;
    private final ShardOptions options;
    private ReplicatedService service;

    BucketGroupMember(long gid, Application<KvCommand> store, ShardOptions options) {
        this.group = new GroupMachine(gid, store);
        this.options = options;
    }

    @Override
    public Application<?> application() {
        return group;
    }

    @Override
    public void start(NodeContext context, ReplicatedService service, ConfigClient configClient) {
        this.service = service;
        new Controller(context, service, configClient, group, options).resync();
    }

    @Override
    public void doCommand(ShardRequest request, Reply<KvReply> reply) {
        ClientRequest client = new ClientRequest(
                request.getClientId(),
                request.getSequence(),
                Entry.encode(Entry.CLIENT, request.getCommand().toByteString()));
        if (request.getCommand().getOperation() == Operation.GET) {
            service.read(client, outcome -> reply.send(KvServer.toReply(outcome)));
        } else {
            service.submit(client, outcome -> reply.send(KvServer.toReply(outcome)));
        }
    }

    private boolean hasCopy(int bucket, long version) {
        return version > 0
                && bucket >= 0
                && bucket < group.buckets.size()
                && group.buckets.get(bucket).frozenVersion == version;
    }

    @Override
    public void pull(PullRequest request, Reply<PullReply> reply) {
        PullReply.Builder answer = PullReply.newBuilder();
        if (group.version() < request.getVersion()) {
            answer.setError(TransferError.NOT_YET);
        } else if (!hasCopy(request.getBucket(), request.getVersion())) {
            answer.setError(TransferError.GONE);
        } else {
            answer.setChunk(group.buckets
                    .get(request.getBucket())
                    .chunk(service.state(), request.getCursor(), options.chunkBytes()));
        }
        reply.send(answer.build());
    }

    @Override
    public void delete(DeleteRequest request, Reply<DeleteReply> reply) {
        DeleteReply.Builder answer = DeleteReply.newBuilder();
        if (group.version() < request.getVersion()) {
            reply.send(answer.setError(TransferError.NOT_YET).build());
        } else if (!hasCopy(request.getBucket(), request.getVersion())) {
            reply.send(answer.build());
        } else {
            service.proposeInternal(Entry.encode(Entry.DROP, request.toByteString()), outcome -> {
                if (outcome instanceof Outcome.NotLeader notLeader) {
                    answer.setError(TransferError.NOT_LEADER)
                            .setLeaderHint(
                                    notLeader.leaderHint().map(Address::text).orElse(""));
                } else if (!(outcome instanceof Outcome.Replied)) {
                    answer.setError(TransferError.TIMEOUT);
                }
                reply.send(answer.build());
            });
        }
    }

    @Override
    public StatusReply status(StatusRequest request) {
        StatusReply.Builder reply = StatusReply.newBuilder().setConfigVersion(group.version());
        for (int b = Math.max(0, request.getFirstBucket()); b < group.buckets.size(); b++) {
            BucketMachine bucket = group.buckets.get(b);
            if (bucket.status != BucketStatus.ABSENT) {
                if (reply.getBucketsCount() == 1000) {
                    reply.setNextBucket(b);
                    break;
                }
                reply.addBuckets(BucketState.newBuilder()
                        .setBucket(b)
                        .setStatus(bucket.status)
                        .setVersion(bucket.version));
            }
        }
        return reply.build();
    }
}
