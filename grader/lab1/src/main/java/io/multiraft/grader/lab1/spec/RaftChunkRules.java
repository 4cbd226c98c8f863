// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.require;

import io.multiraft.grader.lab1.spec.JudgedServer.ReplyCheck;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * The rules for the chunks that the server receives (step 1D). A follower must make progress with the chunk that it has
 * asked for, and must not claim records that have never arrived. Between these limits, it may keep or discard chunks as
 * it likes; {@link CommandList#read} checks what it installs in the end.
 */
final class RaftChunkRules {
    /** What has arrived of one snapshot. All leaders send the same records for the same last index. */
    private static final class Transfer {
        final BitSet arrived = new BitSet();

        /** The number of records, as soon as the last chunk has arrived. */
        int size = Integer.MAX_VALUE;

        /** The next_offset of the server's last reply. */
        long nextOffset;
    }

    private final JudgedServer n1;
    private final RaftElectionRules electionRules;
    private final RaftCommitRules commitRules;
    private final Map<Long, Transfer> transfers = new HashMap<>();

    /** The latest chunk that the server has answered; null if it may have discarded its chunks since then. */
    private InstallSnapshotRequest previous;

    /** The highest last index of the snapshots of {@link #newestTerm}. */
    private long newestIndex;

    private long newestTerm;
    private long nextOffset;
    private long installedIndex;
    private boolean hasCrashedWithChunks;

    /** The committed entries that are covered by the snapshot of the next incoming chunk. */
    private LogModel committedLog = LogModel.EMPTY;

    RaftChunkRules(JudgedServer n1, RaftElectionRules electionRules, RaftCommitRules commitRules) {
        this.n1 = n1;
        this.electionRules = electionRules;
        this.commitRules = commitRules;
    }

    void onCrash() {
        hasCrashedWithChunks |= previous != null;
        previous = null;
    }

    /** A server whose log matches that of the leader may conclude that it needs no snapshot any more. */
    void onEntriesAccepted() {
        previous = null;
    }

    /** The highest last index of the snapshots to which the server has replied with done. */
    long installedIndex() {
        return installedIndex;
    }

    /** Offset of the next chunk of the snapshot that the server is receiving. */
    long nextOffset() {
        return nextOffset;
    }

    /** Tells the judge which committed entries are covered by the snapshot of the next incoming chunk. */
    void learnCommittedLog(LogModel log) {
        committedLog = log;
    }

    /** The field of {@code reply} that tells the leader how to continue. */
    static String describe(InstallSnapshotReply reply) {
        return reply.getDone() ? "done" : "next_offset " + reply.getNextOffset();
    }

    ReplyCheck receiveChunk(Message message, InstallSnapshotRequest chunk) {
        electionRules.adoptTerm(chunk.getTerm());
        n1.handlesMessageOf("1D.3");
        if (chunk.getTerm() < n1.term()) {
            long term = n1.term();
            return new ReplyCheck(false, reply -> {
                InstallSnapshotReply actual = reply.parse(InstallSnapshotReply.parser());
                n1.checkReplyTerm(message, actual.getTerm(), term);
                require(!actual.getDone(), () -> Text.of("raft-spec.accepts-older-chunk", term, chunk.getTerm()));
            });
        }
        n1.become(RaftSpecification.followLeader(n1.state(), chunk.getTerm(), chunk.getLeader()));
        electionRules.resetElectionTimer("1D.3");
        long index = chunk.getLastIncludedIndex();
        newestIndex = newestTerm == chunk.getTerm() ? Math.max(newestIndex, index) : index;
        newestTerm = chunk.getTerm();
        return new ReplyCheck(true, reply -> {
            InstallSnapshotReply actual = reply.parse(InstallSnapshotReply.parser());
            n1.checkReplyTerm(message, actual.getTerm(), chunk.getTerm());
            checkReply(chunk, actual);
        });
    }

    private void checkReply(InstallSnapshotRequest chunk, InstallSnapshotReply reply) {
        long index = chunk.getLastIncludedIndex();
        Transfer transfer = transfers.computeIfAbsent(index, key -> new Transfer());
        int end = (int) chunk.getOffset() + chunk.getRecordsCount();
        transfer.arrived.set((int) chunk.getOffset(), end);
        if (chunk.getDone()) {
            transfer.size = end;
        }
        int arrived = transfer.arrived.nextClearBit(0);
        boolean hasEntries = n1.log().matches(index, chunk.getLastIncludedTerm());
        boolean mustStore = mustStore(chunk, transfer);
        if (reply.getDone()) {
            require(
                    hasEntries || arrived >= transfer.size,
                    () -> Text.of("raft-spec.done-without-snapshot", index, arrived)
                            .breaking(
                                    index <= n1.log().lastIndex()
                                            ? new String[] {"1D.4", "1D.5"}
                                            : rulesOfCollecting()));
            install(chunk, hasEntries);
        } else {
            long asked = reply.getNextOffset();
            require(
                    asked >= 0 && asked <= arrived,
                    () -> Text.of("raft-spec.skips-records", arrived, asked).breaking(rulesOf(chunk)));
            require(
                    !mustStore || (!chunk.getDone() && asked >= end),
                    () -> Text.of(
                                    "raft-spec.chunk-not-stored",
                                    chunk.getOffset(),
                                    chunk.getDone() ? "done" : "next_offset " + end,
                                    describe(reply))
                            .breaking(rulesOf(chunk)));
        }
        commitRules.hearFromLeader(index, hasEntries || reply.getDone() ? index : 0);
        nextOffset = reply.getDone() ? 0 : reply.getNextOffset();
        transfer.nextOffset = nextOffset;
        previous = chunk;
    }

    /** The rules that decide the reply to {@code chunk}. */
    private String[] rulesOf(InstallSnapshotRequest chunk) {
        return chunk.getLastIncludedIndex() <= n1.commitIndex() ? new String[] {"1D.4"} : rulesOfCollecting();
    }

    /** The rules that decide which records the server has. It can only mix snapshots if it has had chunks of another transfer. */
    String[] rulesOfCollecting() {
        return transfers.size() > 1 || hasCrashedWithChunks ? new String[] {"1D.6", "1D.5"} : new String[] {"1D.5"};
    }

    /** Whether this is the chunk that the server needs, and nothing has happened for which it may have changed its mind. */
    private boolean mustStore(InstallSnapshotRequest chunk, Transfer transfer) {
        boolean continues = previous != null
                && previous.getTerm() == chunk.getTerm()
                && previous.getLastIncludedIndex() == chunk.getLastIncludedIndex();
        return chunk.getOffset() == transfer.nextOffset
                && (continues || chunk.getOffset() == 0)
                && chunk.getLastIncludedIndex() == newestIndex;
    }

    /** 1D.4: a server that has the entries need not install anything; the leader will tell it to commit them. */
    private void install(InstallSnapshotRequest chunk, boolean hasEntries) {
        long index = chunk.getLastIncludedIndex();
        installedIndex = Math.max(installedIndex, index);
        if (!hasEntries) {
            n1.become(RaftSpecification.installSnapshot(n1.state(), chunk, committedLog.prefix(index)));
        }
        n1.logHistory().installedSnapshot();
        commitRules.onSnapshotInstalled();
    }
}
