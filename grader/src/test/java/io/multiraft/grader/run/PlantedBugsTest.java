// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** A table of bugs, each with the test that finds it, and with what the report and the page must then show. */
class PlantedBugsTest {
    private static final String CHUNKS = "aBucketIsTransferredCompletelyInSeveralChunks";
    private static final String DEADLINE = "aRoutingClientKeepsQueryingUntilTheDeadline";

    @TempDir
    private Path folder;

    @TestFactory
    @Tag("ci")
    Stream<DynamicTest> theReportAndThePageBeginWithTheFirstWrongAction() {
        return check(
                ReportBudget.sharedBy(4),
                new Row("a vote that is not saved comes before the second vote")
                        .inReference("PersistentState", "votedFor.ifPresentOrElse[^;]*;", "")
                        .fails("aCandidateThatRestartsRemembersTheVoteForItself")
                        .says("mistake n1 votes for n1 in term 1, but after a restart it would also vote for n2")
                        .opensAt("RaftNode.startElection"),
                new Row("a follower that removes confirmed entries is shown before it rejects them")
                        .inReference("RaftLog", "return matching;", "return 0;")
                        .fails("aFollowerCommitsOnlyEntriesKnownToMatchTheLeadersLog")
                        .says("1B.3.* mistake The log of n1 shrinks .* later n1 rejects")
                        .opensAt("RaftLog.countMatching"),
                new Row("a request without a reply is shown where it arrives")
                        .inReference("ShardKv", "service.submit\\(forwarded[^;]*;", "")
                        .fails("aGroupWithoutBucketsRejectsCommands")
                        .says("has not replied")
                        .opensAt("ShardKv.doCommand"),
                new Row("a new owner that has not installed a chunk is right to ask for it again")
                        .inReference("BucketPuller", "service.proposeInternal\\([^;]*;", "")
                        .fails("aNewOwnerServesItsBucketAfterTheLastChunk")
                        .says("The reply was “data of bucket 1")
                        .omits(" mistake ")
                        .opensAt("BucketPuller.handleReply"),
                new Row("a group that stops asking is shown where it has handled the last reply")
                        .inReference("DeletionRequester", "reply.getError\\(\\) == TransferError.OK", "true")
                        .fails("pendingDeletionsSurviveCrashesOfLeadersAndGroups")
                        .says("stuck The deletion of .* The last request for it was “Delete .* The reply was “not ")
                        .unfolds("DeletionRequester.handleReply"));
    }

    @TestFactory
    @Tag("ci")
    Stream<DynamicTest> theLineStuckSaysWhoWaitsForWhat() {
        return check(
                ReportBudget.PRIMARY,
                new Row("a follower that gets no entries is shown with its heartbeats")
                        .inReference("Progress", "boolean isPaused\\(.*\\{", "$0 if (true) return true;")
                        .fails("aLeaderBringsEachFollowerUpToDate")
                        .says("stuck n\\d has confirmed no entry in term \\d+. It has been sent only heartbeats"),
                new Row("a follower that replies comes before a silent one")
                        .inReference(
                                "Progress",
                                "(?s)(boolean isPaused\\(.*?\\{)(.*state = State.SNAPSHOT;)",
                                "boolean stuck; $1 if (stuck && state != State.SNAPSHOT) return true; $2 stuck = true;")
                        .fails("aFollowerThatLacksDiscardedEntriesGetsASnapshot")
                        .says("stuck n3 has confirmed .* n2 has confirmed"),
                new Row("a leader that stops polling is shown where its proposal fails")
                        .inReference("ShardKv", "(Outcome outcome\\) \\{\\s*)isPolling = false;", "$1")
                        .fails("aLeaderKeepsPollingAfterEachFailure", "shard-spec.config-not-proposed")
                        .says("stuck Group 1 has received .* “query version 1”.* g1-1 has lost its leadership since")
                        .unfolds("ShardKv.handleConfigOutcome"),
                new Row("a request to a former address comes first")
                        .inReference(
                                "GroupState",
                                "addressesOf\\(PreviousOwner owner\\) \\{",
                                "$0 if (true) return owner.addresses();")
                        .fails("anUnassignedBucketComesFromItsLastOwner")
                        .says("stuck Group 1 waits for bucket \\d, [^.]*\\. The last request for it was “Pull")
                        .says("is no longer an address of that group"));
    }

