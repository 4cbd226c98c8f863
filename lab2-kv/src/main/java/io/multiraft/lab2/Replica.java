// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import com.google.protobuf.ByteString;
import io.multiraft.lab2.PendingRequests.PendingRequest;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.TodoException;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.service.Application;
import io.multiraft.service.ClientRequest;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceOptions;
import io.multiraft.service.StateReader;
import io.multiraft.service.record.LoggedCommand;
import java.util.List;
import java.util.function.Consumer;

/**
 * One server of a group that replicates an application. It proposes commands to Raft, executes them once they are
 * committed, and completes the requests that wait for them. A command takes effect when it is applied, not when it is
 * received.
 *
 * @param <C> a command of the application
 */
final class Replica<C> implements ReplicatedService, StateMachine {
    private static final String TIMEOUT_TIMER = "request-timeout";

    /** The outcome of a leader's no-op entry. No request waits for it. */
    private static final Outcome NO_OP_OUTCOME = new Outcome.Replied(ByteString.EMPTY);

    private final RaftFactory raftFactory;
    private final RaftConfig raftConfig;
    private final Application<C> application;
    private final ServiceOptions options;
    private final PendingRequests pendingRequests = new PendingRequests();

    private NodeContext context;
    private AppliedState state;
    private Raft raft;
    private boolean isTimerSet;

    Replica(RaftFactory raftFactory, List<Address> members, Application<C> application, ServiceOptions options) {
        this.raftFactory = raftFactory;
        this.raftConfig = new RaftConfig(members, options.raft());
        this.application = application;
        this.options = options;
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        state = new AppliedState(context.storage());
        recover();
        raft = raftFactory.create(raftConfig, this, this::roleChanged);
        raft.start(context, services);
    }

    /** Restores the state that this server had before it stopped. */
    void recover() {
        // TODO 2C
    }

    @Override
    public StateReader state() {
        return state;
    }

    @Override
    public RaftStatus status() {
        return raft.status();
    }

    // ==== Requests ===================================================================================================

    @Override
    public void submit(ClientRequest request, Consumer<Outcome> onOutcome) {
        throw new TodoException("2A", "wrap the client's command in a LoggedCommand and propose it");
    }

    @Override
    public void proposeInternal(ByteString command, Consumer<Outcome> onOutcome) {
        throw new TodoException("2A", "wrap the internal command in a LoggedCommand and propose it");
    }

    /** Proposes {@code entry} to Raft. If it is accepted, the request completes when the entry is applied. */
    void proposeEntry(ByteString entry, Consumer<Outcome> onOutcome) {
        throw new TodoException("2A", "propose the entry to Raft; if accepted, add a pending request");
    }

    /** Executes a read without a log entry, once the log is applied up to its read index. */
    @Override
    public void read(ClientRequest request, Consumer<Outcome> onOutcome) {
        // TODO 2D
        submit(request, onOutcome);
    }

    // ==== Pending requests ===========================================================================================

    /** Adds a request that times out after {@link ServiceOptions#requestTimeout}. */
    PendingRequest addPendingRequest(Consumer<Outcome> onOutcome) {
        throw new TodoException("2A", "add a pending request that expires after requestTimeout");
    }

    /**
     * Completes all pending requests when leadership is lost: a deposed leader cannot tell whether the commands that it
     * accepted will be committed.
     */
    void roleChanged(long term, Role role) {
        // TODO 2A
    }

    // ==== Raft's state machine =======================================================================================

    @Override
    public long appliedIndex() {
        return state.appliedIndex();
    }

    @Override
    public void apply(long index, ByteString entry) {
        throw new TodoException("2A", "execute the committed command and complete its pending request");
    }

    /** Executes a committed command, unless the client's session shows that it is a duplicate. */
    Outcome execute(LoggedCommand logged) {
        C command = application.decode(logged.getCommand());
        // TODO 2B
        return new Outcome.Replied(executeWithoutDedup(command).reply());
    }

    /** Executes a command without checking whether it is a duplicate. */
    ExecutionResult executeWithoutDedup(C command) {
        throw new TodoException("2A", "let the application execute the command");
    }

    // ==== Snapshots ==================================================================================================

    /**
     * Compacts the log each time another {@link ServiceOptions#compactAfterBytes} bytes of entries have been applied,
     * on leaders and followers alike. The number of applied bytes is part of the state, so that a restart does not
     * reset it.
     *
     * @param entryBytes the size of the entry that has just been applied
     */
    void compactIfNeeded(int entryBytes) {
        // TODO 2C
    }

    @Override
    public Snapshot snapshot() {
        throw new TodoException("2C", "return a snapshot of the state");
    }

    @Override
    public void install(long lastIncludedIndex, String keyspace) {
        throw new TodoException("2C", "replace the state with that of the snapshot");
    }
}
