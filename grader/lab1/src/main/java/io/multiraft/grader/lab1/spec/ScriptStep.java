// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import io.multiraft.raft.MemberChange;
import java.util.List;

/**
 * A step of a {@link Script} for the optional steps 1E to 1G. Servers are named by their number; {@code n1} is the one
 * under test. The requests of {@link Peer} are steps, too. A step that is impossible when its turn comes does nothing.
 */
public interface ScriptStep {
    /** Time passes. */
    record Wait(int heartbeats) implements ScriptStep {}

    /** At least this much time passes, while {@code traffic} is repeated. */
    record Repeat(ScriptStep traffic, int heartbeats) implements ScriptStep {}

    /** A leader of an older term sends a heartbeat. */
    record StaleHeartbeat() implements ScriptStep {}

    /** Each peer confirms the oldest AppendEntries that it had not answered when n1 was elected again. */
    record StaleReplies() implements ScriptStep {}

    /** If n1 no longer leads, the peers answer the requests that it sent as the leader. */
    record RepliesToFormerLeader() implements ScriptStep {}

    /** The reply to the first TimeoutNow that a peer has received arrives, if n1 has left that term. */
    record LateTimeoutNowReply(int peer) implements ScriptStep {}

    /** Like {@code request}, which begins with a change that the leader has committed without n1. */
    record LeadAfterMissedChange(MemberChange missed, Peer.LeaderRequest request) implements ScriptStep {}

    /** Time passes until n1 sends PreVote. */
    record AwaitPreVote() implements ScriptStep {}

    /** A peer answers an unanswered PreVote or RequestVote of n1: the latest one, or the oldest. */
    record Answer(int peer, Script.Reply reply, boolean oldest) implements ScriptStep {}

    /** The peers support n1, one after the other, until it leads. Then all of them reply normally. */
    record Elect() implements ScriptStep {}

    /** From now on, these peers treat the requests of the leader n1 in this way. */
    record Connect(Script.Link link, List<Integer> peers) implements ScriptStep {}

    /** A peer answers the oldest request of the leader n1 that it has not answered. */
    record LateReply(int peer) implements ScriptStep {}

    /** The service proposes a command. */
    record Propose() implements ScriptStep {}

    /** The service asks for a read index, if step 2D is written. */
    record Read() implements ScriptStep {}

    /** The service asks n1 to transfer its leadership. */
    record Transfer(int target) implements ScriptStep {}

    /** The leader that n1 follows, or one of an older term, sends TimeoutNow. */
    record TimeoutNow(boolean stale) implements ScriptStep {}

    /** The service asks n1 to change the members. */
    record Change(MemberChange change) implements ScriptStep {}

    /** n1 crashes and restarts. */
    record Restart() implements ScriptStep {}
}
