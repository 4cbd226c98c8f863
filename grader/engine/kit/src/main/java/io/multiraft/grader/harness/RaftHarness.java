// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.SnapshotRecord;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.MemoryStorage.Image;
import io.multiraft.storage.Storage;
import io.multiraft.storage.StorageView;
import io.multiraft.storage.WriteBatch;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/**
 * A node with the Raft implementation under test and a small state machine. The state machine consists of a hash over
 * all applied commands, and of {@link StateHash#SLOTS} slots. The command at index {@code i} overwrites the slot
 * {@code i % SLOTS}. The node reports each applied entry. At regular intervals it compacts its log, from within
 * {@link StateMachine#apply}.
 */
public final class RaftHarness implements Node {

    /** Task that proposes its argument as a command. {@link #decodeProposedEntry} decodes the result. */
    public static final String PROPOSE = "propose";

    /** Task that requests a read index. {@link #decodeReadIndex} decodes the result. */
    public static final String READ_INDEX = "readIndex";

    /** Report with the number of open snapshots, whenever it changes. */
    public static final String OPEN_SNAPSHOTS = "open-snapshots";

    /** The detail of the report of a snapshot whose records are not the state at its index. */
    public static final String WRONG_STATE = "wrong-state";

    private static final List<ByteString> SLOT_KEYS = IntStream.range(0, StateHash.SLOTS)
            .mapToObj(slot -> Keys.ofText("slot" + slot))
            .toList();

    private final RaftFactory factory;
    private final RaftConfig config;
    private final LongPredicate compactsAt;
    private final Consumer<NodeEffect> report;
    private int openSnapshots;

    private RaftHarness(RaftFactory factory, RaftConfig config, LongPredicate compactsAt, Consumer<NodeEffect> report) {
        this.factory = factory;
        this.config = config;
        this.compactsAt = compactsAt;
        this.report = report;
    }

    /**
     * Returns a factory for such nodes.
     *
     * @param entriesPerCompaction number of entries between two compactions; 0: the log is not compacted
     */
    public static NodeRuntime.NodeFactory nodeFactory(
            RaftFactory factory, RaftConfig config, long entriesPerCompaction) {
        return nodeFactory(factory, config, entriesPerCompaction, /* position= */ 0);
    }

    /**
     * The same, but each {@code position} in the group compacts at other indices, as real servers do. So a follower
     * can have compacted more entries than its leader.
     */
    public static NodeRuntime.NodeFactory nodeFactory(
            RaftFactory factory, RaftConfig config, long entriesPerCompaction, int position) {
        long offset = entriesPerCompaction * position / config.members().size();
        LongPredicate compactsAt = index -> entriesPerCompaction > 0 && (index + offset) % entriesPerCompaction == 0;
        return report -> new RaftHarness(factory, config, compactsAt, report);
    }

    /** Index and term of the entry of an accepted command. */
    public record ProposedEntry(long index, long term) {}

    /** Decodes the result of {@link #PROPOSE}; empty if the node is not the leader. */
    public static Optional<ProposedEntry> decodeProposedEntry(ByteString result) {
        return result.isEmpty()
                ? Optional.empty()
                : Optional.of(new ProposedEntry(Keys.toLong(result, 0), Keys.toLong(result, Long.BYTES)));
    }

    @Override
    public void start(NodeContext context, Services services) {
        SlotStateMachine machine = new SlotStateMachine(context.storage());
        report.accept(new NodeEffect.Report("booted", machine.appliedIndex(), machine.hashes()));
        Raft raft = Objects.requireNonNull(
                factory.create(config, machine, (term, role) -> {}), () -> Text.english("result.no-raft"));
        machine.raft = raft;
        services.handleTask(PROPOSE, (command, reply) -> reply.send(encode(raft.propose(command))));
        services.handleTask(READ_INDEX, (ignored, reply) -> raft.readIndex(result -> reply.send(encode(result))));
        RaftStatusTask.register(services, raft::status);
        raft.start(context, services);
    }

    /** Decodes the result of {@link #READ_INDEX}. */
    public static ReadIndex decodeReadIndex(ByteString result) {
        return result.byteAt(0) == 0
                ? new ReadIndex.Ready(Keys.toLong(result, 1))
                : new ReadIndex.NotLeader(Optional.of(result.substring(1).toStringUtf8())
                        .filter(hint -> !hint.isEmpty())
                        .map(Address::new));
    }

