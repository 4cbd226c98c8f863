// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.host.server.SimulatedHosts;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A client process in the simulator. While a caller waits for it, the simulation runs. */
final class SimulatedClient implements UnaryCalls {
    private static final String TASK = "run";

    private final SimulatedHosts hosts;
    private final SimNode node;
    private Consumer<NodeContext> nextAction;

    SimulatedClient(SimulatedHosts hosts, Node client) {
        this.hosts = hosts;
        Address name = new Address("client-" + hosts.simulation().nodes().size());
        node = hosts.simulation().addNode(name, report -> (context, services) -> {
            SimulatedHosts.withRouter(client).start(context, services);
            services.handleTask(TASK, (none, reply) -> nextAction.accept(context));
        });
    }

    /** Runs {@code command} on the client's event loop, and waits for the result that it passes to its argument. */
    <R> Optional<R> execute(Consumer<Consumer<R>> command, Duration limit) {
        CompletableFuture<R> result = new CompletableFuture<>();
        submit(context -> command.accept(result::complete));
        await(result, limit);
        return Optional.ofNullable(result.getNow(null));
    }

    private void submit(Consumer<NodeContext> action) {
        nextAction = action;
        hosts.simulation().submit(node.address(), TASK, ByteString.EMPTY, result -> {});
    }

    @Override
    public <Q, R> CompletableFuture<Optional<R>> call(Address server, MethodDescriptor<Q, R> method, Q request) {
        if (!hosts.isRunning(server)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<Optional<R>> result = new CompletableFuture<>();
        submit(context -> context.call(
                server, method, request, CallOptions.DEFAULT, reply -> result.complete(Optional.of(reply))));
        hosts.simulation().after(100_000, () -> result.complete(Optional.empty()));
        return result;
    }

    @Override
    public void await(CompletableFuture<?> future, Duration limit) {
        hosts.runUntil(future::isDone, limit);
    }

    @Override
    public long nanoTime() {
        return hosts.simulation().nowMicros() * 1_000;
    }

    @Override
    public void close() {
        hosts.simulation().powerOff(node, 0);
    }
}
