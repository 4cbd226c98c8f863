// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.ChangeResult;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.Members;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.solutions.lab1.RoleState.Leader;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Optional step 1G: adds and removes one server at a time (Raft dissertation, chapter 4). Then every majority of the
 * old voters overlaps with every majority of the new voters, so the servers need not switch at the same time. Each
 * server uses the latest members in its log, committed or not.
 */
final class MembershipChanges {
    private final RaftNode node;
    private final NodeContext context;
    private final RaftOptions options;
    private final MemberHistory history;

    // region 1G
    /** A learner that reaches {@code index} before {@code endMicros} keeps up with the leader (§4.2.1). */
    private record CatchUpRound(long index, long endMicros) {}

    private Optional<CatchUpRound> catchUpRound = Optional.empty();
    // endregion

    MembershipChanges(RaftNode node, NodeContext context, RaftOptions options, MemberHistory history) {
        this.node = node;
        this.context = context;
        this.options = options;
        this.history = history;
    }

    /** The latest members, as the service gets them. */
    Optional<Members> members() {
        // region 1G (in the skeleton: return Optional.empty();)
        return Optional.of(history.latest());
        // endregion
    }

    // ---- all servers ------------------------------------------------------------------------------------------------

    /** Makes the server count majorities among the latest voters and, if it leads, replicate to all members. */
    void useLatest() {
        // region 1G (empty in the skeleton)
        node.setVoters(history.latest());
        if (node.role() instanceof Leader leader) {
            updateFollowers(leader);
            if (history.latest().voters().size() == 1 && !isLatestCommitted()) {
                // the only voter can commit a removal without any reply, and so without a call of finishChange
                context.setTimer("members", options.heartbeatInterval(), this::useLatest);
            }
        }
        // endregion
    }

    /** Records that the log now ends with {@code entries}. They may have replaced an entry with other members. */
    void entriesAppended(List<LogEntry> entries) {
        // region 1G (empty in the skeleton)
        Members before = history.latest();
        history.remove(node.log().lastIndex() - entries.size() + 1, Long.MAX_VALUE);
        for (LogEntry entry : entries) {
            if (entry.hasMembers()) {
                history.add(Members.of(entry.getMembers()));
            }
        }
        if (!history.latest().equals(before)) {
            useLatest();
        }
        // endregion
    }

    /** Takes the members from the snapshot that has just replaced the beginning of the log, or all of it. */
    void snapshotInstalled(InstallSnapshotRequest request) {
        // region 1G (empty in the skeleton)
        history.remove(1, request.getLastIncludedIndex() + 1);
        history.remove(node.log().lastIndex() + 1, Long.MAX_VALUE);
        if (request.hasMembers()) {
            history.add(Members.of(request.getMembers()));
        }
        useLatest();
        // endregion
    }

    /**
     * Whether this server may start an election. A voter whose removal is not committed may still be needed: its log
     * could be the only one that the others accept (§4.2.2, Figure 4.6).
     */
    boolean mayCampaign() {
        // region 1G (in the skeleton: return true;)
        return history.latest().voters().contains(context.self())
                || (!isLatestCommitted() && previous().voters().contains(context.self()));
        // endregion
    }

    // region 1G
    private boolean isLatestCommitted() {
        long index = history.latest().index();
        return index == 0 || index <= node.status().commitIndex();
    }

    /** The members before the latest change. Call this only while that change is not committed. */
    private Members previous() {
        return history.at(history.latest().index() - 1);
    }
    // endregion

    // ---- leader -----------------------------------------------------------------------------------------------------

    /**
     * Appends an entry with the new members, unless the change could be unsafe or make the group unavailable.
     *
     * @param isHandingOver whether a leadership transfer is in progress
     */
    ChangeResult change(MemberChange change, boolean isHandingOver) {
        // region 1G: append an entry with the new members, if the change is safe now
        if (!(node.role() instanceof Leader leader)) {
            return ChangeResult.NOT_LEADER;
        }
        RaftLog log = node.log();
        long term = node.status().term();
        Optional<Members> next = history.latest().after(change, log.lastIndex() + 1);
        if (next.isEmpty()) {
            return ChangeResult.INVALID;
        }
        if (isHandingOver) {
            return ChangeResult.BUSY;
        }
        // An earlier leader may have begun a change that this log lacks. Only a committed entry of this term makes
        // sure that the earlier change is never committed (the author's correction of §4.1, July 2015).
        if (log.lastTerm() < term) {
            node.appendAsLeader(leader, LogEntry.newBuilder());
            return ChangeResult.BUSY;
        }
        if (log.term(node.status().commitIndex()) < term || !isLatestCommitted()) {
            return ChangeResult.BUSY;
        }
        if (change.kind() == MemberChange.Kind.PROMOTE && !hasCaughtUp(leader.follower(change.server()))) {
            return ChangeResult.NOT_CAUGHT_UP;
        }
        updateFollowers(leader); // a server that was removed and is added again must get a new Progress
        node.appendAsLeader(leader, LogEntry.newBuilder().setMembers(next.get().toMessage()));
        finishChange();
        return ChangeResult.ACCEPTED;
        // endregion
    }

    /**
     * Once a removal is committed, stops replicating to the removed server, or steps down if that is the leader itself
     * (§4.2.2). Called after each reply to AppendEntries.
     */
    void finishChange() {
        // region 1G (empty in the skeleton)
        Members latest = history.latest();
        if (!(node.role() instanceof Leader leader) || !isLatestCommitted()) {
            return;
        }
        if (!latest.voters().contains(context.self())) {
            node.sendHeartbeats(); // tells the followers that the change is committed
            node.becomeFollower("was removed from the group");
        } else if (leader.followers().size() >= latest.all().size()) {
            updateFollowers(leader);
            // pending reads may have waited for the removed server
            node.confirmLeadership(leader, context.self(), 0); // 2D
        }
        // endregion
    }

    /**
     * Whether the leader may have been elected, or may have committed entries, without any other server. Then its
     * requests must wait for the durability barrier.
     */
    boolean mayHaveDecidedAlone() {
        // region 1G (in the skeleton: return false;)
        // a sole voter needs no reply, so its term and its committed entries may not be on any disk yet
        return history.latest().voters().size() == 1
                || (!isLatestCommitted() && previous().voters().size() == 1);
        // endregion
    }

    /** Adds the members at the end of the snapshot to {@code chunk}. A later change might never be committed. */
    InstallSnapshotRequest withMembers(InstallSnapshotRequest chunk) {
        // region 1G (in the skeleton: return chunk;)
        Members members = history.at(chunk.getLastIncludedIndex());
        return members.index() == 0
                ? chunk
                : chunk.toBuilder().setMembers(members.toMessage()).build();
        // endregion
    }

    // region 1G
    /** A server that is being removed still gets entries, so that it learns of its removal. */
    private void updateFollowers(Leader leader) {
        Set<Address> servers = new LinkedHashSet<>(history.latest().all());
        if (!isLatestCommitted()) {
            servers.addAll(previous().all());
        }
        leader.setMembers(servers, history.latest().voters(), node.log().lastIndex());
    }

    /** Under load, a learner always lags a little. So it gets an election timeout to reach the current commitIndex. */
    private boolean hasCaughtUp(Progress learner) {
        long now = context.nowMicros();
        if (catchUpRound.isEmpty() || catchUpRound.get().endMicros() < now) {
            long endMicros = now + options.electionTimeoutMin().toNanos() / 1_000;
            catchUpRound = Optional.of(new CatchUpRound(node.status().commitIndex(), endMicros));
        }
        return learner.matchIndex() >= catchUpRound.get().index();
    }
    // endregion
}
