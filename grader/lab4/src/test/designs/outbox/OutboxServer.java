// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigClient;
import io.multiraft.kv.KvServer;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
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
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import io.multiraft.shard.rpc.TransferError;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Answers the RPCs. On the leader, it also fetches the missing shards, and has the fetched outboxes deleted. */
final class OutboxServer implements ShardMember {
    private static final int PAGE_SIZE = 500;

    private final Ledger ledger;
    private final Interpreter interpreter;
    private final ShardOptions options;
    private final CallOptions callOptions;
    private NodeContext node;
    private ReplicatedService log;
    private ConfigWatcher configs;
    private RequestLoop fetcher;
    private RequestLoop cleaner;
    private long barrierTerm;

    OutboxServer(long gid, Application<KvCommand> store, ShardOptions options) {
        this.options = options;
        ledger = new Ledger(gid);
        interpreter = new Interpreter(ledger, store);
        callOptions = CallOptions.DEFAULT.withDeadline(options.transferTimeout());
    }

    @Override
    public Application<?> application() {
        return interpreter;
    }

    @Override
    public void start(NodeContext context, ReplicatedService service, ConfigClient configClient) {
        node = context;
        log = service;
        configs = new ConfigWatcher(ledger, log, configClient);
        fetcher = new Fetcher();
        cleaner = new Cleaner();
        scheduleWork();
    }

    private void scheduleWork() {
        node.setTimer("work", options.pollInterval(), () -> {
            scheduleWork();
            work();
        });
    }

    private void work() {
        RaftStatus raft = log.status();
        if (raft.role() != Role.LEADER) {
            return;
        }
        if (barrierTerm < raft.term()) {
            barrierTerm = raft.term(); // an entry of this term commits those of earlier terms (rule 4B.18)
            log.proposeInternal(Action.Verb.BARRIER.with(ByteString.EMPTY), outcome -> {});
        }
        configs.poll(this::work);
        fetcher.run();
        cleaner.run();
    }

    @Override
    public void doCommand(ShardRequest request, Reply<KvReply> reply) {
        KvCommand command = request.getCommand();
        BiConsumer<ClientRequest, Consumer<Outcome>> path =
                command.getOperation() == Operation.GET ? log::read : log::submit;
        path.accept(
                new ClientRequest(
                        request.getClientId(), request.getSequence(), Action.Verb.KV.with(command.toByteString())),
                outcome -> reply.send(KvServer.toReply(outcome)));
    }

    @Override
    public void pull(PullRequest request, Reply<PullReply> reply) {
        Outbox outbox = new Outbox(ledger.me, request.getVersion(), request.getBucket());
        PullReply.Builder answer = PullReply.newBuilder();
        if (ledger.offered.has(outbox)) {
            answer.setChunk(outbox.page(log.state(), request.getCursor(), options.chunkBytes()));
        } else {
            answer.setError(ledger.version() < outbox.version() ? TransferError.NOT_YET : TransferError.GONE);
        }
        reply.send(answer.build());
    }

    @Override
    public void delete(DeleteRequest request, Reply<DeleteReply> reply) {
        Outbox outbox = new Outbox(ledger.me, request.getVersion(), request.getBucket());
        Consumer<TransferError> answer =
                error -> reply.send(DeleteReply.newBuilder().setError(error).build());
        if (!ledger.offered.has(outbox)) {
            answer.accept(ledger.version() < outbox.version() ? TransferError.NOT_YET : TransferError.OK);
            return;
        }
        log.proposeInternal(Action.Verb.PURGE.with(outbox), outcome -> {
            if (outcome instanceof Outcome.Replied) {
                answer.accept(TransferError.OK);
            } else {
                answer.accept(outcome instanceof Outcome.NotLeader ? TransferError.NOT_LEADER : TransferError.TIMEOUT);
            }
        });
    }

    @Override
    public StatusReply status(StatusRequest request) {
        List<BucketState> shards = ledger.since.rows().tailMap(request.getFirstBucket()).entrySet().stream()
                .map(row -> BucketState.newBuilder()
                        .setBucket(row.getKey())
                        .setStatus(ledger.statusOf(row.getKey()))
                        .setVersion(row.getValue())
                        .build())
                .filter(shard -> shard.getStatus() != BucketStatus.ABSENT)
                .limit(PAGE_SIZE + 1)
                .toList();
        boolean hasMore = shards.size() > PAGE_SIZE;
        return StatusReply.newBuilder()
                .setConfigVersion(ledger.version())
                .addAllBuckets(hasMore ? shards.subList(0, PAGE_SIZE) : shards)
                .setNextBucket(hasMore ? shards.get(PAGE_SIZE).getBucket() : 0)
                .build();
    }

    private final class Fetcher extends RequestLoop {
        Fetcher() {
            super(node, log, configs, options);
        }

        @Override
        Collection<Outbox> outboxes() {
            return ledger.missing.rows().values();
        }

        @Override
        void request(Outbox outbox, Address server, BiConsumer<TransferError, ByteString> onReply) {
            PullRequest pull = PullRequest.newBuilder()
                    .setGid(ledger.me)
                    .setBucket(outbox.shard())
                    .setVersion(outbox.version())
                    .setCursor(ledger.offsets.get(outbox.shard()))
                    .build();
            context.call(
                    server,
                    ShardKvServiceGrpc.getPullMethod(),
                    pull,
                    callOptions,
                    reply -> onReply.accept(
                            reply.getError(),
                            Action.Verb.INSERT.with(reply.getChunk().toByteString())));
        }
    }

    private final class Cleaner extends RequestLoop {
        Cleaner() {
            super(node, log, configs, options);
        }

        @Override
        Collection<Outbox> outboxes() {
            return ledger.fetched.rows().keySet();
        }

        @Override
        void request(Outbox outbox, Address server, BiConsumer<TransferError, ByteString> onReply) {
            DeleteRequest delete = DeleteRequest.newBuilder()
                    .setGid(ledger.me)
                    .setBucket(outbox.shard())
                    .setVersion(outbox.version())
                    .build();
            context.call(
                    server,
                    ShardKvServiceGrpc.getDeleteMethod(),
                    delete,
                    callOptions,
                    reply -> onReply.accept(reply.getError(), Action.Verb.PURGED.with(outbox)));
        }
    }
}
