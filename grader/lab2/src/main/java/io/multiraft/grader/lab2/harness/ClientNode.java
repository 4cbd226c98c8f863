// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.harness;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.harness.ClientEvent;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.storage.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A simulated node with a client, which executes commands.
 *
 * @param <C> type of the commands
 * @param <R> type of their results
 */
public final class ClientNode<C extends Message, R> {
    /** The task that executes its argument as a command. */
    public static final String EXECUTE = "execute";

    private final Simulation simulation;
    private final Address address;

    /** All results so far. The task {@link #EXECUTE} replies with a position in this list. */
    private final List<R> results = new ArrayList<>();

    private ClientNode(Simulation simulation, Address address) {
        this.simulation = simulation;
        this.address = address;
    }

    /**
     * Adds a node with a client of a key-value store; {@code newClient} creates the client whenever the node starts.
     */
    public static ClientNode<KvCommand, KvResult> ofStore(
            Simulation simulation, Address address, Supplier<KvClient> newClient) {
        ClientNode<KvCommand, KvResult> node = new ClientNode<>(simulation, address);
        simulation.addNode(address, report -> {
            KvClient client = newClient.get();
            return (context, services) -> {
                client.start(context, services);
                node.register(context, services, KvCommand.parser(), client::execute);
            };
        });
        return node;
    }

    /** Adds a node with a client of the config servers {@code servers}. This client is part of the framework. */
    public static ClientNode<ConfigCommand, ConfigResult> ofConfigServers(
            Simulation simulation, Address address, List<Address> servers) {
        ClientNode<ConfigCommand, ConfigResult> node = new ClientNode<>(simulation, address);
        simulation.addNode(address, report -> {
            RetryingConfigClient client = new RetryingConfigClient(servers, ConfigClientOptions.DEFAULT);
            return (context, services) -> {
                client.start(context, services);
                node.register(context, services, ConfigCommand.parser(), client::execute);
            };
        });
        return node;
    }

    private void register(
            NodeContext context, Services services, Parser<C> parser, BiConsumer<C, Consumer<R>> execute) {
        services.handleTask(EXECUTE, (encoded, reply) -> {
            C command = decode(parser, encoded);
            ClientEvent.Called call = new ClientEvent.Called(command);
            context.trace(call);
            execute.accept(command, result -> {
                context.trace(new ClientEvent.Returned(call, result));
                results.add(result);
                reply.send(Keys.ofLong(results.size() - 1));
            });
        });
    }

    /** Crashes the node and starts it again, with a new client at the same address. */
    public void restart() {
        simulation.powerOff(simulation.node(address), 0);
        simulation.powerOn(simulation.node(address));
    }

    /** Decodes bytes that the grader itself has encoded. */
    public static <C> C decode(Parser<C> parser, ByteString encoded) {
        try {
            return parser.parseFrom(encoded);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /**
     * Executes a command. {@code onResult} is never called if the node is down, or if the node crashes or the run ends
     * before there is a result.
     */
    public void execute(C command, Consumer<R> onResult) {
        simulation.submit(
                address,
                EXECUTE,
                command.toByteString(),
                position -> onResult.accept(results.get((int) Keys.toLong(position, 0))));
    }
}
