// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import com.google.protobuf.ByteString;
import io.multiraft.grader.sim.FaultInjector;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Announces events of a Raft group by name. A fault schedule can wait for such an event before it starts a fault. */
public final class RaftTriggerEvents extends RaftOracle {

    /** A candidate sends a RequestVote; the event is announced for the candidate. */
    public static final String CANDIDATE = "candidate";

    /** A server grants its vote; the event is announced for this server. */
    public static final String VOTED = "voted";

    /** A new leader sends its first AppendEntries; the event is announced for the leader. */
    public static final String LEADER_ELECTED = "leader-elected";

    /** A leader sends a new entry for the first time; the event is announced for the leader. */
    public static final String LEADER_APPENDED = "leader-appended";

    /** A follower replies that it has appended entries; the event is announced for the follower. */
    public static final String FOLLOWER_CONFIRMED = "follower-confirmed";

    /** A leader sends a higher leaderCommit than any before; the event is announced for the leader. */
    public static final String COMMIT_ANNOUNCED = "commit-announced";

    /** A server is the first to apply an entry; the event is announced for this server. */
    public static final String APPLIED_FIRST = "applied-first";

    /** A leader sends a chunk of a snapshot; the event is announced for the leader. */
    public static final String SNAPSHOT_SENT = "snapshot-sent";

    /** A follower confirms that it has installed a snapshot; the event is announced for the follower. */
    public static final String SNAPSHOT_INSTALLED = "snapshot-installed";

    /** A server has compacted its log; the event is announced for this server. */
    public static final String COMPACTED = "compacted";

    /** A leader sends an entry that changes the members for the first time; the event is announced for the leader. */
    public static final String MEMBERS_APPENDED = "members-appended";

    /** The events that occur even if no commands are proposed. */
    public static final List<String> ELECTION_ONLY = List.of(CANDIDATE, VOTED, LEADER_ELECTED);

    /** The events that occur even if no log is compacted. */
    public static final List<String> WITHOUT_SNAPSHOTS = List.of(
            CANDIDATE, VOTED, LEADER_ELECTED, LEADER_APPENDED, FOLLOWER_CONFIRMED, COMMIT_ANNOUNCED, APPLIED_FIRST);

    /** All events of a group whose members do not change. */
    public static final List<String> ALL = Stream.concat(
                    WITHOUT_SNAPSHOTS.stream(), Stream.of(SNAPSHOT_SENT, SNAPSHOT_INSTALLED, COMPACTED))
            .toList();

    private final FaultInjector faults;
    private final ObservedGroup group;
    private final Map<Long, Long> lastSentIndex = new HashMap<>();
    private long highestLeaderCommit;
    private long highestApplied;
    private long electedTerm;

    RaftTriggerEvents(Simulation simulation, ObservedGroup group) {
        this.faults = simulation.faults();
        this.group = group;
    }

    @Override
    void onSent(Message message, RequestVoteRequest request) {
        faults.announce(CANDIDATE, message.from());
    }

    @Override
    void onSent(Message message, RequestVoteRequest request, RequestVoteReply reply) {
        if (reply.getVoteGranted()) {
            faults.announce(VOTED, message.from());
        }
    }

    @Override
    void onSent(Message message, AppendEntriesRequest request) {
        if (group.leaderTerm() > electedTerm) {
            electedTerm = group.leaderTerm();
            faults.announce(LEADER_ELECTED, message.from());
        }
        long last = request.getPrevLogIndex() + request.getEntriesCount();
        if (request.getEntriesCount() > 0 && last > lastSentIndex.getOrDefault(request.getTerm(), 0L)) {
            lastSentIndex.put(request.getTerm(), last);
            faults.announce(LEADER_APPENDED, message.from());
            if (request.getEntries(request.getEntriesCount() - 1).hasMembers()) {
                faults.announce(MEMBERS_APPENDED, message.from());
            }
        }
        if (request.getLeaderCommit() > highestLeaderCommit) {
            highestLeaderCommit = request.getLeaderCommit();
            faults.announce(COMMIT_ANNOUNCED, message.from());
        }
    }

    @Override
    void onSent(Message message, AppendEntriesRequest request, AppendEntriesReply reply) {
        if (reply.getSuccess() && request.getEntriesCount() > 0) {
            faults.announce(FOLLOWER_CONFIRMED, message.from());
        }
    }

    @Override
    void onApplied(SimNode node, long index, ByteString command) {
        if (index > highestApplied) {
            highestApplied = index;
            faults.announce(APPLIED_FIRST, node.address());
        }
    }

    @Override
    void onSent(Message message, InstallSnapshotRequest request) {
        faults.announce(SNAPSHOT_SENT, message.from());
    }

    @Override
    void onSent(Message message, InstallSnapshotRequest request, InstallSnapshotReply reply) {
        if (reply.getDone()) {
            faults.announce(SNAPSHOT_INSTALLED, message.from());
        }
    }

    @Override
    void onReport(SimNode node, String kind, long number, Object detail) {
        if (kind.equals(COMPACTED)) {
            faults.announce(COMPACTED, node.address());
        }
    }
}
