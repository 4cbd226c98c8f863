// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import com.google.protobuf.ByteString;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A scripted peer as the sender of a request. Tests write all requests to the server {@code n1} in this way:
 *
 * <pre>{@code
 * n1.receive(peer(N3).inTerm(2).entries("2@2").after("1@1").leaderCommit(1));
 * n1.receive(peer(N2).inTerm(3).voteRequest().lastEntry("2@2"));
 * }</pre>
 *
 * <p>{@code "3@2"} is the entry at index 3 with term 2. A field that is not named is 0. A {@link Script} must remain
 * valid without some of its steps, so there terms and logs are relative to those of n1:
 *
 * <pre>{@code
 * script.receive(peer(N2).commands(2).committed());
 * script.receive(peer(N3).inNextTerm().preVote().withShorterLog());
 * }</pre>
 */
public final class Peer {
    // The servers, for all methods that take the number of one.
    public static final int N1 = 1;
    public static final int N2 = 2;
    public static final int N3 = 3;
    public static final int N4 = 4;
    public static final int N5 = 5;
    public static final int N6 = 6;

    private final int number;

    private Peer(int number) {
        this.number = number;
    }

    /** Begins a request of the peer {@code n<number>}. */
    public static Peer peer(int number) {
        return new Peer(number);
    }

    /** The peer is a candidate or the leader in this term. */
    public InTerm inTerm(long term) {
        return new InTerm(number, term);
    }

    /** A peer with its term. */
    public record InTerm(int sender, long term) {
        /** An AppendEntries without entries. */
        public AppendEntries heartbeat() {
            return entries(new LogEntry[0]);
        }

        /** An AppendEntries with entries such as {@code "3@2"}. Each has this text as its command. */
        public AppendEntries entries(String... entries) {
            return entries(Stream.of(entries).map(Peer::entryOf).toArray(LogEntry[]::new));
        }

        /** An AppendEntries with these entries. */
        public AppendEntries entries(LogEntry... entries) {
            return new AppendEntries(
                    sender,
                    AppendEntriesRequest.newBuilder()
                            .setTerm(term)
                            .setLeader("n" + sender)
                            .addAllEntries(List.of(entries))
                            .build());
        }

        /** A RequestVote of a candidate whose log is empty. */
        public RequestVote voteRequest() {
            return new RequestVote(
                    sender,
                    RequestVoteRequest.newBuilder()
                            .setTerm(term)
                            .setCandidate("n" + sender)
                            .build());
        }

        /** An InstallSnapshot with the content of {@code chunk}. */
        public InstallSnapshot snapshot(InstallSnapshotRequest chunk) {
            return new InstallSnapshot(
                    sender,
                    chunk.toBuilder().setTerm(term).setLeader("n" + sender).build());
        }
    }

    /** An AppendEntries and its sender. */
    public record AppendEntries(int sender, AppendEntriesRequest message) {
        /** The entry before the new ones, such as {@code "3@2"}. */
        public AppendEntries after(String entry) {
            return after(indexOf(entry), termOf(entry));
        }

        /** The entry before the new ones, if the test computes it. */
        public AppendEntries after(long prevLogIndex, long prevLogTerm) {
            return new AppendEntries(
                    sender,
                    message.toBuilder()
                            .setPrevLogIndex(prevLogIndex)
                            .setPrevLogTerm(prevLogTerm)
                            .build());
        }

        /** The commit index of the leader. */
        public AppendEntries leaderCommit(long index) {
            return new AppendEntries(
                    sender, message.toBuilder().setLeaderCommit(index).build());
        }
    }

    /** A RequestVote and its sender. */
    public record RequestVote(int sender, RequestVoteRequest message) {
        /** The last entry of the candidate, such as {@code "3@2"}. */
        public RequestVote lastEntry(String entry) {
            return lastEntry(indexOf(entry), termOf(entry));
        }

        /** The last entry of the candidate, if the test computes it. */
        public RequestVote lastEntry(long lastLogIndex, long lastLogTerm) {
            return new RequestVote(
                    sender,
                    message.toBuilder()
                            .setLastLogIndex(lastLogIndex)
                            .setLastLogTerm(lastLogTerm)
                            .build());
        }
    }

    /** An InstallSnapshot and its sender. */
    public record InstallSnapshot(int sender, InstallSnapshotRequest message) {}

