// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigRecord;
import io.multiraft.config.rpc.Group;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.KeyValue;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The state machine of a group. Its fields cache records of the state, and change only together with them. */
final class GroupMachine implements Application<Op> {
    final long gid;
    private final Application<KvCommand> store;
    private final NavigableMap<Integer, Slot> slots = new TreeMap<>();

    /** The last known addresses of the groups that need a frozen copy, which may have left since. */
    private final Map<Long, List<Address>> receivers = new TreeMap<>();

    /** At version 0, the number of buckets is unknown, and does not matter because none is served. */
    private Config config = Config.initial(1);

    GroupMachine(long gid, Application<KvCommand> store) {
        this.gid = gid;
        this.store = store;
    }

    long version() {
        return config.version();
    }

    NavigableMap<Integer, Slot> slots() {
        return slots;
    }

    Slot slot(int bucket) {
        return slots.getOrDefault(bucket, new Slot());
    }

    List<Address> serversOf(long receiver) {
        return receivers.get(receiver);
    }

    @Override
    public void stateReplaced(StateReader state) {
        config = state.get(Region.CONFIG.start())
                .map(bytes -> ConfigEncoding.decode(Op.parse(ConfigRecord.parser(), bytes)))
                .orElse(Config.initial(1));
        slots.clear();
        Region.SLOTS.forEach(state, row -> slots.put((int) Keys.toLong(row.key(), 0), Slot.decode(row.value())));
        receivers.clear();
        Region.ADDRESSES.forEach(state, row -> {
            Group group = Op.parse(Group.parser(), row.value());
            receivers.put(group.getGid(), ConfigEncoding.decodeAddresses(group));
        });
    }

    @Override
    public Op decode(ByteString command) {
        return Op.decode(command);
    }

    @Override
    public ExecutionResult execute(Op op, State state) {
        switch (op.type()) {
            case CLIENT -> {
                return serve(op.as(KvCommand.parser()), state);
            }
            case RECONFIGURE -> reconfigure(ConfigEncoding.decode(op.as(ConfigRecord.parser())), state);
            case RECEIVE -> receive(op.as(PushRequest.parser()), state);
            case DISCARD -> discard(op.as(DeleteRequest.parser()), state);
            case NOTHING -> {}
        }
        return ExecutionResult.recorded(ByteString.EMPTY);
    }

    // Commands of clients

    @Override
    public long sessionScope(Op op) {
        return op.type() == Op.Type.CLIENT ? locate(op.as(KvCommand.parser())) : 0;
    }

    private ExecutionResult serve(KvCommand command, State state) {
        int bucket = locate(command);
        return isActive(bucket)
                ? store.execute(command, new RegionWriter(state, Region.data(bucket)))
                : ExecutionResult.notRecorded(wrongGroup());
    }

    @Override
    public ByteString read(Op op, StateReader state) {
        KvCommand command = op.as(KvCommand.parser());
        int bucket = locate(command);
        return isActive(bucket) ? store.read(command, new RegionReader(state, Region.data(bucket))) : wrongGroup();
    }

    private int locate(KvCommand command) {
        return Key2BucketID.of(command.getKey(), config.buckets().size());
    }

    private boolean isActive(int bucket) {
        return slot(bucket).phase == Slot.Phase.ACTIVE;
    }

    private static ByteString wrongGroup() {
        return KvReply.newBuilder().setError(ErrorCode.WRONG_GROUP).build().toByteString();
    }

    // Configurations

    /** Only a version that takes away an incomplete bucket has to wait (rule 4B.2). */
    boolean canMoveTo(Config next) {
        return next.version() == version() + 1
                && slots.entrySet().stream()
                        .filter(each -> each.getValue().phase == Slot.Phase.RECEIVING)
                        .allMatch(each -> next.buckets().get(each.getKey()) == gid);
    }

    private void reconfigure(Config next, State state) {
        if (!canMoveTo(next)) {
            return;
        }
        for (int bucket = 0; bucket < next.buckets().size(); bucket++) {
            long from = version() == 0 ? Config.UNASSIGNED : config.buckets().get(bucket);
            long to = next.buckets().get(bucket);
            if (from != to) {
                Slot slot = slot(bucket);
                release(slot, from, next.version());
                assign(slot, to, next.version());
                save(bucket, slot, state);
            }
        }
        config = next;
        state.put(Region.CONFIG.start(), ConfigEncoding.encode(next).toByteString());
        updateReceivers(state);
    }

