// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.ClientEvent;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.storage.Keys;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** A simulated node on whose event loop a test runs its own actions, such as the call of a client. */
public final class ControlledNode {
    private static final String TASK = "call";

    private final Simulation simulation;
    private final Address address;
    private final List<Runnable> actions = new ArrayList<>();
    private NodeContext context;

    /** Creates a node that is not booted yet. */
    public ControlledNode(Simulation simulation, Address address) {
        this.simulation = simulation;
        this.address = address;
    }

    /** Adds the node to the simulation. {@code content} is started again after each crash. */
    public void boot(Node content) {
        simulation.addNode(address, report -> (newContext, services) -> {
            context = newContext;
            services.handleTask(TASK, (number, reply) -> {
                actions.get((int) Keys.toLong(number, 0)).run();
                reply.send(ByteString.EMPTY);
            });
            content.start(newContext, services);
        });
    }

    /** The address of the node. */
    public Address address() {
        return address;
    }

    /** The context of the current incarnation; only for actions and handlers. */
    public NodeContext context() {
        return context;
    }

    /** Runs {@code action} as an event of the node, unless the node is down. */
    public void run(Runnable action) {
        actions.add(action);
        simulation.submit(address, TASK, Keys.ofLong(actions.size() - 1), done -> {});
    }

    /** Lets {@code client} execute the transaction that a history has under {@code index}. */
    public void call(
            int index, Transaction transaction, Consumer<Consumer<TxnResult>> client, Consumer<TxnResult> onResult) {
        call(
                TxnMessages.run(transaction.operations()).toBuilder()
                        .setId(index + 1L)
                        .build(),
                client,
                onResult);
    }

    /** Lets {@code client} execute {@code command}. {@code onResult} runs outside of the code under test. */
    public <R> void call(com.google.protobuf.Message command, Consumer<Consumer<R>> client, Consumer<R> onResult) {
        run(() -> {
            ClientEvent.Called call = new ClientEvent.Called(command);
            context.trace(call);
            client.accept(result -> {
                context.trace(new ClientEvent.Returned(call, Objects.requireNonNull(result, "result")));
                simulation.after(0, () -> onResult.accept(result));
            });
        });
    }

    /** Stops the node. It keeps everything that it has stored. */
    public void crash() {
        simulation.powerOff(simulation.node(address), 1_000);
    }

    /** Stops the node and starts it again. */
    public void restart() {
        crash();
        simulation.powerOn(simulation.node(address));
    }
}
