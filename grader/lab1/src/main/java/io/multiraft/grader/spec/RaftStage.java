// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.campaign.RaftDimensions;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.raft.Role;

/**
 * What a server can handle after a task of lab 1 or of step 2D. A {@link RaftModelTest} leaves out all other steps, and the
 * checks after the last step.
 */
public enum RaftStage {
    /** Step 1A: only time passes. */
    TIMEOUTS(RaftTestProfile.ELECTION),
    /** Also replies to vote requests, until the server is elected. */
    VOTE_REPLIES(RaftTestProfile.ELECTION),
    /** Also vote requests. */
    VOTES(RaftTestProfile.ELECTION),
    /** Also heartbeats of other leaders. */
    FOLLOWING(RaftTestProfile.ELECTION),
    /** Step 1B: entries of a single leader, so that there is no conflict. */
    ONE_LEADER(RaftTestProfile.REPLICATION),
    /** The server is never elected. */
    CONFLICTS(RaftTestProfile.REPLICATION),
    /** Also proposals, which only a server without peers accepts. */
    PROPOSALS(RaftTestProfile.REPLICATION),
    /** The server also leads others, until it needs to repair a log. */
    ACKNOWLEDGEMENTS(RaftTestProfile.REPLICATION),
    /** Step 1C: restarts with an empty log. */
    SAVED_VOTES(RaftTestProfile.PERSISTENCE),
    /** Step 1D: a server without peers compacts its log, and does not restart. */
    COMPACTING(RaftTestProfile.COMPACTION),
    /** A follower compacts its log, and restarts. */
    COMPACTED_LOG(RaftTestProfile.COMPACTION),
    /** The follower also gets chunks, until it has a whole snapshot. */
    CHUNKS(RaftTestProfile.COMPACTION),
    /** The follower also installs snapshots. */
    INSTALLING(RaftTestProfile.COMPACTION);

    private final RaftTestProfile profile;

    RaftStage(RaftTestProfile profile) {
        this.profile = profile;
    }

    RaftTestProfile profile() {
        return profile;
    }

    /** Whether the permitted steps can lead into a later task. A run then ends at its gap, or at {@link #endsWith}. */
    boolean canReachGap() {
        return this == VOTE_REPLIES || this == VOTES || this == FOLLOWING || this == ACKNOWLEDGEMENTS || this == CHUNKS;
    }

    /** Whether what the server does from now on belongs to a later task. */
    boolean endsWith(Role role, boolean hasWholeSnapshot) {
        return (profile == RaftTestProfile.ELECTION && role == Role.LEADER) || (this == CHUNKS && hasWholeSnapshot);
    }

    Situation restrict(Situation drawn) {
        int servers = drawn.get(RaftDimensions.SERVERS);
        boolean isAlone = this == COMPACTING || (this == PROPOSALS && servers <= 3);
        return drawn.with(RaftDimensions.SERVERS, isAlone ? 1 : Math.max(3, servers))
                .with(RaftDimensions.LENGTH, RaftDimensions.Length.USUAL)
                .with(RaftDimensions.FIRST_COMMANDS, 0)
                .with(RaftDimensions.CALLBACKS, compareTo(PROPOSALS) >= 0 && drawn.get(RaftDimensions.CALLBACKS));
    }

    boolean permits(RaftStep step) {
        boolean isWait = step instanceof RaftStep.Wait;
        boolean canElect = step instanceof RaftStep.Reply || step instanceof RaftStep.AllReply;
        boolean isReply =
                canElect || step instanceof RaftStep.ReplyInHigherTerm || step instanceof RaftStep.DeliverLateReply;
        boolean isProposal = step instanceof RaftStep.Propose
                || step instanceof RaftStep.ProposeRegularly
                || step instanceof RaftStep.ProposeBeforeElection;
        return switch (this) {
            case TIMEOUTS -> isWait;
            case VOTE_REPLIES -> isWait || isReply;
            case VOTES -> !(step instanceof RaftStep.AppendEntries);
            case FOLLOWING, ACKNOWLEDGEMENTS -> true;
            case ONE_LEADER ->
                step instanceof RaftStep.RepeatRequest
                        || step instanceof RaftStep.RaiseTerms
                        || (step instanceof RaftStep.AppendEntries request
                                && !request.leader().isNew());
            case CONFLICTS -> !canElect && !isProposal;
            case SAVED_VOTES -> !canElect && !(step instanceof RaftStep.AppendEntries);
            case COMPACTING -> !(step instanceof RaftStep.Restart);
            case COMPACTED_LOG -> !canElect && !(step instanceof RaftStep.InstallSnapshot);
            case PROPOSALS, CHUNKS, INSTALLING -> !canElect;
        };
    }
}
