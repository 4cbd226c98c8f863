// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.SINGLE_OWNER;
import static io.multiraft.grader.check.Violation.require;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.Config;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab4.spec.GroupUnderTest.Server;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.NodeFailure;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.service.ClientRequest;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/**
 * A scenario that shows when a group checks the owner of a bucket. A leader accepts a Put and a Get while its group
 * serves the bucket, but the log already contains a configuration that takes the bucket away.
 *
 * <p>This test must also work in step 4A, in which a group adopts only one configuration. Therefore the leader that
 * accepts the commands runs in a separate simulation, in which the configuration that takes the bucket away does not
 * exist yet.
 */
public final class LostBucketScenario {
    private static final long AWAIT_TIMEOUT_MICROS = 3_000_000;
    private static final long OTHER_GID = 2;
    private static final String KEY = "k";

    private final Implementations implementations;
    private final Simulation simulation;
    private final long seed;
    private final List<Text> story = new ArrayList<>();
    private boolean storesKey = true;

    /**
     * What a leader has passed to its replicated service.
     *
     * @param get empty if the leader did not pass the Get as a read
     */
    private record AcceptedCommands(ClientRequest put, Optional<ClientRequest> get) {}

    /** Prepares the test. */
    public LostBucketScenario(Implementations implementations, long seed) {
        this.implementations = implementations;
        this.seed = seed;
        this.simulation = newSimulation();
    }

    private Simulation newSimulation() {
        return new Simulation(seed, NetworkModel.RELIABLE, DiskModel.FAST);
    }

    /** The simulation in which the command is executed. */
    public Simulation simulation() {
        return simulation;
    }

    /** What the test has done so far. The list grows. */
    public List<Text> story() {
        return Collections.unmodifiableList(story);
    }

    private void recordStep(Text sentence) {
        story.add(sentence);
        simulation.recordTestStep(sentence);
        simulation.recordSentence(sentence);
    }

    /** Leaves out the only part that stores a key, for a group that has no keys yet. */
    public LostBucketScenario withoutKeys() {
        storesKey = false;
        return this;
    }

    /** Executes the test; throws a violation if the group executes one of the commands. */
    public void execute() {
        Config initial = Config.initial(3);
        Config owned = config(1, GroupUnderTest.GID);
        AcceptedCommands accepted = acceptCommands(List.of(initial, owned));

        GroupUnderTest group = boot(simulation, List.of(initial, owned, config(2, OTHER_GID)));
        Server leader = group.leader();
        leader.store().takeExecutions();
        leader.replica().takeApplied();
        group.log().append(accepted.put().command(), Optional.of(accepted.put()));
        long index = group.log().lastIndex();
        story.add(Text.of("shard.story.bucket-lost"));
        recordStep(Text.of("shard.story.put-committed", KEY, index));
        boolean avoidsKeys =
                avoidsKeys(() -> await(simulation, () -> leader.replica().appliedIndex() >= index));
        require(
                avoidsKeys && leader.store().takeExecutions().isEmpty(),
                SINGLE_OWNER,
                () -> Text.of("shard-spec.executed-after-loss", KEY, leader, index));
        leader.replica().takeApplied().stream()
                .flatMap(applied -> applied.result().stream())
                .forEach(result -> require(
                        isWrongGroup(result.reply()),
                        SINGLE_OWNER,
                        () -> Text.of("shard-spec.not-rejected-after-loss", KEY, leader, index)));
        accepted.get().ifPresent(get -> {
            recordStep(Text.of("shard.story.get-executed", KEY, leader));
            List<ByteString> reply = new ArrayList<>();
            require(
                    avoidsKeys(() -> reply.add(leader.replica().executeRead(get))) && isWrongGroup(reply.get(0)),
                    SINGLE_OWNER,
                    () -> Text.of("shard-spec.read-after-loss", KEY, leader));
        });
    }

    /** A group without keys reaches their gap if it tries to execute a command. */
    private boolean avoidsKeys(Runnable command) {
        if (storesKey) {
            command.run();
            return true;
        }
        return ModelBasedTest.runUpToGap(command);
    }

