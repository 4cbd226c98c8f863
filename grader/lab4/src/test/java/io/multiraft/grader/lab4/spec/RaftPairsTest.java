// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.lab1.spec.JudgedServer;
import io.multiraft.grader.lab1.spec.OptionalStepsCases;
import io.multiraft.grader.lab1.spec.OptionalStepsModelTest;
import io.multiraft.grader.lab1.spec.RaftModelTest;
import io.multiraft.grader.lab1.spec.RaftTestProfile;
import io.multiraft.grader.lab1.spec.RandomScripts;
import io.multiraft.grader.lab1.spec.ScriptStep;
import io.multiraft.grader.lab1.spec.ScriptedServer;
import io.multiraft.grader.sim.Message;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In the model-based tests of lab 1, each kind of message and call meets each state of a server. */
@Tag("ci")
class RaftPairsTest {
    private static final RaftFactory RAFT = PairTable.REFERENCE.raft();
    private static final Set<String> CALLS = Set.of("Propose", "Read", "Compact", "Restart", "Transfer");

    private final PairTable table = new PairTable();

    @Test
    void inTheRequiredSteps() {
        for (RaftTestProfile profile : RaftTestProfile.values()) {
            int runs = profile == RaftTestProfile.COMPACTION ? 1_024 : 256;
            for (long seed = 0; seed < runs; seed++) {
                Stream.concat(
                                Stream.of(RaftModelTest.random(profile, RAFT, seed)),
                                RaftModelTest.cases(profile, RAFT, seed))
                        .forEach(steps -> PairTable.run(steps, RaftModelTest.class, this::countRequired));
            }
        }
        table.assertFull(
                34,
                // without check-quorum, a leader stays the leader of its term, and nobody else leads that term
                "(AppendEntries|InstallSnapshot) .*, same term / (CANDIDATE|FOLLOWER)",
                "(heartbeat|entries|chunk|last chunk), same term / LEADER");
    }

    @Test
    void inTheOptionalSteps() {
        for (String step : List.of("1E", "1F", "1G")) {
            for (long seed = 0; seed < 512; seed++) {
                Stream.concat(
                                Stream.of(RandomScripts.draw(step, RAFT, seed)),
                                OptionalStepsCases.ofRun(step, RAFT, seed))
                        .forEach(steps -> PairTable.run(steps, OptionalStepsModelTest.class, this::countOptional));
            }
        }
        table.assertFull(
                25,
                // a learner is a follower here: no rule lets the members decide what a former leader does with a reply
                "(AppendEntries|InstallSnapshot) .* / learner",
                "TimeoutNow accepted / (learner|no member|uncommitted change)",
                // a change has made it a learner, so each snapshot has members
                "last chunk / learner");
    }

    private void countRequired(RaftModelTest test, Object input) {
        JudgedServer n1 = test.n1;
        Map<String, Boolean> states = roles(n1.role());
        states.put("has voted", n1.state().votedFor().isPresent());
        states.put("uncommitted entries", n1.commitIndex() < n1.log().lastIndex());
        states.put("compacted log", n1.compactedIndex() > 0);
        if (input instanceof Message message) {
            long term = termOf(message.isReply() ? message.request() : message);
            String age = term == n1.term() ? "same term" : "older term";
            table.add(kindOf(message) + ", " + (termOf(message) > n1.term() ? "newer term" : age), states);
        } else {
            countCall(input, states);
        }
    }

    private void countOptional(OptionalStepsModelTest test, Object input) {
        ScriptedServer n1 = test.n1;
        RaftStatus status = n1.status();
        Map<String, Boolean> states = roles(status.role());
        states.put("compacted log", status.firstIndex() > 1);
        states.put("transfer", test.transfer.isInProgress());
        states.put("uncommitted change", n1.members().index() > status.commitIndex());
        states.put("learner", n1.members().learners().contains(ScriptedServer.SELF));
        states.put("no member", !n1.members().all().contains(ScriptedServer.SELF));
        if (input instanceof Message message) {
            table.add(kindOf(message), states);
        } else {
            states.put("only voter", n1.isSoleVoter());
            countCall(input, states);
        }
    }

    private static Map<String, Boolean> roles(Role role) {
        Map<String, Boolean> states = new HashMap<>();
        for (Role each : Role.values()) {
            states.put(each.name(), each == role);
        }
        return states;
    }

    private void countCall(Object step, Map<String, Boolean> states) {
        if (step instanceof ScriptStep.Change call) {
            table.add(call.change().kind().name(), states);
        } else if (CALLS.contains(step.getClass().getSimpleName())) {
            table.add(step.getClass().getSimpleName(), states);
        }
    }

    /** The term is the first field of each message of Raft. */
    private static long termOf(Message message) {
        try {
            return RequestVoteReply.parseFrom(message.payload()).getTerm();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private static String kindOf(Message message) {
        String method = message.methodName();
        if (message.isReply()) {
            return method + (isPositive(message) ? " accepted" : " not accepted");
        }
        return switch (method) {
            case "AppendEntries" -> kindOf(message.parse(AppendEntriesRequest.parser()));
            case "InstallSnapshot" -> kindOf(message.parse(InstallSnapshotRequest.parser()));
            case "RequestVote" ->
                message.parse(RequestVoteRequest.parser()).getLeadershipTransfer() ? "vote for a transfer" : method;
            default -> method;
        };
    }

    private static String kindOf(AppendEntriesRequest request) {
        long lists =
                request.getEntriesList().stream().filter(LogEntry::hasMembers).count();
        if (lists > 0) {
            return lists == 1 ? "one list of members" : "two lists of members";
        }
        return request.getEntriesCount() == 0 ? "heartbeat" : "entries";
    }

    private static String kindOf(InstallSnapshotRequest chunk) {
        return (chunk.getDone() ? "last chunk" : "chunk") + (chunk.hasMembers() ? " with members" : "");
    }

    private static boolean isPositive(Message reply) {
        return switch (reply.methodName()) {
            case "AppendEntries" -> reply.parse(AppendEntriesReply.parser()).getSuccess();
            case "InstallSnapshot" -> reply.parse(InstallSnapshotReply.parser()).getDone();
            case "RequestVote", "PreVote" ->
                reply.parse(RequestVoteReply.parser()).getVoteGranted();
            default -> true;
        };
    }
}
