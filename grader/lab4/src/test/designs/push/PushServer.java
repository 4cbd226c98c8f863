// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigClient;
import io.multiraft.kv.KvServer;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.service.Application;
import io.multiraft.service.ClientRequest;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.shard.ShardMember;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PushReply;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import io.multiraft.shard.rpc.TransferError;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The RPC handlers of a server, and the periodic work of a leader. Pull is refused. */
final class PushServer implements ShardMember {
    private static final int BUCKETS_PER_PAGE = 2000;

    private final GroupMachine machine;
    private final ShardOptions options;
    private NodeContext context;
    private ReplicatedService service;
    private ConfigFeed configs;
    private Sender sender;
    private long termWithOwnEntry;

    PushServer(GroupMachine machine, ShardOptions options) {
        this.machine = machine;
        this.options = options;
    }

    @Override
    public Application<?> application() {
        return machine;
    }

    @Override
    public void start(NodeContext context, ReplicatedService service, ConfigClient configClient) {
        this.context = context;
        this.service = service;
        configs = new ConfigFeed(machine, service, configClient);
        sender = new Sender(context, service, machine, configs, options);
        context.setTimer("tick", options.pollInterval(), this::tick);
    }

    private void tick() {
        context.setTimer("tick", options.pollInterval(), this::tick);
        RaftStatus raft = service.status();
        if (raft.role() != Role.LEADER) {
            return;
        }
        if (raft.lastApplied() < raft.lastIndex() && termWithOwnEntry != raft.term()) {
            termWithOwnEntry = raft.term(); // rule 4B.18
            service.proposeInternal(new Op(Op.Type.NOTHING, ByteString.EMPTY).encode(), outcome -> {});
        }
        configs.advance();
        sender.startTransfers();
    }

    @Override
    public void doCommand(ShardRequest request, Reply<KvReply> reply) {
        ByteString op = Op.encode(Op.Type.CLIENT, request.getCommand());
        ClientRequest numbered = new ClientRequest(request.getClientId(), request.getSequence(), op);
        Consumer<Outcome> answer = outcome -> reply.send(KvServer.toReply(outcome));
        if (request.getCommand().getOperation() == Operation.GET) {
            service.read(numbered, answer);
        } else {
            service.submit(numbered, answer);
        }
    }

    @Override
    public void push(PushRequest request, Reply<PushReply> reply) {
        ensure(
                request.getConfigVersion(),
                () -> machine.hasReceived(request, service.state()),
                Op.encode(Op.Type.RECEIVE, request),
                error -> reply.send(PushReply.newBuilder().setError(error).build()));
    }

    /** No group of this design asks for a deletion, but a group of another design may. */
    @Override
    public void delete(DeleteRequest request, Reply<DeleteReply> reply) {
        ensure(
                request.getVersion(),
                () -> !machine.slot(request.getBucket()).keepsCopyOf(request.getVersion()),
                Op.encode(Op.Type.DISCARD, request),
                error -> reply.send(DeleteReply.newBuilder().setError(error).build()));
    }

    /** Proposes {@code op} unless its effect is there already. Answers OK only if the applied state shows the effect. */
    private void ensure(long version, Supplier<Boolean> isDone, ByteString op, Consumer<TransferError> answer) {
        if (machine.version() < version) {
            answer.accept(TransferError.NOT_YET);
        } else if (isDone.get()) {
            answer.accept(TransferError.OK);
        } else {
            service.proposeInternal(op, outcome -> answer.accept(isDone.get() ? TransferError.OK : errorOf(outcome)));
        }
    }

    private static TransferError errorOf(Outcome outcome) {
        if (outcome instanceof Outcome.NotLeader) {
            return TransferError.NOT_LEADER;
        }
        return outcome instanceof Outcome.Replied ? TransferError.NOT_YET : TransferError.TIMEOUT;
    }

    @Override
    public StatusReply status(StatusRequest request) {
        StatusReply.Builder page = StatusReply.newBuilder().setConfigVersion(machine.version());
        for (int bucket : machine.slots().tailMap(request.getFirstBucket()).keySet()) {
            if (page.getBucketsCount() == BUCKETS_PER_PAGE) {
                return page.setNextBucket(bucket).build();
            }
            Slot slot = machine.slot(bucket);
            if (slot.status() != BucketStatus.ABSENT) {
                page.addBuckets(BucketState.newBuilder()
                        .setBucket(bucket)
                        .setStatus(slot.status())
                        .setVersion(slot.changedIn));
            }
        }
        return page.build();
    }
}
