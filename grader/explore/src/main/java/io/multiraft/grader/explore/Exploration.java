// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.explore.Position.Cause;
import io.multiraft.grader.explore.Position.End;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.run.InteractiveRuns;
import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.sim.ManualControl;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Variables;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One execution of a run, action by action. To undo an action, a new one performs all actions before it. */
final class Exploration {
    /** Limits the time for which an answer can occupy a grading. */
    private static final long MAX_EVENTS = 500_000;

    private final Start start;
    private final Implementations code;
    private final Findings findings = new Findings();
    private final Journal journal = new Journal();
    private final List<Position.Step> steps = new ArrayList<>();
    private volatile Simulation simulation = Nodes.newSimulation();
    private volatile int currentLine;
    private ManualControl control;
    private Nodes nodes;
    private Commands commands;
    private Traffic traffic;
    private long firstEvent;
    private End end;

    /** Runs no code yet; {@link #begin} does. */
    Exploration(Start start, Implementations code) {
        this.start = start;
        this.code = code;
    }

    /** Brings the system to the state before the first action. */
    void begin() {
        attempt(start.fork() == null ? this::boot : this::takeOver);
        journal.takeEffects();
        firstEvent = simulation.eventCount();
    }

    private void boot() {
        ClientHistory history = new ClientHistory(findings, start.setup().system());
        journal.follow(simulation);
        takeControl(Optional.of(history));
        // in a puzzle, the check of durability would give the answer away
        nodes.boot(start.setup(), start.goal() == null, history.configs());
        control.wrapObservers(findings::deferring);
        simulation.addObserver(new ServerHarms(findings, journal));
        control.syncDisks();
        start.setup().actions().forEach(this::dispatch);
    }

    private void takeOver() {
        Start.Fork fork = start.fork();
        Optional<Throwable> thrown = InteractiveRuns.follow(fork.test(), fork.schedule(), code, new RunRecorder() {
            @Override
            public void onStart(Simulation started) {
                simulation = started;
                ManualControl.stopAfter(started, fork.event());
                journal.follow(started);
            }

            @Override
            public void record(TraceRecord line) {}
        });
        takeControl(Optional.empty());
        control.wrapObservers(findings::deferring);
        if (thrown.isPresent() && !(thrown.get() instanceof ManualControl.Stopped)) {
            fail(thrown.get());
        } else if (simulation.eventCount() < fork.event()) {
            throw new MisfitException(Text.of("explore.run-is-shorter", simulation.eventCount()));
        } else {
            nodes.addClientToFork();
        }
    }

    private void takeControl(Optional<ClientHistory> history) {
        control = new ManualControl(simulation);
        nodes = new Nodes(simulation, start.setup().system(), code);
        commands = new Commands(simulation, control, nodes, journal, history);
        traffic = new Traffic(
                simulation,
                control,
                journal,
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
        attempt(() -> {
            if (simulation.eventCount() - firstEvent > MAX_EVENTS) {
                throw new InvalidRunException(line.number(), Text.of("explore.too-many-events", MAX_EVENTS));
            }
            dispatch(line);
            findings.passes(commands::checkProposals);
        });
        if (end == null || end.cause() == Cause.FAILURE || end.cause() == Cause.HARM) {
            steps.add(new Position.Step(journal.takeEffects(), false));
        } else if (start.skipsMisfits()) {
            steps.add(new Position.Step(List.of(Text.format("explore.skipped", end.facts())), true));
            end = null;
        }
    }

    private void dispatch(Line line) {
        if (line.verb() != Verb.CRASH) {
            control.syncDisks(); // a randomized run can be taken over during a sync
        }
        switch (line.verb()) {
            case DELIVER -> traffic.deliver(traffic.find(line));
            case DROP -> control.drop(traffic.find(line));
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
        } catch (MisfitException e) {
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
        return new Position(
                List.copyOf(steps),
                simulation.nodes().stream()
                        .map(node -> describe(node, withFields))
                        .toList(),
                messages,
                control.inFlight().size() - messages.size(),
                end,
                findings.violation()
                        .filter(any -> start.goal() != null)
                        .map(first -> first.finding().facts())
                        .orElse(null),
                firstEvent,
                simulation.eventCount(),
                simulation.nowMicros(),
                HexFormat.of().toHexDigits(simulation.traceHash()));
    }

    private Position.Node describe(SimNode node, boolean withFields) {
        return new Position.Node(
                node.toString(),
                Nodes.isServer(node),
                node.isUp(),
                node.isUp() && !journal.awaitsResult(node)
                        ? nodes.commandsOf(node).stream().map(Verb::word).toList()
                        : List.of(),
                simulation.nodes().stream()
                        .filter(other -> simulation.isCut(node.address(), other.address()))
                        .map(SimNode::toString)
                        .toList(),
                journal.state().of(node),
                withFields ? Variables.of(node.objectsUnderTest()) : Map.of(),
                control.timers().stream()
                        .filter(timer -> timer.node().equals(node))
                        .map(timer -> new Position.Timer(
                                Traffic.nameOf(timer), Math.max(0, timer.dueMicros() - simulation.nowMicros()) / 1_000))
                        .toList(),
                nodes.kind() == SystemKind.RAFT ? journal.appliedBy(node) : commands.sentBy(node));
    }
}
