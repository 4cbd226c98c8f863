// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.explore.Position.Cause;
import io.multiraft.grader.explore.Position.End;
import io.multiraft.grader.load.ExceptionTrait;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.run.InteractiveRuns;
import io.multiraft.grader.run.RunInput;
import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.runfile.InvalidRunException;
import io.multiraft.grader.runfile.Line;
import io.multiraft.grader.runfile.SystemKind;
import io.multiraft.grader.runfile.Verb;
import io.multiraft.grader.sim.ManualControl;
import io.multiraft.grader.sim.NodeFailure;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Variables;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** One execution of a run, action by action. To undo an action, a new one performs all actions before it. */
final class Exploration {
    /** Limits the time for which an answer can occupy a grading. */
    private static final long MAX_EVENTS = 500_000;

    private final Start start;
    private final Implementations code;
    private final Function<Simulation, RunRecorder> codeRecorders;
    private final Findings findings = new Findings();
    private final NavigableMap<Long, Position.Effect> stepsOfTest = new TreeMap<>();
    private final List<Position.Step> steps = new ArrayList<>();
    private final Map<SimNode, String> firstRoles = new HashMap<>();
    private volatile Simulation simulation = Nodes.newSimulation();
    private volatile int currentLine;
    private int simulationCount;
    private ActionRecorder recorder;
    private Position.Origin origin;
    private ManualControl control;
    private Nodes nodes;
    private Commands commands;
    private Traffic traffic;
    private long firstEvent;
    private End end;

    /** Runs no code yet; {@link #begin} does. */
    Exploration(Start start, Implementations code) {
        this(start, code, started -> line -> {});
    }

    /** {@code codeRecorders} creates the recorder of the lines for a simulation. */
    Exploration(Start start, Implementations code, Function<Simulation, RunRecorder> codeRecorders) {
        this.codeRecorders = codeRecorders;
        this.start = start;
        this.code = code;
    }

    /** Brings the system to the state before the first action. {@code whole} matters only if a test is taken over. */
    void begin(WholeRun whole) {
        recorder = new ActionRecorder(simulation, start.setup().system(), codeRecorders.apply(simulation));
        attempt(start.fork() == null ? this::boot : () -> takeOver(whole));
        List<Position.Effect> before = recorder.takeEffects();
        firstEvent = simulation.eventCount();
        for (SimNode node : simulation.nodes()) {
            firstRoles.put(node, (String) recorder.state().of(node).get("role"));
        }
        origin = start.fork() == null ? null : whole.around(firstEvent, before);
    }

    /** What the test has done, if this run began after all its events. */
    WholeRun asWholeRun() {
        stepsOfTest.putIfAbsent(
                firstEvent,
                new Position.Effect("", MarkKind.REMARK, Text.format("explore.test-ends"), firstEvent, null));
        return new WholeRun(simulationCount, stepsOfTest, end.cause() == Cause.FAILURE ? end : null);
    }

    private void boot() {
        ClientHistory history = new ClientHistory(findings, start.setup().system());
        takeControl(Optional.of(history));
        // in a puzzle, the check of durability would give the answer away
        nodes.boot(start.setup(), start.goal() == null, history.configs());
        control.wrapObservers(findings::deferring);
        simulation.addObserver(new ServerHarms(findings, recorder));
        control.syncDisks();
        start.setup().actions().forEach(this::dispatch);
    }

    private void takeOver(WholeRun whole) {
        Start.Fork fork = start.fork();
        Optional<Throwable> thrown = InteractiveRuns.follow(fork.test(), fork.input(), code, new RunRecorder() {
            @Override
            public void onStart(Simulation started) {
                simulation = started;
                if (++simulationCount >= whole.simulations()) {
                    ManualControl.stopAfter(started, fork.event());
                    stepsOfTest.clear();
                    recorder = new ActionRecorder(started, start.setup().system(), codeRecorders.apply(started));
                    recorder.onEffect(effect -> stepsOfTest.putIfAbsent(effect.event(), effect));
                }
            }

            @Override
            public void record(TraceRecord line) {}
        });
        takeControl(Optional.empty());
        control.wrapObservers(findings::deferring);
        if (thrown.isPresent() && !(thrown.get() instanceof ManualControl.Stopped)) {
            fail(thrown.get());
        } else if (simulation.eventCount() < fork.event()) {
            throw new InapplicableActionException(Text.of("explore.run-is-shorter", simulation.eventCount()));
        } else if (fork.input() instanceof RunInput.WithSchedule) {
            nodes.addClientToFork();
        }
    }

    private void takeControl(Optional<ClientHistory> history) {
        control = new ManualControl(simulation);
        nodes = new Nodes(simulation, start.setup().system(), code);
        commands = new Commands(simulation, control, nodes, recorder, history);
        traffic = new Traffic(
                simulation,
                control,
                recorder,
                () -> start.goal() == null
                        ? findings.violation().isPresent()
                        : findings.factsOf(start.goal()).isPresent());
    }

    /** Performs the next action, unless the run has ended. */
    void perform(Line line) {
        if (end != null) {
            return;
        }
        currentLine = line.number();
        long event = simulation.eventCount();
        attempt(() -> {
            if (simulation.eventCount() - firstEvent > MAX_EVENTS) {
                throw new InvalidRunException(line.number(), Text.of("explore.too-many-events", MAX_EVENTS));
            }
            dispatch(line);
            findings.passes(commands::checkProposals);
        });
        if (end == null || end.cause() == Cause.FAILURE || end.cause() == Cause.HARM) {
            steps.add(new Position.Step(recorder.takeEffects(), false, event));
        } else if (start.skipsMisfits()) {
            steps.add(new Position.Step(
                    List.of(Position.Effect.remark(Text.of("explore.skipped", end.facts()))), true, event));
            end = null;
        }
    }

