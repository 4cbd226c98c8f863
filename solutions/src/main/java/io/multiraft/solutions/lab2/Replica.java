// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab2;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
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
import io.multiraft.service.record.Session;
import io.multiraft.solutions.lab2.PendingRequests.PendingRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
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
        // region 2C (empty in the skeleton)
        state.load();
        application.stateReplaced(state);
        // endregion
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
        // region 2A: wrap the client's command in a LoggedCommand and propose it
        LoggedCommand command = LoggedCommand.newBuilder()
                .setClientId(request.clientId())
                .setSequence(request.sequence())
                .setCommand(request.command())
                .build();
        proposeEntry(command.toByteString(), onOutcome);
        // endregion
    }

    @Override
    public void proposeInternal(ByteString command, Consumer<Outcome> onOutcome) {
        // region 2A: wrap the internal command in a LoggedCommand and propose it
        proposeEntry(LoggedCommand.newBuilder().setCommand(command).build().toByteString(), onOutcome);
        // endregion
    }

    /** Proposes {@code entry} to Raft. If it is accepted, the request completes when the entry is applied. */
    void proposeEntry(ByteString entry, Consumer<Outcome> onOutcome) {
        // region 2A: propose the entry to Raft; if accepted, add a pending request
        pendingRequests.beginProposal();
        Proposal proposal = raft.propose(entry);
        if (proposal instanceof Proposal.Accepted accepted) {
            pendingRequests.waitForEntry(accepted.index(), entry, addPendingRequest(onOutcome));
        } else if (proposal instanceof Proposal.NotLeader notLeader) {
            onOutcome.accept(new Outcome.NotLeader(notLeader.leaderHint()));
        } else if (proposal instanceof Proposal.TooLarge tooLarge) {
            onOutcome.accept(new Outcome.TooLarge(tooLarge.limitBytes()));
        }
        pendingRequests.endProposal();
        // endregion
    }

    /** Executes a read without a log entry, once the log is applied up to its read index. */
    @Override
    public void read(ClientRequest request, Consumer<Outcome> onOutcome) {
        // region 2D (in the skeleton: submit(request, onOutcome);)
        PendingRequest pendingRequest = addPendingRequest(onOutcome);
        raft.readIndex(result -> {
            if (result instanceof ReadIndex.Ready ready) {
                pendingRequests.addRead(ready.index(), () -> completeRead(request.command(), pendingRequest));
                pendingRequests.runReads(state.appliedIndex());
            } else if (result instanceof ReadIndex.NotLeader notLeader) {
                pendingRequest.complete(new Outcome.NotLeader(notLeader.leaderHint()));
            }
        });
        // endregion
    }

    // region 2D
    private void completeRead(ByteString command, PendingRequest pendingRequest) {
        if (!pendingRequest.isCompleted()) {
            pendingRequest.complete(new Outcome.Replied(application.read(application.decode(command), state)));
        }
    }
    // endregion

    // ==== Pending requests ===========================================================================================

    /** Adds a request that times out after {@link ServiceOptions#requestTimeout}. */
    PendingRequest addPendingRequest(Consumer<Outcome> onOutcome) {
        // region 2A: add a pending request that expires after requestTimeout
        PendingRequest pendingRequest =
                pendingRequests.add(onOutcome, context.nowMicros() + micros(options.requestTimeout()));
        if (!isTimerSet) {
            setTimeoutTimer(options.requestTimeout());
        }
        return pendingRequest;
        // endregion
    }

    // region 2A
    /** Uses a single timer for all pending requests. It never fires later than the earliest deadline. */
    private void setTimeoutTimer(Duration delay) {
        isTimerSet = true;
        context.setTimer(TIMEOUT_TIMER, delay, () -> {
            OptionalLong next = pendingRequests.expire(context.nowMicros());
            isTimerSet = false;
            next.ifPresent(deadline -> setTimeoutTimer(Duration.ofNanos((deadline - context.nowMicros()) * 1_000)));
        });
    }

    private static long micros(Duration duration) {
        return duration.toNanos() / 1_000;
    }
    // endregion

    /**
     * Completes all pending requests when leadership is lost: a deposed leader cannot tell whether the commands that it
     * accepted will be committed.
     */
    void roleChanged(long term, Role role) {
        // region 2A (empty in the skeleton)
        if (role != Role.LEADER) {
            pendingRequests.leadershipLost(raft.status().leader());
        }
        // endregion
    }

    // ==== Raft's state machine =======================================================================================

    @Override
    public long appliedIndex() {
        return state.appliedIndex();
    }

    @Override
    public void apply(long index, ByteString entry) {
        // region 2A: execute the committed command and complete its pending request
        // every server has executed the same commands before this entry, so all servers reach the same result
        Outcome outcome = entry.isEmpty() ? NO_OP_OUTCOME : execute(decode(entry));
        state.markApplied(index, entry.size());
        compactIfNeeded(entry.size()); // 2C
        pendingRequests.entryApplied(index, entry, outcome);
        pendingRequests.runReads(index); // 2D
        // endregion
    }

    /** Executes a committed command, unless the client's session shows that it is a duplicate. */
    Outcome execute(LoggedCommand logged) {
        C command = application.decode(logged.getCommand());
        // region 2B (in the skeleton: return new Outcome.Replied(executeWithoutDedup(command).reply());)
        if (logged.getSequence() == 0) {
            return new Outcome.Replied(executeWithoutDedup(command).reply());
        }
        long scope = application.sessionScope(command);
        Optional<Session> session = state.sessions().find(scope, logged.getClientId());
        return Sessions.checkDuplicate(session, logged.getSequence())
                .orElseGet(() -> executeNewCommand(scope, logged, command));
        // endregion
    }

    /** Executes a command without checking whether it is a duplicate. */
    ExecutionResult executeWithoutDedup(C command) {
        // region 2A: let the application execute the command
        return application.execute(command, state);
        // endregion
    }

    // region 2B
    private Outcome executeNewCommand(long scope, LoggedCommand logged, C command) {
        ExecutionResult result = executeWithoutDedup(command);
        if (result.isRecorded()) {
            state.sessions().recordReply(scope, logged.getClientId(), logged.getSequence(), result.reply());
        }
        return new Outcome.Replied(result.reply());
    }
    // endregion

    // region 2A
    private static LoggedCommand decode(ByteString entry) {
        try {
            return LoggedCommand.parseFrom(entry);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a log entry is not an encoded LoggedCommand: " + entry, e);
        }
    }
    // endregion

    // ==== Snapshots ==================================================================================================

    /**
     * Compacts the log each time another {@link ServiceOptions#compactAfterBytes} bytes of entries have been applied,
     * on leaders and followers alike. The number of applied bytes is part of the state, so that a restart does not
     * reset it.
     *
     * @param entryBytes the size of the entry that has just been applied
     */
    void compactIfNeeded(int entryBytes) {
        // region 2C (empty in the skeleton)
        long limit = options.compactAfterBytes();
        if (state.appliedBytes() / limit > (state.appliedBytes() - entryBytes) / limit) {
            raft.compact(state.appliedIndex());
        }
        // endregion
    }

    @Override
    public Snapshot snapshot() {
        // region 2C: return a snapshot of the state
        return new Snapshot(state.appliedIndex(), context.storage().view());
        // endregion
    }

    @Override
    public void install(long lastIncludedIndex, String keyspace) {
        // region 2C: replace the state with that of the snapshot
        state.replaceWith(keyspace);
        if (state.appliedIndex() != lastIncludedIndex) {
            throw new IllegalStateException("the snapshot's last included index is " + lastIncludedIndex
                    + ", but it contains the state at index " + state.appliedIndex());
        }
        application.stateReplaced(state);
        pendingRequests.snapshotInstalled(lastIncludedIndex);
        pendingRequests.runReads(lastIncludedIndex); // 2D
        // endregion
    }
}
