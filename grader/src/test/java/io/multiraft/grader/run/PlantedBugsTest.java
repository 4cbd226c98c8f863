// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** A table of bugs, each with the test that finds it, and with what the report and the page must then show. */
class PlantedBugsTest {
    private static final String CHUNKS = "aBucketIsTransferredCompletelyInSeveralChunks";
    private static final String DO_COMMAND = "theKeyOfACommandDecidesItsBucketAndSession";
    private static final String JOIN_AND_MOVE = "eachValidJoinAndMoveHasTheRightEffect";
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
                        .says("what n1 votes for n1 in term 1, but after a restart it would also vote for n2")
                        .opensAt("RaftNode.startElection"),
                new Row("a follower that removes confirmed entries is shown before it rejects them")
                        .inReference("RaftLog", "return matching;", "return 0;")
                        .fails("aFollowerCommitsOnlyEntriesKnownToMatchTheLeadersLog")
                        .says("what The log of n1 shrinks .* later n1 rejects.* rule 1B.3")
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
                        .omits(" later ")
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
                        .unfolds("Ledger.advance"),
                new Row("a discarded chunk names its wrong field")
                        .inReference("Chunks", "\\.setCursor\\(cursor\\);", ";")
                        .fails("aPreviousOwnerSendsItsFrozenCopy")
                        .hasMessage("its field cursor is \"\" instead of")
                        .opensAt("Chunks.read"));
    }

    @TestFactory
    @Tag("ci")
    Stream<DynamicTest> theReportAndThePagePointOnlyToWhatTheRunShows() {
        String leavesAndMoves = "exactlyTheInvalidLeavesAndMovesAreRefused";
        String dropsUnusedGroups = "var groups = new TreeMap<>(config.groups()); groups.keySet().retainAll(buckets);"
                + "return newVersion(config, buckets, groups);";
        return check(
                ReportBudget.PRIMARY,
                new Row("a request with several possible faults is quoted, and keeps the rule of the finding")
                        .inReference("DeletionRequester", "setVersion\\(handover", "setVersion(group.curConfig()")
                        .fails("aNewOwnerAsksForEachDeletionUntilItGetsOk")
                        .says("what g1-\\d sends a Delete request for bucket \\d+ and version \\d+ to g\\d-\\d\\.")
                        .quotes("4D.8 (cost): ")
                        .omits("instead of a server of group"),
                new Row("a wrong Move is not told as a wrong Leave or a wrong order")
                        .inReference(
                                "ConfigRules",
                                "return newVersion\\(config, buckets, config.groups\\(\\)\\);",
                                dropsUnusedGroups)
                        .fails(JOIN_AND_MOVE)
                        .quotes("Move(")
                        .omits("should this command remove", "real time"),
                new Row("the page of a check folds no method of another task")
                        .inReference("ConfigApplication", "ExecutionResult.recorded\\(", "ExecutionResult.notRecorded(")
                        .fails(JOIN_AND_MOVE)
                        .opensAt("ConfigApplication.execute")
                        .opensAt("ConfigApplication.executeChange"),
                new Row("an exception is placed where it was thrown, not in the method of a rule")
                        .inReference("CommandValidator", "([bB]ucket\\S*) >= ", "$1 > ")
                        .fails(leavesAndMoves)
                        .quotes("where The ")
                        .and(bug ->
                                assertThat(bug.reportInOneLine()).doesNotContainPattern("where .* CommandValidator")),
                new Row("a broken safety rule is not called wasted work")
                        .inReference("Client", "(?s)(void finish\\(.*?)context.cancelTimer\\(ATTEMPT_TIMER\\);", "$1")
                        .fails("aClientRetriesAfterEachTimeout")
                        .quotes("again, although it has reported its result", "2B.14 (safety)")
                        .omits("wasted work"),
                new Row("a failed check names only the task of its rule")
                        .inReference("ShardApplication", "return group.bucketOf.*", "return 0;")
                        .fails("theRangeOfABucketHasExactlyItsKeys")
                        .quotes("Fix this first: step 4A, task 3 of 8", "rule 4A.7 (safety): ")
                        .quotes("lab4-shardkv.md#4a-task-3-of-8")
                        .omits("written earlier", "task 4"));
    }

    @TestFactory
    @Tag("ci")
    Stream<DynamicTest> aBriefReportAccusesNothingThatHasNotHappened() {
        return check(
                PlantedBug::analyseBriefly,
                new Row("a pusher that keeps its copy is not asked about a Delete request")
                        .inDesign("push", "Sender", "discardCopy();", "")
                        .fails("pendingDeletionsSurviveCrashesOfLeadersAndGroups")
                        .and(bug -> assertThat(bug.failure.hint()).doesNotContain("Delete")),
                new Row("a late chunk comes before the read that finds its old value")
                        .inDesign("push", "GroupMachine", "return slot.phase == Slot.Phase.RECEIVING", "return true")
                        .fails("aCommandAfterTheLossOfItsBucketInTheLogIsRejected")
                        .and(bug -> assertThat(bug.failure.mistake().kind()).isEqualTo("diagnosis.resets-key")),
                new Row("a reply without a chunk is not called a chunk with wrong fields")
                        .inReference("ShardKv", "pullReply.setChunk[^;]*;", "")
                        .fails("aPreviousOwnerSendsItsFrozenCopy")
                        .and(bug ->
                                assertThat(bug.failure.mistake().message()).endsWith("the reply contains no chunk."))
                        .and(bug -> assertThat(bug.failure.message())
                                .contains("its field chunk was empty")
                                .doesNotContain("discarded")),
                new Row("a group that accepts pushes is not asked for Pull requests")
                        .inDesign(
                                "push",
                                "GroupMachine",
                                "return isReceiving(push)",
                                "return push != null ? true : isReceiving(push)")
                        .fails("aNewOwnerRequestsItsBucket")
                        .and(bug -> assertThat(bug.failure.message())
                                .contains("replies OK to a Push")
                                .doesNotContain("Pull")),
                new Row("an exception of the test's callback is not said to come from the client")
                        .inReference("RoutingClient", "pending.onResult.accept[^;]*;", "$0 $0")
                        .fails("aClientFindsTheRightGroupInEveryOrderOfEvents")
                        .says("what c1 made a call at RoutingClient.finish"));
    }

    @TestFactory
    @Tag("ci")
    Stream<DynamicTest> theListedEventsAndTheMessageSayOnlyWhatIsKnown() {
        String endsSnapshot = "(?s)current.ifPresent\\(sender -> follower.endSnapshot.*?getLastIncludedIndex\\(\\)\\);";
        String endsAnySnapshot = "follower.snapshotSender().ifPresent(sender -> {"
                + " follower.endSnapshot(); follower.recordMatch(sender.lastIncludedIndex()); });";
        String isNewer =
                "\\|\\| existing.get\\(\\).getSequence\\(\\) < decode\\(session.value\\(\\)\\).getSequence\\(\\)";
        return check(
                ReportBudget.sharedBy(100),
                new Row("the index of a nested proposal is not taken for a no-op")
                        .inReference(
                                "RaftNode",
                                "return accepted;",
                                "return new Proposal.Accepted(log.lastIndex(), currentTerm);")
                        .fails("aLeaderHandlesAcknowledgementsInAnyOrder")
                        .and(bug -> assertThat(bug.story())
                                .startsWith("1. The group has 1 server.")
                                .contains("must become entry 1@1", "returns 2@1", "from within apply")),
                new Row("an incomplete snapshot has the index with which it was installed")
                        .inReference("SnapshotReceiver", "return request.getDone\\(\\);", "return true;")
                        .fails("duplicatedMissingAndForeignChunksDoNotCorruptASnapshot")
                        .and(bug -> assertThat(bug.story())
                                .containsPattern("The state that n1 installed .* up to index [1-9]")
                                .doesNotContain("index 0")),
                new Row("a late done names both snapshots")
                        .inReference("RaftNode", endsSnapshot, endsAnySnapshot)
                        .fails("aReplyConfirmsOnlyItsOwnSnapshot")
                        .and(bug -> assertThat(bug.story())
                                .contains("snapshot up to index 36, which is lost")
                                .contains("a late done for the one up to index 18")),
                new Row("the events say in which scope a command is")
                        .inReference("Sessions", isNewer, "")
                        .fails("sessionsAreCopiedAndDroppedInAnyOrder")
                        .and(bug -> assertThat(bug.story())
                                .contains("copy the sessions of scope")
                                .containsPattern("of client \\S+ in scope \\d")));
    }

    @TestFactory
    @Tag("ci")
    Stream<DynamicTest> theMessageNamesTheNodeAndTheValue() {
        String repliesWithOutcome =
                "(service.submit\\(forwarded, outcome -> reply.send\\()KvServer.toReply\\(outcome\\)";
        String hidesMissingKey = "$1KvServer.toReply(outcome).getErrorValue() == 1"
                + " ? KvReply.getDefaultInstance() : KvServer.toReply(outcome)";
        return check(
                UnaryOperator.identity(),
                new Row("a second result quotes the client's own reason")
                        .inReference("Client", "context.cancelTimer\\(DEADLINE_TIMER\\);", "")
                        .fails("aClientReportsTheResultOfEachCommandOnce")
                        .hasMessage("c1", "a second result of command", "GaveUp with the reason \""),
                new Row("a write gets the reply of the store")
                        .inReference("ShardKv", repliesWithOutcome, hidesMissingKey)
                        .fails(DO_COMMAND)
                        .hasMessage("replies OK", "the store has returned NO_SUCH_KEY"),
                refusesValidCommand("BAD_COMMAND"),
                refusesValidCommand("TOO_LARGE"),
                refusesValidCommand("SUPERSEDED"),
                refusesValidCommand("NOT_LEADER"),
                refusesValidCommand("TIMEOUT"));
    }

    @TestFactory
    @Tag("ci")
    Stream<DynamicTest> aRandomScheduleEndsAtTheFirstWrongMessage() {
        return check(
                PlantedBug::analyseBriefly,
                new Row("a wrong prevLogTerm is a mistake of the leader")
                        .inReference(
                                "RaftNode", "setPrevLogTerm.log.term.prevLogIndex.", "setPrevLogTerm(log.lastTerm()")
                        .fails("replicationUnderRandomFaults")
                        .says("n(\\d), the leader of term \\d+, sent AppendEntries with prevLogIndex .*"
                                + " So n(?!\\1)\\d had to reject the request\\."),
                new Row("a candidate must not keep the term of its leader")
                        .inReference(
                                "RaftNode", "currentTerm\\+\\+;", "if (currentTerm == 0 || votedFor.isPresent()) $0")
                        .fails("electionsUnderRandomFaults")
                        .says("PROTOCOL.* n\\d requests votes in term \\d+, but it has already replied to "));
    }

    private static Row refusesValidCommand(String error) {
        String refusal =
                "if (request.getCommand().getOperation() == Operation.APPEND && group.curConfig().version() > 0)"
                        + " { reply.send(KvReply.newBuilder().setErrorValue(io.multiraft.kv.rpc.ErrorCode." + error
                        + "_VALUE).build()); return; }";
        return new Row("a valid command must not be refused with " + error)
                .inReference("ShardKv", "void doCommand\\([^{]*\\{", "$0" + refusal)
                .fails(DO_COMMAND)
                .hasMessage("g1-1", "replies " + error, "valid");
    }

    private Stream<DynamicTest> check(ReportBudget budget, Row... rows) {
        return check(bug -> bug.analyse(budget), rows);
    }

    private Stream<DynamicTest> check(UnaryOperator<PlantedBug> analysis, Row... rows) {
        return DynamicTest.stream(Stream.of(rows), row -> row.name, row -> {
            PlantedBug bug = analysis.apply(row.plant.apply(Files.createTempDirectory(folder, "student")));
            row.checks.forEach(check -> check.accept(bug));
            if (bug.timeline != null) {
                assertThat(bug.gaps()).isEmpty();
            }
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

        Row quotes(String... words) {
            return and(bug -> assertThat(bug.reportInOneLine()).contains(words));
        }

        Row hasMessage(String... parts) {
            return and(bug -> assertThat(bug.outcome.message()).contains(parts));
        }

        Row omits(String... words) {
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
