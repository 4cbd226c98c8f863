// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.Config;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.GroupUnderTest.Server;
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
import io.multiraft.shard.rpc.StatusRequest;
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
        await(simulation, () -> leader.replica().appliedIndex() >= index);
        String facts =
                "When a leader accepted PUT " + KEY + ", its group served the bucket. But before this command, the log"
                        + " contains version 2 of the configuration, with which the group loses the bucket. So the"
                        + " group must reject the command with WRONG_GROUP when it applies the entry";
        Violation.unless(
                leader.store().takeExecutions().isEmpty(),
                Property.SINGLE_OWNER,
                () -> facts + ", but " + leader.address() + " executes it");
        leader.replica().takeApplied().stream()
                .flatMap(applied -> applied.result().stream())
                .forEach(result -> Violation.unless(
                        isWrongGroup(result.reply()),
                        Property.SINGLE_OWNER,
                        () -> facts + ", but " + leader.address() + " replies with another result"));
        accepted.get()
                .ifPresent(get -> Violation.unless(
                        isWrongGroup(leader.replica().executeRead(get)),
                        Property.SINGLE_OWNER,
                        () -> "When a leader accepted GET " + KEY + ", its group served the bucket. But before the read"
                                + " is executed, the group adopts version 2 of the configuration, with which it loses"
                                + " the bucket. So the application's read must return WRONG_GROUP, but on "
                                + leader.address() + " it returns another result"));
    }

    /** Lets a leader accept a Put and a Get, and checks that it executes the Put if its group keeps the bucket. */
    private AcceptedCommands acceptCommands(List<Config> history) {
        Simulation earlier = newSimulation();
        GroupUnderTest group = boot(earlier, history);
        Server leader = group.leader();
        group.delayCommits(true);
        ScriptedPeer client = earlier.addScriptedPeer(new Address("client"));
        send(client, leader, 101, KvCommands.command(Operation.PUT, KEY, "v"));
        await(earlier, () -> findClientCommand(group.log()).isPresent());
        ClientRequest put = findClientCommand(group.log())
                .orElseThrow(() -> new Violation(
                        Property.LIVENESS,
                        "The leader of a group that owns all buckets does not submit PUT " + KEY
                                + " to the replicated service"));
        send(client, leader, 102, KvCommands.command(Operation.GET, KEY, ""));
        await(earlier, () -> leader.replica().lastRead().isPresent());
        AcceptedCommands accepted = new AcceptedCommands(put, leader.replica().lastRead());
        leader.store().takeExecutions();
        group.delayCommits(false);
        await(earlier, () -> leader.replica().appliedIndex() >= group.log().lastIndex());
        // a group that rejects all commands would otherwise pass
        Violation.unless(
                !leader.store().takeExecutions().isEmpty(),
                Property.LIVENESS,
                () -> "A group owns all buckets and has committed PUT " + KEY + ", but its leader does not execute it");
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
        GroupUnderTest group = new GroupUnderTest(
                world,
                implementations,
                ShardOptions.DEFAULT,
                List.of(ScriptedConfigServer.ADDRESS),
                false,
                key -> List.of(KEY));
        group.boot();
        group.changeLeader(group.servers().get(0), 0, true);
        long latest = history.size() - 1L;
        Server leader = group.leader();
        boolean adopted = await(
                world,
                () -> leader.member() != null
                        && leader.member()
                                        .status(StatusRequest.getDefaultInstance())
                                        .getConfigVersion()
                                == latest);
        Violation.unless(
                adopted,
                Property.LIVENESS,
                () -> "The Status of a group's leader does not show version " + latest + " of the configuration within "
                        + AWAIT_TIMEOUT_MICROS / 1_000_000 + " s after the group's start");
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
