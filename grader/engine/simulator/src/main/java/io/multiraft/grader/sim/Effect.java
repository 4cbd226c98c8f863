// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.multiraft.node.Address;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What a {@link Fault} does while it lasts. The record of each kind of fault says how it begins and ends, and how
 * it can be simplified.
 *
 * <p>A list of selectors says which nodes are affected. A selector is one of these:
 *
 * <ul>
 *   <li>the address of a node;
 *   <li>{@code all};
 *   <li>a name that stands for some nodes, such as {@code leader} or {@code clients}; which nodes these are is
 *       determined when the fault begins;
 *   <li>{@code subject}: inside a {@link When}, the node for which the event was announced;
 *   <li>{@code !} and one of the above: all other nodes, or none if that selector matches no node.
 * </ul>
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Effect.Cut.class, name = "cut"),
    @JsonSubTypes.Type(value = Effect.Crash.class, name = "crash"),
    @JsonSubTypes.Type(value = Effect.Pause.class, name = "pause"),
    @JsonSubTypes.Type(value = Effect.ClockRate.class, name = "clock-rate"),
    @JsonSubTypes.Type(value = Effect.SlowDisk.class, name = "slow-disk"),
    @JsonSubTypes.Type(value = Effect.Delay.class, name = "delay"),
    @JsonSubTypes.Type(value = Effect.UnreliableNetwork.class, name = "unreliable-network"),
    @JsonSubTypes.Type(value = Effect.When.class, name = "when")
})
public sealed interface Effect {

    /** Finds the nodes that a list of selectors stands for at the moment. */
    @FunctionalInterface
    interface NodeSelector {
        Set<Address> select(List<String> selectors);
    }

    /** Begins the effect. Returns the action that ends it; empty if there are no nodes that it could affect. */
    Optional<Runnable> begin(Simulation simulation, NodeSelector nodes);

    /** Returns variants of this effect with one simplification each. Some of them may be equal to this effect. */
    default List<Effect> simplerVariants() {
        return List.of();
    }

    private static Optional<Runnable> onNodes(
            Simulation simulation, Set<Address> addresses, Consumer<SimNode> begin, Consumer<SimNode> end) {
        List<SimNode> nodes = addresses.stream()
                .filter(address -> !simulation.isScripted(address))
                .map(simulation::node)
                .toList();
        nodes.forEach(begin);
        return nodes.isEmpty() ? Optional.empty() : Optional.of(() -> nodes.forEach(end));
    }

    /**
     * Messages from {@code from} to {@code to} are lost if they are sent, or would arrive, while the effect lasts.
     *
     * @param bothWays whether messages in the opposite direction are lost, too
     */
    record Cut(List<String> from, List<String> to, boolean bothWays) implements Effect {

        /** Only the messages from {@code from} to {@code to} are lost. */
        public static Cut oneWay(List<String> from, List<String> to) {
            return new Cut(from, to, false);
        }

        /** All messages between {@code left} and {@code right} are lost. */
        public static Cut twoWay(List<String> left, List<String> right) {
            return new Cut(left, right, true);
        }

        @Override
        public Optional<Runnable> begin(Simulation simulation, NodeSelector nodes) {
            Set<Address> left = nodes.select(from);
            Set<Address> right = nodes.select(to);
            if (left.isEmpty() || right.isEmpty()) {
                return Optional.empty();
            }
            String links = left + (bothWays ? " <-> " : " -> ") + right;
            simulation.record("network", "cuts", links);
            forEachLink(left, right, simulation.network()::cut);
            return Optional.of(() -> {
                simulation.record("network", "heals", links);
                forEachLink(left, right, simulation.network()::heal);
            });
        }

        private void forEachLink(Set<Address> left, Set<Address> right, BiConsumer<Address, Address> action) {
            for (Address one : left) {
                for (Address other : right) {
                    if (!one.equals(other)) {
                        action.accept(one, other);
                        if (bothWays) {
                            action.accept(other, one);
                        }
                    }
                }
            }
        }
    }

    /**
     * The nodes lose power, and restart at the end.
     *
     * @param survivingWritesPermille the share of the unsynced relaxed writes that survive, oldest first. With 1000, a
     *     sync in progress also takes effect, but the messages that waited for the sync are lost
     */
    record Crash(
            List<String> nodes,
            @JsonProperty("keepPermille") int survivingWritesPermille) implements Effect {
        @Override
        public Optional<Runnable> begin(Simulation simulation, NodeSelector selector) {
            return onNodes(
                    simulation,
                    selector.select(nodes),
                    node -> simulation.powerOff(node, survivingWritesPermille),
                    simulation::powerOn);
        }

        @Override
        public List<Effect> simplerVariants() {
            Stream<Effect> singleNodes = nodes.stream().map(node -> new Crash(List.of(node), survivingWritesPermille));
            return Stream.concat(Stream.of(new Crash(nodes, 0)), nodes.size() > 1 ? singleNodes : Stream.empty())
                    .toList();
        }
    }

