// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.harness.ProtocolText;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.SentMessage;
import io.multiraft.node.Address;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftOptions;
import io.multiraft.solutions.lab1.RaftNodeFactory;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TimelineRecorderTest {
    private final Simulation simulation = new Simulation(1, NetworkModel.RELIABLE, DiskModel.FAST);
    private final TimelineRecorder recorder = new TimelineRecorder(line -> {});

    /** Runs three servers of a group for two seconds. */
    private void runGroup() {
        simulation.recordTo(recorder, new ProtocolText());
        List<Address> members = List.of(RaftHarness.address(1), RaftHarness.address(2), RaftHarness.address(3));
        RaftConfig config = new RaftConfig(members, RaftOptions.DEFAULT);
        members.forEach(
                member -> simulation.addNode(member, RaftHarness.nodeFactory(new RaftNodeFactory(), config, 0)));
        simulation.runUntil(2_000_000);
    }

    private static int indexOfMark(Timeline timeline, MarkKind kind) {
        int index = Iterables.indexOf(timeline.events(), event -> event.hasMark(kind));
        assertThat(index).as("the first event with the mark %s", kind).isNotNegative();
        return index;
    }

    @Test
    void theCausesOfAnElectionLeadBackToTheTimer() {
        runGroup();
        Timeline timeline = recorder.finish(Optional.empty());

        Event won = timeline.events().get(indexOfMark(timeline, MarkKind.LEADER));
        Event vote = timeline.events().get(won.cause);
        Event candidacy = timeline.events().get(vote.cause);
        assertThat(won.marks).extracting(Timeline.Mark::text).contains("becomes leader of term 1");
        assertThat(won.state).containsEntry("role", "leader").doesNotContainKey("log");
        assertThat(vote.marks).extracting(Timeline.Mark::kind).contains(MarkKind.VOTE);
        assertThat(candidacy.kind).isEqualTo(EventKind.TIMER);
        assertThat(timeline.events().get(candidacy.cause).kind)
                .as("the timer was set when the server started")
                .isEqualTo(EventKind.START);
        assertThat(timeline.keyEvents()).isEmpty();
    }

    @Test
    void aCrashIsShownWithTheRestartAndTheLostMessages() {
        runGroup();
        Timeline election = recorder.finish(Optional.empty());
        int leaderLane = election.events().get(indexOfMark(election, MarkKind.LEADER)).lane;
        SimNode leader =
                simulation.node(new Address(election.lanes().get(leaderLane).name()));
        simulation.setSyncTime(leader, 50_000);
        simulation.submit(leader.address(), RaftHarness.PROPOSE, ByteString.copyFromUtf8("x"), result -> {});
        simulation.powerOff(leader, 0);
        simulation.runUntil(simulation.nowMicros() + 100_000);
        simulation.powerOn(leader);
        Timeline timeline = recorder.finish(Optional.empty());

        assertThat(timeline.bands()).extracting(Timeline.Band::kind).contains("crash", "disk");
        Event restart = timeline.events().stream()
                .filter(event -> "restarts".equals(event.name))
                .findFirst()
                .orElseThrow();
        assertThat(timeline.events().get(restart.cause).name).isEqualTo("crashes");
        assertThat(restart.disk).anyMatch(record -> record.startsWith("raft: currentTerm = "));
        assertThat(timeline.messages().stream()
                        .filter(message -> message.handlingEvents.isEmpty())
                        .map((SentMessage message) -> message.lost))
                .isNotEmpty()
                .doesNotContainNull();
    }

    @Test
    void aVoteOfTheServerAndTermOfTheFindingIsAKeyEvent() {
        runGroup();
        Timeline passed = recorder.finish(Optional.empty());
        int vote = indexOfMark(passed, MarkKind.VOTE);
        String voter = passed.lanes().get(passed.events().get(vote).lane).name();

        Timeline failed =
                recorder.finish(Optional.of(new Violation(Property.VOTE_ONCE, Text.of("page.votes", voter, 1))));
        assertThat(failed.keyEvents()).contains(vote);
        assertThat(failed.events().getLast().kind).isEqualTo(EventKind.END);
        assertThat(failed.events().getLast().cause)
                .as("no event has thrown the violation")
                .isNull();
    }

    @Test
    void theEventWhoseMessageAnOracleRejectsIsTheCause() {
        simulation.addObserver(new Observer() {
            @Override
            public void onSend(Message message) {
                simulation.recordTestStep(Text.verbatim("a step"));
                throw new Violation(Property.PROTOCOL, "No message is allowed.");
            }
        });

        Timeline timeline = recorder.finish(Optional.of(catchThrowable(this::runGroup)));

        assertThat(timeline.events().getLast().cause).isEqualTo(indexOfMark(timeline, MarkKind.CANDIDATE));
        assertThat(timeline.events()).anyMatch(event -> event.kind == EventKind.STEP && event.name.equals("a step"));
    }

    @Test
    void aRunThatIsTooLongKeepsItsLastRecordedEventsWithTheirStateAndMessages() {
        runGroup();
        TraceRecord line = new TraceRecord(0, 0, "n1", "state", "x".repeat(1_000));
        while (recorder.isComplete()) {
            recorder.record(line);
        }
        simulation.runUntil(3_000_000);

        Timeline tail = TimelineTail.of(recorder.finish(Optional.empty()), 20);

        assertThat(tail.events()).hasSize(20).allMatch(event -> event.time <= 2_000_000);
        assertThat(tail.events()).anyMatch(event -> "leader".equals(event.state.get("role")));
        assertThat(tail.events())
                .filteredOn(event -> event.messageIndex != null)
                .isNotEmpty()
                .allSatisfy(event -> {
                    SentMessage message = tail.messages().get(event.messageIndex);
                    assertThat(message.to).isEqualTo(event.lane);
                    assertThat(message.sendingEventIndex).isEqualTo(event.cause);
                });
        assertThat(tail.omission()).contains("before event " + tail.events().get(0).number);
    }

    @Test
    void aCheckOfTheTestBetweenEventsHasNoCause() {
        runGroup();

        Throwable thrown = catchThrowable(() -> simulation.runUntil(3_000_000, () -> {
            throw new Violation(Property.PROTOCOL, "The state is wrong.");
        }));

        assertThat(TimelineRecorder.wasThrownByEvent(thrown)).isFalse();
    }

    @Test
    void forALivenessViolationTheKeyEventsAreTheLastProgressOfEachServer() {
        runGroup();
        Timeline timeline =
                recorder.finish(Optional.of(new Violation(Property.LIVENESS, "The group makes no progress.")));

        assertThat(timeline.keyEvents()).hasSize(3);
        assertThat(timeline.keyEvents().stream().map(index -> timeline.events().get(index).lane))
                .doesNotHaveDuplicates();
    }
}
