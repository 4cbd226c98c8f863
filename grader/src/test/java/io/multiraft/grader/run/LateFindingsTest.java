// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If a node acts too late, too often or not at all, the page opens where it has decided so. */
@Tag("release")
class LateFindingsTest {
    private static final String CHUNKS = "aBucketIsTransferredCompletelyInSeveralChunks";
    private static final String DEADLINE = "aRoutingClientKeepsQueryingUntilTheDeadline";

    @TempDir
    private Path home;

    private static void assertOpens(PlantedBug bug, String kind, String method) {
        assertThat(bug.analyse(ReportBudget.PRIMARY).failure.kind()).isEqualTo(kind);
        assertThat(bug.openCalls(bug.eventsInPanel()).keySet()).contains(method);
    }

    private PlantedBug inPusher(String test, String type, String correct, String wrong) {
        return new PlantedBug(home, test, Design.named("push").with(type, correct, wrong));
    }

    @Test
    void aWithheldResultIsShownWhereItsReplyArrives() {
        PlantedBug bug = new PlantedBug(
                home,
                "aRoutingClientHandlesEachError",
                "RoutingClient",
                "pending.currentAttempt.equals\\(.*?\\)\\)",
                "false");
        assertOpens(bug, "kv-spec.client-withholds-result", "RoutingClient.handleReply");
    }

    @Test
    void aCommandThatNeverBeginsIsShownWhereThePreviousOneEnds() {
        PlantedBug bug = inPusher(DEADLINE, "QueueClient", "!jobs.isEmpty()", "false");
        assertOpens(bug, "kv-spec.client-misses-deadline", "QueueClient.complete");
    }

    @Test
    void aQueuedCommandThatIsNotSentIsShownWhereThePreviousOneEnds() {
        PlantedBug bug =
                inPusher("aClientFindsTheRightGroupInEveryOrderOfEvents", "QueueClient", "!jobs.isEmpty()", "false");
        assertOpens(bug, "kv-spec.client-does-not-begin", "QueueClient.complete");
    }

    @Test
    void anIgnoredDeadlineIsShownWhereItsTimerExpires() {
        PlantedBug bug = new PlantedBug(
                home, DEADLINE, "RoutingClient", "void giveUp\\(.*\\{", "$0 if (current.isPresent()) return;");
        assertOpens(bug, "kv-spec.client-misses-deadline", "RoutingClient.giveUp");
    }

    @Test
    void aLeaderThatStopsPollingIsShownWhereItsProposalFails() {
        PlantedBug bug = new PlantedBug(
                home,
                "aLeaderKeepsPollingAfterEachFailure",
                "ShardKv",
                "(Outcome outcome\\) \\{\\s*)isPolling = false;",
                "$1");
        assertOpens(bug, "shard-spec.config-not-proposed", "ShardKv.handleConfigOutcome");
    }

    @Test
    void repeatedChunksAreShownAtTheFirstRepetition() {
        PlantedBug bug = inPusher(CHUNKS, "Sender", "running == null || running.version != slot.frozenIn", "true");
        assertOpens(bug, "shard-tests.records-sent-again", "Sender.startTransfers");
    }

    @Test
    void aMigrationThatRefusalsSlowDownIsShownAtTheFirstOne() {
        PlantedBug bug = inPusher(CHUNKS, "PushServer", "isDone.get() ?", "false ?");
        assertOpens(bug, "shard-tests.chunks-too-slow", "PushServer.ensure");
        assertThat(bug.failure.mistake().message()).contains("replies NOT_YET");
    }

    @ParameterizedTest
    @CsvSource({CHUNKS + ", shard-tests.chunks-too-slow", "onlyTheNextChunkIsInstalled, shard-task.chunks-too-slow"})
    void aPauseBetweenChunksIsShownWhereTheLeaderHasInstalledOne(String test, String kind) {
        PlantedBug bug = new PlantedBug(
                home, test, "BucketPuller", "(traceIfComplete\\(bucket\\);)\\s*sendRequests\\(\\);", "$1");
        assertOpens(bug, kind, "BucketPuller.handleOutcome");
    }

    @Test
    void aWrongReadRightAfterAnArrivalIsShownAtTheArrival() {
        Design design = Design.named("outbox").with("Outbox", "put(key.substring(1)", "put(key");
        PlantedBug bug = new PlantedBug(home, "bucketsMoveCompletelyInEveryOrderOfEvents", design);
        assertOpens(bug, "shard-spec.wrong-read", "Ledger.advance");
    }
}