    @TestFactory
    @Tag("release")
    Stream<DynamicTest> aNodeThatActsTooLateTooOftenOrNotAtAllIsShownWhereItDecidesSo() {
        String nextRequest = "(traceIfComplete\\(bucket\\);)\\s*sendRequests\\(\\);";
        return check(
                ReportBudget.PRIMARY,
                new Row("a withheld result is shown where its reply arrives")
                        .inReference("RoutingClient", "pending.currentAttempt.equals\\(.*?\\)\\)", "false")
                        .fails("aRoutingClientHandlesEachError", "kv-spec.client-withholds-result")
                        .unfolds("RoutingClient.handleReply"),
                new Row("a command that never begins is shown where the previous one ends")
                        .inDesign("push", "QueueClient", "!jobs.isEmpty()", "false")
                        .fails(DEADLINE, "kv-spec.client-misses-deadline")
                        .unfolds("QueueClient.complete"),
                new Row("a queued command that is not sent is shown where the previous one ends")
                        .inDesign("push", "QueueClient", "!jobs.isEmpty()", "false")
                        .fails("aClientFindsTheRightGroupInEveryOrderOfEvents", "kv-spec.client-does-not-begin")
                        .unfolds("QueueClient.complete"),
                new Row("an ignored deadline is shown where its timer expires")
                        .inReference("RoutingClient", "void giveUp\\(.*\\{", "$0 if (current.isPresent()) return;")
                        .fails(DEADLINE, "kv-spec.client-misses-deadline")
                        .unfolds("RoutingClient.giveUp"),
                new Row("repeated chunks are shown at the first repetition")
                        .inDesign("push", "Sender", "running == null || running.version != slot.frozenIn", "true")
                        .fails(CHUNKS, "shard-tests.records-sent-again")
                        .unfolds("Sender.startTransfers"),
                new Row("a migration that refusals slow down is shown at the first one")
                        .inDesign("push", "PushServer", "isDone.get() ?", "false ?")
                        .fails(CHUNKS, "shard-tests.chunks-too-slow")
                        .unfolds("PushServer.ensure")
                        .and(bug -> assertThat(bug.failure.mistake().message()).contains("replies NOT_YET")),
                new Row("a pause between chunks is shown where the leader has installed one")
                        .inReference("BucketPuller", nextRequest, "$1")
                        .fails(CHUNKS, "shard-tests.chunks-too-slow")
                        .unfolds("BucketPuller.handleOutcome"),
                new Row("the check of the task shows that pause at the same place")
                        .inReference("BucketPuller", nextRequest, "$1")
                        .fails("onlyTheNextChunkIsInstalled", "shard-task.chunks-too-slow")
                        .unfolds("BucketPuller.handleOutcome"),
                new Row("a wrong read right after an arrival is shown at the arrival")
                        .inDesign("outbox", "Outbox", "put(key.substring(1)", "put(key")
                        .fails("bucketsMoveCompletelyInEveryOrderOfEvents", "shard-spec.wrong-read")
                        .unfolds("Ledger.advance"));
    }

    private Stream<DynamicTest> check(ReportBudget budget, Row... rows) {
        return DynamicTest.stream(Stream.of(rows), row -> row.name, row -> {
            PlantedBug bug = row.plant
                    .apply(Files.createTempDirectory(folder, "student"))
                    .analyse(budget);
            row.checks.forEach(check -> check.accept(bug));
        });
    }

    private static final class Row {
        private final String name;
        private final List<Consumer<PlantedBug>> checks = new ArrayList<>();
        private String test;
        private Function<Path, PlantedBug> plant;

        Row(String name) {
            this.name = name;
        }

        /** The bug replaces the first match of the pattern {@code correct}. */
        Row inReference(String type, String correct, String wrong) {
            plant = home -> new PlantedBug(home, test, type, correct, wrong);
            return this;
        }

        /** The bug replaces the text {@code correct}. */
        Row inDesign(String design, String type, String correct, String wrong) {
            plant = home -> new PlantedBug(home, test, Design.named(design).with(type, correct, wrong));
            return this;
        }

        Row fails(String gradedTest) {
            test = gradedTest;
            return this;
        }

        Row fails(String gradedTest, String kind) {
            return fails(gradedTest).and(bug -> assertThat(bug.failure.kind()).isEqualTo(kind));
        }

        Row says(String pattern) {
            return and(bug -> assertThat(bug.reportInOneLine()).containsPattern(pattern));
        }

        Row omits(String words) {
            return and(bug -> assertThat(bug.reportInOneLine()).doesNotContain(words));
        }

        /** The page unfolds {@code method} in the event at which it opens. */
        Row opensAt(String method) {
            return and(bug -> assertThat(bug.openMethods()).contains(method));
        }

        /** The page unfolds {@code method} in any of the events whose code it shows at first. */
        Row unfolds(String method) {
            return and(bug ->
                    assertThat(bug.openCalls(bug.eventsInPanel()).keySet()).contains(method));
        }

        Row and(Consumer<PlantedBug> check) {
            checks.add(check);
            return this;
        }
    }
}
