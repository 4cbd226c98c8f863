// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.TodoException;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Replies;
import io.multiraft.raft.Role;
import io.multiraft.raft.RoleListener;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The runtime: feeds events into the engine, and executes the commands that come out. */
final class RaftCore implements Raft {
    private final RaftConfig config;
    private final StateMachine stateMachine;
    private final RoleListener roleListener;
    private final Map<Address, ReplicationStream> streams = new TreeMap<>();

    private NodeContext context;
    private EngineConfig engineConfig;
    private Engine engine;
    private LogStore logStore;
    private SnapshotReceiver receiver;
    private long applied;
    private boolean runningCommands;

    RaftCore(RaftConfig config, StateMachine stateMachine, RoleListener roleListener) {
        this.config = config;
        this.stateMachine = stateMachine;
        this.roleListener = roleListener;
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        engineConfig = EngineConfig.of(context.self(), config);
        logStore = new LogStore(context.storage());
        receiver = new SnapshotReceiver(context.storage());
        applied = stateMachine.appliedIndex();
        engine = new Engine(engineConfig, logStore.loadState(applied), context.random());
        engine.startup(now());
        services.handle(RaftServiceGrpc.getRequestVoteMethod(), this::onRequestVote);
        services.handle(RaftServiceGrpc.getAppendEntriesMethod(), this::onAppendEntries);
        services.handle(RaftServiceGrpc.getInstallSnapshotMethod(), this::onInstallSnapshot);
        scheduleTick();
    }

    @Override
    public RaftStatus status() {
        RaftState state = engine.state();
        return new RaftStatus(
                state.role,
                term(),
                state.vote.knownLeader(),
                state.committed,
                applied,
                state.logIds.purged().index() + 1,
                state.logIds.last().index());
    }

    @Override
    public Proposal propose(ByteString command) {
        if (command.isEmpty()) {
            throw new IllegalArgumentException("a command must not be empty");
        }
        if (engine.state().role != Role.LEADER) {
            return new Proposal.NotLeader(engine.state().vote.knownLeader());
        }
        if (command.size() > config.options().maxCommandBytes()) {
            return new Proposal.TooLarge(config.options().maxCommandBytes());
        }
        LogId id = engine.replication().append(command, now());
        runCommands();
        return new Proposal.Accepted(id.index(), id.term());
    }

    @Override
    public void compact(long index) {
        if (index > applied) {
            throw new IllegalArgumentException("entry " + index + " has not been applied");
        }
        engine.schedulePurge(index, now());
        runCommands();
    }

    @Override
    public void readIndex(Consumer<ReadIndex> onResult) {
        throw new TodoException("2D", "confirm the leadership, and report a read index");
    }

    private void scheduleTick() {
        context.setTimer("tick", Duration.ofNanos(engineConfig.tick() * 1_000), () -> {
            scheduleTick();
            engine.tick(now());
            runCommands();
        });
    }

    private RequestVoteReply onRequestVote(RequestVoteRequest request) {
        boolean granted = engine.handleVoteRequest(
                Vote.candidate(request.getTerm(), new Address(request.getCandidate())),
                new LogId(request.getLastLogTerm(), request.getLastLogIndex()),
                now());
        runCommands();
        return Replies.requestVote(term(), granted);
    }

    private AppendEntriesReply onAppendEntries(AppendEntriesRequest request) {
        LogId prev = new LogId(request.getPrevLogTerm(), request.getPrevLogIndex());
        boolean success = acceptLeader(request.getTerm(), request.getLeader())
                && engine.following().appendEntries(prev, request.getEntriesList(), request.getLeaderCommit());
        runCommands();
        return Replies.appendEntries(term(), success);
    }

    private InstallSnapshotReply onInstallSnapshot(InstallSnapshotRequest request) {
        if (!acceptLeader(request.getTerm(), request.getLeader())) {
            return Replies.installSnapshot(term(), 0, false);
        }
        LogId last = new LogId(request.getLastIncludedTerm(), request.getLastIncludedIndex());
        if (last.index() <= engine.state().committed) {
            receiver.keepOnly(last.index());
        } else if (receiver.receive(request)) {
            engine.following().installFullSnapshot(last);
        }
        runCommands();
        return Replies.installSnapshot(term(), receiver.nextOffset(), last.index() <= engine.state().committed);
    }

    private boolean acceptLeader(long term, String leader) {
        boolean accepted = engine.acceptVote(Vote.leader(term, new Address(leader)), now());
        runCommands();
        return accepted;
    }

