// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.lab2.harness.ChangeRecorder;
import io.multiraft.grader.sim.Scripted;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.service.Application;
import io.multiraft.service.ClientRequest;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.StateReader;
import io.multiraft.shard.group.GroupCommands;
import io.multiraft.shard.record.GroupCommand;
import io.multiraft.storage.MemoryStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A replicated service for tests of the application above it. The log is a {@link ScriptedLog}; the test decides when
 * this server applies entries, and when it hears of a new leader. The service records what the application does with
 * each entry, so that {@link ShardJudge} can compare the application with the specification.
 *
 * @param <C> a decoded command of the application
 */
final class ScriptedReplica<C> implements ReplicatedService {

    /** Task that applies the next committed entry. */
    static final String APPLY = "apply";

    /** Task with which the server hears of the current term and its leader. */
    static final String LEARN_TERM = "learn term";

    /** Task with which a follower loses contact with its leader, until it learns the term again. */
    static final String FORGET_LEADER = "forget leader";

    /** Task that replaces the state by that of another server. */
    static final String INSTALL_SNAPSHOT = "install snapshot";

    /**
     * What the application did when the server applied an entry.
     *
     * @param client the client's request in this entry
     * @param scope the session scope of the client's command
     * @param duplicate whether the command was not executed because the client's session contains it or a later one
     * @param result the result of the execution, if there was one
     */
    record Applied(
            long index,
            Optional<ClientRequest> client,
            long scope,
            boolean duplicate,
            Optional<ExecutionResult> result) {}

    private record PendingRead(long index, ClientRequest request, long id) {}

    private final ScriptedLog log;
    private final Application<C> application;
    private final ChangeRecorder changes;
    private final Duration requestTimeout;
    private final BooleanSupplier readsUseLog;
    private final Supplier<ScriptedReplica<?>> snapshotSource;

    private NodeContext context;
    private final ScriptedState state;
    private long appliedIndex;
    private long snapshotIndex;
    private long term;
    private Role role = Role.FOLLOWER;
    private Optional<Address> leader = Optional.empty();
    private final List<Applied> applied = new ArrayList<>();

    private long lastRequestId;

    /** The requests that have no outcome yet, by id. */
    private final TreeMap<Long, Consumer<Outcome>> pending = new TreeMap<>();

    /** The ids of the pending requests, by the index of their log entry. */
    private final TreeMap<Long, Long> pendingEntries = new TreeMap<>();

    /** The versions of the proposed configurations that have no outcome yet, by the id of the request. */
    private final Map<Long, Long> pendingConfigs = new HashMap<>();

    private long mostAccessesPerCommand;

    private final List<PendingRead> pendingReads = new ArrayList<>();
    private Optional<ClientRequest> lastRead = Optional.empty();

    /**
     * Creates a replica that continues with a stored state.
     *
     * @param appliedIndex index of the last entry that {@code image} contains
     * @param readsUseLog whether reads go through the log, as up to step 2C
     * @param snapshotSource the server whose state {@link #INSTALL_SNAPSHOT} copies
     */
    ScriptedReplica(
            ScriptedLog log,
            Application<C> application,
            ChangeRecorder changes,
            Duration requestTimeout,
            MemoryStorage.Image image,
            long appliedIndex,
            BooleanSupplier readsUseLog,
            Supplier<ScriptedReplica<?>> snapshotSource) {
        this.log = log;
        this.application = changes.observe(application);
        this.changes = changes;
        this.requestTimeout = requestTimeout;
        this.state = new ScriptedState(image);
        this.appliedIndex = appliedIndex;
        this.readsUseLog = readsUseLog;
        this.snapshotSource = snapshotSource;
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        application.stateReplaced(state);

        handleTask(services, APPLY, this::applyNext);
        handleTask(services, LEARN_TERM, this::learnTerm);
        handleTask(services, FORGET_LEADER, () -> leader = Optional.empty());
        handleTask(services, INSTALL_SNAPSHOT, () -> installSnapshot(snapshotSource.get()));
    }

