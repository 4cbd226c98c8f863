// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.UnaryOperator;

/**
 * Takes the place of a simulation's queue: no message arrives and no timer fires until the caller chooses it. Each
 * choice ends when all disks have synced.
 */
public final class ManualControl {
    /** Each event takes this long, so that no two of them have the same time. */
    private static final long EVENT_MICROS = 100;

    private final Simulation simulation;
    private final List<InFlight> inFlight = new ArrayList<>();
    private final Queue<SimEvent> diskEvents = new PriorityQueue<>();

    /** One copy of a message on its way. */
    public static final class InFlight {
        private final Message message;

        private InFlight(Message message) {
            this.message = message;
        }

        public Message message() {
            return message;
        }
    }

    /** A timer that is set. It fires late if {@code dueMicros} has passed. */
    public record Timer(SimNode node, String name, long dueMicros) {}

    /** Ends the test that drives a simulation, between two events; see {@link #stopAfter}. */
    public static final class Stopped extends RuntimeException {}

    /** Takes over. Planned faults and commands are cancelled; links stay cut, and crashed nodes stay down. */
    public ManualControl(Simulation simulation) {
        this.simulation = simulation;
        simulation.faults().cancel();
        simulation.network().endRandomFaults();
        simulation.divertEvents(this::accept);
        simulation.nodes().stream()
                .filter(node -> node.isUp() && !node.isRunning())
                .forEach(node -> diskEvents.add(
                        new SimEvent(0, SimEvent.DISK, node.number, () -> simulation.setPaused(node, false), null)));
    }

    /** Makes {@code simulation} throw {@link Stopped} when it is asked for more than {@code events} events. */
    public static void stopAfter(Simulation simulation, long events) {
        simulation.stopAfter(events);
    }

    /** The events of timers are not needed, because each node knows its timers. */
    private void accept(SimEvent event) {
        if (event.message() != null) {
            inFlight.add(new InFlight(event.message()));
        } else if (event.rank() == SimEvent.DISK) {
            diskEvents.add(event);
        }
    }

    /** Replaces each observer that the simulation has now. */
    public void wrapObservers(UnaryOperator<Observer> wrapper) {
        simulation.wrapObservers(wrapper);
    }

    /** The messages on their way, oldest first. */
    public List<InFlight> inFlight() {
        return Collections.unmodifiableList(inFlight);
    }

    /** The timers of all nodes, earliest first. */
    public List<Timer> timers() {
        List<Timer> timers = new ArrayList<>();
        for (SimNode node : simulation.nodes()) {
            node.timers.forEach((name, state) -> {
                if (state.due != SimNode.TimerState.NEVER) {
                    timers.add(new Timer(node, name, state.due));
                }
            });
        }
        timers.sort(Comparator.comparingLong(Timer::dueMicros).thenComparing(Timer::name));
        return timers;
    }

    /** Whether {@code message} would reach its receiver now. A reply reaches only the incarnation that has asked. */
    public boolean canArrive(Message message) {
        return !simulation.isCut(message.from(), message.to())
                && (simulation.isScripted(message.to())
                        || simulation.nodes().stream()
                                .anyMatch(node -> node.address().equals(message.to())
                                        && node.isUp()
                                        && (!message.isReply()
                                                || message.request().senderIncarnation() == node.incarnation())));
    }

    /** Delivers a message. It is lost unless it {@link #canArrive}. */
    public void deliver(InFlight copy) {
        drop(copy);
        if (canArrive(copy.message)) {
            perform(() -> simulation.receive(copy.message));
        }
    }

    public void drop(InFlight copy) {
        inFlight.remove(copy);
    }

    /** Adds a second copy directly after the first. */
    public void duplicate(InFlight copy) {
        inFlight.add(inFlight.indexOf(copy) + 1, new InFlight(copy.message));
    }

    /** Fires a timer. All clocks advance to its time first, because a timer may be late, but never early. */
    public void fire(Timer timer) {
        advanceTo(timer.dueMicros);
        perform(() -> simulation.driver().expire(timer.node, timer.name));
    }

    /** Lets time pass in which nothing happens. */
    public void advanceTo(long timeMicros) {
        simulation.runUntil(timeMicros);
    }

    /** Runs {@code action} as the next event. */
    public void perform(Runnable action) {
        simulation.process(simulation.nowMicros() + EVENT_MICROS, action);
        syncDisks();
    }

    /** Completes all writes, and sends the messages that have waited for them. */
    public void syncDisks() {
        while (!diskEvents.isEmpty()) {
            simulation.process(simulation.nowMicros(), diskEvents.remove().action());
        }
    }
}
