// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Streams;
import io.multiraft.grader.check.Property;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** How report, page, hint and replay explain typical bugs of labs 3 and 4. */
@Tag("release")
class ExplainedBugsTest {
    private static final String ALL_LEAVE = "noDataIsLostWhenAllGroupsLeave";

    @TempDir
    private Path home;

    private PlantedBug plant(String test, String type, String correct, String wrong) {
        return new PlantedBug(home, test, type, correct, wrong).analyse(ReportBudget.PRIMARY);
    }

    private static List<String> labelsOf(List<JsonNode> calls) {
        return calls.stream()
                .flatMap(call -> call.findValuesAsString("text").stream())
                .toList();
    }

    @Test
    void aLostKeyIsToldByTheStudentsDecisionsAboutItsBucket() {
        PlantedBug bug = plant(
                ALL_LEAVE,
                "BucketMetadata",
                "if \\(previousOwner.isPresent",
                "if (Optional.<PreviousOwner>empty().isPresent");
        int bucket = bug.timeline.at("/story/bucket").asInt(-1);
        ListMultimap<String, JsonNode> open = bug.openCalls(bug.markedEvents());

        assertThat(bug.outcome.message()).contains("of bucket " + bucket);
        assertThat(bug.markedEvents()).hasSizeBetween(3, 6).noneMatch(event -> event.has("appliedBefore"));
        assertThat(open.keySet()).doesNotContain("GroupState.cache");
        assertThat(labelsOf(bug.openCalls(List.of(bug.focus())).get("BucketMetadata.afterGain")))
                .singleElement()
                .asString()
                .contains("returns", "id=" + bucket + ", status=SERVING");
        assertThat(bug.timeline.path("listing").findValuesAsString("name"))
                .as("only the grader calls Status")
                .doesNotContain("StatusPage.build");
        assertThat(PageClaims.falseLabelsIn(bug.timeline)).isEmpty();

        JsonNode gain = Iterables.find(
                bug.markedEvents(), event -> bug.openCalls(List.of(event)).containsKey("BucketMetadata.afterGain"));
        assertThat(bug.replay(gain.path("number").asLong())).contains("Optional.<PreviousOwner>empty()");
    }

    @Test
    void aHandoverThatRepeatsEndsEarlyAndShowsOneRoundWithinTheSmallestBudget() {
        PlantedBug bug = new PlantedBug(
                        home,
                        ALL_LEAVE,
                        "BucketMetadata",
                        "previousOwner.orElseThrow\\(\\).version\\(\\) == chunk",
                        "version == chunk")
                .analyse(ReportBudget.sharedBy(100));

        assertThat(bug.outcome.property()).isEqualTo(Property.LIVENESS);
        assertThat(bug.outcome.facts().has("shard.same-chunk-again")).isTrue();
        assertThat(bug.outcome.message()).containsPattern("After \\d s");
        assertThat(bug.outcome.run().events()).isLessThan(60_000);
        assertThat(bug.timeline.path("events").size()).isLessThan(4_000);
        assertThat(bug.timeline.path("omission").asString()).contains("left out");
        assertThat(bug.markedEvents()).anyMatch(event -> event.path("repeats").asInt() > 2);
        assertThat(labelsOf(bug.openCalls(bug.markedEvents()).get("BucketMetadata.isNextChunk")))
                .contains("returns false");
        assertThat(PageClaims.falseLabelsIn(bug.timeline)).isEmpty();
    }

    @Test
    void aGroupThatHasStoppedPollingShowsTheFlagAndTheEventThatHasSetIt() {
        PlantedBug bug = plant(
                "aCommandWaitsForAGroupThatOwnsItsBucket", "ShardKv", "\\} else \\{\\s*isPolling = false;\\s*\\}", "}");
        JsonNode setter = Streams.findLast(bug.timeline
                        .path("events")
                        .valueStream()
                        .filter(event -> event.path("lane").equals(bug.focus().path("lane")))
                        .filter(event ->
                                event.at("/variables/ShardKv.isPolling").asBoolean()))
                .orElseThrow();

        assertThat(bug.report())
                .containsPattern("stuck +Group \\d has not received configuration 1. The last request for it");
        assertThat(labelsOf(bug.openCalls(bug.markedEvents()).get("ShardKv.pollConfig")))
                .contains("isPolling = true since event " + setter.path("number"));
        assertThat(bug.openMethods()).contains("ShardKv.handleConfigResult");
        assertThat(PageClaims.falseLabelsIn(bug.timeline)).isEmpty();
    }

    @Test
    void aGivenCollectionShowsItsContentAndTheLineThatHasChangedIt() {
        PlantedBug bug =
                plant("aNewOwnerServesItsBucketAfterTheLastChunk", "GroupState", "bucketsToPull.remove\\([^;]*;", "");

        assertThat(bug.timeline.findValuesAsString("ShardKv.group.bucketsToPull[2]"))
                .contains("[1]");
        assertThat(labelsOf(bug.timeline.findValues("calls"))).contains("group.bucketsToPull[2] = [1]");
        assertThat(bug.openCalls(bug.markedEvents()).keySet()).contains("GroupState.install");
    }

    @Test
    void theReportOfATestWithoutANetworkNamesTheCallAndACommandThatCanBePasted() {
        PlantedBug bug = plant(
                "invalidCommandsAreRefusedWithAReasonAndChangeNothing",
                "ConfigApplication",
                "ExecutionResult execute\\([^{]*\\{",
                "$0 int share = 100 / command.getNBuckets();");
        Matcher call = Pattern.compile("time +call (\\d+)").matcher(bug.report());

        assertThat(call.find()).isTrue();
        assertThat(bug.replay(Long.parseLong(call.group(1)))).contains("int share");
        assertThat(bug.report()).contains(bug.failure.replay());
    }
}
