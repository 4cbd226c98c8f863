// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.*;
import io.multiraft.kv.KvServer;
import io.multiraft.kv.rpc.*;
import io.multiraft.lab4.Model.*;
import io.multiraft.node.*;
import io.multiraft.raft.*;
import io.multiraft.service.*;
import io.multiraft.shard.*;
import io.multiraft.shard.rpc.*;
import java.util.*;
import java.util.function.Consumer;

/** The impure shell: a reconcile loop that starts a job for each errand that the view implies. */
final class Member implements ShardMember {
    private sealed interface Errand {
        Source peer();
    }

    private record Fetch(int bucket, Source peer, ByteString cursor) implements Errand {}

    private record Release(int bucket, Source peer) implements Errand {}

    private sealed interface Job {}

    private record Asked(long untilMicros) implements Job {}

    private record Proposed() implements Job {}

    private record Resting(long untilMicros) implements Job {}

    private final long gid;
    private final Replica replica;
    private final View view;
    private final ShardOptions options;
    private final Map<Errand, Job> jobs = new HashMap<>();
    private final Map<Errand, Integer> turns = new HashMap<>();
    private NodeContext context;
    private ReplicatedService service;
    private ConfigClient configs;
    private boolean polling;
    private long nudgedTerm;

    Member(long gid, Replica replica, ShardOptions options) {
        this.gid = gid;
        this.replica = replica;
        this.view = replica.view;
        this.options = options;
    }

    @Override
    public Application<?> application() {
        return replica;
    }

    @Override
    public void start(NodeContext context, ReplicatedService service, ConfigClient configClient) {
        this.context = context;
        this.service = service;
        this.configs = configClient;
        tick();
    }

    private boolean leads() {
        return service.status().role() == Role.LEADER;
    }

    private void tick() {
        context.setTimer("shard/tick", options.pollInterval(), this::tick);
        if (!leads()) return;
        RaftStatus raft = service.status();
        if (raft.lastApplied() < raft.lastIndex() && nudgedTerm != raft.term()) {
            nudgedTerm = raft.term();
            propose(new Nudge(), _ -> {});
        }
        poll();
        reconcile();
    }

    private void propose(Internal entry, Consumer<Outcome> then) {
        service.proposeInternal(Codec.of(entry), then);
    }

    private void poll() {
        if (polling || view.isWaiting() || !leads()) return;
        polling = true;
        configs.execute(ConfigCommands.query(view.version() + 1), result -> {
            if (result instanceof ConfigResult.Found(Config next) && next.version() == view.version() + 1) {
                propose(new Adopt(next), _ -> {
                    polling = false;
                    if (view.version() >= next.version()) {
                        poll();
                        reconcile();
                    }
                });
            } else {
                polling = false;
            }
        });
    }

    private void reconcile() {
        if (!leads()) return;
        Set<Errand> errands = new LinkedHashSet<>();
        view.slots.forEach((bucket, slot) -> {
            if (slot instanceof Arriving(var _, Source from, ByteString cursor, var _))
                errands.add(new Fetch(bucket, from, cursor));
        });
        view.debts.values().forEach(debt -> errands.add(new Release(debt.bucket(), debt.to())));
        jobs.keySet().retainAll(errands);
        turns.keySet().retainAll(errands);
        for (Errand errand : errands) {
            boolean due = switch (jobs.get(errand)) {
                case null -> true;
                case Asked(long until) -> context.nowMicros() >= until;
                case Resting(long until) -> context.nowMicros() >= until;
                case Proposed() -> false;
            };
            if (due) run(errand);
        }
    }