    private static void handleTask(Services services, String task, Runnable action) {
        services.handleTask(task, (ignored, reply) -> {
            action.run();
            reply.send(ByteString.EMPTY);
        });
    }

    // ---- for the judge and the test -------------------------------------------------------------------------

    long appliedIndex() {
        return appliedIndex;
    }

    Scripted.RaftState shownState() {
        return new Scripted.RaftState(
                isLeader(), term, log.commitIndex(), appliedIndex, snapshotIndex, log.shownEntries());
    }

    boolean isLeader() {
        return role == Role.LEADER;
    }

    MemoryStorage.Image image() {
        return state.image();
    }

    /** The most pending proposals of one configuration. Only those encoded by {@link GroupCommands} are counted. */
    int pendingProposalsOfOneConfig() {
        if (pendingConfigs.size() <= 1) {
            return pendingConfigs.size();
        }
        return pendingConfigs.values().stream()
                .mapToInt(version -> Collections.frequency(pendingConfigs.values(), version))
                .max()
                .orElse(0);
    }

    /** The most records that the application has read and written for a single command of a client. */
    long mostAccessesPerCommand() {
        return mostAccessesPerCommand;
    }

    /** Runs a check of the test, whose reads do not count as work of the application. */
    void runUncounted(Runnable check) {
        state.runUncounted(check);
    }

    private <T> T countAccesses(Supplier<T> command) {
        long before = state.accesses();
        T result = command.get();
        mostAccessesPerCommand = Math.max(mostAccessesPerCommand, state.accesses() - before);
        return result;
    }

    /** The number of cursors that the application has not closed. */
    int openCursors() {
        return state.openCursors();
    }

    /** What the application has done with the entries that were applied since the previous call of this method. */
    List<Applied> takeApplied() {
        List<Applied> taken = List.copyOf(applied);
        applied.clear();
        return taken;
    }

    /** The last request that was passed to {@link #read}. */
    Optional<ClientRequest> lastRead() {
        return lastRead;
    }

    /** Lets the application execute a read on the current state, and returns its reply. */
    ByteString executeRead(ClientRequest request) {
        return countAccesses(() -> application.read(application.decode(request.command()), state));
    }

    // ---- requests ---------------------------------------------------------------------------------------------------

    @Override
    public void submit(ClientRequest request, Consumer<Outcome> onOutcome) {
        propose(request.command(), Optional.of(request), onOutcome);
    }

    @Override
    public void proposeInternal(ByteString command, Consumer<Outcome> onOutcome) {
        propose(command, Optional.empty(), onOutcome);
    }

    private void propose(ByteString command, Optional<ClientRequest> client, Consumer<Outcome> onOutcome) {
        if (role != Role.LEADER) {
            onOutcome.accept(new Outcome.NotLeader(leader));
            return;
        }
        long id = addPending(onOutcome);
        if (client.isEmpty()) {
            configVersionIn(command).ifPresent(version -> pendingConfigs.put(id, version));
        }
        if (term == log.term()) {
            pendingEntries.put(log.append(command, client), id);
        } // otherwise, this server does not know yet that it has been deposed, and its entry will never be committed
    }

    /** The version, if {@code command} was encoded by {@link GroupCommands} and contains a configuration with groups. */
    private static Optional<Long> configVersionIn(ByteString command) {
        try {
            return Optional.of(GroupCommand.parseFrom(command).getConfig())
                    .filter(config -> config.getGroupsCount() > 0)
                    .map(config -> config.getVersion());
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty(); // the application may use another format
        }
    }

    @Override
    public void read(ClientRequest request, Consumer<Outcome> onOutcome) {
        lastRead = Optional.of(request);
        if (readsUseLog.getAsBoolean() || role != Role.LEADER) {
            submit(request, onOutcome);
            return;
        }
        long id = addPending(onOutcome);
        if (term == log.term()) {
            long index = log.isCommitIndexKnown() ? log.commitIndex() : log.append(ByteString.EMPTY, Optional.empty());
            pendingReads.add(new PendingRead(index, request, id));
            completeReads();
        }
    }

