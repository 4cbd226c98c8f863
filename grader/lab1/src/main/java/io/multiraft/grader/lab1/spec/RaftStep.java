// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.Plain;
import io.multiraft.grader.spec.PlainValues;
import io.multiraft.grader.spec.QueuePosition;
import java.util.List;

/** A step of a {@link RaftModelTest}. "The server" is the server under test, and its peers are scripted. */
sealed interface RaftStep {
    /** A count without a limit. */
    int ALL = Integer.MAX_VALUE;

    /**
     * A peer starts an election and asks the server for its vote.
     *
     * @param termOffset its term minus that of the server, unless the peer is in a higher term already
     * @param missingEntries the peer first receives a leader's log, except for this many entries at the end
     * @param reachesPeers whether the other peers get the request, too
     */
    record RequestVote(Pick candidate, int termOffset, int missingEntries, boolean reachesPeers) implements RaftStep {}

    /**
     * A peer asks for a vote, but does not win, because all replies to it are lost.
     *
     * @param entriesAhead it first receives this many entries more than the server has, as far as a leader can send them
     * @param hasNewLeader whether the peers first elect a leader, so that its log ends with an entry of a new term
     */
    record RequestVoteAndLose(
            Pick candidate,
            int termOffset,
            int entriesAhead,
            @Plain("false") boolean hasNewLeader) implements RaftStep {

        /** The candidate's log ends like that of the server, if that is possible. */
        static RequestVoteAndLose withSameLog(Pick candidate, int termOffset) {
            return new RequestVoteAndLose(candidate, termOffset, /* entriesAhead= */ 0, /* hasNewLeader= */ false);
        }
    }

    /** A leader appends entries to its log, perhaps commits them without the server, and sends AppendEntries. */
    record AppendEntries(
            Leader leader, @Plain({"0", "1"}) int newEntries, boolean commits, PrevEntry prev, Portion portion)
            implements RaftStep {
        /** A heartbeat that matches every log. */
        static AppendEntries emptyFrom(Leader leader) {
            return new AppendEntries(
                    leader, /* newEntries= */ 0, /* commits= */ false, PrevEntry.NONE, Portion.NOTHING);
        }
    }

    /** A leader commits new entries, and sends a chunk of a snapshot that ends {@code lag} entries before them. */
    record InstallSnapshot(
            Leader leader, @Plain({"0", "1"}) int newEntries, int lag, ChunkOffset offset, int maxRecords)
            implements RaftStep {}

    /** An earlier request arrives again: the latest one if {@code back} is 0, the one before it if 1. */
    record RepeatRequest(int back) implements RaftStep {}

    /** A peer forgets a partial snapshot after {@code keptRecords}, and replies to a request of the server. */
    record Reply(
            Pick peer,
            QueuePosition request,
            int keptRecords,
            @Plain("false") boolean isLate) implements RaftStep {}

    /** A peer starts an election in a higher term before it replies. */
    record ReplyInHigherTerm(Reply reply) implements RaftStep {}

    /**
     * The peers reply to the requests of the server, except for {@code silentPeers} of them, but at most half of them.
     *
     * @param losesOlderRequests whether each peer gets only the latest request
     */
    record AllReply(
            int firstSilentPeer,
            int silentPeers,
            @Plain("true") boolean losesOlderRequests) implements RaftStep {
        /** The first {@code silentPeers} do not reply, and no request to the others is lost. */
        static AllReply exceptFirst(int silentPeers) {
            return new AllReply(/* firstSilentPeer= */ 0, silentPeers, /* losesOlderRequests= */ false);
        }
    }

    /** The peers reply to those heartbeats that match their logs. Some leaders send no entries before such a reply. */
    record AcceptHeartbeats() implements RaftStep {}

    /** A reply that seemed to be lost arrives after all. */
    record DeliverLateReply(Pick reply) implements RaftStep {}

    /** The leader commits many commands without this peer, and compacts them. */
    record LeaveBehind(Pick peer) implements RaftStep {}

