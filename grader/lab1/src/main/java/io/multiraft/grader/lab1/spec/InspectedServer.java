// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.CountedView;
import io.multiraft.grader.harness.RaftStatusTask;
import io.multiraft.grader.lab1.campaign.RaftDimensions;
import io.multiraft.grader.lab1.harness.WriteObservingContext;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A node with the Raft implementation under test and a state machine that remembers all commands. It records everything
 * that the implementation tells the service above it, and how much the implementation writes. {@link RaftJudge} reads
 * these records between two events.
 */
final class InspectedServer implements Node {

    /** Task that proposes its argument as a command. */
    static final String PROPOSE = "propose";

    /** Task that compacts the log up to the last applied entry. */
    static final String COMPACT = "compact";

    /** Task that compacts the log up to the index in its argument. */
    static final String COMPACT_UP_TO = "compactUpTo";

    /** Task that requests a read index for the oldest read that {@link #addRead} has queued. */
    static final String READ = "read";

    /**
     * A call of {@link Raft#propose} and its result.
     *
     * @param hasNestedCall whether the service has proposed another command before this call returned
     */
    record Proposed(ByteString command, Proposal result, boolean hasNestedCall) {}

    /** A call of the role listener, and the server's status during this call. */
    record RoleCall(long term, Role role, RaftStatus status) {}

    private static final ByteString FIRST_COMMAND = ByteString.copyFromUtf8("first command");

    private final RaftFactory factory;
    private final RaftConfig config;
    private final boolean proposesInCallbacks;
    private final long entriesPerCompaction;
    private final Consumer<NodeEffect> report;

    private Raft raft;
    private CommandListMachine machine;
    private final List<Proposed> proposals = new ArrayList<>();
    private final List<Text> callbackEvents = new ArrayList<>();
    private final List<RoleCall> roleCalls = new ArrayList<>();
    private final Deque<Runnable> reads = new ArrayDeque<>();
    private final Map<ByteString, Consumer<Proposal>> resultListeners = new HashMap<>();
    private long mayBeCompactedUpTo;
    private long mustBeCompactedUpTo;
    private long bytesWritten;
    private int openSnapshots;
    private boolean hasReads;

    /**
     * A server that has not started yet.
     *
     * @param proposesInCallbacks whether the service proposes a command as soon as the server is elected, and a second
     *     command while it applies the first
     * @param entriesPerCompaction after how many entries the service compacts the log by itself; 0: never
     */
    InspectedServer(
            RaftFactory factory,
            RaftConfig config,
            boolean proposesInCallbacks,
            long entriesPerCompaction,
            Consumer<NodeEffect> report) {
        this.entriesPerCompaction = entriesPerCompaction;
        this.factory = factory;
        this.config = config;
        this.proposesInCallbacks = proposesInCallbacks;
        this.report = report;
    }

    @Override
    public void start(NodeContext context, Services services) {
        machine = new CommandListMachine(context.storage());
        raft = Objects.requireNonNull(
                factory.create(config, machine, this::onRoleChange), Text.english("raft-spec.no-raft"));
        RaftStatusTask.register(services, raft::status);
        services.handleTask(PROPOSE, (command, reply) -> {
            propose(command);
            reply.send(ByteString.EMPTY);
        });
        services.handleTask(COMPACT, (ignored, reply) -> {
            compact();
            reply.send(ByteString.EMPTY);
        });
        services.handleTask(COMPACT_UP_TO, (argument, reply) -> {
            long index = Keys.toLong(argument, 0);
            mayBeCompactedUpTo = Math.max(mayBeCompactedUpTo, index);
            raft.compact(index);
            reply.send(ByteString.EMPTY);
        });
        services.handleTask(READ, (ignored, reply) -> {
            reads.remove().run();
            reply.send(ByteString.EMPTY);
        });
        raft.start(new WriteObservingContext(context, this::countBytesWritten), services);
    }

    /** 1D.1: a server may keep some entries, or all since the previous call. A leader may postpone even more. */
    private void compact() {
        long previous = mayBeCompactedUpTo;
        mayBeCompactedUpTo = machine.appliedIndex();
        raft.compact(mayBeCompactedUpTo);
        if (raft.status().role() != Role.LEADER && !machine.isApplying) {
            mustBeCompactedUpTo = Math.min(previous, mayBeCompactedUpTo - RaftDimensions.TRAILING_ENTRIES);
        }
    }

    private void countBytesWritten(WriteBatch batch) {
        for (WriteBatch.Operation operation : batch.operations()) {
            if (operation instanceof WriteBatch.Put put) {
                bytesWritten += put.key().size() + put.value().size();
            }
        }
    }

    /**
     * Adds a read for the task {@link #READ}.
     *
     * @param followUp creates a second read, which is started from within the callback if the first read succeeds
     */
    void addRead(ReadJudge.Read read, Optional<Supplier<ReadJudge.Read>> followUp) {
        hasReads = true;
        reads.add(() -> requestReadIndex(read, followUp));
    }

    private void requestReadIndex(ReadJudge.Read read, Optional<Supplier<ReadJudge.Read>> followUp) {
        raft.readIndex(result -> {
            read.complete(result, raft.status());
            if (read.hasSucceeded()) {
                followUp.ifPresent(second -> requestReadIndex(second.get(), Optional.empty()));
            }
        });
    }