    private static ByteString encode(ReadIndex result) {
        if (result instanceof ReadIndex.Ready ready) {
            return ByteString.copyFrom(new byte[] {0}).concat(Keys.ofLong(ready.index()));
        }
        String hint =
                ((ReadIndex.NotLeader) result).leaderHint().map(Address::text).orElse("");
        return ByteString.copyFrom(new byte[] {1}).concat(ByteString.copyFromUtf8(hint));
    }

    private static ByteString encode(Proposal proposal) {
        return proposal instanceof Proposal.Accepted accepted
                ? Keys.ofLong(accepted.index()).concat(Keys.ofLong(accepted.term()))
                : ByteString.EMPTY;
    }

    /** Size of the records that the state machine itself has written to {@code storage}, in bytes. */
    public static long stateBytes(StorageView storage) {
        long bytes = storage.get(StateMachine.KEYSPACE, SlotStateMachine.STATE).isPresent()
                ? SlotStateMachine.STATE.size() + 2L * Long.BYTES
                : 0;
        for (int slot = 0; slot < StateHash.SLOTS; slot++) {
            ByteString key = slotKey(slot);
            bytes += storage.get(StateMachine.KEYSPACE, key)
                    .map(command -> key.size() + command.size())
                    .orElse(0);
        }
        return bytes;
    }

    /** Size of all other records, in any keyspace, in bytes. This includes snapshot chunks that Raft has kept. */
    public static long raftBytes(Image image) {
        return image.toMap().keySet().stream().mapToLong(image::sizeBytes).sum() - stateBytes(image);
    }

    /** The only record of a snapshot that claims to be the state after {@code index}. */
    public static SnapshotRecord inventedState(long index) {
        return SnapshotRecord.newBuilder()
                .setKey(SlotStateMachine.STATE)
                .setValue(Keys.ofLong(index).concat(Keys.ofLong(StateHash.INITIAL)))
                .build();
    }

    private static ByteString slotKey(int slot) {
        return SLOT_KEYS.get(slot);
    }

    /** Address of a member of the group: {@code n1}, {@code n2}, … */
    public static Address address(int number) {
        return new Address("n" + number);
    }

    private void changeOpenSnapshots(int change) {
        openSnapshots += change;
        report.accept(new NodeEffect.Report(OPEN_SNAPSHOTS, openSnapshots));
    }

    private final class SlotStateMachine implements StateMachine {
        private static final ByteString STATE = ByteString.copyFromUtf8("state");

        private final Storage storage;
        private Raft raft;
        private long appliedIndex;
        private long hash;

        SlotStateMachine(Storage storage) {
            this.storage = storage;
            recover();
        }

        private void recover() {
            Optional<ByteString> state = storage.get(KEYSPACE, STATE);
            appliedIndex = state.map(bytes -> Keys.toLong(bytes, 0)).orElse(0L);
            hash = state.map(bytes -> Keys.toLong(bytes, Long.BYTES)).orElse(StateHash.INITIAL);
        }

        /** The hash over all applied commands, and a hash over the current content of the slots. */
        private StateHash hashes() {
            return new StateHash(hash, StateHash.ofSlots(slot -> storage.get(KEYSPACE, slotKey(slot))));
        }

        @Override
        public long appliedIndex() {
            return appliedIndex;
        }

        @Override
        public void apply(long index, ByteString command) {
            appliedIndex = index;
            hash = StateHash.next(hash, index, command);
            WriteBatch.Builder batch =
                    WriteBatch.builder().put(KEYSPACE, STATE, Keys.ofLong(index).concat(Keys.ofLong(hash)));
            if (!command.isEmpty()) {
                batch.put(KEYSPACE, slotKey(Math.floorMod(index, StateHash.SLOTS)), command);
            }
            storage.write(Durability.RELAXED, batch.build());
            report.accept(new NodeEffect.Applied(index, command));
            if (compactsAt.test(index)) {
                raft.compact(index);
                report.accept(new NodeEffect.Report("compacted", index));
            }
        }

        @Override
        public Snapshot snapshot() {
            return new Snapshot(appliedIndex, new CountedView(storage.view(), RaftHarness.this::changeOpenSnapshots));
        }

        @Override
        public void install(long lastIncludedIndex, String keyspace) {
            storage.write(
                    Durability.RELAXED,
                    WriteBatch.builder().replace(KEYSPACE, keyspace).build());
            long before = appliedIndex;
            recover();
            // incomplete records have no index, or that of an earlier snapshot
            report.accept(
                    appliedIndex > before || appliedIndex == lastIncludedIndex
                            ? new NodeEffect.Report("installed", appliedIndex, hashes())
                            : new NodeEffect.Report("installed", lastIncludedIndex, WRONG_STATE));
        }
    }
}
