// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Diagnosis;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.RunAnalysis;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * The report and the page begin with the first wrong action, and correct code has none. {@link PlantedBugsTest} has the
 * simple cases.
 */
@Tag("ci")
class FirstMistakeTest {
    private static final String CHUNKS = "aBucketIsTransferredCompletelyInSeveralChunks";
    private static final String DELETIONS = "pendingDeletionsSurviveCrashesOfLeadersAndGroups";
    private static final String ALL_LEAVE = "noDataIsLostWhenAllGroupsLeave";

    @TempDir
    private Path home;

    private static String reportOf(PlantedBug bug) {
        return bug.analyse(ReportBudget.sharedBy(4)).reportInOneLine();
    }

    /** The page opens with {@code method} unfolded, and scrolls to a line that contains {@code code}. */
    private static void assertOpensAt(PlantedBug bug, String method, String code) {
        assertThat(bug.openMethods()).contains(method);
        assertThat(bug.mainLine()).contains(code);
        assertThat(bug.timeline.at("/story/mistake/sentences/0").asString().split(" "))
                .hasSizeBetween(10, 30);
    }

    @Test
    void aChunkThatErasesAKeyComesBeforeTheReadThatMissesIt() {
        PlantedBug bug = new PlantedBug(home, CHUNKS, "Chunks", "getCursor\\(\\).isEmpty", "getNextCursor().isEmpty");

        assertThat(reportOf(bug)).containsPattern("what g2-\\d removes key \\S+ from bucket 1.* later .*no value");
        assertOpensAt(bug, "Chunks.write", "bucket.clear()");

        GradeReport.Failure full = bug.failure;
        assertThat(bug.analyseBriefly().failure.mistake()).isEqualTo(full.mistake());
        assertThat(bug.report()).containsPattern("what +g2").containsPattern("rule .*4B.11");
        assertThat(bug.failure.shownHint()).startsWith("Which line has changed this key");
        assertThat(bug.analyseInIsolation().firstMistake()).isEqualTo(full.firstMistake());
        String json = Json.toSingleLine(full);
        assertThat(Json.parse(json, JsonNode.class).at("/mistake/kind").asString())
                .isEqualTo("diagnosis.removes-received-key");
        assertThat(Json.parse(json, GradeReport.Failure.class).cause()).isEqualTo(full.cause());
    }

    @Test
    void aMistakeInTheOmittedMiddleOfARunIsRecordedAfterAll() {
        PlantedBug bug = new PlantedBug(home, CHUNKS, "Chunks", "getCursor\\(\\).isEmpty", "getNextCursor().isEmpty");
        ReportBudget tiny = new ReportBudget(20, ReportBudget.PRIMARY.shrinking());

        long event = bug.analyse(tiny).failure.mistake().event();

        assertThat(tiny.omittedIn(bug.outcome).contains(event)).isTrue();
        assertOpensAt(bug, "Chunks.write", "bucket.clear()");
    }

    @Test
    void aDeleteWithAWrongVersionComesBeforeTheCopyThatStays() {
        PlantedBug bug = new PlantedBug(
                home, DELETIONS, "DeletionRequester", "setVersion\\(handover", "setVersion(group.curConfig()");

        assertThat(reportOf(bug))
                .containsPattern("what \\S+ sends a Delete request for bucket 0 with version \\d instead of \\d")
                .doesNotContain(" stuck ");
        assertThat(bug.failure.mistake().kind()).isEqualTo("diagnosis.wrong-version");
        assertOpensAt(bug, "DeletionRequester.sendDelete", "context.call(");
    }

    @Test
    void aPusherThatDeletesTheOnlyCopyIsNotJustSlow() {
        Design design = Design.named("push")
                .with(
                        "Sender",
                        "error != TransferError.OK",
                        "error != TransferError.OK && error != TransferError.TIMEOUT");
        PlantedBug bug = new PlantedBug(home, "anUnreachableGroupDelaysOnlyItsOwnTransfers", design);

        assertThat(bug.outcome.property()).isEqualTo(Property.HANDOVER);
        assertThat(reportOf(bug)).containsPattern("what \\S+ deletes key .* before the handover is complete");
        assertThat(bug.openMethods()).contains("GroupMachine.discard");
        assertThat(bug.openCalls(bug.markedEvents()).keySet()).contains("Transfer.discardCopy");
    }

    @Test
    void aStallNamesItsGroupsWithoutTheOptionalFieldsOfStatus() {
        PlantedBug bug = new PlantedBug(
                home, ALL_LEAVE, Design.named("push").with("PushServer", "sender.startTransfers();", ""));

        assertThat(reportOf(bug)).containsPattern("from group [12]").doesNotContainIgnoringCase("group 0");
        assertThat(bug.timeline.path("buckets").findValuesAsString("gid"))
                .contains("1", "2", "3")
                .doesNotContain("0");
    }

    @Test
    void aCorrectRaftHasNoWrongAction() {
        CompiledLayers classes = RunFixture.reference(Layer.usedBy("lab1"));
        TestRunner runner = new TestRunner(new Implementations(classes));
        Text anyServer = Text.of("raft.vote-not-saved", "n1", "n2", 1, "n3", 1);
        for (TestCase test : RunFixture.CATALOGUE.select(List.of("1C", "1D"))) {
            RunAnalysis analysis = new RunAnalysis();
            runner.executeRecorded(
                    new RunRequest.SingleRun(test.method(), classes, new RunInput.Seed(test.firstSeed())), analysis);

            assertThat(analysis.explain(new Finding(Property.VOTE_ONCE, anyServer)))
                    .as(test.name())
                    .isEmpty();
            for (String server : List.of("n1", "n2", "n3")) {
                Text facts = Text.of("raft.entries-not-saved", server, server, "", 1);
                assertThat(analysis.explain(new Finding(Property.DURABILITY, facts)))
                        .as(test.name())
                        .isEmpty();
            }
        }
    }

    /** With {@code -Danalyzed=lab4}, all tests of the lab are run. */
    @ParameterizedTest
    @ValueSource(strings = {"reference", "push", "outbox"})
    void correctCodeHasNoWrongAction(String design) {
        CompiledLayers classes = design.equals("reference")
                ? RunFixture.reference(Layer.usedBy("lab4"))
                : Design.named(design).compileIn(home).classes();
        TestRunner runner = new TestRunner(new Implementations(classes));
        List<String> accusations = new ArrayList<>();
        for (TestCase test : RunFixture.CATALOGUE.select(List.of(
                CHUNKS, ALL_LEAVE, System.getProperty("analyzed", "bucketsMoveCompletelyInEveryOrderOfEvents")))) {
            RunAnalysis recorder = new RunAnalysis();
            assertThat(runner.executeRecorded(
                            new RunRequest.SingleRun(test.method(), classes, new RunInput.Seed(test.firstSeed())),
                            recorder))
                    .as(test.name())
                    .isEmpty();
            Stream.of(Property.HANDOVER, Property.EXACTLY_ONCE, Property.SIZE_BUDGET, Property.RPC_BUDGET)
                    .flatMap(property ->
                            recorder
                                    .explain(new Finding(property, Text.EMPTY))
                                    .flatMap(Diagnosis::wrongAction)
                                    .stream())
                    .forEach(wrong -> accusations.add(test.name() + ": " + wrong.facts()));
        }

        assertThat(accusations).isEmpty();
    }
}