    private long addPending(Consumer<Outcome> onOutcome) {
        long id = ++lastRequestId;
        pending.put(id, onOutcome);
        context.setTimer("request " + id, requestTimeout, () -> complete(id, new Outcome.TimedOut()));
        return id;
    }

    private void complete(long id, Outcome outcome) {
        Consumer<Outcome> onOutcome = pending.remove(id);
        pendingConfigs.remove(id);
        if (onOutcome != null) {
            context.cancelTimer("request " + id);
            onOutcome.accept(outcome);
        }
    }

    // ---- tasks ------------------------------------------------------------------------------------------------------

    private void learnTerm() {
        leader = log.leader();
        if (term == log.term()) {
            return;
        }
        term = log.term();
        role = leader.equals(Optional.of(context.self())) ? Role.LEADER : Role.FOLLOWER;
        pendingEntries.clear();
        pendingReads.clear();
        List.copyOf(pending.keySet()).forEach(id -> complete(id, new Outcome.NotLeader(leader)));
    }

    private void applyNext() {
        if (appliedIndex >= log.commitIndex()) {
            return;
        }
        ScriptedLog.Entry entry = log.entry(++appliedIndex);
        changes.apply(appliedIndex, entry::text, () -> apply(entry));
    }

    private void apply(ScriptedLog.Entry entry) {
        Outcome outcome = entry.client()
                .filter(client -> client.sequence() != 0)
                .map(this::executeOnce)
                .orElseGet(() -> execute(entry));
        Long id = pendingEntries.remove(appliedIndex);
        if (id != null) {
            complete(id, entry.term() == term ? outcome : new Outcome.NotLeader(leader));
        }
        completeReads();
    }

    private Outcome execute(ScriptedLog.Entry entry) {
        Optional<ExecutionResult> result = entry.command().isEmpty()
                ? Optional.empty()
                : Optional.of(application.execute(application.decode(entry.command()), state));
        applied.add(new Applied(appliedIndex, entry.client(), 0, false, result));
        return new Outcome.Replied(result.map(ExecutionResult::reply).orElse(ByteString.EMPTY));
    }

    private Outcome executeOnce(ClientRequest client) {
        C command = application.decode(client.command());
        long scope = application.sessionScope(command);
        Optional<ScriptedState.Session> session = state.session(scope, client.clientId());
        if (session.filter(last -> last.sequence() >= client.sequence()).isPresent()) {
            applied.add(new Applied(appliedIndex, Optional.of(client), scope, true, Optional.empty()));
            return session.get().sequence() == client.sequence()
                    ? new Outcome.Replied(session.get().reply())
                    : new Outcome.Superseded();
        }
        ExecutionResult result = countAccesses(() -> application.execute(command, state));
        if (result.isRecorded()) {
            state.record(scope, client.clientId(), new ScriptedState.Session(client.sequence(), result.reply()));
        }
        applied.add(new Applied(appliedIndex, Optional.of(client), scope, false, Optional.of(result)));
        return new Outcome.Replied(result.reply());
    }

    private void completeReads() {
        for (PendingRead read : List.copyOf(pendingReads)) {
            if (read.index() <= appliedIndex) {
                pendingReads.remove(read);
                if (pending.containsKey(read.id())) {
                    complete(read.id(), new Outcome.Replied(executeRead(read.request())));
                }
            }
        }
    }

    private void installSnapshot(ScriptedReplica<?> source) {
        if (source.appliedIndex > appliedIndex) {
            appliedIndex = source.appliedIndex;
            snapshotIndex = appliedIndex;
            state.replace(source.image());
            pendingEntries.headMap(appliedIndex, true).clear();
            application.stateReplaced(state);
        }
    }

    @Override
    public StateReader state() {
        return state;
    }

    @Override
    public RaftStatus status() {
        return new RaftStatus(role, term, leader, log.commitIndex(), appliedIndex, 1, log.lastIndex());
    }
}
