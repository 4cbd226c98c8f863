// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The guarantees of the simulator, tested with very simple nodes. */
class SimulationTest {
    private static final Address LEFT = new Address("left");
    private static final Address RIGHT = new Address("right");
    private static final ByteString KEY = Keys.ofText("key");

    // how many of the unsynced writes survive a crash, in permille
    private static final int NO_WRITES_SURVIVE = 0;
    private static final int ALL_WRITES_SURVIVE = 1000;

    /** Every 10 ms, increments a number in its storage and sends the new number to its peer. */
    private record Counter(Address peer, Durability durability, boolean beforeFsync, List<String> log) implements Node {
        @Override
        public void start(NodeContext context, Services services) {
            log.add(context.self() + " boots with " + stored(context));
            context.setTimer("count", Duration.ofMillis(10), () -> count(context));
        }

        private void count(NodeContext context) {
            long next = stored(context) + 1;
            context.storage().write(durability, WriteBatch.put("data", KEY, Keys.ofLong(next)));
            CallOptions options = beforeFsync ? CallOptions.DEFAULT.withoutDurabilityBarrier() : CallOptions.DEFAULT;
            context.call(
                    peer,
                    RaftServiceGrpc.getRequestVoteMethod(),
                    RequestVoteRequest.newBuilder().setTerm(next).build(),
                    options,
                    reply -> log.add(context.self() + " heard " + reply.getTerm()));
            context.setTimer("count", Duration.ofMillis(10), () -> count(context));
        }

        private static long stored(NodeContext context) {
            return context.storage()
                    .get("data", KEY)
                    .map(bytes -> Keys.toLong(bytes, 0))
                    .orElse(0L);
        }
    }

    private static final DiskModel SYNC_TAKES_A_MILLISECOND = new DiskModel(1_000, 1_000);

    private final List<String> log = new ArrayList<>();

    /** A simulation in which the left node counts and the right one replies. */
    private Simulation newSimulation(long seed, Durability durability, boolean beforeFsync) {
        Simulation simulation = new Simulation(seed, NetworkModel.RELIABLE, SYNC_TAKES_A_MILLISECOND);
        simulation.addNode(LEFT, report -> new Counter(RIGHT, durability, beforeFsync, log));
        simulation.addNode(
                RIGHT,
                report -> (context, services) -> services.handle(RaftServiceGrpc.getRequestVoteMethod(), request -> {
                    log.add("right got " + request.getTerm());
                    return RequestVoteReply.newBuilder()
                            .setTerm(request.getTerm())
                            .build();
                }));
        return simulation;
    }

    private static void restartLeft(Simulation simulation, int survivingWritesPermille) {
        simulation.powerOff(simulation.node(LEFT), survivingWritesPermille);
        simulation.powerOn(simulation.node(LEFT));
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        Set<Long> hashes = new TreeSet<>();
        for (int i = 0; i < 3; i++) {
            Simulation simulation = newSimulation(7, Durability.DURABLE, false);
            simulation.runUntil(1_000_000);
            hashes.add(simulation.traceHash());
        }
        assertThat(hashes).hasSize(1);
        Simulation other = newSimulation(8, Durability.DURABLE, false);
        other.runUntil(1_000_000);
        assertThat(hashes).doesNotContain(other.traceHash());
    }

    @Test
    void messagesAreSentOnlyAfterTheirWritesAreDurable() {
        Simulation simulation = newSimulation(1, Durability.DURABLE, false);
        simulation.runUntil(10_500); // during the first sync
        restartLeft(simulation, NO_WRITES_SURVIVE);
        simulation.runUntil(19_000);
        assertThat(log).containsExactly("left boots with 0", "left boots with 0");
    }

    @Test
    void aCallBeforeFsyncDoesNotWaitForTheDisk() {
        Simulation simulation = newSimulation(1, Durability.DURABLE, true);
        simulation.runUntil(10_500);
        restartLeft(simulation, NO_WRITES_SURVIVE);
        simulation.runUntil(19_000);
        assertThat(log).containsExactly("left boots with 0", "left boots with 0", "right got 1");
    }

