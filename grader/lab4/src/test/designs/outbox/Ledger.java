// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigRecord;
import io.multiraft.config.rpc.Group;
import io.multiraft.node.Address;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The replicated record of where the data of each shard is. "Shard" is this design's word for a bucket. */
final class Ledger {
    private static final ByteString CURRENT = Keys.ofText("current");

    final long me;

    /** By shard: the version in which this group last gained or lost it. */
    final Table<Integer, Long> since = Table.ofText("since", Integer::valueOf, Long::valueOf);

    /** By shard that has no owner: the outbox with its data. A shard that has never had an owner has no row. */
    private final Table<Integer, Outbox> unowned = Table.ofText("unowned", Integer::valueOf, Outbox::parse);

    /** By shard that has not arrived completely: the outbox with its data. */
    final Table<Integer, Outbox> missing = Table.ofText("missing", Integer::valueOf, Outbox::parse);

    /** By missing shard: where its next page begins. */
    final Table<Integer, ByteString> offsets = new Table<>("offset", Integer::valueOf, bytes -> bytes, bytes -> bytes);

    /** The outboxes of this group, including the empty ones. */
    final Table<Outbox, Boolean> offered = Table.ofText("offered", Outbox::parse, Boolean::valueOf);

    /** The outboxes of other groups that this group has fetched, and that may still exist. */
    final Table<Outbox, Boolean> fetched = Table.ofText("fetched", Outbox::parse, Boolean::valueOf);

    /** By gid: the last addresses of a group that has left, as long as one of its outboxes may be needed. */
    private final Table<Long, Group> departed = new Table<>(
            "departed", Long::valueOf, group -> group.toByteString(), bytes -> Action.message(bytes, Group.parser()));

    private Optional<Config> current = Optional.empty();

    Ledger(long me) {
        this.me = me;
    }

    void reload(StateReader state) {
        current = state.get(CURRENT).map(Ledger::parseConfig);
        for (Table<?, ?> table : List.of(since, unowned, missing, offsets, offered, fetched, departed)) {
            table.reload(state);
        }
    }

    static Config parseConfig(ByteString bytes) {
        return ConfigEncoding.decode(Action.message(bytes, ConfigRecord.parser()));
    }

    long version() {
        return current.map(Config::version).orElse(0L);
    }

    int shardOf(ByteString key) {
        return current.map(config -> Key2BucketID.of(key, config.buckets().size()))
                .orElse(0);
    }

    private long ownerOf(int shard) {
        return current.map(config -> config.buckets().get(shard)).orElse(Config.UNASSIGNED);
    }

    List<Address> serversOf(long gid) {
        return current.map(config -> config.groups().get(gid))
                .orElseGet(() -> ConfigEncoding.decodeAddresses(departed.get(gid)));
    }

    boolean isAvailable(int shard) {
        return ownerOf(shard) == me && !missing.has(shard);
    }

    boolean isComplete() {
        return missing.rows().isEmpty();
    }

    /** The status of a shard that has a row in {@link #since}. */
    BucketStatus statusOf(int shard) {
        if (ownerOf(shard) == me) {
            return missing.has(shard) ? BucketStatus.PULLING : BucketStatus.SERVING;
        }
        return offered.has(new Outbox(me, since.get(shard), shard)) ? BucketStatus.FROZEN : BucketStatus.ABSENT;
    }

    void advance(Config next, State state) {
        if (next.version() != version() + 1 || !isComplete()) {
            return;
        }
        for (int shard = 0; shard < next.buckets().size(); shard++) {
            long owner = next.buckets().get(shard);
            if (owner != ownerOf(shard)) {
                reassign(shard, owner, next.version(), state);
            }
        }
        rememberDeparted(next, state);
        current = Optional.of(next);
        state.put(CURRENT, ConfigEncoding.encode(next).toByteString());
    }

    private void reassign(int shard, long newOwner, long version, State state) {
        long oldOwner = ownerOf(shard);
        Outbox source = oldOwner == Config.UNASSIGNED ? unowned.get(shard) : new Outbox(oldOwner, version, shard);
        unowned.remove(shard, state);
        if (oldOwner == me || newOwner == me) {
            since.set(shard, version, state);
        }
        if (oldOwner == me) {
            source.pack(state);
            offered.set(source, true, state);
        }
        if (newOwner == Config.UNASSIGNED) {
            unowned.set(shard, source, state);
        } else if (newOwner == me && source != null) {
            acquire(source, state);
        }
    }

    private void acquire(Outbox source, State state) {
        if (source.gid() == me) {
            source.unpack(state);
            purge(source, state);
        } else {
            missing.set(source.shard(), source, state);
            offsets.set(source.shard(), ByteString.EMPTY, state);
        }
    }

    private void rememberDeparted(Config next, State state) {
        Set<Long> needed = new TreeSet<>();
        Stream.of(
                        unowned.rows().values(),
                        missing.rows().values(),
                        fetched.rows().keySet())
                .flatMap(Collection::stream)
                .forEach(outbox -> needed.add(outbox.gid()));
        needed.removeAll(next.groups().keySet());
        for (long gid : needed) {
            departed.set(gid, ConfigEncoding.encodeGroup(gid, serversOf(gid)), state);
        }
        for (long gid : List.copyOf(departed.rows().keySet())) {
            if (!needed.contains(gid)) {
                departed.remove(gid, state);
            }
        }
    }

    /** The first page has nothing to replace, because the live shard was emptied when the group lost it. */
    void insert(Chunk page, State state) {
        int shard = page.getBucket();
        Outbox source = missing.get(shard);
        if (source == null
                || source.version() != page.getVersion()
                || !page.getCursor().equals(offsets.get(shard))) {
            return;
        }
        Folder live = Folder.live(state, shard);
        page.getRecordsList().forEach(item -> live.put(item.getKey(), item.getValue()));
        page.getSessionsList()
                .forEach(item -> state.mergeSession(shard, new StoredRecord(item.getKey(), item.getValue())));
        if (page.getDone()) {
            missing.remove(shard, state);
            offsets.remove(shard, state);
            fetched.set(source, true, state);
        } else {
            offsets.set(shard, page.getNextCursor(), state);
        }
    }

    void purge(Outbox outbox, State state) {
        outbox.folder(state).clear();
        offered.remove(outbox, state);
    }
}
