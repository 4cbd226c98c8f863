// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.common.collect.Lists;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A client reaches all servers of a group, but the leader that it knows stays cut off in a minority, whose other server
 * still names it. The servers are scripted, and the client must find the leader of the majority.
 */
public final class ClientPartitionTest extends ModelBasedTest<Void> {
    /** Enough for a client that chooses servers at random, almost certainly. */
    private static final int ATTEMPTS_PER_SERVER = 30;

    /** The deadline allows all these attempts, even with the longest pauses. */
    private static final KvClientOptions OPTIONS = KvClientOptions.DEFAULT.withDeadline(Duration.ofMinutes(5));

    private static final int LISTED_ATTEMPTS = 6;
    private static final long REPLY_DELAY_MICROS = 1_000;
    private static final Address CLIENT = new Address("c1");

    /** What the leader of the minority does with a command. */
    public enum OldLeader {
        IS_SILENT,
        HAS_STEPPED_DOWN,
        TIMES_OUT
    }

    /** The first server of {@code minority} is the old leader. The majority's followers may know no leader. */
    private record Partition(
            List<Address> servers,
            List<Address> minority,
            OldLeader oldLeader,
            Address newLeader,
            boolean isNewLeaderKnown) {}

    private final KvClientFactory factory;
    private final Partition partition;
    private final Simulation simulation;
    private final List<Address> asked = new ArrayList<>();
    private boolean isSplit;

    private ClientPartitionTest(KvClientFactory factory, Partition partition, long seed) {
        this.factory = factory;
        this.partition = partition;
        this.simulation = new Simulation(seed, NetworkModel.IN_ORDER, DiskModel.FAST);
    }

    /** The tests for a client of lab 2, which may stay with a server that replies {@code TIMEOUT}. */
    public static List<RandomSteps<?>> all(KvClientFactory factory, long seed) {
        return all(factory, List.of(OldLeader.IS_SILENT, OldLeader.HAS_STEPPED_DOWN), seed);
    }

    /** A test for every minority of three and of five servers, with every old and every new leader. */
    public static List<RandomSteps<?>> all(KvClientFactory factory, List<OldLeader> oldLeaders, long seed) {
        List<RandomSteps<?>> tests = new ArrayList<>();
        for (OldLeader oldLeader : oldLeaders) {
            for (Partition partition : Cases.concat(partitionsOf(3, oldLeader), partitionsOf(5, oldLeader))) {
                tests.add(new RandomSteps<Void>(List.of(), () -> new ClientPartitionTest(factory, partition, seed)));
            }
        }
        return tests;
    }

    private static List<Partition> partitionsOf(int size, OldLeader oldLeader) {
        List<Address> servers = ScriptedCluster.addresses(size);
        List<Partition> partitions = new ArrayList<>();
        for (List<Address> pair : Lists.cartesianProduct(servers, servers)) {
            List<Address> minority = pair.stream().distinct().toList();
            for (Address newLeader : servers) {
                if (2 * minority.size() < size && !minority.contains(newLeader)) {
                    partitions.add(
                            new Partition(servers, minority, oldLeader, newLeader, /* isNewLeaderKnown= */ true));
                    partitions.add(
                            new Partition(servers, minority, oldLeader, newLeader, /* isNewLeaderKnown= */ false));
                }
            }
        }
        return partitions;
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.of(simulation);
    }

    @Override
    public void execute(List<Void> none) {
        ReplyingServers.addTo(simulation, partition.servers(), REPLY_DELAY_MICROS, this::recordAndReply);
        ClientNode<KvCommand, KvResult> client =
                ClientNode.ofStore(simulation, CLIENT, () -> factory.create(partition.servers(), OPTIONS));
        Address oldLeader = partition.minority().get(0);
        record(Text.of("kv-spec.partition.leads", oldLeader, partition.servers().size()));
        requireResult(client, oldLeader);

        isSplit = true;
        record(Text.of("kv-spec.partition.begins", Text.list(partition.minority()), partition.newLeader()));
        record(
                switch (partition.oldLeader()) {
                    case IS_SILENT -> Text.of("kv-spec.partition.silent", oldLeader);
                    case HAS_STEPPED_DOWN -> Text.of("kv-spec.partition.replies", oldLeader, ErrorCode.NOT_LEADER);
                    case TIMES_OUT -> Text.of("kv-spec.partition.replies", oldLeader, ErrorCode.TIMEOUT);
                });
        if (partition.minority().size() > 1) {
            recordResult(
                    Text.of("kv-spec.partition.stale-hint", partition.minority().get(1), oldLeader));
        }
        requireResult(client, partition.newLeader());
    }

    private void requireResult(ClientNode<KvCommand, KvResult> client, Address leader) {
        record(Text.of("kv-spec.partition.put", CLIENT));
        asked.clear();
        List<KvResult> results = new ArrayList<>();
        client.execute(KvCommands.command(Operation.PUT, "k", "v"), results::add);
        simulation.runUntil(
                simulation.nowMicros() + OPTIONS.deadline().toNanos() / 1_000,
                () -> !results.isEmpty()
                        || asked.size()
                                >= ATTEMPTS_PER_SERVER * partition.servers().size());
        if (results.contains(new KvResult.Done())) {
            return;
        }
        Text last = Text.list(asked.subList(Math.max(0, asked.size() - LISTED_ATTEMPTS), asked.size()));
        boolean isTrapped = results.isEmpty() && asked.size() > LISTED_ATTEMPTS && !asked.contains(leader);
        throw new Violation(
                Property.LIVENESS,
                isTrapped
                        ? Text.of("kv-spec.partition.trapped", CLIENT, leader, asked.size(), last)
                        : Text.of("kv-spec.partition.no-result", CLIENT, leader, asked.size()));
    }

    private Optional<KvReply> recordAndReply(Message request) {
        asked.add(request.to());
        return replyOf(request.to());
    }

    private Optional<KvReply> replyOf(Address server) {
        Address oldLeader = partition.minority().get(0);
        if (server.equals(isSplit ? partition.newLeader() : oldLeader)) {
            return reply(ErrorCode.OK, "");
        } else if (server.equals(oldLeader)) {
            return switch (partition.oldLeader()) {
                case IS_SILENT -> Optional.empty();
                case HAS_STEPPED_DOWN -> reply(ErrorCode.NOT_LEADER, "");
                case TIMES_OUT -> reply(ErrorCode.TIMEOUT, "");
            };
        } else if (!isSplit || partition.minority().contains(server)) {
            return reply(ErrorCode.NOT_LEADER, oldLeader.text());
        }
        return reply(
                ErrorCode.NOT_LEADER,
                partition.isNewLeaderKnown() ? partition.newLeader().text() : "");
    }

    static Optional<KvReply> reply(ErrorCode error, String leaderHint) {
        return Optional.of(
                KvReply.newBuilder().setError(error).setLeaderHint(leaderHint).build());
    }
}
