// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.Hints;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Reports, hints and pages point only to what the run shows. */
@Tag("ci")
class PointersTest {
    private static final String JOIN_AND_MOVE = "eachValidJoinAndMoveHasTheRightEffect";

    @TempDir
    private Path home;

    private PlantedBug plant(String test, String type, String correct, String wrong) {
        return new PlantedBug(home, test, type, correct, wrong).analyse(ReportBudget.PRIMARY);
    }

    @Test
    void aRequestWithSeveralPossibleFaultsIsQuotedAndKeepsTheRuleOfTheFinding() {
        PlantedBug bug = plant(
                "aNewOwnerAsksForEachDeletionUntilItGetsOk",
                "DeletionRequester",
                "setVersion\\(handover.version\\(\\)\\)",
                "setVersion(group.curConfig().version())");

        assertThat(bug.reportInOneLine())
                .containsPattern(
                        "mistake g1-\\d sends a Delete request for bucket \\d+ and version \\d+ to g\\d-\\d\\.")
                .contains("4D.8 (cost): ")
                .doesNotContain("instead of a server of group");
    }

    @Test
    void aWrongMoveIsNotToldAsAWrongLeaveOrAWrongOrder() {
        PlantedBug bug = plant(
                JOIN_AND_MOVE,
                "ConfigRules",
                "return newVersion\\(config, buckets, config.groups\\(\\)\\);",
                "var groups = new TreeMap<>(config.groups()); groups.keySet().retainAll(buckets);"
                        + "return newVersion(config, buckets, groups);");

        assertThat(bug.reportInOneLine()).contains("Move(").doesNotContain("should this command remove", "real time");
    }

    @Test
    void thePageOfACheckFoldsNoMethodOfAnotherTask() {
        PlantedBug bug = plant(
                JOIN_AND_MOVE, "ConfigApplication", "ExecutionResult.recorded\\(", "ExecutionResult.notRecorded(");

        assertThat(bug.openMethods()).contains("ConfigApplication.execute", "ConfigApplication.executeChange");
    }

    @Test
    void theHintForAnExceptionNamesNoMethodOfTheRun() {
        PlantedBug bug =
                plant("exactlyTheInvalidLeavesAndMovesAreRefused", "CommandValidator", "([bB]ucket\\S*) >= ", "$1 > ");
        String test = "exactlyTheInvalidLeavesAndMovesAreRefused";

        assertThat(Hints.forFinding(bug.outcome.cause(), "3B", test).methodOfRule(test))
                .isEmpty();
    }

    @Test
    void aFlagThatAnEventClearsAndSetsAgainDatesFromThatEvent() {
        PlantedBug bug = plant(
                "eachVersionGivesEachBucketTheRightStatus",
                "ShardKv",
                "private void handleConfigResult\\(ConfigResult result\\) \\{",
                "$0 if (result instanceof ConfigResult.NoSuchVersion) { return; }");
        JsonNode last = bug.timeline
                .path("events")
                .valueStream()
                .filter(event -> event.path("variables").toString().contains("isPolling"))
                .reduce((earlier, later) -> later)
                .orElseThrow();

        assertThat(last.path("code").toString()).contains("isPolling = false", "isPolling = true");
        assertThat(bug.timeline.toString()).contains("isPolling = true since event " + last.path("number"));
    }

    @Test
    void aPageIsKnownToBeOutdatedOnceTheCodeHasChanged() {
        PlantedBug bug = plant(
                JOIN_AND_MOVE, "ConfigApplication", "ExecutionResult.recorded\\(", "ExecutionResult.notRecorded(");
        Path page = home.resolve(bug.failure.picture());
        assertThat(CodeOfPage.noteOn(page, home)).isEmpty();

        Path file = SourceTree.ofStudent(home, Layer.CONFIG).folder().resolve("ConfigApplication.java");
        FileAccess.write(file, FileAccess.read(file).replace("notRecorded(", "recorded("));

        assertThat(CodeOfPage.noteOn(page, home)).map(Text::key).contains("run.page-of-older-code");
    }
}
