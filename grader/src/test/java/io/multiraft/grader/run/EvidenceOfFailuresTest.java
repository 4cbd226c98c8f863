// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.harness.ProtocolText;
import io.multiraft.grader.lab2.harness.KvHarness;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.shrink.Shrinker;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Story;
import io.multiraft.grader.text.StoredText;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.TimelinePage;
import io.multiraft.grader.timeline.TimelineRecorder;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.service.ServiceOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The report and the page have the events that a finding is about, however little else they have of its run. */
@Tag("ci")
class EvidenceOfFailuresTest {
    /** Omits the middle of most runs, and does not shrink their schedules. */
    private static final ReportBudget SMALL = new ReportBudget(400, new Shrinker.Limits(0, 0));

    @TempDir
    private Path home;

    private PlantedBug plant(String test, String type, String correct, String wrong) {
        return analyse(new PlantedBug(home, test, type, correct, wrong));
    }

    private static PlantedBug analyse(PlantedBug bug) {
        assertThat(bug.analyse(SMALL).gaps()).as(bug.story()).isEmpty();
        return bug;
    }

    private static List<String> marks(PlantedBug bug) {
        return bug.markedEvents().stream()
                .flatMap(event -> event.path("marks").findValuesAsString("text").stream())
                .toList();
    }

    /** The list of events at its shortest. */
    private static List<String> evidence(PlantedBug bug) {
        return Story.shortened(StoredText.or(bug.failure.texts().story(), bug.failure.story()), 1).stream()
                .map(Text::toString)
                .toList();
    }

    @Test
    @Tag("release")
    void aStaleReadIsMarkedWithTheWriteThatItMissesAndTheNewLeader() {
        PlantedBug bug = plant(
                "resultsAreLinearizableUnderRandomFaults",
                "Replica",
                "raft.readIndex\\(result",
                "if (raft.status().role() == io.multiraft.raft.Role.LEADER) {"
                        + " completeRead(request.command(), pendingRequest); return; } $0");

        assertThat(bug.timeline.has("omission")).isTrue();
        String token = bug.failure.message().replaceFirst("The append of token (\\S+) .*", "$1");
        assertThat(marks(bug))
                .contains("becomes leader of term 2")
                .filteredOn(mark -> mark.startsWith("applies"))
                .singleElement()
                .asString()
                .contains(token);
    }

    @Test
    void aGetThatDropsATokenIsComparedWithItsAppendAndDoesNotChangeTheStoredValue() {
        PlantedBug bug = plant(
                "concurrentCommandsOfManyClientsAreLinearizable",
                "Store",
                "setValue\\(value\\)",
                "setValue(value.size() > 40 && value.size() < 70 ? value.substring(0, value.size() - 4) : value)");

        assertThat(bug.failure.message()).contains("lacks").doesNotContain("cut short");
        String token = bug.failure.message().replaceFirst(".* lacks \"(.*?)\".*", "$1");
        assertThat(marks(bug)).anyMatch(mark -> mark.startsWith("stores k0") && mark.contains(token));
        assertThat(marks(bug)).noneMatch(mark -> mark.startsWith("appends entry"));
        assertThat(bug.timeline.path("operations").findValues("order")).isEmpty();
        // each value ends with the token that was appended last
        assertThat(bug.timeline
                        .path("events")
                        .valueStream()
                        .map(event -> event.path("marks").findValuesAsString("text")))
                .filteredOn(marks ->
                        marks.toString().matches(".*applies entry \\d+: append k0 \"[^\"]*\" \\([^)]*\\), stores k0.*"))
                .hasSizeGreaterThan(1)
                .allMatch(marks -> marks.toString().matches(".*append k0 \"([^\"]*)\".*stores k0 = \"[^\"]*\\1\".*"));
    }

    @Test
    void theEventsAreThoseOfTheSimulationThatHasFailed() {
        PlantedBug bug = plant(
                "theLogIsCompactedOnlyWhenItHasReachedTheLimit",
                "AppliedState",
                "Keys.ofLong\\(appliedIndex\\)",
                "Keys.ofLong(appliedIndex > 127 ? appliedIndex & ~0xc0 : appliedIndex)");

        assertThat(bug.timeline.path("earlierSimulationCount").asInt()).isPositive();
        assertThat(bug.failure.story()).isEmpty();
    }

