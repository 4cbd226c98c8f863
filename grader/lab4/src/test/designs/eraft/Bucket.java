// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.Config;
import io.multiraft.node.Address;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.shard.group.PreviousOwner;
import io.multiraft.shard.record.BucketRecord;
import io.multiraft.shard.record.PreviousOwnerRecord;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.KeyValue;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One bucket as this group sees it. Only commands from the log change it, and each change is stored at once. */
final class Bucket {
    private static final ByteString META = Keys.ofText("meta/");
    private static final ByteString META_END = Keys.ofText("meta0");
    private static final ByteString GARBAGE = Keys.ofText("gc/");
    private static final ByteString GARBAGE_END = Keys.ofText("gc0");

    private final int id;
    /** The copies that other groups have yet to delete, by the version of their handover. */
    private final Map<Long, PreviousOwner> garbage = new TreeMap<>();

    private BucketStatus status = BucketStatus.ABSENT;
    private long version;
    private long frozenVersion;
    /** The group with the newest data while the bucket is being pulled or is unassigned; otherwise null. */
    private PreviousOwner source;

    private ByteString cursor = ByteString.EMPTY;

    Bucket(int id) {
        this.id = id;
    }

    static void loadAll(StateReader state, Map<Integer, Bucket> buckets) throws InvalidProtocolBufferException {
        try (Cursor records = state.scan(META, META_END)) {
            while (records.hasNext()) {
                StoredRecord stored = records.next();
                int id = (int) Keys.toLong(stored.key(), META.size());
                buckets.get(id).restore(BucketRecord.parseFrom(stored.value()));
            }
        }
        try (Cursor records = state.scan(GARBAGE, GARBAGE_END)) {
            while (records.hasNext()) {
                StoredRecord stored = records.next();
                int id = (int) Keys.toLong(stored.key(), GARBAGE.size());
                PreviousOwner holder = PreviousOwner.decode(PreviousOwnerRecord.parseFrom(stored.value()));
                buckets.get(id).garbage.put(holder.version(), holder);
            }
        }
    }

    int id() {
        return id;
    }

    BucketStatus status() {
        return status;
    }

    PreviousOwner source() {
        return source;
    }

    ByteString cursor() {
        return cursor;
    }

    List<PreviousOwner> garbage() {
        return List.copyOf(garbage.values());
    }

    BucketReader reader(StateReader state) {
        return new BucketReader(id, state);
    }

    BucketWriter writer(State state) {
        return new BucketWriter(id, state);
    }

    boolean hasFrozenCopy(long handoverVersion) {
        return frozenVersion != 0 && frozenVersion == handoverVersion;
    }

    boolean expects(Chunk chunk) {
        return status == BucketStatus.PULLING
                && chunk.getBucket() == id
                && chunk.getVersion() == source.version()
                && chunk.getCursor().equals(cursor);
    }

    void reconfigure(long gid, Config last, Config next, State state) {
        BucketRecord before = encode();
        long from = last.buckets().get(id);
        long to = next.buckets().get(id);
        if (from != to) {
            if (from != Config.UNASSIGNED) {
                source = new PreviousOwner(from, next.version(), last.groups().getOrDefault(from, List.of()));
            }
            if (from == gid) {
                status = BucketStatus.FROZEN;
                version = next.version();
                frozenVersion = version;
            }
            if (to == gid) {
                gain(gid, next.version());
            } else if (to != Config.UNASSIGNED) {
                source = null;
            }
        }
        if (source != null) {
            source = relocated(source, next);
        }
        if (!encode().equals(before)) {
            save(state);
        }
        for (PreviousOwner holder : garbage()) {
            PreviousOwner moved = relocated(holder, next);
            if (!moved.equals(holder)) {
                rememberGarbage(moved, state);
            }
        }
    }

    private void gain(long gid, long configVersion) {
        version = configVersion;
        if (source == null || source.gid() == gid) {
            status = BucketStatus.SERVING;
            frozenVersion = 0;
            source = null;
        } else {
            status = BucketStatus.PULLING;
        }
    }

    private static PreviousOwner relocated(PreviousOwner owner, Config config) {
        List<Address> addresses = config.groups().getOrDefault(owner.gid(), owner.addresses());
        return new PreviousOwner(owner.gid(), owner.version(), addresses);
    }

    void insert(Chunk chunk, State state) {
        if (!expects(chunk)) {
            return;
        }
        BucketWriter data = writer(state);
        if (cursor.isEmpty()) {
            data.clear();
            frozenVersion = 0;
        }
        for (KeyValue pair : chunk.getRecordsList()) {
            data.put(pair.getKey(), pair.getValue());
        }
        for (KeyValue session : chunk.getSessionsList()) {
            data.mergeSession(id, new StoredRecord(session.getKey(), session.getValue()));
        }
        cursor = chunk.getNextCursor();
        if (chunk.getDone()) {
            rememberGarbage(source, state);
            status = BucketStatus.SERVING;
            source = null;
            cursor = ByteString.EMPTY;
        }
        save(state);
    }

    void deleteFrozenCopy(long handoverVersion, State state) {
        if (!hasFrozenCopy(handoverVersion)) {
            return;
        }
        writer(state).clear();
        frozenVersion = 0;
        if (status == BucketStatus.FROZEN) {
            status = BucketStatus.ABSENT;
        }
        save(state);
    }

    void forgetGarbage(long handoverVersion, State state) {
        if (garbage.remove(handoverVersion) != null) {
            state.delete(garbageKey(handoverVersion));
        }
    }

    private void rememberGarbage(PreviousOwner holder, State state) {
        garbage.put(holder.version(), holder);
        state.put(garbageKey(holder.version()), holder.encode().toByteString());
    }

    private ByteString garbageKey(long handoverVersion) {
        return GARBAGE.concat(Keys.ofLong(id)).concat(Keys.ofLong(handoverVersion));
    }

    BucketState describe() {
        BucketState.Builder description = BucketState.newBuilder()
                .setBucket(id)
                .setStatus(status)
                .setVersion(version)
                .setFrozenCopyVersion(frozenVersion);
        if (status == BucketStatus.PULLING) {
            description.setFromGid(source.gid()).setFromVersion(source.version());
        }
        return description.build();
    }

    private void save(State state) {
        state.put(META.concat(Keys.ofLong(id)), encode().toByteString());
    }

    private BucketRecord encode() {
        BucketRecord.Builder stored = BucketRecord.newBuilder()
                .setStatus(status)
                .setVersion(version)
                .setFrozenCopyVersion(frozenVersion)
                .setCursor(cursor);
        if (source != null) {
            stored.setPreviousOwner(source.encode());
        }
        return stored.build();
    }

    private void restore(BucketRecord stored) {
        status = stored.getStatus();
        version = stored.getVersion();
        frozenVersion = stored.getFrozenCopyVersion();
        cursor = stored.getCursor();
        source = stored.hasPreviousOwner() ? PreviousOwner.decode(stored.getPreviousOwner()) : null;
    }
}