    private void release(Slot slot, long owner, long version) {
        if (owner != Config.UNASSIGNED) {
            slot.releasedIn = version;
        }
        if (owner == gid) {
            slot.phase = Slot.Phase.FOREIGN;
            slot.changedIn = version;
            slot.frozenIn = version;
        }
    }

    private void assign(Slot slot, long owner, long version) {
        boolean hasNewestData = slot.frozenIn != 0 && slot.receiver == 0;
        if (owner == gid) {
            slot.changedIn = version;
            slot.phase = hasNewestData || slot.releasedIn == 0 ? Slot.Phase.ACTIVE : Slot.Phase.RECEIVING;
            if (hasNewestData) {
                slot.forgetCopy();
            }
        } else if (owner != Config.UNASSIGNED && hasNewestData) {
            slot.receiver = owner;
            slot.receiverGainedIn = version;
        }
    }

    private void updateReceivers(State state) {
        Set<Long> needed = new TreeSet<>();
        slots.values().forEach(slot -> needed.add(slot.receiver));
        receivers.putAll(config.groups());
        receivers.keySet().retainAll(needed);
        Region.ADDRESSES.erase(state);
        receivers.forEach((receiver, servers) -> state.put(
                Region.ADDRESSES.key(Keys.ofLong(receiver)),
                ConfigEncoding.encodeGroup(receiver, servers).toByteString()));
    }

    // Handovers

    private boolean isReceiving(PushRequest push) {
        Slot slot = slot(push.getChunk().getBucket());
        return slot.phase == Slot.Phase.RECEIVING
                && slot.releasedIn == push.getChunk().getVersion();
    }

    /** Whether the chunk has been installed. A group cannot lose a bucket before it has all of it. */
    boolean hasReceived(PushRequest push, StateReader state) {
        Chunk chunk = push.getChunk();
        return isReceiving(push)
                ? state.get(Region.receipts(chunk.getBucket()).key(chunk.getCursor()))
                        .isPresent()
                : slot(chunk.getBucket()).changedIn >= push.getConfigVersion();
    }

    private void receive(PushRequest push, State state) {
        Chunk chunk = push.getChunk();
        int bucket = chunk.getBucket();
        Slot slot = slot(bucket);
        if (!isReceiving(push) || !slot.expected.equals(chunk.getCursor())) {
            return;
        }
        if (chunk.getCursor().isEmpty()) {
            // a bucket can only come back after its receiver has got the frozen copy (rule 4B.14)
            erase(bucket, slot, state);
        }
        for (KeyValue record : chunk.getRecordsList()) {
            state.put(Region.data(bucket).key(record.getKey()), record.getValue());
        }
        for (KeyValue session : chunk.getSessionsList()) {
            state.mergeSession(bucket, new StoredRecord(session.getKey(), session.getValue()));
        }
        if (chunk.getDone()) {
            slot.phase = Slot.Phase.ACTIVE;
            slot.expected = ByteString.EMPTY;
            Region.receipts(bucket).erase(state);
        } else {
            slot.expected = chunk.getNextCursor();
            state.put(Region.receipts(bucket).key(chunk.getCursor()), ByteString.EMPTY);
        }
        save(bucket, slot, state);
    }

    private void discard(DeleteRequest copy, State state) {
        Slot slot = slot(copy.getBucket());
        if (slot.keepsCopyOf(copy.getVersion())) {
            erase(copy.getBucket(), slot, state);
            save(copy.getBucket(), slot, state);
        }
    }

    private static void erase(int bucket, Slot slot, State state) {
        Region.data(bucket).erase(state);
        state.dropSessions(bucket);
        slot.forgetCopy();
    }

    private void save(int bucket, Slot slot, State state) {
        slots.put(bucket, slot);
        state.put(Region.SLOTS.key(Keys.ofLong(bucket)), slot.encode());
    }
}
