// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.NodeContext;
import io.multiraft.node.TodoException;
import io.multiraft.raft.ChangeResult;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.Members;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import java.util.List;
import java.util.Optional;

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

    MembershipChanges(RaftNode node, NodeContext context, RaftOptions options, MemberHistory history) {
        this.node = node;
        this.context = context;
        this.options = options;
        this.history = history;
    }

    /** The latest members, as the service gets them. */
    Optional<Members> members() {
        // TODO 1G
        return Optional.empty();
    }

    // ---- all servers ------------------------------------------------------------------------------------------------

    /** Makes the server count majorities among the latest voters and, if it leads, replicate to all members. */
    void useLatest() {
        // TODO 1G
    }

    /** Records that the log now ends with {@code entries}. They may have replaced an entry with other members. */
    void entriesAppended(List<LogEntry> entries) {
        // TODO 1G
    }

    /** Takes the members from the snapshot that has just replaced the beginning of the log, or all of it. */
    void snapshotInstalled(InstallSnapshotRequest request) {
        // TODO 1G
    }

    /**
     * Whether this server may start an election. A voter whose removal is not committed may still be needed: its log
     * could be the only one that the others accept (§4.2.2, Figure 4.6).
     */
    boolean mayCampaign() {
        // TODO 1G
        return true;
    }

    // ---- leader -----------------------------------------------------------------------------------------------------

    /**
     * Appends an entry with the new members, unless the change could be unsafe or make the group unavailable.
     *
     * @param isHandingOver whether a leadership transfer is in progress
     */
    ChangeResult change(MemberChange change, boolean isHandingOver) {
        throw new TodoException("1G", "append an entry with the new members, if the change is safe now");
    }

    /**
     * Once a removal is committed, stops replicating to the removed server, or steps down if that is the leader itself
     * (§4.2.2). Called after each reply to AppendEntries.
     */
    void finishChange() {
        // TODO 1G
    }

    /**
     * Whether the leader may have been elected, or may have committed entries, without any other server. Then its
     * requests must wait for the durability barrier.
     */
    boolean mayHaveDecidedAlone() {
        // TODO 1G
        return false;
    }

    /** Adds the members at the end of the snapshot to {@code chunk}. A later change might never be committed. */
    InstallSnapshotRequest withMembers(InstallSnapshotRequest chunk) {
        // TODO 1G
        return chunk;
    }
}
