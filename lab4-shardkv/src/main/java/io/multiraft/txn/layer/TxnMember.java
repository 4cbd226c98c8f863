// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.LayerContext;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.service.Application;
import io.multiraft.service.ReplicatedService;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.ShardFactory;
import io.multiraft.shard.ShardMember;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.PushReply;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import io.multiraft.txn.TxnParticipant;
import io.multiraft.txn.rpc.TxnRequest;
import java.time.Duration;
import java.util.Optional;

/** A member of a group whose store is a {@link TxnStore}. It keeps invalid requests out of the log, and runs recovery. */
final class TxnMember implements ShardMember {
    private static final Duration SWEEP_INTERVAL = Duration.ofMillis(500);

    private final TxnLayer layer;
    private final KvLimits limits;
    private final ShardMember member;
    private final MissingSteps missingSteps;
    private Optional<TxnParticipant> participant = Optional.empty();
    private Optional<Sweeper> sweeper = Optional.empty();

    /** 0 until the group has its first configuration. */
    private int bucketCount;

    TxnMember(TxnLayer layer, ShardFactory shard, long gid, Application<KvCommand> store, ShardOptions options) {
        this.layer = layer;
        this.limits = options.limits();
        this.missingSteps = new MissingSteps(() -> layer.transactions().participant(options.limits()));
        this.member = shard.create(gid, new TxnStore(store, this::participant, this::noteActivity), options);
    }

    private TxnParticipant participant() {
        if (participant.isEmpty()) {
            participant = Optional.of(layer.transactions().participant(limits));
        }
        return participant.get();
    }

    private void noteActivity(ByteString key) {
        sweeper.ifPresent(running -> running.watch(Key2BucketID.of(key, bucketCount)));
    }

    private boolean knowsBuckets() {
        if (bucketCount == 0) {
            // a page without buckets, whose records the member would count
            StatusRequest request = StatusRequest.newBuilder()
                    .setFirstBucket(Config.MAX_BUCKETS)
                    .build();
            bucketCount = member.status(request).getBucketCount();
        }
        return bucketCount > 0;
    }

    @Override
    public Application<?> application() {
        return member.application();
    }

    @Override
    public void start(NodeContext context, ReplicatedService service, ConfigClient configClient) {
        member.start(context, service, configClient);
        if (missingSteps.of(TxnRequest.Type.PREPARE).isEmpty()) {
            scheduleSweep(new LayerContext(context, "transactions"), service, configClient);
        }
    }

    private void scheduleSweep(NodeContext context, ReplicatedService service, ConfigClient configClient) {
        context.setTimer("txn/sweep", SWEEP_INTERVAL, () -> {
            scheduleSweep(context, service, configClient);
            RaftStatus raft = service.status();
            if (raft.role() == Role.LEADER && knowsBuckets()) {
                sweeper(context, configClient).sweep(raft.term());
            }
        });
    }

    private Sweeper sweeper(NodeContext context, ConfigClient configClient) {
        if (sweeper.isEmpty()) {
            KvClientOptions options = KvClientOptions.DEFAULT;
            RoutedBuckets buckets = new RoutedBuckets(context, layer.clients(), configClient, options, bucketCount);
            sweeper = Optional.of(new Sweeper(
                    context, member, bucketCount, buckets::keyIn, layer.coordinator(context, buckets, options)));
        }
        return sweeper.get();
    }

    @Override
    public void doCommand(ShardRequest request, Reply<KvReply> reply) {
        Optional<TxnRequest> wrapped = TxnCommands.requestIn(request.getCommand());
        if (wrapped.isEmpty()) {
            member.doCommand(request, reply);
        } else if (!knowsBuckets()) {
            // TIMEOUT sends the client to another server, which may be further
            reply.send(KvReply.newBuilder().setError(ErrorCode.TIMEOUT).build());
        } else {
            problemOf(wrapped.get(), request.getCommand().getKey())
                    .ifPresentOrElse(
                            problem -> reply.send(TxnCommands.replyWith(
                                    TxnCommands.refusal(problem).toByteString())),
                            () -> member.doCommand(
                                    isOfOtherProtocol(wrapped.get()) ? refusalOf(request) : request, reply));
        }
    }

    private boolean isOfOtherProtocol(TxnRequest request) {
        return !request.getProtocol().isEmpty()
                && !layer.protocol().isEmpty()
                && !request.getProtocol().equals(layer.protocol());
    }

    /**
     * The refusal goes through the log, in the place of the request. So only the owner of the bucket refuses it, and a
     * retry of a request that was executed before the code changed gets the reply from its session.
     */
    private ShardRequest refusalOf(ShardRequest request) {
        TxnRequest refusal = TxnRequest.newBuilder()
                .setExtra(TxnCommands.OTHER_PROTOCOL)
                .setProtocol(layer.protocol())
                .build();
        return request.toBuilder()
                .setCommand(TxnCommands.wrap(request.getCommand().getKey(), refusal))
                .build();
    }

    private Optional<String> problemOf(TxnRequest request, ByteString key) {
        return TxnCommands.problemOf(request, Key2BucketID.of(key, bucketCount), bucketCount, limits)
                .or(() -> missingSteps.of(request.getType()).map(step -> "the code of the servers lacks step " + step));
    }

    @Override
    public void pull(PullRequest request, Reply<PullReply> reply) {
        member.pull(request, reply);
    }

    @Override
    public void push(PushRequest request, Reply<PushReply> reply) {
        member.push(request, reply);
    }

    @Override
    public void delete(DeleteRequest request, Reply<DeleteReply> reply) {
        member.delete(request, reply);
    }

    @Override
    public StatusReply status(StatusRequest request) {
        return member.status(request);
    }
}
