// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.config.ConfigClient;
import io.multiraft.kv.KvServer;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.service.Application;
import io.multiraft.service.ReplicatedService;
import io.multiraft.shard.ShardMember;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.PushReply;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;

/** One server of a group. It dispatches requests, and drives the background work with periodic ticks. */
final class RaftStore implements ShardMember {
    private static final int STATUS_PAGE_SIZE = 2048;

    private final long gid;
    private final ShardOptions options;
    private final StoreMeta meta = new StoreMeta();
    private final ApplyDelegate applyDelegate;
    private NodeContext context;
    private RaftRouter router;
    private SnapManager snapManager;
    private PlacementWorker placementWorker;
    private long noopTerm = -1;

    RaftStore(long gid, Application<KvCommand> engine, ShardOptions options) {
        this.gid = gid;
        this.options = options;
        this.applyDelegate = new ApplyDelegate(gid, engine, meta);
    }

    @Override
    public Application<?> application() {
        return applyDelegate;
    }

    @Override
    public void start(NodeContext nodeContext, ReplicatedService service, ConfigClient configClient) {
        context = nodeContext;
        router = new RaftRouter(service);
        snapManager = new SnapManager(gid, context, router, meta, options);
        placementWorker = new PlacementWorker(configClient, router, meta, snapManager::scheduleNewSnapshots);
        scheduleTick("raftstore/raft", this::onRaftTick);
        scheduleTick("raftstore/placement", placementWorker::poll);
        scheduleTick("raftstore/snapshot", snapManager::onTick);
    }

    @Override
    public void doCommand(ShardRequest request, Reply<KvReply> reply) {
        router.sendNormal(request, outcome -> reply.send(KvServer.toReply(outcome)));
    }

    @Override
    public void push(PushRequest request, Reply<PushReply> reply) {
        snapManager.receive(request, reply, placementWorker::proposeIfReady);
    }

    @Override
    public StatusReply status(StatusRequest request) {
        StatusReply.Builder reply = StatusReply.newBuilder().setGid(gid);
        reply.setConfigVersion(meta.version()).setBucketCount(meta.regionCount());
        if (router != null) {
            RaftStatus raft = router.status();
            reply.setRole(raft.role().name())
                    .setLeader(raft.leader().map(Address::text).orElse(""));
        }
        for (Peer peer : meta.peersFrom(request.getFirstBucket())) {
            if (peer.state() == PeerState.TOMBSTONE) {
                continue;
            }
            if (reply.getBucketsCount() == STATUS_PAGE_SIZE) {
                reply.setNextBucket(peer.regionId());
                break;
            }
            reply.addBuckets(peer.describe());
        }
        return reply.build();
    }

    private void scheduleTick(String name, Runnable handler) {
        context.setTimer(name, options.pollInterval(), () -> {
            scheduleTick(name, handler);
            handler.run();
        });
    }

    /** Entries of earlier terms are committed only together with an entry of the leader's own term. */
    private void onRaftTick() {
        RaftStatus raft = router.status();
        if (raft.role() == Role.LEADER && raft.lastApplied() < raft.lastIndex() && raft.term() != noopTerm) {
            noopTerm = raft.term();
            router.sendAdmin(new RaftCommand.Noop(), outcome -> {});
        }
    }
}
