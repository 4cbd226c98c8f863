// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigRecord;
import io.multiraft.node.Address;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.group.GroupMultimap;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.group.OwnerChange;
import io.multiraft.shard.group.PendingDeletions;
import io.multiraft.shard.group.PreviousOwner;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.TransferError;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The part of the replicated state that describes the group: its current configuration, the metadata of its buckets,
 * and the pending deletions. Only committed commands change it, so it is the same on every server. The fields are a
 * cache of the stored state, so that it does not have to be read for each command.
 */
final class GroupState {
    private static final ByteString CONFIG_KEY = Keys.ofText("config/current");
    private static final ByteString BUCKET_PREFIX = Keys.ofText("status/");
    private static final ByteString BUCKET_PREFIX_END = Keys.ofText("status0"); // '0' == '/' + 1

    /** The current configuration until the group has adopted one. Its number of buckets has no meaning. */
    private static final Config NO_CONFIG = Config.initial(1);

    private final long gid;
    private Config curConfig = NO_CONFIG;

    private final NavigableMap<Integer, BucketMetadata> buckets = new TreeMap<>();

    /** The ids of the buckets with status PULLING, by the gid of the previous owner. */
    private final GroupMultimap<Integer> bucketsToPull = new GroupMultimap<>();

    private final PendingDeletions pendingDeletions = new PendingDeletions();

    /** Creates the initial state of group {@code gid}, without a configuration. */
    GroupState(long gid) {
        this.gid = gid;
    }

    /** Fills the cache from {@code state}, after a start or after a snapshot has replaced the state. */
    void load(StateReader state) {
        buckets.clear();
        bucketsToPull.clear();
        // region 4A (empty in the skeleton)
        curConfig = state.get(CONFIG_KEY).map(GroupState::decodeConfig).orElse(NO_CONFIG);
        try (Cursor stored = state.scan(BUCKET_PREFIX, BUCKET_PREFIX_END)) {
            while (stored.hasNext()) {
                StoredRecord bucket = stored.next();
                int id = (int) Keys.toLong(bucket.key(), BUCKET_PREFIX.size());
                cache(BucketEncoding.decode(id, bucket.value()));
            }
        }
        pendingDeletions.load(state); // 4D
        // endregion
    }

    long gid() {
        return gid;
    }

    /** The configuration that the group has adopted last. Its version is 0 if there is none. */
    Config curConfig() {
        return curConfig;
    }

    // ---- buckets ------------------------------------------------------------------------------------------------

    /** The bucket that {@code key} belongs to. */
    int bucketOf(ByteString key) {
        return Key2BucketID.of(key, curConfig.buckets().size());
    }

    /** The metadata of a bucket. */
    BucketMetadata bucket(int id) {
        return buckets.getOrDefault(id, BucketMetadata.absent(id));
    }

    /**
     * The stored metadata, in ascending order of bucket ids. A bucket is included if the group owns it, has data of it,
     * or must remember its previous owner.
     */
    Stream<BucketMetadata> buckets() {
        return buckets.values().stream();
    }

    /** The buckets that the group owns but has not received completely, by the gid of the previous owner. */
    GroupMultimap<Integer> bucketsToPull() {
        return bucketsToPull;
    }

    /** Whether the group executes commands on a bucket. */
    boolean serves(int id) {
        // region 4C (in the skeleton: return bucket(id).is(BucketStatus.SERVING) && bucketsToPull().isEmpty();)
        // Rules 4C.1 and 4C.2: the other buckets do not matter.
        return bucket(id).is(BucketStatus.SERVING);
        // endregion
    }

    private void put(BucketMetadata bucket, State state) {
        ByteString key = BUCKET_PREFIX.concat(Keys.ofLong(bucket.id()));
        if (bucket.is(BucketStatus.ABSENT) && bucket.previousOwner().isEmpty()) {
            buckets.remove(bucket.id());
            state.delete(key);
        } else {
            cache(bucket);
            state.put(key, BucketEncoding.encode(bucket));
        }
    }

    /** Updates the cache, including {@link #bucketsToPull}. */
    private void cache(BucketMetadata bucket) {
        BucketMetadata before = bucket(bucket.id());
        if (before.is(BucketStatus.PULLING)) {
            bucketsToPull.remove(before.previousOwner().orElseThrow().gid(), before.id());
        }
        buckets.put(bucket.id(), bucket);
        if (bucket.is(BucketStatus.PULLING)) {
            bucketsToPull.add(bucket.previousOwner().orElseThrow().gid(), bucket.id());
        }
    }

