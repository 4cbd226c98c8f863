// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.describe.MessageLabels;
import io.multiraft.grader.harness.ProtocolText;
import io.multiraft.grader.runfile.Line;
import io.multiraft.grader.sim.ManualControl;
import io.multiraft.grader.sim.ManualControl.InFlight;
import io.multiraft.grader.sim.ManualControl.Timer;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Names;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Performs the actions on messages, timers and links. */
final class Traffic {
    private static final int MAX_EVENTS_PER_ACTION = 50_000;
    /** With more, the nodes answer each message with several others. */
    private static final int MAX_IN_FLIGHT = 20_000;

    private static final int MAX_SHOWN = 200;
    private static final long MAX_QUIET_MILLIS = 1_000;
    private static final String REPLY = "Reply";
    private static final List<String> KINDS = Stream.of(
                    RaftServiceGrpc.getServiceDescriptor(), ShardKvServiceGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .flatMap(method -> Stream.of(method.getBareMethodName(), method.getBareMethodName() + REPLY))
            .distinct()
            .toList();

    private final Simulation simulation;
    private final ManualControl control;
    private final ActionRecorder recorder;
    private final BooleanSupplier hasEnded;
    private final ProtocolText protocol = new ProtocolText(Language.current());
    private final Set<InFlight> held = new HashSet<>();

    /** An action with several events stops as soon as the run {@code hasEnded}. */
    Traffic(Simulation simulation, ManualControl control, ActionRecorder recorder, BooleanSupplier hasEnded) {
        this.simulation = simulation;
        this.control = control;
        this.recorder = recorder;
        this.hasEnded = hasEnded;
    }

    private static String kindOf(Message message) {
        return message.methodName() + (message.isReply() ? REPLY : "");
    }

    /** The name of a timer as one word. */
    static String nameOf(Timer timer) {
        return Normalizer.normalize(timer.name(), Normalizer.Form.NFKC).replaceAll("[\\p{C}\\p{Z}#,;、]|^$", "_");
    }

    private Set<Address> addresses() {
        Set<Address> all = new LinkedHashSet<>();
        simulation.nodes().forEach(node -> all.add(node.address()));
        all.addAll(recorder.scriptedPeers());
        control.inFlight()
                .forEach(copy ->
                        all.addAll(List.of(copy.message().from(), copy.message().to())));
        return all;
    }

    private List<Address> named(Line line, List<String> names) {
        Set<Address> all = addresses();
        return names.stream()
                .map(name -> Line.choose(line.number(), name, all, Address::text))
                .toList();
    }

    /** The message that {@code line} names. */
    InFlight find(Line line) {
        List<Address> link = named(line, line.arguments().subList(0, 2));
        Optional<String> kind = line.optional(2)
                .filter(word -> !word.matches("\\d+"))
                .map(word -> Line.choose(line.number(), word, KINDS, name -> name));
        int number =
                line.optional(kind.isPresent() ? 3 : 2).map(Integer::valueOf).orElse(1);
        List<InFlight> onLink = control.inFlight().stream()
                .filter(copy -> link.equals(
                        List.of(copy.message().from(), copy.message().to())))
                .toList();
        return onLink.stream()
                .filter(copy -> kind.map(kindOf(copy.message())::equals).orElse(true))
                .skip(number - 1L)
                .findFirst()
                .orElseThrow(() -> new InapplicableActionException(
                        onLink.isEmpty()
                                ? Text.of("explore.no-message", link.get(0), link.get(1))
                                : Text.of(
                                        "explore.other-messages",
                                        link.get(0),
                                        link.get(1),
                                        Text.list(onLink.stream()
                                                .map(copy -> kindOf(copy.message()))
                                                .toList()))));
    }

    void deliver(InFlight copy) {
        if (isIneffective(copy.message())) {
            recorder.note(Text.of(
                    control.canArrive(copy.message()) ? "explore.too-late" : "explore.lost",
                    copy.message().to()));
        }
        control.deliver(copy);
    }

    private boolean isIneffective(Message message) {
        return !control.canArrive(message) || simulation.isIgnored(message);
    }

    void drop(InFlight copy) {
        noteLoss(copy.message());
        control.drop(copy);
    }

    private void noteLoss(Message message) {
        recorder.note(Text.of(
                message.isReply() ? "explore.dropped-reply" : "explore.dropped",
                recorder.labelOf(message).words()));
    }

    /** From now on, only an action that names this message delivers it. */
    void hold(InFlight copy) {
        recorder.note(Text.of("explore.held", recorder.labelOf(copy.message()).words()));
        held.add(copy);
    }

    void timeout(SimNode node, Optional<String> name) {
        List<Timer> timers = control.timers().stream()
                .filter(timer -> timer.node().equals(node))
                .toList();
        List<String> names = timers.stream().map(Traffic::nameOf).toList();
        control.fire(timers.stream()
                .filter(timer -> name.map(nameOf(timer)::equalsIgnoreCase).orElse(true))
                .findFirst()
                .orElseThrow(() -> new InapplicableActionException(
                        timers.isEmpty()
                                ? Text.of(node.isUp() ? "explore.no-timer" : "explore.is-down", node)
                                : Text.of(
                                        "explore.other-timers",
                                        node,
                                        Names.didYouMean(name.orElseThrow(), names.stream()),
                                        Text.list(names)))));
    }

    void partition(Line line) {
        Set<Address> inside = new LinkedHashSet<>(named(line, line.arguments()));
        for (Address other : Sets.difference(addresses(), inside)) {
            for (Address one : inside) {
                simulation.cut(one, other);
                simulation.cut(other, one);
            }
        }
    }

    /** Delivers the messages between the named nodes, or between all, and those that they cause. */
    void settle(Line line) {
        List<Address> among = named(line, line.arguments());
        repeat(() -> deliverNext(
                message -> among.isEmpty() || (among.contains(message.from()) && among.contains(message.to()))));
    }

    /** Delivers messages and fires timers for this time, or else until something changes. */
    void run(Optional<Long> millis) {
        long deadline = simulation.nowMicros() + millis.orElse(MAX_QUIET_MILLIS) * 1_000;
        long changes = recorder.changeCount();
        repeat(() -> (millis.isPresent() || recorder.changeCount() == changes)
                && (deliverNext(message -> true) || fireNext(deadline)));
        if (recorder.changeCount() == changes && !hasEnded.getAsBoolean()) {
            recorder.note(Text.of("explore.nothing-changes"));
        }
    }

    private void repeat(BooleanSupplier step) {
        for (int events = 1; !hasEnded.getAsBoolean() && step.getAsBoolean(); events++) {
            if (events == MAX_EVENTS_PER_ACTION || control.inFlight().size() > MAX_IN_FLIGHT) {
                throw new Violation(Property.RPC_BUDGET, Text.of("explore.endless", events));
            }
        }
    }

    private boolean deliverNext(Predicate<Message> isChosen) {
        Optional<InFlight> next = control.inFlight().stream()
                .filter(copy -> !held.contains(copy) && isChosen.test(copy.message()))
                .findFirst();
        if (next.isEmpty()) {
            return false;
        }
        Message message = next.get().message();
        if (!MessageLabels.isOfRaft(message) && simulation.isCut(message.from(), message.to())) {
            noteLoss(message);
        }
        control.deliver(next.get());
        return true;
    }

    private boolean fireNext(long deadline) {
        Optional<Timer> next = control.timers().stream().findFirst().filter(timer -> timer.dueMicros() <= deadline);
        next.ifPresentOrElse(control::fire, () -> control.advanceTo(deadline));
        return next.isPresent();
    }

    /** The oldest messages in flight. */
    List<Position.Message> messages() {
        Multiset<String> seen = HashMultiset.create();
        List<Position.Message> messages = new ArrayList<>();
        for (InFlight copy : Iterables.limit(control.inFlight(), MAX_SHOWN)) {
            Message message = copy.message();
            String selector = message.from() + " " + message.to() + " " + kindOf(message);
            int earlier = seen.add(selector, 1);
            messages.add(new Position.Message(
                    message.id(),
                    message.from().text(),
                    message.to().text(),
                    message.isReply(),
                    recorder.labelOf(message),
                    protocol.message(message),
                    earlier == 0 ? selector : selector + " " + (earlier + 1),
                    held.contains(copy),
                    isIneffective(message),
                    control.canArrive(message) && simulation.isIgnored(message)));
        }
        return messages;
    }
}