    private void dispatch(Line line) {
        if (line.verb() != Verb.CRASH) {
            control.syncDisks(); // a randomized run can be taken over during a sync
        }
        switch (line.verb()) {
            case DELIVER -> traffic.deliver(traffic.find(line));
            case DROP -> traffic.drop(traffic.find(line));
            case DUPLICATE -> control.duplicate(traffic.find(line));
            case HOLD -> traffic.hold(traffic.find(line));
            case SETTLE -> traffic.settle(line);
            case TIMEOUT -> traffic.timeout(nodes.named(line, node -> true), line.optional(1));
            case RUN -> traffic.run(line.optional(0).map(Long::valueOf));
            case PARTITION -> traffic.partition(line);
            case HEAL -> simulation.healNetwork();
            case CRASH, RESTART -> {
                SimNode server = nodes.named(line, Nodes::isServer);
                control.perform(() -> simulation.powerOff(server, 0));
                if (line.verb() == Verb.RESTART) {
                    control.perform(() -> simulation.powerOn(server));
                }
            }
            default -> commands.send(line);
        }
    }

    /** Runs {@code action}, and sets {@link #end} if no other one can follow. */
    private void attempt(Runnable action) {
        try {
            action.run();
        } catch (InvalidRunException e) {
            end = new End(Cause.INVALID, currentLine, null, e.reason());
        } catch (InapplicableActionException e) {
            end = new End(Cause.MISFIT, currentLine, null, e.reason());
        } catch (RuntimeException | StackOverflowError e) {
            fail(e);
        }
        if (start.goal() == null) {
            findings.violation().ifPresent(this::fail);
        } else {
            findings.factsOf(start.goal()).ifPresent(facts -> end = new End(Cause.HARM, currentLine, null, facts));
        }
    }

    private void fail(Throwable thrown) {
        if (start.goal() != null && currentLine > 0 && thrown instanceof NodeFailure failure) {
            // the player has not written this code, so a place in it would explain nothing
            simulation.powerOff(simulation.node(failure.node()), 0);
            String key = failure.activityText().has(ExceptionTrait.WHILE_STARTING)
                    ? "explore.cannot-restart"
                    : "explore.stops-itself";
            end = new End(Cause.FAILURE, currentLine, null, Text.of(key, failure.node()));
            return;
        }
        RunOutcome outcome = InteractiveRuns.outcomeOf(thrown, code);
        Text facts = outcome instanceof RunOutcome.GraderError
                ? Text.of("explore.grader-failed", outcome.facts())
                : outcome.facts();
        end = new End(Cause.FAILURE, currentLine, outcome.property(), facts);
    }

    /** The end of a run whose current action will never return. Any thread may call this. */
    End abort(Text facts) {
        return new End(Cause.FAILURE, currentLine, Property.CRASH, facts);
    }

    Simulation simulation() {
        return simulation;
    }

    /** Reading the fields takes longer than most actions. */
    Position position(boolean withFields) {
        if (control == null) {
            return Position.of(end);
        }
        List<Position.Message> messages = traffic.messages();
        Text brokenRule = null;
        if (start.goal() != null && findings.violation().isPresent()) {
            brokenRule = findings.violation().get().finding().facts();
        }
        return new Position(
                List.copyOf(steps),
                Stream.concat(
                                simulation.nodes().stream().map(node -> describe(node, withFields)),
                                recorder.scriptedPeers().stream().map(Exploration::describe))
                        .toList(),
                recorder.entries(),
                Handovers.between(simulation.nodes(), recorder.state()),
                messages,
                control.inFlight().size() - messages.size(),
                end,
                findings.partsOf(start.goal()),
                origin,
                brokenRule,
                firstEvent,
                simulation.eventCount(),
                simulation.nowMicros(),
                HexFormat.of().toHexDigits(simulation.traceHash()));
    }

    private static Position.Node describe(Address peer) {
        String group = Nodes.groupOf(peer);
        return new Position.Node(
                peer.text(),
                group,
                !group.isEmpty(),
                /* scripted= */ true,
                /* up= */ true,
                /* waiting= */ false,
                List.of(),
                List.of(),
                null,
                Map.of(),
                Map.of(),
                List.of(),
                List.of());
    }

    private Position.Node describe(SimNode node, boolean withFields) {
        return new Position.Node(
                node.toString(),
                Nodes.groupOf(node.address()),
                Nodes.isServer(node),
                /* scripted= */ false,
                node.isUp(),
                recorder.awaitsResult(node),
                node.isUp() && !recorder.awaitsResult(node)
                        ? nodes.commandsOf(node).stream().map(Verb::word).toList()
                        : List.of(),
                simulation.nodes().stream()
                        .filter(other -> simulation.isCut(node.address(), other.address()))
                        .map(SimNode::toString)
                        .toList(),
                firstRoles.get(node),
                recorder.state().of(node),
                withFields ? Variables.of(node.objectsUnderTest()) : Map.of(),
                control.timers().stream()
                        .filter(timer -> timer.node().equals(node))
                        .map(timer -> new Position.Timer(
                                Traffic.nameOf(timer), Math.max(0, timer.dueMicros() - simulation.nowMicros()) / 1_000))
                        .toList(),
                nodes.kind() == SystemKind.RAFT ? recorder.appliedBy(node) : commands.sentBy(node));
    }
}