    private void run(Errand errand) {
        List<Address> servers = view.serversOf(errand.peer());
        Address server = servers.get(turns.merge(errand, 1, Integer::sum) % servers.size());
        var asked = new Asked(context.nowMicros() + options.transferTimeout().toNanos() / 1000);
        jobs.put(errand, asked);
        switch (errand) {
            case Fetch(int bucket, Source peer, ByteString cursor) ->
                context.call(
                        server,
                        ShardKvServiceGrpc.getPullMethod(),
                        PullRequest.newBuilder()
                                .setGid(gid)
                                .setBucket(bucket)
                                .setVersion(peer.version())
                                .setCursor(cursor)
                                .build(),
                        CallOptions.DEFAULT,
                        reply -> answered(errand, asked, reply.getError(), new Install(reply.getChunk())));
            case Release(int bucket, Source peer) ->
                context.call(
                        server,
                        ShardKvServiceGrpc.getDeleteMethod(),
                        DeleteRequest.newBuilder()
                                .setGid(gid)
                                .setBucket(bucket)
                                .setVersion(peer.version())
                                .build(),
                        CallOptions.DEFAULT,
                        reply -> answered(errand, asked, reply.getError(), new Settle(bucket, peer.version())));
        }
    }

    private void answered(Errand errand, Asked asked, TransferError error, Internal entry) {
        if (!asked.equals(jobs.get(errand))) return;
        if (error != TransferError.OK) {
            rest(errand);
            return;
        }
        jobs.put(errand, new Proposed());
        propose(entry, outcome -> {
            rest(errand);
            if (outcome instanceof Outcome.Replied) {
                reconcile();
                if (errand instanceof Fetch) poll();
            }
        });
    }

    private void rest(Errand errand) {
        jobs.put(
                errand, new Resting(context.nowMicros() + options.pollInterval().toNanos() / 2000));
    }

    @Override
    public void doCommand(ShardRequest request, Reply<KvReply> reply) {
        var wrapped = new ClientRequest(
                request.getClientId(), request.getSequence(), Codec.of(new User(request.getCommand())));
        Consumer<Outcome> answer = outcome -> reply.send(KvServer.toReply(outcome));
        if (request.getCommand().getOperation() == Operation.GET) {
            service.read(wrapped, answer);
        } else {
            service.submit(wrapped, answer);
        }
    }

    @Override
    public void pull(PullRequest request, Reply<PullReply> reply) {
        var answer = PullReply.newBuilder();
        if (view.version() < request.getVersion()) {
            answer.setError(TransferError.NOT_YET);
        } else if (!view.hasCopy(request.getBucket(), request.getVersion())) {
            answer.setError(TransferError.GONE);
        } else {
            answer.setChunk(Slicer.slice(service.state(), request, options.chunkBytes()));
        }
        reply.send(answer.build());
    }

    @Override
    public void delete(DeleteRequest request, Reply<DeleteReply> reply) {
        Consumer<TransferError> answer =
                error -> reply.send(DeleteReply.newBuilder().setError(error).build());
        if (view.version() < request.getVersion()) {
            answer.accept(TransferError.NOT_YET);
        } else if (!view.hasCopy(request.getBucket(), request.getVersion())) {
            answer.accept(TransferError.OK);
        } else {
            propose(
                    new Drop(request.getBucket(), request.getVersion()),
                    outcome -> answer.accept(
                            switch (outcome) {
                                case Outcome.Replied _ -> TransferError.OK;
                                case Outcome.NotLeader _ -> TransferError.NOT_LEADER;
                                default -> TransferError.TIMEOUT;
                            }));
        }
    }

    @Override
    public StatusReply status(StatusRequest request) {
        var reply = StatusReply.newBuilder().setGid(gid).setConfigVersion(view.version());
        view.slots.tailMap(request.getFirstBucket()).forEach((bucket, slot) -> {
            var row = BucketState.newBuilder().setBucket(bucket);
            switch (slot) {
                case Away _ -> {}
                case Serving(long since) ->
                    reply.addBuckets(row.setStatus(BucketStatus.SERVING).setVersion(since));
                case Arriving(long since, var _, var _, var _) ->
                    reply.addBuckets(row.setStatus(BucketStatus.PULLING).setVersion(since));
                case Frozen(long since, var _) ->
                    reply.addBuckets(row.setStatus(BucketStatus.FROZEN).setVersion(since));
            }
        });
        return reply.build();
    }
}
