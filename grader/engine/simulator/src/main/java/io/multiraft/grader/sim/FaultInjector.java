// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Begins and ends the faults of a schedule. */
public final class FaultInjector {

    private static final String TRIGGERING_NODE = "subject";
    private static final String ALL = "all";

    /** An {@link Effect.When} that waits for its event. */
    private static final class PendingTrigger {
        final Effect.When when;
        int remainingSkips;

        PendingTrigger(Effect.When when) {
            this.when = when;
            this.remainingSkips = when.skip();
        }
    }

    private final Simulation simulation;
    private final Map<String, Supplier<Collection<Address>>> namedSelectors = new LinkedHashMap<>();
    private final List<PendingTrigger> pendingTriggers = new ArrayList<>();
    private int injectedFaultCount;
    private boolean healed;

    FaultInjector(Simulation simulation) {
        this.simulation = simulation;
    }

    /**
     * Defines a selector for faults, such as {@code leader}; {@code members} is evaluated whenever a fault with this
     * selector begins.
     */
    public void defineSelector(String name, Supplier<Collection<Address>> members) {
        namedSelectors.put(name, members);
    }

    /**
     * Number of faults that have begun so far, excluding faults that affected no node. An {@link Effect.When} itself
     * does not count, but the fault that it triggers does.
     */
    public int injectedFaultCount() {
        return injectedFaultCount;
    }

    /** Schedules all faults of {@code schedule}, and the moment at which they are all healed. */
    public void plan(Schedule schedule) {
        schedule.faults().forEach(fault -> simulation.at(fault.atMicros(), () -> begin(fault, null)));
        simulation.at(schedule.faultsEndMicros(), () -> {
            cancel();
            simulation.healAll();
        });
    }

    /** From now on, no planned fault begins or ends. */
    void cancel() {
        healed = true;
        pendingTriggers.clear();
    }

    /** Schedules a single fault; its {@link Fault#atMicros()} is counted from now. */
    public void add(Fault fault) {
        simulation.after(fault.atMicros(), () -> begin(fault, null));
    }

    /** Begins an effect now, even after the planned faults. It lasts until {@link Simulation#healAll}. */
    public void beginLasting(Effect effect) {
        effect.begin(simulation, selectors -> select(selectors, null));
    }

    /**
     * Called by observers when {@code event} has happened on {@code triggeringNode}. Begins the faults that were
     * waiting for it.
     */
    public void announce(String event, Address triggeringNode) {
        for (PendingTrigger trigger : pendingTriggers) {
            if (trigger.when.event().equals(event)) {
                fireTriggers(event, triggeringNode);
                return;
            }
        }
    }

    private void fireTriggers(String event, Address triggeringNode) {
        for (PendingTrigger trigger : List.copyOf(pendingTriggers)) {
            if (trigger.when.event().equals(event) && trigger.remainingSkips-- == 0) {
                pendingTriggers.remove(trigger);
                Fault fault = trigger.when.fault();
                simulation.record(triggeringNode, "trigger", event);
                if (fault.atMicros() == 0) {
                    simulation.driver().beginOrDefer(() -> begin(fault, triggeringNode));
                } else {
                    simulation.after(fault.atMicros(), () -> begin(fault, triggeringNode));
                }
            }
        }
    }

    private void begin(Fault fault, Address triggeringNode) {
        if (healed) {
            return;
        }
        Effect effect = fault.effect();
        effect.begin(simulation, selectors -> select(selectors, triggeringNode)).ifPresent(end -> {
            injectedFaultCount += effect instanceof Effect.When ? 0 : 1;
            simulation.after(fault.forMicros(), () -> {
                if (!healed) {
                    end.run();
                }
            });
        });
    }

    /** Registers {@code when}, so that its event triggers its fault. Returns the action that unregisters it. */
    Runnable addTrigger(Effect.When when) {
        PendingTrigger trigger = new PendingTrigger(when);
        pendingTriggers.add(trigger);
        return () -> pendingTriggers.remove(trigger);
    }

    private Set<Address> select(List<String> selectors, Address triggeringNode) {
        Set<Address> selected = new LinkedHashSet<>();
        for (String selector : selectors) {
            if (selector.startsWith("!")) {
                Set<Address> others = allAddresses();
                Set<Address> excluded = select(List.of(selector.substring(1)), triggeringNode);
                if (excluded.isEmpty()) {
                    return Set.of(); // for example "!leader" while there is no leader
                }
                others.removeAll(excluded);
                selected.addAll(others);
            } else {
                selected.addAll(resolve(selector, triggeringNode));
            }
        }
        return selected;
    }

    private Collection<Address> resolve(String selector, Address triggeringNode) {
        if (selector.equals(TRIGGERING_NODE)) {
            return triggeringNode == null ? List.of() : List.of(triggeringNode);
        } else if (selector.equals(ALL)) {
            return allAddresses();
        } else if (namedSelectors.containsKey(selector)) {
            return namedSelectors.get(selector).get();
        }
        Address address = new Address(selector);
        return allAddresses().contains(address) ? List.of(address) : List.of();
    }

    private Set<Address> allAddresses() {
        Set<Address> all = new LinkedHashSet<>();
        simulation.nodes().forEach(node -> all.add(node.address()));
        all.addAll(simulation.scriptedAddresses());
        return all;
    }
}
