// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.*;
import io.multiraft.config.rpc.ConfigRecord;
import io.multiraft.config.rpc.Group;
import io.multiraft.kv.rpc.*;
import io.multiraft.node.Address;
import io.multiraft.service.*;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.*;
import io.multiraft.storage.*;
import java.util.*;

/** Dispatches the entries of the log to the machines of the buckets. */
final class GroupMachine implements Application<Entry> {
    static final ByteString YES = Keys.ofText("y");
    private static final ByteString CONFIG = Keys.ofText("c");
    private static final ByteString WRONG_GROUP =
            KvReply.newBuilder().setError(ErrorCode.WRONG_GROUP).build().toByteString();

    /** A copy that group {@code gid} should delete. */
    record Debt(int bucket, long version, long gid) {}

    final long gid;
    private final Application<KvCommand> store;
    Config config;
    final List<BucketMachine> buckets = new ArrayList<>();
    final Set<Debt> debts = new LinkedHashSet<>();
    /** The last known addresses of groups that have left, while this group needs them. */
    private final TreeMap<Long, List<Address>> departed = new TreeMap<>();

    GroupMachine(long gid, Application<KvCommand> store) {
        this.gid = gid;
        this.store = store;
    }

    long version() {
        return config == null ? 0 : config.version();
    }

    @Override
    public Entry decode(ByteString command) {
        return Entry.decode(command);
    }

    @Override
    public ExecutionResult execute(Entry entry, State state) {
        boolean done = false;
        switch (entry.kind()) {
            case Entry.CLIENT -> {
                KvCommand command = (KvCommand) entry.body();
                BucketMachine bucket = bucketOf(command);
                if (bucket == null || !bucket.serves()) {
                    return ExecutionResult.notRecorded(WRONG_GROUP);
                }
                return store.execute(command, new View(state, bucket.id));
            }
            case Entry.ADOPT -> done = adopt(state, ConfigEncoding.decode((ConfigRecord) entry.body()));
            case Entry.INSTALL -> done = install(state, (Chunk) entry.body());
            case Entry.DROP -> {
                DeleteRequest request = (DeleteRequest) entry.body();
                buckets.get(request.getBucket()).drop(state, request.getVersion());
            }
            case Entry.DROPPED -> {
                DeleteRequest request = (DeleteRequest) entry.body();
                debts.remove(new Debt(request.getBucket(), request.getVersion(), request.getGid()));
                state.delete(debtKey(request.getBucket(), request.getVersion()));
                if (!departed.isEmpty()) {
                    updateDeparted(state, config);
                }
            }
            default -> {}
        }
        return ExecutionResult.notRecorded(done ? YES : ByteString.EMPTY);
    }

    @Override
    public ByteString read(Entry entry, StateReader state) {
        KvCommand command = (KvCommand) entry.body();
        BucketMachine bucket = bucketOf(command);
        if (bucket == null || !bucket.serves()) {
            return WRONG_GROUP;
        }
        return store.read(command, new View(state, bucket.id));
    }

    private BucketMachine bucketOf(KvCommand command) {
        return config == null ? null : buckets.get(Key2BucketID.of(command.getKey(), buckets.size()));
    }

    @Override
    public long sessionScope(Entry entry) {
        return entry.kind() == Entry.CLIENT && config != null ? bucketOf((KvCommand) entry.body()).id : 0;
    }

    /** Any next version will do, unless it takes away a bucket that has not arrived. */
    boolean canAdopt(Config next) {
        if (next.version() != version() + 1) {
            return false;
        }
        for (BucketMachine bucket : buckets) {
            if (bucket.status == BucketStatus.PULLING && next.buckets().get(bucket.id) != gid) {
                return false;
            }
        }
        return true;
    }

    private boolean adopt(State state, Config next) {
        if (!canAdopt(next)) {
            return false;
        }
        Config old = config == null ? Config.initial(next.buckets().size()) : config;
        setConfig(next);
        state.put(CONFIG, ConfigEncoding.encode(next).toByteString());
        for (BucketMachine bucket : buckets) {
            long from = old.buckets().get(bucket.id);
            long to = next.buckets().get(bucket.id);
            if (from != to) {
                bucket.ownerChanged(state, gid, from, to, next.version());
            }
        }
        updateDeparted(state, old);
        return true;
    }

    private void setConfig(Config next) {
        config = next;
        while (buckets.size() < next.buckets().size()) {
            buckets.add(new BucketMachine(buckets.size()));
        }
    }

    @Override
    public void stateReplaced(StateReader state) {
        config = null;
        buckets.clear();
        debts.clear();
        departed.clear();
        try {
            Optional<ByteString> stored = state.get(CONFIG);
            if (stored.isPresent()) {
                setConfig(ConfigEncoding.decode(ConfigRecord.parseFrom(stored.get())));
            }
            for (StoredRecord record : all(state, "m", "n")) {
                buckets.get((int) Keys.toLong(record.key(), 1)).load(record.value());
            }
            for (StoredRecord record : all(state, "a", "b")) {
                departed.put(
                        Keys.toLong(record.key(), 1), ConfigEncoding.decodeAddresses(Group.parseFrom(record.value())));
            }
            for (StoredRecord record : all(state, "g", "h")) {
                debts.add(new Debt(
                        (int) Keys.toLong(record.key(), 1),
                        Keys.toLong(record.key(), 9),
                        Keys.toLong(record.value(), 0)));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<StoredRecord> all(StateReader state, String from, String to) {
        List<StoredRecord> records = new ArrayList<>();
        try (Cursor cursor = state.scan(Keys.ofText(from), Keys.ofText(to))) {
            cursor.forEachRemaining(records::add);
        }
        return records;
    }

    List<Address> addressesOf(long group) {
        return config.groups().getOrDefault(group, departed.getOrDefault(group, List.of()));
    }

    private void updateDeparted(State state, Config old) {
        Set<Long> needed = new TreeSet<>();
        buckets.forEach(bucket -> needed.add(bucket.sourceGid));
        debts.forEach(debt -> needed.add(debt.gid()));
        needed.removeIf(group -> config.groups().containsKey(group));
        for (long group : new ArrayList<>(departed.keySet())) {
            if (!needed.contains(group)) {
                departed.remove(group);
                state.delete(Keys.ofText("a").concat(Keys.ofLong(group)));
            }
        }
        for (long group : needed) {
            List<Address> addresses = old.groups().get(group);
            if (addresses != null) {
                departed.put(group, addresses);
                state.put(
                        Keys.ofText("a").concat(Keys.ofLong(group)),
                        ConfigEncoding.encodeGroup(group, addresses).toByteString());
            }
        }
    }

    private boolean install(State state, Chunk chunk) {
        BucketMachine bucket = buckets.get(chunk.getBucket());
        long source = bucket.sourceGid;
        if (!bucket.install(state, chunk)) {
            return false;
        }
        if (chunk.getDone()) {
            debts.add(new Debt(bucket.id, chunk.getVersion(), source));
            state.put(debtKey(bucket.id, chunk.getVersion()), Keys.ofLong(source));
        }
        return true;
    }

    private static ByteString debtKey(int bucket, long version) {
        return Keys.ofText("g").concat(Keys.ofLong(bucket)).concat(Keys.ofLong(version));
    }
}
