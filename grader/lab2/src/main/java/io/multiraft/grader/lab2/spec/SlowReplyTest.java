// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A client waits for a reply until its attempt times out. Each scripted server executes a command, but replies only
 * shortly before that timeout. So the client needs a single attempt.
 */
public final class SlowReplyTest extends ModelBasedTest<Void> {
    private static final KvClientOptions OPTIONS = KvClientOptions.DEFAULT;
    private static final long REPLY_DELAY_MICROS = OPTIONS.attemptTimeout().toNanos() / 1_000 * 4 / 5;
    private static final Address CLIENT = new Address("c1");
    private static final List<Address> SERVERS = ScriptedCluster.addresses(3);

    private final KvClientFactory factory;
    private final Simulation simulation;
    private int attempts;

    private SlowReplyTest(KvClientFactory factory, long seed) {
        this.factory = factory;
        this.simulation = new Simulation(seed, NetworkModel.IN_ORDER, DiskModel.FAST);
    }

    /** The test for the clients that {@code factory} creates. */
    public static RandomSteps<?> of(KvClientFactory factory, long seed) {
        return new RandomSteps<Void>(List.of(), () -> new SlowReplyTest(factory, seed));
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.of(simulation);
    }

    @Override
    public void execute(List<Void> none) {
        ReplyingServers.addTo(simulation, SERVERS, REPLY_DELAY_MICROS, this::recordAndReply);
        ClientNode<KvCommand, KvResult> client =
                ClientNode.ofStore(simulation, CLIENT, () -> factory.create(SERVERS, OPTIONS));
        List<KvResult> results = new ArrayList<>();
        client.execute(KvCommands.command(Operation.PUT, "k", "v"), results::add);
        simulation.runUntil(OPTIONS.deadline().toNanos() / 1_000, () -> !results.isEmpty());
        Violation.require(
                attempts <= 1,
                Property.RPC_BUDGET,
                () -> Text.of("kv-spec.client-retries-early", attempts, REPLY_DELAY_MICROS / 1_000));
    }

    private Optional<KvReply> recordAndReply(Message request) {
        attempts++;
        return Optional.of(KvReply.getDefaultInstance());
    }
}
