// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.HandledEvent;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.RunAnalyzer;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.grader.testing.PatchFixture;
import io.multiraft.grader.text.Text;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The report and the page of lab 4 begin with the first wrong action, and correct code has none. */
@Tag("ci")
class FirstMistakeTest {
    private static final String CHUNKS = "aBucketIsTransferredCompletelyInSeveralChunks";
    private static final String DELETIONS = "pendingDeletionsSurviveCrashesOfLeadersAndGroups";
    private static final String ALL_LEAVE = "noDataIsLostWhenAllGroupsLeave";

    @TempDir
    private Path home;

    private static String reportOf(PlantedBug bug) {
        return bug.analyse(ReportBudget.sharedBy(4)).report().replaceAll("\\s+", " ");
    }

    /** The page opens with {@code method} unfolded, and scrolls to a line that contains {@code code}. */
    private static void assertOpensAt(PlantedBug bug, String method, String code) {
        assertThat(bug.openCalls(List.of(bug.focus())).keySet()).contains(method);
        JsonNode main = bug.focus().findParent("mainLine");
        assertThat(bug.timeline
                        .at("/listing/methods/" + main.path("method") + "/source/" + main.path("mainLine"))
                        .asText())
                .contains(code);
        assertThat(bug.timeline.at("/story/mistake/sentences/0").asText().split(" "))
                .hasSizeBetween(10, 30);
    }

    @Test
    void aChunkThatErasesAKeyComesBeforeTheReadThatMissesIt() {
        PlantedBug bug = new PlantedBug(home, CHUNKS, "Chunks", "getCursor\\(\\).isEmpty", "getNextCursor().isEmpty");

        assertThat(reportOf(bug)).containsPattern("mistake g2-\\d removes key \\S+ from bucket 1.* later .*no value");
        assertOpensAt(bug, "Chunks.write", "bucket.clear()");
    }

    @Test
    void aDeleteWithAWrongVersionComesBeforeTheCopyThatStays() {
        PlantedBug bug = new PlantedBug(
                home, DELETIONS, "DeletionRequester", "setVersion\\(handover", "setVersion(group.curConfig()");

        assertThat(reportOf(bug))
                .containsPattern("mistake \\S+ sends a Delete request for bucket 0 with version \\d instead of \\d")
                .doesNotContain(" stuck ");
        assertOpensAt(bug, "DeletionRequester.sendDelete", "context.call(");
    }

    @Test
    void aGroupThatStopsAskingIsShownWhereItHasHandledTheLastReply() {
        PlantedBug bug = new PlantedBug(
                home, DELETIONS, "DeletionRequester", "reply.getError\\(\\) == TransferError.OK", "true");

        assertThat(reportOf(bug))
                .containsPattern("stuck Group \\d has sent 1 Delete request .* The last reply was NOT_");
        assertThat(bug.openCalls(List.of(bug.focus())).keySet()).contains("DeletionRequester.handleReply");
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
        assertThat(reportOf(bug)).containsPattern("mistake \\S+ deletes key .* before the handover is complete");
        assertThat(bug.openCalls(List.of(bug.focus())).keySet()).contains("GroupMachine.discard");
        assertThat(bug.openCalls(bug.markedEvents()).keySet()).contains("Transfer.discardCopy");
    }

    @Test
    void aStallNamesItsGroupsWithoutTheOptionalFieldsOfStatus() {
        PlantedBug bug = new PlantedBug(
                home, ALL_LEAVE, Design.named("push").with("PushServer", "sender.startTransfers();", ""));

        assertThat(reportOf(bug)).containsPattern("from group [12]").doesNotContainIgnoringCase("group 0");
        assertThat(bug.timeline.path("buckets").findValuesAsText("gid"))
                .contains("1", "2", "3")
                .doesNotContain("0");
    }

    private static final class AnalyzingRecorder implements RunRecorder, RunAnalyzer.Recorder {
        private RunAnalyzer analyzer;
        private NodeEvent input;
        private Message message;

        @Override
        public void record(TraceRecord line) {}

        @Override
        public boolean isOmitting() {
            return true;
        }

        @Override
        public void analyzeWith(RunAnalyzer next) {
            analyzer = next;
        }

        @Override
        public void beforeHandler(SimNode node, NodeEvent event, Message received) {
            input = event;
            message = received;
        }

        @Override
        public void afterHandler(SimNode node, List<NodeEffect> effects) {
            analyzer.onEvent(new HandledEvent(Optional.empty(), 0, node, input, Optional.ofNullable(message), effects));
        }
    }

    /** With {@code -Danalyzed=lab4}, all tests of the lab are run. */
    @ParameterizedTest
    @ValueSource(strings = {"reference", "push", "outbox"})
    void correctCodeHasNoWrongAction(String design) {
        CompiledLayers classes = design.equals("reference")
                ? new LayerCompiler(PatchFixture.home()).compile(ImplementationChoice.all(design), Layer.usedBy("lab4"))
                : Design.named(design).compileIn(home).classes();
        TestRunner runner = new TestRunner(new Implementations(classes));
        List<String> accusations = new ArrayList<>();
        for (TestCase test : RunFixture.CATALOGUE.select(List.of(
                CHUNKS, ALL_LEAVE, System.getProperty("analyzed", "bucketsMoveCompletelyInEveryOrderOfEvents")))) {
            AnalyzingRecorder recorder = new AnalyzingRecorder();
            assertThat(runner.executeRecorded(
                            new RunRequest.SingleRun(test.method(), classes, new RunInput.Seed(test.firstSeed())),
                            recorder))
                    .as(test.name())
                    .isEmpty();
            Stream.of(Property.HANDOVER, Property.EXACTLY_ONCE, Property.SIZE_BUDGET, Property.RPC_BUDGET)
                    .filter(property -> recorder.analyzer != null)
                    .flatMap(property ->
                            recorder.analyzer.explain(new Finding(property, Text.EMPTY)).wrongAction().stream())
                    .forEach(wrong -> accusations.add(test.name() + ": " + wrong.facts()));
        }

        assertThat(accusations).isEmpty();
    }
}
