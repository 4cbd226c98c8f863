// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab1.harness.OptionalStepsHarness;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Passes the events of a Raft group to all oracles. The order of the oracles matters: if an event violates several
 * properties, the first violation is reported, so the most specific oracles come first. The frequent events go
 * directly to the oracles that need them: AppendEntries, applied entries and durability barriers.
 *
 * <p>The monitor also tells tests and faults which server is the leader, according to the messages that were sent.
 */
public final class RaftMonitor implements Observer {

    private final Simulation simulation;
    private final ObservedGroup group;
    private final ReportedStatus status;
    private final CommitOracle commits;
    private final ApplyOracle applies;
    private final LogMatchingOracle logs;
    private final AcknowledgementOracle acknowledgements;
    private final VoteOracle votes;
    private final TermOracle terms;
    private final SnapshotOracle snapshots;
    private final List<RaftOracle> oracles;
    private final ElectionOracle elections;
    private final MessageSizeOracle sizes = new MessageSizeOracle();
    private final FollowerLogOracle followerLogs;
    private final RaftTriggerEvents triggers;
    private final boolean checkDurability;
    private final RecoveryOracle recovery;

    /**
     * Creates the oracles for a group.
     *
     * @param members size of the group, including scripted peers
     * @param checkDurability whether to check that acknowledged state survives a crash; true from step 1C on
     */
    public RaftMonitor(Simulation simulation, int members, boolean checkDurability) {
        this.simulation = simulation;
        group = new ObservedGroup(members);
        status = new ReportedStatus(simulation, group);
        logs = new LogMatchingOracle(group);
        followerLogs = new FollowerLogOracle(group);
        acknowledgements = new AcknowledgementOracle(group, logs, status);
        commits = new CommitOracle(simulation, group, logs, status);
        applies = new ApplyOracle(simulation, group);
        recovery = new RecoveryOracle(acknowledgements, group);
        votes = new VoteOracle();
        terms = new TermOracle(group, status);
        snapshots = new SnapshotOracle(applies);
        Predicate<RaftOracle> isEnabled = oracle -> checkDurability || !(oracle instanceof RecoveryOracle);
        elections = new ElectionOracle(group, status);
        triggers = new RaftTriggerEvents(simulation, group);
        this.checkDurability = checkDurability;
        oracles = Stream.of(
                        group,
                        votes,
                        terms,
                        elections,
                        sizes,
                        followerLogs,
                        logs,
                        acknowledgements,
                        recovery,
                        commits,
                        applies,
                        snapshots,
                        triggers)
                .filter(isEnabled)
                .toList();
        simulation
                .faults()
                .defineSelector("leader", () -> leader().map(List::of).orElse(List.of()));
    }

    /** Makes the oracles judge majorities by the members in force, if it is passed to the harness of the servers. */
    public OptionalStepsHarness.Listener membersListener() {
        return group.leaderMembers();
    }

    /** The leader of the highest term that had one, if it is running. */
    public Optional<Address> leader() {
        return group.leader();
    }

    /** Whether {@code leader} or at least half of the servers have sent a term that is newer than {@link #leaderTerm}. */
    public boolean isDeposed(Address leader) {
        List<Address> inNewerTerm = terms.serversAfter(leaderTerm());
        return inNewerTerm.contains(leader) || group.size() - inNewerTerm.size() < group.majority();
    }

    /** Who leads the group now, as a sentence. Elections in a minority do not depose a leader. */
    public Text leadership() {
        if (group.size() == 1) {
            // terms and leaders are known only from the messages between servers
            return Text.of("raft.only-one-server");
        } else if (leaderTerm() == 0) {
            return Text.of("raft.no-leader-yet", highestTerm());
        } else if (highestTerm() > leaderTerm() && leader().map(this::isDeposed).orElse(true)) {
            return Text.of("raft.election-without-leader", leaderTerm(), highestTerm());
        }
        return leader().map(leader -> Text.of("raft.latest-leader", leader, leaderTerm()))
                .orElse(Text.of("raft.leader-crashed", leaderTerm()));
    }

    /** The server that first asked for votes in {@code term}; empty if none has. */
    public Optional<Address> firstCandidateOf(long term) {
        return group.firstCandidateOf(term);
    }

    /** The highest term that had a leader. */
    public long leaderTerm() {
        return group.leaderTerm();
    }

    /** The highest commit index that the leader of {@link #leaderTerm} has announced. */
    public long announcedIndex() {
        return group.announcedIndex();
    }

    /** Number of terms that had a leader. */
    public int countTermsWithLeader() {
        return group.countTermsWithLeader();
    }

    /** The highest index that a leader has announced as committed or that a server has applied. */
    public long committedIndex() {
        return Math.max(commits.committedIndex(), applies.highestAppliedIndex());
    }

    /** The index up to which the state machine of {@code node} has applied the log. */
    public long appliedIndex(Address node) {
        return applies.appliedIndex(node);
    }

    /** The command at {@code index}, if a server has applied it. */
    public Optional<ByteString> commandAt(long index) {
        return applies.commandAt(index);
    }

    /** The server that was the first to apply the command at {@code index}. */
    Address firstServerAt(long index) {
        return applies.firstServerAt(index);
    }

    /** What {@code server} has done to its log so far. */
    public LogHistory logHistory(Address server) {
        return group.logHistory(server);
    }