    /** A report shows only {@link #simulation}, so a failure of the separate simulation is repeated there. */
    private AcceptedCommands acceptCommands(List<Config> history) {
        try {
            return acceptCommands(newSimulation(), history);
        } catch (Violation | NodeFailure e) {
            acceptCommands(simulation, history);
            throw e;
        }
    }

    /** Lets a leader accept a Put and a Get, and checks that it executes the Put if its group keeps the bucket. */
    private AcceptedCommands acceptCommands(Simulation earlier, List<Config> history) {
        GroupUnderTest group = boot(earlier, history);
        Server leader = group.leader();
        group.delayCommits(true);
        ScriptedPeer client = earlier.addScriptedPeer(new Address("client"));
        send(client, leader, 101, KvCommands.command(Operation.PUT, KEY, "v"));
        await(earlier, () -> findClientCommand(group.log()).isPresent());
        ClientRequest put = findClientCommand(group.log())
                .orElseThrow(() -> new Violation(LIVENESS, Text.of("shard-spec.put-not-submitted", KEY, leader)));
        if (!storesKey) {
            group.changeLeader(leader, 0, true); // a new leader executes no read until it can commit
        }
        send(client, leader, 102, KvCommands.command(Operation.GET, KEY, ""));
        await(earlier, () -> leader.replica().lastRead().isPresent());
        AcceptedCommands accepted = new AcceptedCommands(put, leader.replica().lastRead());
        if (!storesKey) {
            return accepted;
        }
        leader.store().takeExecutions();
        group.delayCommits(false);
        await(earlier, () -> leader.replica().appliedIndex() >= group.log().lastIndex());
        // a group that rejects all commands would otherwise pass
        require(
                !leader.store().takeExecutions().isEmpty(),
                LIVENESS,
                () -> Text.of("shard-spec.put-not-executed", KEY));
        return accepted;
    }

    private static void send(ScriptedPeer client, Server server, long clientId, KvCommand command) {
        ShardRequest request = ShardRequest.newBuilder()
                .setClientId(clientId)
                .setSequence(1)
                .setCommand(command)
                .build();
        client.send(server.address(), ShardKvServiceGrpc.getDoCommandMethod(), request);
    }

    private static Optional<ClientRequest> findClientCommand(ScriptedLog log) {
        return LongStream.rangeClosed(1, log.lastIndex())
                .mapToObj(index -> log.entry(index).client())
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Config config(long version, long owner) {
        return new Config(
                version,
                List.of(owner, owner, owner),
                new TreeMap<>(Map.of(owner, List.of(new Address("g" + owner + "-1")))));
    }

    private GroupUnderTest boot(Simulation world, List<Config> history) {
        new ScriptedConfigServer(world, history);
        GroupUnderTest group =
                new GroupUnderTest(world, implementations, ShardOptions.DEFAULT, 3, 1, false, key -> List.of(KEY));

        group.boot();
        long latest = history.size() - 1L;
        Server leader = group.leader();
        group.tolerateMissingKeys(storesKey ? 0 : history.get(0).buckets().size());
        boolean adopted = await(world, () -> {
            long version = leader.member() == null ? 0 : leader.status(0).getConfigVersion();
            if (version > 0 && latest > 1 && story.isEmpty()) {
                recordStep(Text.of("shard.story.commands-arrive", KEY, leader));
            }
            return version == latest;
        });
        require(
                adopted,
                LIVENESS,
                () -> Text.of("shard-spec.version-not-adopted", latest, AWAIT_TIMEOUT_MICROS / 1_000_000));
        return group;
    }

    private static boolean await(Simulation world, BooleanSupplier condition) {
        return world.runUntil(world.nowMicros() + AWAIT_TIMEOUT_MICROS, condition);
    }

    private static boolean isWrongGroup(ByteString reply) {
        try {
            return KvReply.parseFrom(reply).getError() == ErrorCode.WRONG_GROUP;
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }
}
