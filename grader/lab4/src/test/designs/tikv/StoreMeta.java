// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.storage.Cursor;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The configuration and the peers of the group: a write-through cache of the replicated state. */
final class StoreMeta {
    private final NavigableMap<Integer, Peer> peers = new TreeMap<>();
    private Config config;

    void load(StateReader state) {
        config = state.get(StoreKeys.CONFIG)
                .map(Decoder::new)
                .map(CommandCodec::readConfig)
                .orElse(null);
        peers.clear();
        try (Cursor cursor = state.scan(StoreKeys.PEERS_START, StoreKeys.PEERS_END)) {
            while (cursor.hasNext()) {
                Peer peer = Peer.decode(cursor.next().value());
                peers.put(peer.regionId(), peer);
            }
        }
    }

    long version() {
        return config == null ? 0 : config.version();
    }

    int regionCount() {
        return config == null ? 0 : config.buckets().size();
    }

    int regionOf(ByteString key) {
        return config == null ? 0 : Key2BucketID.of(key, regionCount());
    }

    long ownerOf(int regionId) {
        return regionId < regionCount() ? config.buckets().get(regionId) : Config.UNASSIGNED;
    }

    /** Returns a tombstone if nothing is stored for the region. */
    Peer peer(int regionId) {
        Peer peer = peers.get(regionId);
        return peer == null ? new Peer(regionId) : peer;
    }

    Collection<Peer> peersFrom(int firstRegionId) {
        return peers.tailMap(firstRegionId, true).values();
    }

    boolean canAdopt(Config next) {
        return next.version() == version() + 1
                && peers.values().stream().noneMatch(peer -> peer.state() == PeerState.APPLYING);
    }

    void save(Config next, State state) {
        config = next;
        state.put(
                StoreKeys.CONFIG, CommandCodec.writeConfig(new Encoder(), next).finish());
    }

    void save(Peer peer, State state) {
        ByteString key = StoreKeys.peer(peer.regionId());
        if (!peer.isVacant()) {
            peers.put(peer.regionId(), peer);
            state.put(key, peer.encode());
        } else if (peers.remove(peer.regionId()) != null) {
            state.delete(key);
        }
    }
}