    /**
     * Returns {@code finding} with only the rule that {@code choice} derives from the status of {@code server}. A rule of
     * step 1B comes with that of the {@link #logHistory}. The finding stays as it is if it does not list the chosen rule, or if
     * the server reports no status.
     */
    public Text narrow(Address server, Text finding, Function<StatusReply, String> choice) {
        return status.narrow(server, finding, choice);
    }

    /** Number of snapshots that servers have installed. */
    public int snapshotsInstalled() {
        return applies.snapshotsInstalled();
    }

    /** Number of recovery checks, see {@link RecoveryOracle}. */
    public int recoveryChecks() {
        return recovery.checkCount();
    }

    /** The highest term that had a candidate or a leader. */
    public long highestTerm() {
        return group.highestTerm();
    }

    @Override
    public void onBoot(SimNode node) {
        oracles.forEach(oracle -> oracle.onBoot(node));
    }

    @Override
    public void onCrash(SimNode node) {
        oracles.forEach(oracle -> oracle.onCrash(node));
    }

    @Override
    public void afterDurabilityBarrier(SimNode node) {
        votes.afterDurabilityBarrier(node);
        terms.afterDurabilityBarrier(node);
        if (checkDurability) {
            recovery.afterDurabilityBarrier(node);
        }
        commits.afterDurabilityBarrier(node);
        snapshots.afterDurabilityBarrier(node);
    }

    @Override
    public void onEffect(SimNode node, NodeEffect effect) {
        if (effect instanceof NodeEffect.Applied applied) {
            commits.onApplied(node, applied.index(), applied.command());
            applies.onApplied(node, applied.index(), applied.command());
            triggers.onApplied(node, applied.index(), applied.command());
        } else if (effect instanceof NodeEffect.Report report) {
            oracles.forEach(oracle -> oracle.onReport(node, report.kind(), report.number(), report.detail()));
        }
    }

    @Override
    public void onSend(Message message) {
        Message requestMessage = message.isReply() ? message.request() : message;
        switch (message.methodName()) {
            case "RequestVote" -> {
                RequestVoteRequest request = requestMessage.parse(RequestVoteRequest.parser());
                if (message.isReply()) {
                    RequestVoteReply reply = message.parse(RequestVoteReply.parser());
                    oracles.forEach(oracle -> oracle.onSent(message, request, reply));
                } else {
                    oracles.forEach(oracle -> oracle.onSent(message, request));
                }
            }
            case "AppendEntries" -> {
                AppendEntriesRequest request = requestMessage.parse(AppendEntriesRequest.parser());
                if (message.isReply()) {
                    onSent(message, request, message.parse(AppendEntriesReply.parser()));
                } else {
                    onSent(message, request);
                }
            }
            case "InstallSnapshot" -> {
                InstallSnapshotRequest request = requestMessage.parse(InstallSnapshotRequest.parser());
                if (message.isReply()) {
                    InstallSnapshotReply reply = message.parse(InstallSnapshotReply.parser());
                    oracles.forEach(oracle -> oracle.onSent(message, request, reply));
                } else {
                    oracles.forEach(oracle -> oracle.onSent(message, request));
                }
            }
            default -> {
                // not a method of Raft
            }
        }
    }

    private void onSent(Message message, AppendEntriesRequest request) {
        group.onSent(message, request);
        terms.onSent(message, request);
        elections.onSent(message, request);
        sizes.onSent(message, request);
        followerLogs.onSent(message, request);
        logs.onSent(message, request);
        recovery.onSent(message, request);
        commits.onSent(message, request);
        triggers.onSent(message, request);
    }

    private void onSent(Message message, AppendEntriesRequest request, AppendEntriesReply reply) {
        terms.onSent(message, request, reply);
        followerLogs.onSent(message, request, reply);
        logs.onSent(message, request, reply);
        acknowledgements.onSent(message, request, reply);
        commits.onSent(message, request, reply);
        triggers.onSent(message, request, reply);
    }

    @Override
    public void onDeliver(Message message) {
        boolean isSnapshot = message.methodName().equals("InstallSnapshot");
        boolean isReplication = isSnapshot || message.methodName().equals("AppendEntries");
        if (isReplication && simulation.isScripted(message.from())) {
            group.recordScriptedMember();
        }
        if (!message.isReply()) {
            if (isReplication) {
                commits.onRequestOfLeader(message);
            }
            if (isSnapshot) {
                InstallSnapshotRequest request = message.parse(InstallSnapshotRequest.parser());
                oracles.forEach(oracle -> oracle.onDelivered(message, request));
            }
            return;
        }
        Message requestMessage = message.request();
        switch (message.methodName()) {
            case "RequestVote" -> {
                RequestVoteRequest request = requestMessage.parse(RequestVoteRequest.parser());
                RequestVoteReply reply = message.parse(RequestVoteReply.parser());
                oracles.forEach(oracle -> oracle.onDelivered(message, request, reply));
            }
            case "AppendEntries" -> {
                AppendEntriesRequest request = requestMessage.parse(AppendEntriesRequest.parser());
                AppendEntriesReply reply = message.parse(AppendEntriesReply.parser());
                commits.onDelivered(message, request, reply);
            }
            case "InstallSnapshot" -> {
                InstallSnapshotRequest request = requestMessage.parse(InstallSnapshotRequest.parser());
                InstallSnapshotReply reply = message.parse(InstallSnapshotReply.parser());
                oracles.forEach(oracle -> oracle.onDelivered(message, request, reply));
            }
            default -> {
                // not a method of Raft
            }
        }
    }
}