    /** The nodes are paused. At the end they resume, and handle everything that arrived in the meantime. */
    record Pause(List<String> nodes) implements Effect {
        @Override
        public Optional<Runnable> begin(Simulation simulation, NodeSelector selector) {
            return onNodes(
                    simulation,
                    selector.select(nodes),
                    node -> simulation.setPaused(node, true),
                    node -> simulation.setPaused(node, false));
        }
    }

    /** The clocks of the nodes run too fast or too slowly; 1000 permille is the correct speed. */
    record ClockRate(List<String> nodes, int permille) implements Effect {
        @Override
        public Optional<Runnable> begin(Simulation simulation, NodeSelector selector) {
            return onNodes(
                    simulation,
                    selector.select(nodes),
                    node -> simulation.setClockRate(node, permille),
                    node -> simulation.setClockRate(node, 1000));
        }
    }

    /** Each disk sync of the nodes takes {@code syncMicros}. */
    record SlowDisk(List<String> nodes, long syncMicros) implements Effect {
        @Override
        public Optional<Runnable> begin(Simulation simulation, NodeSelector selector) {
            return onNodes(
                    simulation,
                    selector.select(nodes),
                    node -> simulation.setSyncTime(node, syncMicros),
                    node -> simulation.setSyncTime(node, 0));
        }
    }

    /**
     * The first {@code count} messages of an RPC from {@code from} to {@code to} arrive late, by {@code delayMicros}.
     *
     * @param method name of the RPC, without its service
     * @param replies whether the RPC's replies are delayed; otherwise, its requests
     * @param duplicates whether each message also arrives on time, so that the late one is a duplicate
     */
    record Delay(
            List<String> from,
            List<String> to,
            String method,
            boolean replies,
            int count,
            long delayMicros,
            boolean duplicates)
            implements Effect {

        /** The next requests are late. */
        public static Delay ofRequests(List<String> from, List<String> to, String method, int count, long delayMicros) {
            return new Delay(from, to, method, false, count, delayMicros, false);
        }

        /** The next replies are late. */
        public static Delay ofReplies(List<String> from, List<String> to, String method, int count, long delayMicros) {
            return new Delay(from, to, method, true, count, delayMicros, false);
        }

        /** The messages arrive on time, and only duplicates of them are late. */
        public Delay asDuplicates() {
            return new Delay(from, to, method, replies, count, delayMicros, true);
        }

        @Override
        public Optional<Runnable> begin(Simulation simulation, NodeSelector nodes) {
            Set<Address> senders = nodes.select(from);
            Set<Address> receivers = nodes.select(to);
            if (senders.isEmpty() || receivers.isEmpty()) {
                return Optional.empty();
            }
            simulation.record("network", duplicates ? "duplicates" : "holds", senders + " -> " + receivers);
            return Optional.of(simulation.network().intercept(senders, receivers, this));
        }

        @Override
        public List<Effect> simplerVariants() {
            return List.of(new Delay(from, to, method, replies, 1, delayMicros, duplicates));
        }
    }

    /** All links lose, duplicate and delay messages at random; see {@link NetworkModel}. */
    record UnreliableNetwork(int lossPermille, int duplicatePermille, int slowPermille, long slowMaxMicros)
            implements Effect {

        @Override
        public Optional<Runnable> begin(Simulation simulation, NodeSelector nodes) {
            simulation.makeUnreliable(this);
            return Optional.of(() -> {
                simulation.record("network", "noise", "ends");
                simulation.network().end(this);
            });
        }
    }

    /**
     * Waits until observers have announced the event {@code skip + 1} times, and then begins {@code fault}. If the
     * event is not announced so often within the duration of this effect, {@code fault} never begins.
     *
     * @param event the name of the event; stored schedules call it a predicate
     */
    record When(
            @JsonProperty("predicate") String event,
            int skip,
            @JsonProperty("then") Fault fault) implements Effect {
        @Override
        public Optional<Runnable> begin(Simulation simulation, NodeSelector nodes) {
            return Optional.of(simulation.faults().addTrigger(this));
        }

        @Override
        public List<Effect> simplerVariants() {
            Stream<Effect> simplerFaults =
                    fault.simplerVariants().stream().map(simpler -> new When(event, skip, simpler));
            return Stream.concat(Stream.of(new When(event, 0, fault)), simplerFaults)
                    .toList();
        }
    }
}