    @Test
    void aBatchThatIsBeingSyncedMaySurviveACrashAlthoughItsMessagesWereNotSent() {
        Simulation simulation = newSimulation(1, Durability.DURABLE, false);
        simulation.runUntil(10_500);
        restartLeft(simulation, ALL_WRITES_SURVIVE);
        assertThat(log).containsExactly("left boots with 0", "left boots with 1");
    }

    @Test
    void reportsAreObservedIfTheirWritesSurviveTheCrash() {
        assertThat(observedEvents(ALL_WRITES_SURVIVE)).containsExactly("counted 1", "crash");
        assertThat(observedEvents(999)).containsExactly("crash");
    }

    /** What an observer sees of a node that reports an event and crashes during its first sync. */
    private static List<String> observedEvents(int survivingWritesPermille) {
        List<String> seen = new ArrayList<>();
        Simulation simulation = new Simulation(1, NetworkModel.RELIABLE, SYNC_TAKES_A_MILLISECOND);
        simulation.addObserver(new Observer() {
            @Override
            public void onEffect(SimNode node, NodeEffect effect) {
                if (effect instanceof NodeEffect.Report report) {
                    seen.add(report.kind() + " " + report.number());
                }
            }

            @Override
            public void onCrash(SimNode node) {
                seen.add("crash");
            }
        });
        simulation.addNode(LEFT, report -> (context, services) -> {
            context.storage().write(Durability.DURABLE, WriteBatch.put("data", KEY, Keys.ofLong(1)));
            report.accept(new NodeEffect.Report("counted", 1));
        });
        simulation.runUntil(500);
        simulation.powerOff(simulation.node(LEFT), survivingWritesPermille);
        return seen;
    }

    @Test
    void relaxedWritesDoNotDelayMessagesAndAreFlushedLater() {
        Simulation simulation = newSimulation(1, Durability.RELAXED, false);
        simulation.runUntil(14_000);
        assertThat(log).contains("right got 1");
        restartLeft(simulation, NO_WRITES_SURVIVE);
        assertThat(log).endsWith("left boots with 0");
        simulation.runUntil(36_000);
        restartLeft(simulation, NO_WRITES_SURVIVE);
        assertThat(log).endsWith("left boots with 1");
    }

    @Test
    void aCutLinkLosesNewMessagesAndMessagesInFlight() {
        Simulation simulation = newSimulation(1, Durability.RELAXED, false);
        simulation.at(10_100, () -> simulation.cut(LEFT, RIGHT));
        simulation.at(25_000, () -> simulation.heal(LEFT, RIGHT));
        simulation.runUntil(35_000);
        assertThat(log).doesNotContain("right got 1", "right got 2").contains("right got 3");
    }

    @Test
    void aPausedNodeHandlesItsMailboxWhenItResumes() {
        Simulation simulation = newSimulation(1, Durability.RELAXED, false);
        simulation.setPaused(simulation.node(RIGHT), true);
        simulation.runUntil(45_000);
        assertThat(log).noneMatch(line -> line.startsWith("right"));
        simulation.setPaused(simulation.node(RIGHT), false);
        assertThat(log)
                .containsExactly("left boots with 0", "right got 1", "right got 2", "right got 3", "right got 4");
    }

