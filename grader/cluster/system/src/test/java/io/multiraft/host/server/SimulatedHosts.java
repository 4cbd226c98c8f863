// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import io.grpc.MethodDescriptor;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.NodeFailure;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.host.membership.Membership;
import io.multiraft.host.membership.RefusedException;
import io.multiraft.host.membership.SimulatedGreetings;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.host.storage.VolatileStorage;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.storage.Storage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs servers in a {@link Simulation} as {@link Server} runs them on sockets: with their {@link Membership}, their
 * {@link GroupMemberNode} and its router. Only streams and disks are imitated; every write is durable at once.
 */
public final class SimulatedHosts {
    /** Longer than a message travels, so that none reaches a process that has not accepted its stream. */
    private static final Duration START_TIME = Duration.ofMillis(30);

    private final Simulation simulation;
    private final SimulatedGreetings greetings;
    private final Map<Address, Incarnation> running = new HashMap<>();
    private final Map<Address, SimNode> nodes = new HashMap<>();
    private BiConsumer<Address, Address> onSend = (from, to) -> {};

    public SimulatedHosts(long seed) {
        simulation = new Simulation(seed, NetworkModel.RELIABLE, DiskModel.FAST);
        greetings = new SimulatedGreetings(simulation, (from, to) -> onSend.accept(from, to));
    }

    public Simulation simulation() {
        return simulation;
    }

    /** Tells {@code listener} the sender and the receiver whenever a server tries to reach another. */
    public void observe(BiConsumer<Address, Address> listener) {
        onSend = listener;
    }

    /** Gives a client the router that it has in a {@link ClientHost}. */
    public static Node withRouter(Node client) {
        return (context, services) -> client.start(new GroupRouter(context, List.of(), group -> {}), services);
    }

    /** Starts a server; {@code onRefusal} is told the reason if it stops by itself. */
    public void start(ServerDefinition definition, VolatileStorage disk, Consumer<String> onRefusal) {
        run(START_TIME);
        Incarnation server = new Incarnation(definition, disk, onRefusal);
        Address address = definition.address();
        running.put(address, server);
        greetings.attach(address, server.membership, failure -> {
            if (!(failure instanceof RefusedException)) {
                throw failure;
            }
            refuse(address, failure.getMessage());
        });
        server.membership.start(() -> simulation.after(0, () -> {
            if (server.equals(running.get(address))) {
                boot(address);
            }
        }));
    }

    private void boot(Address address) {
        if (nodes.containsKey(address)) {
            simulation.powerOn(nodes.get(address));
        } else {
            nodes.put(address, simulation.addNode(address, report -> running.get(address)));
        }
    }

    private void refuse(Address address, String reason) {
        Incarnation server = running.get(address);
        stop(address);
        server.onRefusal.accept(reason);
    }

    public void stop(Address address) {
        Optional.ofNullable(running.remove(address)).ifPresent(server -> server.membership.close());
        Optional.ofNullable(nodes.get(address)).ifPresent(node -> simulation.powerOff(node, 0));
    }

    public boolean isRunning(Address address) {
        return running.containsKey(address);
    }

    /** What a running server says about its members and its problems. */
    public StatusReply status(Address address) {
        return running.get(address)
                .membership
                .describe(StatusReply.newBuilder())
                .build();
    }

    public void run(Duration duration) {
        runUntil(() -> false, duration);
    }

    public void runUntil(BooleanSupplier condition, Duration limit) {
        long end = simulation.nowMicros() + limit.toNanos() / 1_000;
        while (true) {
            try {
                simulation.runUntil(end, condition);
                return;
            } catch (NodeFailure failure) {
                if (!failure.getMessage().contains(RefusedException.class.getSimpleName())) {
                    throw failure;
                }
                refuse(failure.node(), failure.getMessage());
            }
        }
    }

    /** A server from one start until it stops. */
    private final class Incarnation implements Node {
        private final ServerDefinition definition;
        private final VolatileStorage disk;
        private final Consumer<String> onRefusal;
        private final Membership membership;

        /** The receivers, each with the sum of both guards' revisions at the time when the stream was opened. */
        private final Map<Incarnation, Integer> streams = new HashMap<>();

        Incarnation(ServerDefinition definition, VolatileStorage disk, Consumer<String> onRefusal) {
            this.definition = definition;
            this.disk = disk;
            this.onRefusal = onRefusal;
            membership =
                    Membership.open(definition.memberOptions(), disk, Path.of("data"), warning -> {}, advice -> {});
        }

        @Override
        public void start(NodeContext context, Services services) {
            NodeContext guarded = new ForwardingNodeContext(context) {
                @Override
                public Storage storage() {
                    return disk;
                }

                @Override
                public <Q, R> void call(
                        Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
                    if (hasStreamTo(peer)) {
                        super.call(peer, rpc, request, options, onReply);
                    }
                }
            };
            new GroupMemberNode(definition, membership, warning -> {}).start(guarded, services);
        }

        /** As in the transport, the guards are asked only when a stream is opened. */
        private boolean hasStreamTo(Address peer) {
            Address self = definition.address();
            Incarnation receiver = running.get(peer);
            onSend.accept(self, peer);
            if (receiver == null) {
                return false;
            }
            int revisions = membership.revision() + receiver.membership.revision();
            if (streams.getOrDefault(receiver, -1) != revisions
                    && !simulation.isCut(self, peer)
                    && membership.mayConnect(peer)) {
                if (receiver.membership.accepts(self, membership.greetingFor(peer))) {
                    streams.put(receiver, revisions);
                } else {
                    membership.refusedBy(peer);
                }
            }
            return streams.getOrDefault(receiver, -1) == revisions;
        }
    }
}