    /** The index of an entry such as {@code "3@2"}. */
    public static long indexOf(String entry) {
        return Long.parseLong(partsOf(entry)[0]);
    }

    /** The term of an entry such as {@code "3@2"}. */
    public static long termOf(String entry) {
        return Long.parseLong(partsOf(entry)[1]);
    }

    private static String[] partsOf(String entry) {
        if (!entry.matches("[0-9]+@[0-9]+")) {
            throw new IllegalArgumentException("an entry must be written as INDEX@TERM, not as " + entry);
        }
        return entry.split("@", 2);
    }

    private static LogEntry entryOf(String entry) {
        return LogEntry.newBuilder()
                .setTerm(termOf(entry))
                .setCommand(ByteString.copyFromUtf8(entry))
                .build();
    }

    // ---- relative to n1, for a script -------------------------------------------------------------------------------

    /** The peer campaigns for the term before that of n1. */
    public Candidate inOlderTerm() {
        return termsAhead(-1);
    }

    /** The peer campaigns for the term of n1. */
    public Candidate inSameTerm() {
        return termsAhead(0);
    }

    /** The peer campaigns for the term after that of n1. */
    public Candidate inNextTerm() {
        return termsAhead(1);
    }

    /** The peer campaigns for a term that is this much higher than that of n1. */
    public Candidate termsAhead(int terms) {
        return new Candidate(number, terms);
    }

    /** A peer that campaigns. Its log ends like that of n1. */
    public record Candidate(int sender, int termsAhead) {
        /** A PreVote. */
        public CandidateRequest preVote() {
            return new CandidateRequest(this, Script.Ballot.PRE_VOTE, 0);
        }

        /** A RequestVote. */
        public CandidateRequest voteRequest() {
            return new CandidateRequest(this, Script.Ballot.VOTE, 0);
        }

        /** A RequestVote in an election that TimeoutNow has started. */
        public CandidateRequest voteRequestForTransfer() {
            return new CandidateRequest(this, Script.Ballot.VOTE_FOR_TRANSFER, 0);
        }
    }

    /** A PreVote or RequestVote in a script. */
    public record CandidateRequest(Candidate candidate, Script.Ballot ballot, int entriesAhead) implements ScriptStep {
        /** The candidate lacks the last entry of n1. */
        public CandidateRequest withShorterLog() {
            return new CandidateRequest(candidate, ballot, -1);
        }

        /** The candidate has one entry more than n1. */
        public CandidateRequest withLongerLog() {
            return new CandidateRequest(candidate, ballot, 1);
        }
    }

    /** The peer leads, and says that its whole log is committed. */
    public LeaderRequest heartbeat() {
        return commands(0).committed();
    }

    /** The peer leads, and sends this many new commands. */
    public LeaderRequest commands(int count) {
        return new LeaderRequest(number, 0, Optional.empty(), count, false, false);
    }

    /** The peer leads, and sends an entry that changes the members. */
    public LeaderRequest change(MemberChange.Kind kind, int server) {
        return new LeaderRequest(number, 0, Optional.of(Script.changeOf(kind, server)), 0, false, false);
    }

    /**
     * An AppendEntries or InstallSnapshot in a script. If n1 follows a leader already, that one may send it.
     *
     * @param lacking how many of n1's uncommitted entries a new leader does not have; 0 if the same leader may continue
     * @param commands how many commands it appends, after the change if there is one
     */
    public record LeaderRequest(
            int sender, int lacking, Optional<MemberChange> change, int commands, boolean commits, boolean isSnapshot)
            implements ScriptStep {
        /** This many commands follow the change of the members. */
        public LeaderRequest thenCommands(int count) {
            return new LeaderRequest(sender, lacking, change, count, commits, isSnapshot);
        }

        /** The sender is a new leader, which does not have the last {@code entries} entries of n1. */
        public LeaderRequest lackingLast(int entries) {
            return new LeaderRequest(sender, entries, change, commands, commits, isSnapshot);
        }

        /** The commit index covers the new entries. */
        public LeaderRequest committed() {
            return new LeaderRequest(sender, lacking, change, commands, true, isSnapshot);
        }

        /** The leader sends its whole log as a snapshot. */
        public LeaderRequest asSnapshot() {
            return new LeaderRequest(sender, lacking, change, commands, true, true);
        }
    }
}
