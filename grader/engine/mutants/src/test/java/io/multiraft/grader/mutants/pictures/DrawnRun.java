// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.pictures;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor;
import io.multiraft.grader.describe.Label;
import io.multiraft.grader.describe.Label.Topic;
import io.multiraft.grader.describe.MessageLabels;
import io.multiraft.grader.describe.RunNames;
import io.multiraft.grader.harness.ClientEvent;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.LayerContext;
import io.multiraft.node.NodeContext;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.txn.rpc.TxnRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A scripted run in the simulator that is drawn as it goes. The script writes the captions; arrows and states come from
 * the run. Election timers fire only when the script says so, and delays are fixed, so no picture depends on a seed.
 */
final class DrawnRun implements Observer {
    /** Enough for two heartbeats, and less than an election timeout. */
    private static final long SETTLE_MILLIS = 120;

    private static final String ELECTION_TIMER = "election";
    private static final String TASK = "script";

    final Implementations code;
    final SequenceDiagram diagram;
    private final Simulation simulation = new Simulation(1, NetworkModel.IN_ORDER, new DiskModel(100, 101));
    private final Map<String, Runnable> electionTimers = new HashMap<>();
    private final Map<String, ScriptedPeer> clients = new HashMap<>();
    private final RunNames names = new RunNames();
    private final MessageLabels labels = new MessageLabels(names);
    private List<String> shownRpcs = List.of();
    private Consumer<Message> trigger = message -> {};
    private Runnable nextTask;
    private long sequence;

    DrawnRun(Implementations code, List<String> columns) {
        this.code = code;
        this.diagram = new SequenceDiagram(columns);
        simulation.addObserver(this);
        // no picture has a second transaction
        names.observe(
                new Address("c1"),
                new ClientEvent.Called(TxnRequest.newBuilder().setId(1).build()));
    }

    static List<Address> addresses(String... nodes) {
        return Stream.of(nodes).map(Address::new).toList();
    }

    void boot(Address server, NodeRuntime.NodeFactory factory) {
        simulation.addNode(server, report -> (context, services) -> {
            factory.create(report).start(new ScriptedElectionTimer(context), services);
            services.handleTask(TASK, (ignored, reply) -> {
                nextTask.run();
                reply.send(ByteString.EMPTY);
            });
        });
    }

    /** Begins a phase, which shows the messages of clients, and those of {@code rpcs} between servers. */
    void phase(String english, String chinese, String... rpcs) {
        diagram.beginPhase(new Words(english, chinese));
        shownRpcs = List.of(rpcs);
    }

    void showStates(Function<String, List<Words>> stateOf, String... nodes) {
        diagram.add(new SequenceDiagram.States(Maps.toMap(List.of(nodes), stateOf::apply)));
    }

    @Override
    public void onSend(Message message) {
        trigger.accept(message);
        labels.observe(message);
        if (simulation.isScripted(message.from())
                || simulation.isScripted(message.to())
                || shownRpcs.contains(message.methodName())) {
            boolean lost = simulation.isCut(message.from(), message.to())
                    || (!simulation.isScripted(message.to())
                            && !simulation.node(message.to()).isUp());
            diagram.add(new SequenceDiagram.Arrow(
                    message.from().text(), message.to().text(), Words.shown(() -> wordsOf(labels.of(message))), lost));
        }
    }

    /** The words of the pages. The sequence numbers of a script mean nothing, and most terms are beside the point. */
    private static String wordsOf(Label label) {
        boolean isEssential = label.refusal()
                || label.title().equals("OK")
                || List.of(Topic.VOTE, Topic.TRANSACTION, Topic.CHUNK, Topic.QUERY)
                        .contains(label.topic());
        return isEssential ? label.words() : label.title();
    }

    <Q extends MessageLite> ScriptedPeer.Call send(
            String client, String server, MethodDescriptor<Q, ?> rpc, Q request) {
        ScriptedPeer.Call call = clients.computeIfAbsent(client, name -> simulation.addScriptedPeer(new Address(name)))
                .send(new Address(server), rpc, request);
        onSend(call.request());
        return call;
    }

    /** The reply that has arrived after a while. */
    <R extends MessageLite> Optional<R> await(ScriptedPeer.Call call, Parser<R> parser) {
        settle();
        return call.reply(parser);
    }

    long nextSequence() {
        return ++sequence;
    }

    /** Runs {@code task} in an event of {@code server}. */
    void runOn(String server, Runnable task) {
        nextTask = task;
        simulation.submit(new Address(server), TASK, ByteString.EMPTY, result -> {});
        settle();
    }

    /** Fires the election timer, if it is set. */
    void timeOut(String server) {
        runOn(server, () -> Optional.ofNullable(electionTimers.remove(server)).ifPresent(Runnable::run));
    }

    void settle() {
        pass(SETTLE_MILLIS);
    }

    void pass(long millis) {
        simulation.runUntil(simulation.nowMicros() + millis * 1_000);
    }

    /** Runs {@code action} once, just after the next message that matches has been sent. */
    void afterNext(Predicate<Message> matches, Runnable action) {
        trigger = message -> {
            if (matches.test(message)) {
                trigger = later -> {};
                simulation.after(1, action);
            }
        };
    }

    /** Cuts the links between {@code node} and {@code others}, in both directions. */
    void cut(String node, String... others) {
        for (String other : others) {
            drop(node, other);
            drop(other, node);
        }
    }

    void drop(String from, String to) {
        simulation.cut(new Address(from), new Address(to));
    }

    void heal() {
        simulation.healNetwork();
    }

    void crash(String server) {
        simulation.powerOff(node(server), 1_000);
    }

    void restart(String server) {
        simulation.powerOn(node(server));
        settle();
    }

    SimNode node(String server) {
        return simulation.node(new Address(server));
    }

    private final class ScriptedElectionTimer extends ForwardingNodeContext {
        ScriptedElectionTimer(NodeContext context) {
            super(context);
        }

        @Override
        public void setTimer(String name, Duration delay, Runnable task) {
            if (LayerContext.chosenName(name).endsWith(ELECTION_TIMER)) {
                electionTimers.put(self().text(), task);
            } else {
                super.setTimer(name, delay, task);
            }
        }

        @Override
        public void cancelTimer(String name) {
            if (LayerContext.chosenName(name).endsWith(ELECTION_TIMER)) {
                electionTimers.remove(self().text());
            }
            super.cancelTimer(name);
        }
    }

    /** The value of a reply, or else its code. */
    static String resultOf(KvReply reply) {
        return reply.getValue().isEmpty()
                ? reply.getError().name()
                : reply.getValue().toStringUtf8();
    }
}