    @Test
    void aDelayedMessageIsOvertakenAndADuplicatedMessageArrivesTwice() {
        Simulation simulation = newSimulation(1, Durability.RELAXED, false);
        List<Fault> faults = List.of(
                new Fault(
                        0,
                        15_000,
                        new Effect.Delay(List.of("left"), List.of("right"), "RequestVote", false, 1, 50_000, false)),
                new Fault(
                        15_000,
                        10_000,
                        new Effect.Delay(List.of("left"), List.of("all"), "RequestVote", false, 1, 1_000, true)));
        simulation
                .faults()
                .plan(new Schedule(1, 2, 1_000_000, NetworkModel.RELIABLE, SYNC_TAKES_A_MILLISECOND, faults, Map.of()));
        simulation.runUntil(29_000);
        assertThat(log).filteredOn(line -> line.startsWith("right")).containsExactly("right got 2", "right got 2");
        simulation.runUntil(65_000);
        assertThat(log).contains("right got 1");
    }

    @Test
    void aFaultCanWaitForAnEvent() {
        Simulation simulation = newSimulation(1, Durability.RELAXED, false);
        Fault crash = new Fault(0, 20_000, new Effect.Crash(List.of("subject"), 0));
        Fault when = new Fault(1_000, 50_000, new Effect.When("moment", 1, crash));
        simulation
                .faults()
                .plan(new Schedule(
                        1, 2, 1_000_000, NetworkModel.RELIABLE, SYNC_TAKES_A_MILLISECOND, List.of(when), Map.of()));
        simulation.runUntil(2_000);
        simulation.faults().announce("moment", LEFT);
        assertThat(simulation.node(LEFT).isUp()).isTrue();
        simulation.faults().announce("moment", LEFT);
        assertThat(simulation.node(LEFT).isUp()).isFalse();
        simulation.runUntil(30_000);
        assertThat(simulation.node(LEFT).isUp()).isTrue();
        assertThat(simulation.node(LEFT).incarnation()).isEqualTo(2);
    }

    @Test
    void aRunInWhichTimeStandsStillIsStopped() {
        Simulation simulation = new Simulation(1, NetworkModel.RELIABLE, SYNC_TAKES_A_MILLISECOND);
        simulation.addNode(LEFT, report -> (context, services) -> loop(context));
        assertThatThrownBy(() -> simulation.runUntil(10_000_000))
                .isInstanceOf(BudgetExceeded.class)
                .hasMessageContaining("In the last 1000 events, " + LEFT + " handled timer")
                .hasMessageEndingWith("1000 times.");
    }

    @Test
    void aRunThatSendsGigabytesIsStopped() {
        Simulation simulation = new Simulation(1, NetworkModel.RELIABLE, SYNC_TAKES_A_MILLISECOND);
        LogEntry megabyte = LogEntry.newBuilder()
                .setCommand(ByteString.copyFrom(new byte[1_000_000]))
                .build();
        AppendEntriesRequest request =
                AppendEntriesRequest.newBuilder().addEntries(megabyte).build();
        simulation.addNode(LEFT, report -> (context, services) -> sendEachSecond(context, request));
        simulation.runUntil(1_990_000_000);
        assertThatThrownBy(() -> simulation.runUntil(2_010_000_000))
                .isInstanceOf(BudgetExceeded.class)
                .hasMessageContaining("more than 2 GB")
                .hasMessageContaining("the AppendEntries requests of " + LEFT);
    }

    private static void sendEachSecond(NodeContext context, AppendEntriesRequest request) {
        context.call(RIGHT, RaftServiceGrpc.getAppendEntriesMethod(), request, CallOptions.DEFAULT, reply -> {});
        context.setTimer("again", Duration.ofSeconds(1), () -> sendEachSecond(context, request));
    }

    private static void loop(NodeContext context) {
        context.setTimer("again", Duration.ZERO, () -> loop(context));
    }

    @Test
    void aFailureNamesTheNodeThatThrew() {
        Simulation simulation = new Simulation(1, NetworkModel.RELIABLE, SYNC_TAKES_A_MILLISECOND);
        assertThatThrownBy(() -> simulation.addNode(LEFT, report -> (context, services) -> {
                    throw new IllegalStateException("no");
                }))
                .isInstanceOf(NodeFailure.class)
                .hasMessageContaining("left")
                .hasMessageContaining("no");
    }
}