    /** Passes the result of the coming proposal of {@code command} to {@code listener}. */
    void onResultOf(ByteString command, Consumer<Proposal> listener) {
        resultListeners.put(command, listener);
    }

    private void propose(ByteString command) {
        // during the call, Raft may apply the command, and the service may propose another one
        int position = proposals.size();
        Proposal result = raft.propose(command);
        proposals.add(position, new Proposed(command, result, proposals.size() > position));
        Optional.ofNullable(resultListeners.remove(command)).ifPresent(listener -> listener.accept(result));
    }

    private void onRoleChange(long term, Role role) {
        roleCalls.add(new RoleCall(term, role, raft.status()));
        if (proposesInCallbacks && role == Role.LEADER) {
            callbackEvents.add(Text.of("raft-spec.proposes-in-listener"));
            propose(FIRST_COMMAND.concat(ByteString.copyFromUtf8(" of term " + term)));
        }
    }

    // ---- for the judge ----------------------------------------------------------------------------------------------

    /** The server's status; empty before it has started. */
    Optional<RaftStatus> status() {
        return Optional.ofNullable(raft).map(Raft::status);
    }

    /** All calls of {@link Raft#propose} since the previous call of this method. */
    List<Proposed> takeProposals() {
        List<Proposed> taken = List.copyOf(proposals);
        proposals.clear();
        return taken;
    }

    /** What the service has done while Raft called it, since the previous call of this method. */
    List<Text> takeCallbackEvents() {
        List<Text> taken = List.copyOf(callbackEvents);
        callbackEvents.clear();
        return taken;
    }

    /** All calls of the role listener since the server has started. */
    List<RoleCall> roleCalls() {
        return roleCalls;
    }

    /** All commands that the state machine has applied, in order. */
    List<ByteString> appliedCommands() {
        return machine.commands;
    }

    /** What the Raft implementation has done wrong to the state machine; empty if nothing. */
    Optional<Text> mistake() {
        return Optional.ofNullable(machine.mistake);
    }

    /** The highest index up to which the service has asked to compact the log. */
    long mayBeCompactedUpTo() {
        return mayBeCompactedUpTo;
    }

    /** The index up to which the log must be compacted. Only a leader may delay this. */
    long mustBeCompactedUpTo() {
        return mustBeCompactedUpTo;
    }

    /** Number of bytes that the Raft implementation has written since the previous call of this method. */
    long takeBytesWritten() {
        long taken = bytesWritten;
        bytesWritten = 0;
        return taken;
    }

    /** Whether the service has requested a read index. */
    boolean hasReads() {
        return hasReads;
    }

    /** Number of snapshots that are not closed. */
    int openSnapshots() {
        return openSnapshots;
    }

    // ---- the service ------------------------------------------------------------------------------------------------

    private final class CommandListMachine implements StateMachine {
        private final Storage storage;
        private List<ByteString> commands = new ArrayList<>();
        private Text mistake;
        private boolean isApplying;

        CommandListMachine(Storage storage) {
            this.storage = storage;
            recover();
        }

        private void recover() {
            try {
                commands = new ArrayList<>(CommandList.read(storage).commands());
            } catch (Violation e) {
                mistake = e.finding().facts().parts().findFirst().orElseThrow();
            }
        }

        @Override
        public long appliedIndex() {
            return commands.size();
        }

        @Override
        public void apply(long index, ByteString command) {
            if (isApplying) {
                mistake = Text.of("raft-spec.applies-while-applying", index);
            }
            isApplying = true;
            if (proposesInCallbacks
                    && command.startsWith(FIRST_COMMAND)
                    && raft.status().role() == Role.LEADER) {
                callbackEvents.add(Text.of("raft-spec.proposes-in-apply", index));
                propose(ByteString.copyFromUtf8("second command, proposed during index " + index));
            }
            report.accept(new NodeEffect.Applied(index, command));
            storage.write(
                    Durability.RELAXED,
                    WriteBatch.builder()
                            .delete(KEYSPACE, CommandList.countKey(commands.size()))
                            .put(KEYSPACE, CommandList.countKey(commands.size() + 1L), ByteString.EMPTY)
                            .put(KEYSPACE, CommandList.commandKey(commands.size() + 1L), command)
                            .build());
            commands.add(command);
            if (entriesPerCompaction > 0 && commands.size() % entriesPerCompaction == 0) {
                compact();
            }
            isApplying = false;
        }

        @Override
        public Snapshot snapshot() {
            return new Snapshot(appliedIndex(), new CountedView(storage.view(), change -> openSnapshots += change));
        }

        @Override
        public void install(long lastIncludedIndex, String keyspace) {
            if (lastIncludedIndex < appliedIndex()) {
                mistake = Text.of("raft.installed-older-snapshot", "n1", appliedIndex(), lastIncludedIndex);
            }
            storage.write(
                    Durability.RELAXED,
                    WriteBatch.builder().replace(KEYSPACE, keyspace).build());
            recover();
            report.accept(new NodeEffect.Report("installed", lastIncludedIndex));
        }
    }
}