    @Test
    void aChunkThatArrivesAgainIsEvidenceWithTheWriteThatItUndoes() {
        PlantedBug bug = analyse(new PlantedBug(
                home,
                "bucketsMoveCompletelyInEveryOrderOfEvents",
                Design.named("push").with("GroupMachine", "return slot.phase == Slot.Phase.RECEIVING", "return true")));

        assertThat(evidence(bug)).as(bug.story()).anyMatch(line -> line.contains("chunk"));
    }

    @Test
    void aFloodEndsSoonAndHasTheProposalBeforeItAsEvidence() {
        PlantedBug bug = plant("anEntryAboveThePayloadLimitIsSent", "RaftLog", " && !batch.isEmpty\\(\\)", "");

        assertThat(String.join(" ", evidence(bug))).containsPattern("proposes a command of \\d+ bytes");
        assertThat(bug.failure.message()).containsPattern("the same request 501 times .*AppendEntries with no entries");
        assertThat(bug.failure.brokenRules()).containsExactly("1B.16", "1A.14");
        assertThat(bug.failure.atEvent()).isLessThan(2_000);
    }

    @Test
    void aCommandThatIsTooLargeIsListedWithItsResult() {
        PlantedBug bug = plant(
                "aLeaderHandlesAcknowledgementsInAnyOrder", "RaftNode", "command.size\\(\\) > ", "command.size() >= ");

        assertThat(bug.story()).contains("a command of 2000 bytes. The call of propose returns TooLarge.");
    }

    @Test
    void whatMessagesCannotShowOfASingleServerIsNotStatedAsItsState() {
        PlantedBug bug = plant(
                "commandsGetConsecutiveIndicesOneByOneAndInBursts",
                "RaftNode",
                "(?s)(void applyCommitted.*?)applying = false;",
                "$1applying = lastApplied == 2;");

        assertThat(bug.failure.message())
                .contains("any server has applied or has sent as leaderCommit is 2")
                .doesNotContain("No reachable server", "Commit index");
    }

    @Test
    void theCodeOfAWriteLacksTheReadsOfTheGrader() {
        PlantedBug bug = plant(
                "theOwnerIsCheckedWhenACommandIsExecuted",
                "ShardApplication",
                "return group.serves\\(bucket\\)\n",
                "return true");

        List<JsonNode> puts = bug.timeline
                .path("events")
                .valueStream()
                .filter(event -> event.has("code")
                        && event.path("marks").toString().matches(".*applies entry [^;]*: put .*stores .*"))
                .toList();
        assertThat(puts).isNotEmpty();
        assertThat(puts.stream().flatMap(event -> event.at("/code/calls").valueStream()))
                .map(call -> bug.timeline
                        .at("/listing/methods/" + call.path("method") + "/name")
                        .asString())
                .contains("BucketKeys.of")
                .doesNotContain("BucketReader.get");
    }

    @Test
    void aPutThatIsExecutedAgainIsNotShownLikeARefusedDuplicate() {
        Simulation simulation = new Simulation(1, NetworkModel.IN_ORDER, DiskModel.FAST);
        TimelineRecorder recorder = new TimelineRecorder(_ -> {}).withVariablesFrom(0);
        simulation.recordTo(recorder, new ProtocolText());
        Address server = new Address("n1");
        Implementations code = new Implementations(RunFixture.reference(List.of(Layer.RAFT, Layer.KV)));
        simulation.addNode(
                server, KvHarness.serverFactory(code, List.of(server), ServiceOptions.DEFAULT, KvLimits.DEFAULT));
        ScriptedPeer client = simulation.addScriptedPeer(new Address("c1"));
        simulation.runUntil(1_000_000);

        for (long sequence : List.of(1L, 1L, 2L)) {
            KvRequest put = KvRequest.newBuilder()
                    .setClientId(7)
                    .setSequence(sequence)
                    .setCommand(KvCommands.command(Operation.PUT, "k", "v"))
                    .build();
            client.send(server, KvServiceGrpc.getDoCommandMethod(), put);
            simulation.runUntil(simulation.nowMicros() + 100_000);
        }

        assertThat(TimelinePage.embeddable(recorder.finish(Optional.empty())))
                .containsSubsequence(
                        "stores k = ", "leaves k unchanged", "executes the write, and stores the same value of k again")
                .containsOnlyOnce("leaves k unchanged");
    }
}
