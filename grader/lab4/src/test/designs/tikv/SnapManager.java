// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.service.Outcome;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.PushReply;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.TransferError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Keeps the registry of snapshots in transit: it pushes those of this group, and receives those of other groups. */
final class SnapManager {
    private record ChunkId(int regionId, long version, ByteString cursor) {}

    private final long gid;
    private final NodeContext context;
    private final RaftRouter router;
    private final StoreMeta meta;
    private final ShardOptions options;
    private final CallOptions callOptions;
    private final Map<Integer, SendTask> sending = new TreeMap<>();
    private final Map<ChunkId, List<Reply<PushReply>>> receiving = new HashMap<>();
    private final Map<Long, Address> knownLeaders = new HashMap<>();

    SnapManager(long gid, NodeContext context, RaftRouter router, StoreMeta meta, ShardOptions options) {
        this.gid = gid;
        this.context = context;
        this.router = router;
        this.meta = meta;
        this.options = options;
        this.callOptions =
                CallOptions.DEFAULT.withDeadline(options.transferTimeout().multipliedBy(3));
    }

    void receive(PushRequest request, Reply<PushReply> reply, Runnable onRegionComplete) {
        if (meta.version() < request.getConfigVersion()) {
            reply.send(PushReply.newBuilder().setError(TransferError.NOT_YET).build());
            return;
        }
        Chunk chunk = request.getChunk();
        ChunkId id = new ChunkId(chunk.getBucket(), chunk.getVersion(), chunk.getCursor());
        List<Reply<PushReply>> waiters = receiving.computeIfAbsent(id, unused -> new ArrayList<>());
        waiters.add(reply);
        if (waiters.size() > 1) {
            return;
        }
        router.sendAdmin(new RaftCommand.IngestChunk(chunk), outcome -> {
            receiving.remove(id).forEach(waiter -> waiter.send(toReply(outcome)));
            if (chunk.getDone() && outcome instanceof Outcome.Replied) {
                onRegionComplete.run();
            }
        });
    }

    void onTick() {
        sending.values().removeIf(task -> !isCurrent(task));
        for (SendTask task : List.copyOf(sending.values())) {
            if (task.inFlight
                    && context.nowMicros() - task.sentAtMicros
                            > options.transferTimeout().toNanos() / 1000) {
                task.onFailure(targetOf(task).addresses(), "");
            }
            if (!task.inFlight && !task.destroying) {
                send(task);
            }
        }
        scheduleNewSnapshots();
    }

    void scheduleNewSnapshots() {
        if (!router.isLeader()) {
            return;
        }
        for (Peer peer : meta.peersFrom(0)) {
            SendTask registered = sending.get(peer.regionId());
            if (peer.target().isPresent() && (registered == null || !peer.holds(registered.key))) {
                SendTask task = new SendTask(
                        peer.snapKey(), knownLeaders.get(peer.target().get().gid()));
                sending.put(peer.regionId(), task);
                sendFrom(task, ByteString.EMPTY);
            }
        }
    }

    private void sendFrom(SendTask task, ByteString cursor) {
        task.chunk = ChunkBuilder.build(router.state(), task.key, cursor, options);
        send(task);
    }

    private void send(SendTask task) {
        Peer.Target target = targetOf(task);
        if (target.addresses().isEmpty()) {
            return;
        }
        if (task.server == null || !target.addresses().contains(task.server)) {
            task.server = target.addresses().get(0);
        }
        Address server = task.server;
        Chunk chunk = task.chunk;
        int attempt = ++task.attempt;
        task.inFlight = true;
        task.sentAtMicros = context.nowMicros();
        PushRequest request = PushRequest.newBuilder()
                .setGid(gid)
                .setConfigVersion(target.epoch())
                .setChunk(chunk)
                .build();
        context.call(server, ShardKvServiceGrpc.getPushMethod(), request, callOptions, reply -> {
            if (!isCurrent(task) || task.destroying || !task.chunk.getCursor().equals(chunk.getCursor())) {
                return;
            }
            if (reply.getError() == TransferError.OK) {
                onAccepted(task, server);
            } else if (task.inFlight && task.attempt == attempt) {
                task.onFailure(targetOf(task).addresses(), reply.getLeaderHint());
            }
        });
    }

    private void onAccepted(SendTask task, Address server) {
        knownLeaders.put(targetOf(task).gid(), server);
        task.onAccepted(server);
        if (task.chunk.getDone()) {
            // If the proposal is lost, the next tick pushes the last chunk again.
            task.destroying = true;
            router.sendAdmin(new RaftCommand.DestroySnapshot(task.key), outcome -> task.destroying = false);
        } else {
            sendFrom(task, task.chunk.getNextCursor());
        }
    }

    private boolean isCurrent(SendTask task) {
        int regionId = task.key.regionId();
        return router.isLeader()
                && sending.get(regionId) == task
                && meta.peer(regionId).holds(task.key);
    }

    private Peer.Target targetOf(SendTask task) {
        return meta.peer(task.key.regionId()).target().orElseThrow();
    }

    private static PushReply toReply(Outcome outcome) {
        PushReply.Builder reply = PushReply.newBuilder();
        if (outcome instanceof Outcome.NotLeader notLeader) {
            reply.setError(TransferError.NOT_LEADER);
            notLeader.leaderHint().ifPresent(leader -> reply.setLeaderHint(leader.text()));
        } else {
            reply.setError(outcome instanceof Outcome.Replied ? TransferError.OK : TransferError.TIMEOUT);
        }
        return reply.build();
    }
}
