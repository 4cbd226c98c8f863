// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A check finds the bugs of its task. Its message says only what is known, and names the server and the value. */
@Tag("ci")
class LabMessagesTest {
    private static final String DO_COMMAND = "theKeyOfACommandDecidesItsBucketAndSession";

    @TempDir
    private Path home;

    private String messageOf(String test, String type, String correct, String wrong) {
        return new PlantedBug(home, test, type, correct, wrong).outcome.message();
    }

    /** The events and the message. */
    private String storyOf(String test, String type, String correct, String wrong) {
        PlantedBug bug = new PlantedBug(home, test, type, correct, wrong).analyse(ReportBudget.sharedBy(100));
        return String.join(" ", bug.failure.shownStory()) + " " + bug.outcome.message();
    }

    @Test
    void theIndexOfANestedProposalIsNotTakenForANoOp() {
        assertThat(storyOf(
                        "aLeaderHandlesAcknowledgementsInAnyOrder",
                        "RaftNode",
                        "return accepted;",
                        "return new Proposal.Accepted(log.lastIndex(), currentTerm);"))
                .startsWith("1. The group has 1 server.")
                .contains("must become entry 1@1", "returns 2@1", "from within apply");
    }

    @Test
    void aBrokenSafetyRuleIsNotCalledWastedWork() {
        PlantedBug bug = new PlantedBug(
                home,
                "aClientRetriesAfterEachTimeout",
                "Client",
                "(?s)(void finish\\(.*?)context.cancelTimer\\(ATTEMPT_TIMER\\);",
                "$1");

        assertThat(bug.analyse(ReportBudget.PRIMARY).report().replaceAll("\\s+", " "))
                .contains("again, although it has reported its result", "2B.14 (safety)")
                .doesNotContain("wasted work");
    }

    @Test
    void anIncompleteSnapshotHasTheIndexWithWhichItWasInstalled() {
        assertThat(storyOf(
                        "duplicatedMissingAndForeignChunksDoNotCorruptASnapshot",
                        "SnapshotReceiver",
                        "return request.getDone\\(\\);",
                        "return true;"))
                .containsPattern("The state that n1 installed .* up to index [1-9]")
                .doesNotContain("index 0");
    }

    @Test
    void aLateDoneNamesBothSnapshots() {
        assertThat(storyOf(
                        "aReplyConfirmsOnlyItsOwnSnapshot",
                        "RaftNode",
                        "(?s)current.ifPresent\\(sender -> follower.endSnapshot.*?getLastIncludedIndex\\(\\)\\);",
                        "follower.snapshotSender().ifPresent(sender -> {"
                                + " follower.endSnapshot(); follower.recordMatch(sender.lastIncludedIndex()); });"))
                .contains("snapshot up to index 36, which is lost", "a late done for the one up to index 18");
    }

    @Test
    void theEventsSayInWhichScopeACommandIs() {
        assertThat(storyOf(
                        "sessionsAreCopiedAndDroppedInAnyOrder",
                        "Sessions",
                        "\\|\\| existing.get\\(\\).getSequence\\(\\) < decode\\(session.value\\(\\)\\).getSequence\\(\\)",
                        ""))
                .contains("copy the sessions of scope")
                .containsPattern("of client \\S+ in scope \\d");
    }

    @Test
    void aSecondResultQuotesTheClientsOwnReason() {
        assertThat(messageOf(
                        "aClientReportsTheResultOfEachCommandOnce",
                        "Client",
                        "context.cancelTimer\\(DEADLINE_TIMER\\);",
                        ""))
                .contains("c1", "a second result of command", "GaveUp with the reason \"");
    }

    @Test
    void theCheckOfProposalsJudgesNoTimeout() {
        PlantedBug.write(home, "lab2", "Replica", "isTimerSet = false;", "");

        assertThat(passes("anAcceptedCommandHasNoOutcomeYet")).isTrue();
        assertThat(passes("requestsTimeOutHoweverManyArePending")).isFalse();
    }

    private boolean passes(String name) {
        TestCase test = RunFixture.test(name);
        CompiledLayers classes = RunFixture.onReference(home, Layer.KV, test.layers());
        return new TestRunner(new Implementations(classes))
                .execute(RunFixture.request(test.method(), classes))
                .hasPassed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"BAD_COMMAND", "TOO_LARGE", "SUPERSEDED", "NOT_LEADER", "TIMEOUT"})
    void aValidCommandMustNotBeRefused(String error) {
        String refusal =
                "if (request.getCommand().getOperation() == Operation.APPEND && group.curConfig().version() > 0)"
                        + " { reply.send(KvReply.newBuilder().setErrorValue(io.multiraft.kv.rpc.ErrorCode." + error
                        + "_VALUE).build()); return; }";

        assertThat(messageOf(DO_COMMAND, "ShardKv", "void doCommand\\([^{]*\\{", "$0" + refusal))
                .contains("g1-1", "replies " + error, "valid");
    }

    @Test
    void aWriteGetsTheReplyOfTheStore() {
        assertThat(messageOf(
                        DO_COMMAND,
                        "ShardKv",
                        "(service.submit\\(forwarded, outcome -> reply.send\\()KvServer.toReply\\(outcome\\)",
                        "$1KvServer.toReply(outcome).getErrorValue() == 1"
                                + " ? KvReply.getDefaultInstance() : KvServer.toReply(outcome)"))
                .contains("replies OK", "the store has returned NO_SUCH_KEY");
    }
}
