// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.Role;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.solutions.SimulatedProcesses;
import io.multiraft.solutions.SimulatedProcesses.SentRequest;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.Storage;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A Raft group in virtual time, see {@link SimulatedProcesses}. A test can play the members that are not booted:
 * it finds the requests to these members in {@link #sent}, and answers each request with {@link #reply}.
 */
final class TinyCluster {

    /** All requests that members have sent, in order. */
    final List<SentRequest> sent = new ArrayList<>();

    private final RaftConfig config;
    private final SimulatedProcesses processes = new SimulatedProcesses(0);
    private final Map<Address, Member> members = new HashMap<>();
    private BiConsumer<Raft, Long> duringApply = (raft, index) -> {};
    private BiConsumer<Raft, Role> onRoleChange = (raft, role) -> {};

    /** A group of {@code size} members {@code n1}, {@code n2}, …, none of them booted. */
    TinyCluster(int size, RaftOptions options) {
        this.config = new RaftConfig(
                IntStream.rangeClosed(1, size).mapToObj(TinyCluster::address).toList(), options);
        config.members().forEach(address -> {
            Member member = new Member();
            members.put(address, member);
            processes.add(address, () -> member);
        });
        dropRequests(request -> false); // drops nothing, but starts recording the requests
    }

    /** A group of {@code size} members, all of them booted. */
    static TinyCluster booted(int size) {
        TinyCluster cluster = new TinyCluster(size, RaftOptions.DEFAULT);
        IntStream.rangeClosed(1, size).forEach(cluster::boot);
        return cluster;
    }

    static Address address(int number) {
        return new Address("n" + number);
    }

    // ---- events and faults -----------------------------------------------------------------------------------------

    /** Sets an action that is called during each {@link StateMachine#apply}, with the index of the entry. */
    void duringApply(BiConsumer<Raft, Long> action) {
        duringApply = action;
    }

    /** Sets an action that is called after each change of a role. */
    void onRoleChange(BiConsumer<Raft, Role> action) {
        onRoleChange = action;
    }

    /** From now on, drops the matching requests and no others. */
    void dropRequests(Predicate<SentRequest> requests) {
        processes.dropRequests(request -> {
            sent.add(request);
            return requests.test(request);
        });
    }

    /** Boots a member with the content of its disk. */
    void boot(int number) {
        processes.boot(address(number));
    }

    /** Crashes a member, which loses everything that is not on its disk. */
    void crash(int number) {
        processes.crash(address(number));
    }

    /** Writes to the disk of a member; takes effect at its next boot. */
    void writeToDisk(int number, WriteBatch batch) {
        MemoryStorage disk = new MemoryStorage(processes.disk(address(number)));
        disk.write(Durability.DURABLE, batch);
        processes.replaceDisk(address(number), disk.image());
    }

    /** Lets {@code millis} of virtual time pass. */
    void run(long millis) {
        processes.run(millis);
    }

    // ---- calls to one member ---------------------------------------------------------------------------------------

    /** Runs {@code action} on the event loop of a member and returns its result. */
    <R> R on(int number, Function<Raft, R> action) {
        List<R> results = new ArrayList<>();
        processes.execute(address(number), () -> results.add(action.apply(raft(number))));
        return results.get(0);
    }

    /** Sends {@code request} to a member and returns the reply. */
    <Q extends MessageLite, R> R call(int number, MethodDescriptor<Q, R> rpc, Q request) {
        return processes.call(address(number), rpc, request);
    }

    /** Replies to a request in the name of a member that is not booted. */
    void reply(SentRequest request, MessageLite message) {
        processes.reply(request, message);
    }

    // ---- observed state --------------------------------------------------------------------------------------------

    /** The only running leader. Fails if there is none, or more than one. */
    int leader() {
        List<Integer> leaders = IntStream.rangeClosed(1, config.members().size())
                .filter(number -> processes.isRunning(address(number)))
                .filter(number -> member(number).raft.status().role() == Role.LEADER)
                .boxed()
                .toList();
        if (leaders.size() != 1) {
            throw new AssertionError("expected one leader, but there are " + leaders.size() + ": " + leaders);
        }
        return leaders.get(0);
    }

    /** A member that is not the leader; always the same one while the leader does not change. */
    int follower() {
        return leader() % config.members().size() + 1;
    }

    Raft raft(int number) {
        return member(number).raft;
    }

    /** All commands in the state of a member, in the order of their indices. */
    List<String> commands(int number) {
        return member(number).stateMachine.commands();
    }

    /** The commands that a member has applied since its boot, without those that it got with a snapshot. */
    List<String> applied(int number) {
        return member(number).stateMachine.applied;
    }

    /** The content of a member's disk. */
    MemoryStorage.Image disk(int number) {
        return processes.disk(address(number));
    }

    private Member member(int number) {
        return members.get(address(number));
    }

    // ---- members ---------------------------------------------------------------------------------------------------

    /** A node with a Raft server and a state machine, which are created at each boot. */
    private final class Member implements Node {
        private CommandList stateMachine;
        private Raft raft;

        @Override
        public void start(NodeContext context, Services services) {
            stateMachine = new CommandList(context.storage(), index -> duringApply.accept(raft, index));
            raft = new RaftNodeFactory().create(config, stateMachine, (term, role) -> onRoleChange.accept(raft, role));
            raft.start(context, services);
        }
    }

    /** A state machine that stores all commands. */
    static final class CommandList implements StateMachine {
        private static final ByteString APPLIED_INDEX = Keys.ofText("appliedIndex");
        private static final ByteString COMMAND = Keys.ofText("command/");

        private final Storage storage;
        private final LongConsumer duringApply;
        private final List<String> applied = new ArrayList<>();

        CommandList(Storage storage, LongConsumer duringApply) {
            this.storage = storage;
            this.duringApply = duringApply;
        }

        @Override
        public long appliedIndex() {
            return storage.get(KEYSPACE, APPLIED_INDEX)
                    .map(bytes -> Keys.toLong(bytes, 0))
                    .orElse(0L);
        }

        @Override
        public void apply(long index, ByteString command) {
            if (index != appliedIndex() + 1) {
                throw new IllegalStateException("index " + index + " is applied after index " + appliedIndex());
            }
            storage.write(
                    Durability.RELAXED,
                    WriteBatch.builder()
                            .put(KEYSPACE, APPLIED_INDEX, Keys.ofLong(index))
                            .put(KEYSPACE, COMMAND.concat(Keys.ofLong(index)), command)
                            .build());
            applied.add(command.toStringUtf8());
            duringApply.accept(index);
        }

        @Override
        public Snapshot snapshot() {
            return new Snapshot(appliedIndex(), storage.view());
        }

        @Override
        public void install(long lastIncludedIndex, String keyspace) {
            storage.write(
                    Durability.RELAXED,
                    WriteBatch.builder().replace(KEYSPACE, keyspace).build());
            if (appliedIndex() != lastIncludedIndex) {
                throw new IllegalStateException(
                        "the snapshot up to index " + lastIncludedIndex + " has appliedIndex " + appliedIndex());
            }
        }

        List<String> commands() {
            List<String> commands = new ArrayList<>();
            try (Cursor records = storage.scan(KEYSPACE, COMMAND, ByteString.EMPTY)) {
                while (records.hasNext()) {
                    StoredRecord stored = records.next();
                    commands.add(stored.value().toStringUtf8());
                }
            }
            return commands;
        }
    }
}
