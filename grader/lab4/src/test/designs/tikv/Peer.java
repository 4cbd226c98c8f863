// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.Chunk;
import java.util.List;
import java.util.Optional;

/** What the group knows about one region. Only the apply delegate changes a peer. */
final class Peer {
    /** The group that has the newest data, and the version in which it lost the region. */
    record Source(long gid, long version) {}

    /** The group that needs the snapshot, and the version in which it gained the region. */
    record Target(long gid, long epoch, List<Address> addresses) {}

    private final int regionId;
    private PeerState state = PeerState.TOMBSTONE;
    /** The version in which the group last gained or lost the region. */
    private long epoch;
    /** Set while the region is applying, or unassigned after it had an owner. */
    private Source source;

    private ByteString applyCursor = ByteString.EMPTY;
    /** The version of the snapshot that this group keeps, or 0. */
    private long snapshotVersion;

    private Target target;

    Peer(int regionId) {
        this.regionId = regionId;
    }

    int regionId() {
        return regionId;
    }

    PeerState state() {
        return state;
    }

    Optional<Target> target() {
        return Optional.ofNullable(target);
    }

    SnapKey snapKey() {
        return new SnapKey(regionId, snapshotVersion);
    }

    boolean holds(SnapKey key) {
        return snapshotVersion != 0 && snapshotVersion == key.version();
    }

    boolean expects(Chunk chunk) {
        return state == PeerState.APPLYING
                && source.version() == chunk.getVersion()
                && applyCursor.equals(chunk.getCursor());
    }

    boolean isVacant() {
        return state == PeerState.TOMBSTONE && source == null;
    }

    void onReleased(long self, long owner, long version) {
        source = new Source(owner, version);
        if (owner == self) {
            state = PeerState.LEAVING;
            epoch = version;
            snapshotVersion = version;
        }
    }

    void onAssigned(long self, long owner, Config config) {
        if (owner != self) {
            if (snapshotVersion != 0 && target == null) {
                target = new Target(owner, config.version(), config.groups().getOrDefault(owner, List.of()));
            }
            source = null;
            return;
        }
        epoch = config.version();
        if (source == null || source.gid() == self) {
            state = PeerState.NORMAL;
            source = null;
            releaseSnapshot();
        } else {
            state = PeerState.APPLYING;
        }
    }

    /** Keeps the latest addresses of the target, which may leave again. Returns whether they have changed. */
    boolean refreshTarget(Config config) {
        List<Address> addresses = target == null ? null : config.groups().get(target.gid());
        if (addresses == null || addresses.equals(target.addresses())) {
            return false;
        }
        target = new Target(target.gid(), target.epoch(), addresses);
        return true;
    }

    void onIngested(Chunk chunk) {
        releaseSnapshot();
        applyCursor = chunk.getDone() ? ByteString.EMPTY : chunk.getNextCursor();
        if (chunk.getDone()) {
            state = PeerState.NORMAL;
            source = null;
        }
    }

    void releaseSnapshot() {
        snapshotVersion = 0;
        target = null;
        if (state == PeerState.LEAVING) {
            state = PeerState.TOMBSTONE;
        }
    }

    BucketState describe() {
        BucketState.Builder description = BucketState.newBuilder()
                .setBucket(regionId)
                .setStatus(state.toStatus())
                .setVersion(epoch)
                .setFrozenCopyVersion(snapshotVersion)
                .setFrozenCopyNextGid(target == null ? Config.UNASSIGNED : target.gid())
                .setAtLeast(true);
        if (state == PeerState.APPLYING) {
            description.setFromGid(source.gid()).setFromVersion(source.version());
        }
        return description.build();
    }

    ByteString encode() {
        Encoder out = new Encoder().number(regionId).number(state.ordinal()).number(epoch);
        out.bytes(applyCursor).number(snapshotVersion).flag(source != null);
        if (source != null) {
            out.number(source.gid()).number(source.version());
        }
        out.flag(target != null);
        if (target != null) {
            out.number(target.gid()).number(target.epoch()).addresses(target.addresses());
        }
        return out.finish();
    }

    static Peer decode(ByteString stored) {
        Decoder in = new Decoder(stored);
        Peer peer = new Peer(in.smallNumber());
        peer.state = PeerState.values()[in.smallNumber()];
        peer.epoch = in.number();
        peer.applyCursor = in.bytes();
        peer.snapshotVersion = in.number();
        peer.source = in.flag() ? new Source(in.number(), in.number()) : null;
        peer.target = in.flag() ? new Target(in.number(), in.number(), in.addresses()) : null;
        return peer;
    }
}
