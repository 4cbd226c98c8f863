// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.*;
import io.multiraft.node.*;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.service.*;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.*;
import java.time.Duration;
import java.util.*;

/** One level-triggered loop: compares what the group wants with what it has. Callbacks only note facts and wake it. */
final class Controller {
    private static final int WINDOW = 4;

    /** What the leader remembers about one piece of work. */
    private static final class Work {
        long notBefore;
        long waitingUntil;
        int attempt;
        int server;
        int proposals;
        boolean stop;
        ByteString ahead = ByteString.EMPTY;
    }

    private record Transfer(int bucket, long version) {}

    private final NodeContext context;
    private final ReplicatedService service;
    private final ConfigClient configClient;
    private final GroupMachine group;
    private final ShardOptions options;
    private Map<Object, Work> works = new HashMap<>();
    private Config wanted;
    private boolean querying;
    private boolean adopting;
    private long nextQuery;
    private long nextAdoption;
    private long noOpTerm;

    Controller(
            NodeContext context,
            ReplicatedService service,
            ConfigClient configClient,
            GroupMachine group,
            ShardOptions options) {
        this.context = context;
        this.service = service;
        this.configClient = configClient;
        this.group = group;
        this.options = options;
    }

    void resync() {
        context.setTimer("shard/resync", options.pollInterval(), this::resync);
        reconcile();
    }

    private void wake() {
        context.setTimer("shard/wake", Duration.ZERO, this::reconcile);
    }

    private long after(Duration delay) {
        return context.nowMicros() + delay.toNanos() / 1000;
    }

    private void reconcile() {
        RaftStatus raft = service.status();
        if (raft.role() != Role.LEADER) {
            works = new HashMap<>();
            return;
        }
        if (raft.lastApplied() < raft.lastIndex() && noOpTerm != raft.term()) {
            noOpTerm = raft.term();
            service.proposeInternal(Entry.encode(Entry.NOTHING, ByteString.EMPTY), outcome -> wake());
        }
        reconcileConfig();
        Map<Object, Work> before = works;
        works = new HashMap<>();
        for (BucketMachine bucket : group.buckets) {
            if (bucket.status == BucketStatus.PULLING) {
                reconcileTransfer(bucket, keep(before, new Transfer(bucket.id, bucket.sourceVersion)));
            }
        }
        for (GroupMachine.Debt debt : new ArrayList<>(group.debts)) {
            reconcileDebt(debt, keep(before, debt));
        }
    }

    private void reconcileConfig() {
        if (wanted != null && wanted.version() <= group.version()) {
            wanted = null;
            nextQuery = 0;
        }
        if (wanted == null) {
            if (!querying && context.nowMicros() >= nextQuery) {
                querying = true;
                nextQuery = after(options.pollInterval());
                configClient.execute(ConfigCommands.query(group.version() + 1), result -> {
                    querying = false;
                    if (result instanceof ConfigResult.Found found) {
                        wanted = found.config();
                        wake();
                    }
                });
            }
        } else if (!adopting && context.nowMicros() >= nextAdoption && group.canAdopt(wanted)) {
            adopting = true;
            service.proposeInternal(
                    Entry.encode(Entry.ADOPT, ConfigEncoding.encode(wanted).toByteString()), outcome -> {
                        adopting = false;
                        nextAdoption = succeeded(outcome) ? 0 : after(options.pollInterval());
                        wake();
                    });
        }
    }

    private static boolean succeeded(Outcome outcome) {
        return outcome instanceof Outcome.Replied replied && replied.reply().equals(GroupMachine.YES);
    }

    private Work keep(Map<Object, Work> before, Object key) {
        Work work = before.containsKey(key) ? before.get(key) : new Work();
        works.put(key, work);
        return work;
    }

    /** Whether a request may be sent now. A request without a reply counts as failed after the timeout. */
    private boolean idle(Work work) {
        if (work.waitingUntil != 0 && context.nowMicros() > work.waitingUntil) {
            failed(work);
        }
        return work.waitingUntil == 0 && context.nowMicros() >= work.notBefore;
    }

    private void failed(Work work) {
        work.waitingUntil = 0;
        work.attempt++;
        work.server++;
        work.notBefore = after(options.pollInterval().dividedBy(2));
    }

    private void reconcileTransfer(BucketMachine bucket, Work work) {
        if (!idle(work)) {
            return;
        }
        if (work.proposals == 0) {
            work.ahead = bucket.cursor;
            work.stop = false;
        }
        List<Address> servers = group.addressesOf(bucket.sourceGid);
        if (work.stop || work.proposals >= WINDOW || servers.isEmpty()) {
            return;
        }
        int attempt = ++work.attempt;
        work.waitingUntil = after(options.transferTimeout());
        PullRequest request = PullRequest.newBuilder()
                .setGid(group.gid)
                .setBucket(bucket.id)
                .setVersion(bucket.sourceVersion)
                .setCursor(work.ahead)
                .build();
        context.call(
                servers.get(work.server % servers.size()),
                ShardKvServiceGrpc.getPullMethod(),
                request,
                CallOptions.DEFAULT,
                reply -> {
                    if (work.attempt != attempt) {
                        return;
                    }
                    if (reply.getError() != TransferError.OK) {
                        failed(work);
                        return;
                    }
                    work.waitingUntil = 0;
                    Chunk chunk = reply.getChunk();
                    work.ahead = chunk.getNextCursor();
                    work.stop |= chunk.getDone();
                    work.proposals++;
                    service.proposeInternal(Entry.encode(Entry.INSTALL, chunk.toByteString()), outcome -> {
                        work.proposals--;
                        if (!succeeded(outcome)) {
                            work.stop = true;
                            failed(work);
                        }
                        wake();
                    });
                    wake();
                });
    }

    private void reconcileDebt(GroupMachine.Debt debt, Work work) {
        List<Address> servers = group.addressesOf(debt.gid());
        if (!idle(work) || work.proposals > 0 || servers.isEmpty()) {
            return;
        }
        DeleteRequest request = DeleteRequest.newBuilder()
                .setGid(group.gid)
                .setBucket(debt.bucket())
                .setVersion(debt.version())
                .build();
        if (work.stop) {
            work.proposals++;
            service.proposeInternal(
                    Entry.encode(
                            Entry.DROPPED,
                            request.toBuilder().setGid(debt.gid()).build().toByteString()),
                    outcome -> {
                        work.proposals--;
                        work.notBefore = after(options.pollInterval());
                    });
            return;
        }
        int attempt = ++work.attempt;
        work.waitingUntil = after(options.transferTimeout());
        context.call(
                servers.get(work.server % servers.size()),
                ShardKvServiceGrpc.getDeleteMethod(),
                request,
                CallOptions.DEFAULT,
                reply -> {
                    if (work.attempt != attempt) {
                        return;
                    }
                    if (reply.getError() == TransferError.OK) {
                        work.waitingUntil = 0;
                        work.stop = true;
                        wake();
                    } else {
                        failed(work);
                    }
                });
    }
}