    // ---- configurations -----------------------------------------------------------------------------------------

    /**
     * Whether the group can adopt {@code next} now. It adopts every version in order, and none while it is still
     * pulling buckets for the previous one.
     */
    boolean accepts(Config next) {
        // region 4B (in the skeleton: return curConfig.version() == 0 && next.version() > 0;)
        // Rules 4B.1 and 4B.2. Frozen copies and pending deletions do not count: their groups may be down (4D.7).
        return next.version() == curConfig.version() + 1 && bucketsToPull().isEmpty();
        // endregion
    }

    /**
     * Makes {@code next} the current configuration. The group must {@linkplain #accepts accept} it. Before the first
     * configuration, no bucket had an owner.
     */
    void adopt(Config next, State state) {
        Config previous =
                curConfig.version() == 0 ? Config.initial(next.buckets().size()) : curConfig;
        // region 4A: adopt the configuration and store it
        curConfig = next;
        state.put(CONFIG_KEY, ConfigEncoding.encode(curConfig).toByteString());
        for (int id = 0; id < curConfig.buckets().size(); id++) {
            OwnerChange move = OwnerChange.of(id, previous, curConfig);
            if (move.changesOwner()) {
                put(bucket(id).afterOwnerChange(move, gid), state);
            }
        }
        // endregion
    }

    /**
     * The addresses of the previous owner's servers. If that group has left the cluster, returns the addresses that it
     * had when it lost the bucket.
     */
    List<Address> addressesOf(PreviousOwner owner) {
        return curConfig.groups().getOrDefault(owner.gid(), owner.addresses());
    }

    // ---- handovers ----------------------------------------------------------------------------------------------

    /**
     * Whether this server can serve requests for {@code handover}: {@code OK} if the group has a frozen copy for it,
     * {@code NOT_YET} if this server has not applied the configuration of the handover, {@code GONE} if the group no
     * longer has the frozen copy.
     */
    TransferError transferStatus(Handover handover) {
        if (curConfig.version() < handover.version()) {
            return TransferError.NOT_YET;
        }
        return bucket(handover.bucket()).hasFrozenCopyForHandover(handover.version())
                ? TransferError.OK
                : TransferError.GONE;
    }

    /** Installs a received chunk if it is the next one of its bucket. Otherwise, nothing changes. */
    void install(Chunk chunk, State state) {
        // region 4B (empty in the skeleton)
        BucketMetadata before = bucket(chunk.getBucket());
        if (before.isNextChunk(chunk)) {
            Chunks.write(chunk, state);
            BucketMetadata after = before.afterInstalling(chunk);
            put(after, state);
            if (after.is(BucketStatus.SERVING)) { // 4D
                scheduleDeletion(before, state);
            }
        }
        // endregion
    }

    /** Adds a pending deletion for a bucket that the group has received completely. */
    void scheduleDeletion(BucketMetadata pulled, State state) {
        // region 4D (empty in the skeleton)
        // Rules 4D.1 and 4D.2: the entry with the last chunk stores the deletion, so no crash can separate the two.
        PreviousOwner owner = pulled.previousOwner().orElseThrow();
        pendingDeletions.add(new Handover(pulled.id(), owner.version()), owner, state);
        // endregion
    }

    /**
     * Deletes the frozen copy that was kept for {@code handover}. Nothing changes if the group does not have this copy
     * any more.
     */
    void deleteFrozenCopy(Handover handover, State state) {
        // region 4D: delete the frozen copy of this handover only
        BucketMetadata bucket = bucket(handover.bucket());
        // Rule 4D.3: since the request arrived, the bucket may have come back, or even have been frozen again.
        if (bucket.hasFrozenCopyForHandover(handover.version())) {
            new BucketView(state, bucket.id()).clear();
            put(bucket.withoutFrozenCopy(), state);
        }
        // endregion
    }

    /** Removes a pending deletion: the previous owner has deleted its frozen copy. */
    void confirmDeletion(Handover handover, State state) {
        // region 4D: remove the pending deletion
        pendingDeletions.remove(handover, state);
        // endregion
    }

    /** The frozen copies that previous owners must still delete. */
    PendingDeletions pendingDeletions() {
        return pendingDeletions;
    }

    private static Config decodeConfig(ByteString stored) {
        try {
            return ConfigEncoding.decode(ConfigRecord.parseFrom(stored));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the stored configuration is corrupt", e);
        }
    }
}