    private void onNotification(Notification notification) {
        engine.observeTerm(notification.replyTerm(), now());
        if (engine.isLeaderOf(notification.sessionTerm())) {
            ReplicationHandler replication = engine.replication();
            Address target = notification.target();
            if (notification.result() instanceof Notification.Matched matched) {
                replication.updateMatching(target, matched.last(), now());
            } else if (notification.result() instanceof Notification.Conflict conflict) {
                replication.updateConflicting(
                        target, conflict.rejectedIndex(), conflict.hintTerm(), conflict.hintIndex(), now());
            } else if (notification.result() instanceof Notification.HeartbeatAnswered answered) {
                replication.heartbeatAnswered(target, answered.sentAt(), now());
            }
        }
        runCommands();
    }

    /** When the service calls back during a command, the outer loop runs the commands that this adds. */
    private void runCommands() {
        if (runningCommands) {
            return;
        }
        runningCommands = true;
        try {
            for (Command command = engine.pollCommand(); command != null; command = engine.pollCommand()) {
                run(command);
            }
        } finally {
            runningCommands = false;
        }
    }

    private void run(Command command) {
        if (command instanceof Command.SaveVote save) {
            logStore.saveVote(save.vote());
        } else if (command instanceof Command.ReportRole report) {
            roleListener.onRoleChange(report.term(), report.role());
        } else if (command instanceof Command.SendVote send) {
            requestVotes(send.vote(), send.lastLogId());
        } else if (command instanceof Command.AppendLog append) {
            logStore.append(append.firstIndex(), append.entries());
        } else if (command instanceof Command.TruncateLog truncate) {
            logStore.truncate(truncate.since());
        } else if (command instanceof Command.PurgeLog purge) {
            logStore.purge(purge.upTo());
        } else if (command instanceof Command.Apply apply) {
            applyUpTo(apply.upTo());
        } else if (command instanceof Command.InstallFullSnapshot install) {
            applied = install.last().index();
            stateMachine.install(applied, SnapshotReceiver.KEYSPACE);
            receiver.discardUpTo(applied);
        } else if (command instanceof Command.RebuildStreams rebuild) {
            for (Address peer : engineConfig.peers()) {
                streams.put(
                        peer,
                        new ReplicationStream(context, config.options(), peer, rebuild.term(), this::onNotification));
            }
        } else if (command instanceof Command.CloseStreams) {
            streams.values().forEach(ReplicationStream::endSnapshot);
            streams.clear();
        } else if (command instanceof Command.Heartbeat heartbeat) {
            streams.get(heartbeat.target()).sendHeartbeat(heartbeat.matching(), heartbeat.committed());
        } else if (command instanceof Command.Replicate replicate) {
            replicate(streams.get(replicate.target()), replicate.data(), replicate.committed());
        } else if (command instanceof Command.EndSnapshot end) {
            streams.get(end.target()).endSnapshot();
        }
    }

    private void requestVotes(Vote vote, LogId lastLogId) {
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setTerm(vote.term())
                .setCandidate(context.self().text())
                .setLastLogIndex(lastLogId.index())
                .setLastLogTerm(lastLogId.term())
                .build();
        for (Address peer : engineConfig.peers()) {
            context.call(peer, RaftServiceGrpc.getRequestVoteMethod(), request, CallOptions.DEFAULT, reply -> {
                engine.handleVoteResponse(peer, vote, reply.getTerm(), reply.getVoteGranted(), now());
                runCommands();
            });
        }
        engine.handleVoteResponse(context.self(), vote, vote.term(), true, now());
    }

    private void applyUpTo(long index) {
        while (applied < index) {
            applied++;
            stateMachine.apply(applied, logStore.read(applied).getCommand());
        }
        receiver.discardUpTo(applied);
    }

    private void replicate(ReplicationStream stream, Inflight data, long committed) {
        if (data instanceof Inflight.Logs logs) {
            int maxBytes = config.options().maxPayloadBytes();
            List<LogEntry> entries = logStore.readLimited(logs.prev().index() + 1, logs.last(), maxBytes);
            stream.sendLogs(logs.prev(), entries, committed);
        } else {
            Snapshot snapshot = stateMachine.snapshot();
            stream.sendSnapshot(
                    new SnapshotReader(snapshot, engine.state().logIds.get(snapshot.lastIncludedIndex())));
        }
    }

    private long term() {
        return engine.state().vote.term();
    }

    private long now() {
        return context.nowMicros();
    }
}
