// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.KeyValue;
import io.multiraft.storage.StoredRecord;

/** Executes the committed commands of the group. */
final class ApplyDelegate implements Application<RaftCommand> {
    private final long gid;
    private final Application<KvCommand> engine;
    private final StoreMeta meta;

    ApplyDelegate(long gid, Application<KvCommand> engine, StoreMeta meta) {
        this.gid = gid;
        this.engine = engine;
        this.meta = meta;
    }

    @Override
    public RaftCommand decode(ByteString command) {
        return CommandCodec.decode(command, engine);
    }

    @Override
    public ExecutionResult execute(RaftCommand command, State state) {
        if (command instanceof RaftCommand.Normal normal) {
            return executeNormal(normal.request(), state);
        } else if (command instanceof RaftCommand.Admin admin) {
            executeAdmin(admin, state);
            return ExecutionResult.notRecorded(ByteString.EMPTY);
        }
        return ExecutionResult.notRecorded(error(ErrorCode.BAD_COMMAND));
    }

    @Override
    public ByteString read(RaftCommand command, StateReader state) {
        if (!(command instanceof RaftCommand.Normal normal)) {
            return error(ErrorCode.BAD_COMMAND);
        }
        int regionId = meta.regionOf(normal.request().getKey());
        return serves(regionId)
                ? engine.read(normal.request(), new RegionReader(state, regionId))
                : error(ErrorCode.WRONG_GROUP);
    }

    @Override
    public long sessionScope(RaftCommand command) {
        return command instanceof RaftCommand.Normal normal
                ? meta.regionOf(normal.request().getKey())
                : 0;
    }

    @Override
    public void stateReplaced(StateReader state) {
        meta.load(state);
    }

    private ExecutionResult executeNormal(KvCommand request, State state) {
        int regionId = meta.regionOf(request.getKey());
        return serves(regionId)
                ? engine.execute(request, new RegionWriter(state, regionId))
                : ExecutionResult.notRecorded(error(ErrorCode.WRONG_GROUP));
    }

    private void executeAdmin(RaftCommand.Admin admin, State state) {
        if (admin instanceof RaftCommand.ChangeConfig change) {
            changeConfig(change.config(), state);
        } else if (admin instanceof RaftCommand.IngestChunk ingest) {
            ingestChunk(ingest.chunk(), state);
        } else if (admin instanceof RaftCommand.DestroySnapshot destroy) {
            destroySnapshot(destroy.key(), state);
        }
    }

    private void changeConfig(Config next, State state) {
        if (!meta.canAdopt(next)) {
            return;
        }
        for (int regionId = 0; regionId < next.buckets().size(); regionId++) {
            Peer peer = meta.peer(regionId);
            long before = meta.ownerOf(regionId);
            long after = next.buckets().get(regionId);
            boolean moved = before != after;
            if (moved && before != Config.UNASSIGNED) {
                peer.onReleased(gid, before, next.version());
            }
            if (moved && after != Config.UNASSIGNED) {
                peer.onAssigned(gid, after, next);
            }
            if (peer.refreshTarget(next) || moved) {
                meta.save(peer, state);
            }
        }
        meta.save(next, state);
    }

    private void ingestChunk(Chunk chunk, State state) {
        Peer peer = meta.peer(chunk.getBucket());
        if (!peer.expects(chunk)) {
            return;
        }
        RegionWriter region = new RegionWriter(state, peer.regionId());
        if (chunk.getCursor().isEmpty()) {
            region.clear();
        }
        for (KeyValue pair : chunk.getRecordsList()) {
            region.put(pair.getKey(), pair.getValue());
        }
        for (KeyValue session : chunk.getSessionsList()) {
            region.mergeSession(peer.regionId(), new StoredRecord(session.getKey(), session.getValue()));
        }
        peer.onIngested(chunk);
        meta.save(peer, state);
    }

    private void destroySnapshot(SnapKey key, State state) {
        Peer peer = meta.peer(key.regionId());
        if (peer.holds(key)) {
            new RegionWriter(state, key.regionId()).clear();
            peer.releaseSnapshot();
            meta.save(peer, state);
        }
    }

    private boolean serves(int regionId) {
        return meta.peer(regionId).state() == PeerState.NORMAL;
    }

    private static ByteString error(ErrorCode code) {
        return KvReply.newBuilder().setError(code).build().toByteString();
    }
}
