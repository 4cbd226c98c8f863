// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab1.spec.Peer;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Checks the replies and the log of {@code n1} while scripted candidates and leaders send it requests. */
final class FollowerChecks {
    private FollowerChecks() {}

    /** Chooses the rule for a wrong reply that must have {@code term}. If it has that term, this is the {@code usual} rule. */
    static Function<StatusReply, String> ruleOfReply(long replyTerm, long term, String usual) {
        return status -> {
            if (replyTerm == term) {
                return usual;
            } else if (status.getTerm() > term) {
                return "1A.11"; // it has started a needless election
            }
            return status.getTerm() < term ? "1A.6" : "1A.7";
        };
    }

    /** Expects that n1, whose log ends with {@code ownEntry}, votes for the candidate. */
    static void expectVoteGranted(RaftNodeUnderTest n1, String ownEntry, Peer.RequestVote request) {
        expectVote(n1, ownEntry, request, /* granted= */ true);
    }

    /** Expects that n1, whose log ends with {@code ownEntry}, does not vote for the candidate. */
    static void expectVoteDenied(RaftNodeUnderTest n1, String ownEntry, Peer.RequestVote request) {
        expectVote(n1, ownEntry, request, /* granted= */ false);
    }

    private static void expectVote(RaftNodeUnderTest n1, String ownEntry, Peer.RequestVote request, boolean granted) {
        RequestVoteRequest vote = request.message();
        RequestVoteReply reply = n1.receiveUntilHeard(request);
        Text decision = Text.of(reply.getVoteGranted() ? "raft-tests.granted-vote" : "raft-tests.denied-vote");
        n1.require(
                reply.getVoteGranted() == granted && reply.getTerm() == vote.getTerm(),
                reply.getVoteGranted() && !granted ? Property.LEADER_COMPLETENESS : Property.PROTOCOL,
                Text.of("raft-tests.must-compare-logs"),
                Text.of(
                        "raft-tests.vote-with-log",
                        Peer.indexOf(ownEntry),
                        Peer.termOf(ownEntry),
                        decision,
                        vote.getLastLogIndex(),
                        vote.getLastLogTerm(),
                        vote.getTerm(),
                        reply.getTerm()),
                ruleOfReply(reply.getTerm(), vote.getTerm(), "1B.1"));
    }

    /** Expects that n1 accepts a request that matches its log. */
    static void expectAccepted(RaftNodeUnderTest n1, Peer.AppendEntries request) {
        AppendEntriesReply reply = n1.receive(request);
        Text facts = Text.of("raft-tests.rejected-entries", reply.getTerm(), describe(request.message()));
        n1.require(
                reply.getSuccess(),
                Text.of("raft-tests.must-accept-entries").breaking(n1.rulesAboutLog("1B.4", "1B.2")),
                facts);
    }

    private static Text describe(AppendEntriesRequest request) {
        long index = request.getPrevLogIndex();
        String previous = index + "@" + request.getPrevLogTerm();
        List<String> entries = new ArrayList<>();
        for (LogEntry entry : request.getEntriesList()) {
            entries.add(++index + "@" + entry.getTerm());
        }
        return Text.of(
                "raft-tests.entries-after",
                entries.isEmpty() ? Text.of("raft-tests.heartbeat") : Text.list(entries),
                previous);
    }

    /** Expects that n1 applies its log up to {@code index}, and no further. */
    static void expectLastApplied(RaftNodeUnderTest n1, long index) {
        n1.awaitApplied(index);
        long applied = n1.lastApplied();
        Function<StatusReply, String> rule = status -> status.getCommitIndex() == index ? "1B.7" : "1B.6";
        n1.require(
                applied <= index,
                Property.STATE_MACHINE_SAFETY,
                Text.EMPTY,
                Text.of("raft-tests.applied-too-many", applied, index),
                rule);
        n1.require(
                applied == index,
                Property.LIVENESS,
                Text.of("raft-tests.must-apply-all"),
                Text.of("raft-tests.few-applied", applied, index),
                rule);
    }

    /** Expects that n1 applies exactly {@code commands}, from index 1 on. */
    static void expectApplied(RaftNodeUnderTest n1, String... commands) {
        expectLastApplied(n1, commands.length);
        for (int index = 1; index <= commands.length; index++) {
            String applied = n1.appliedCommand(index);
            Text facts = Text.of(
                    "raft-tests.applied-wrong-command", LeaderChecks.beginningOf(applied), index, commands[index - 1]);
            n1.require(applied.equals(commands[index - 1]), Property.STATE_MACHINE_SAFETY, Text.EMPTY, facts);
        }
    }

    /** Expects that the next vote request of n1 names {@code entry}, with which its log must end by this {@code rule}. */
    static void expectLastEntry(RaftNodeUnderTest n1, String entry, String rule) {
        expectLastEntry(n1, entry, Property.LOG_MATCHING, rule);
    }

    /** The same for another property. Returns the term of the vote request. */
    static long expectLastEntry(RaftNodeUnderTest n1, String entry, Property property, String... rules) {
        long index = Peer.indexOf(entry);
        long term = Peer.termOf(entry);
        RequestVoteRequest vote = n1.awaitElection().request();
        n1.require(
                vote.getLastLogIndex() == index && vote.getLastLogTerm() == term,
                property,
                RaftNodeUnderTest.ruleForWrongLastEntry(
                        vote, Text.of("raft-tests.must-name-last-entry").breaking(rules)),
                Text.of("raft-tests.wrong-last-entry", index, term, vote.getLastLogIndex(), vote.getLastLogTerm()));
        return vote.getTerm();
    }
}