    /** The peer answers so many chunks, but not the last one. Its reply to the next chunk is delayed. */
    record DelayChunkReply(Pick peer, @Plain("0") int answeredChunks) implements RaftStep {}

    /** A transfer goes on up to the offset of a delayed reply. The chunk there is lost, and that reply arrives instead. */
    record ReplaceChunkReply(Pick peer, Pick reply) implements RaftStep {}

    /** Nothing happens for {@code millis}, if the heartbeat interval is 50 ms. Otherwise it changes in proportion. */
    record Wait(long millis) implements RaftStep {
        /** Longer than any election timeout. */
        static final Wait LONGEST = new Wait(460);
    }

    /** All requests of the server are lost for a long time, perhaps except for its heartbeats. */
    record LongWait(int seconds, boolean answersHeartbeats) implements RaftStep {}

    /** All servers go to {@code term}, in which nobody is elected. */
    record RaiseTerms(
            @Plain(value = "2", phrase = PlainValues.SMALL_NUMBERS)
            long term) implements RaftStep {}

    /** A leader commits many short commands. It sends them to the server too, but not to the first peer if that one {@code lags}. */
    record FillLog(@Plain({"1", "2", "20"}) int entries, boolean lags) implements RaftStep {}

    /** The service proposes a command. */
    record Propose(
            @Plain(value = "USUAL", phrase = "spec.short-commands")
            CommandSize size) implements RaftStep {}

    /** The service proposes several commands before any timer can fire, so that a leader may send them together. */
    record ProposeAtOnce(Propose each) implements RaftStep {}

    /** The service proposes commands for longer than a heartbeat interval. */
    record ProposeRegularly() implements RaftStep {}

    /** A proposal and a candidate's request arrive in a row if the server is the leader. Otherwise only a proposal. */
    record ProposeBeforeElection(Pick candidate, Propose otherwise) implements RaftStep {}

    /** The server crashes and restarts. */
    record Restart(boolean keepsRelaxedWrites) implements RaftStep {}

    /** The service asks the server to compact its log. */
    record Compact() implements RaftStep {}

    /** The same for an index that is {@code back} entries before the last applied one, and may be compacted already. */
    record CompactEarlier(int back) implements RaftStep {}

    /**
     * The unanswered requests of the leader are lost. It must finish its work although {@code traffic} never ends.
     *
     * @param hasBareMajority whether only as many peers reply as a majority needs, beginning with the first
     */
    record FinishWork(
            List<RaftStep> traffic, @Plain("false") boolean hasBareMajority) implements RaftStep {}

    /** The service requests a read index, and perhaps another one in the callback. */
    record Read(@Plain("false") boolean hasFollowUp) implements RaftStep {}

    /**
     * The peer that acts as the leader.
     *
     * @param isNew whether the peers elect a leader, without the server, even if they have one
     * @param firstCandidate the peer that tries first to win such an election
     * @param isOldest without an election: whether the leader of the lowest term acts, and not that of the highest
     */
    record Leader(boolean isNew, Pick firstCandidate, boolean isOldest) {}

    /** The entry at prev_log_index. The last match is the last entry that the leader and the server have in common. */
    enum PrevEntry {
        LAST_MATCH,
        BEFORE_LAST_MATCH,
        AFTER_LAST_MATCH,
        HALFWAY_TO_LAST_MATCH,
        LAST_OF_LOG,
        NONE
    }

    /** How many of the entries after prev_log_index a leader sends. */
    enum Portion {
        WHOLE,
        HALF,
        ONE_ENTRY,
        NOTHING
    }

    /** Where a chunk begins, compared with the offset that the server expects. */
    enum ChunkOffset {
        EXPECTED,
        START,
        TOO_HIGH,
        TOO_LOW
    }

    /** The size of a proposed command. */
    enum CommandSize {
        SHORT,
        USUAL,
        LARGEST,
        TOO_LARGE
    }
}
