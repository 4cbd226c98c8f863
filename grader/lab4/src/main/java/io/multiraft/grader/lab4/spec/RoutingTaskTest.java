// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.PROTOCOL;
import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.lab4.spec.ShardModelTest.MILLI;

import io.multiraft.config.Config;
import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.lab2.spec.ReplyingServers;
import io.multiraft.grader.lab2.spec.ScriptedClients;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.ShardClientFactory;
import io.multiraft.shard.rpc.ShardRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * For each {@link RoutingTask}, a short exchange between the client and two scripted groups. The bucket of the only key
 * belongs to group 2 in version 1, and to group 1 in version 2.
 */
public final class RoutingTaskTest extends ModelBasedTest<Void> {
    private static final Address CLIENT = new Address("c1");
    private static final Map<Long, List<Address>> GROUPS = new TreeMap<>(Map.of(1L, serversOf(1), 2L, serversOf(2)));
    private static final long FIRST_OWNER = 2;
    private static final long NEXT_OWNER = 1;
    private static final int BUCKETS = 10;
    private static final KvCommand PUT = KvCommands.command(Operation.PUT, "k", "v");
    private static final KvCommand GET = KvCommands.command(Operation.GET, "k", "");
    private static final int BUCKET = Key2BucketID.of(PUT.getKey(), BUCKETS);

    /** What the handout allows for a command that a group can execute. */
    private static final long WAIT_MILLIS = 3_000;

    /** Even a client that chooses servers at random and makes long pauses tries a second server in this time. */
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private final RoutingTask task;
    private final ShardClientFactory factory;
    private final Simulation simulation;
    private final List<Message> requests = new ArrayList<>();
    private final List<KvResult> results = new ArrayList<>();
    private final List<Integer> commandsOfResults = new ArrayList<>();
    private int submitted;
    private Function<Address, Optional<KvReply>> replyOf = server -> Optional.empty();
    private int latestVersion = 1;
    private final FixedConfigClient configClient = new FixedConfigClient(
            List.of(Config.initial(BUCKETS), config(1, FIRST_OWNER), config(2, NEXT_OWNER)), () -> latestVersion);
    private ClientNode<KvCommand, KvResult> client;

    private RoutingTaskTest(RoutingTask task, ShardClientFactory factory, long seed) {
        this.task = task;
        this.factory = factory;
        this.simulation = new Simulation(seed, NetworkModel.IN_ORDER, DiskModel.FAST);
    }

    /** The fixed sequence of events that tests {@code task}. */
    public static RandomSteps<?> of(RoutingTask task, ShardClientFactory factory, long seed) {
        return new RandomSteps<Void>(List.of(), () -> new RoutingTaskTest(task, factory, seed));
    }

    private static List<Address> serversOf(long gid) {
        return Stream.of(1, 2, 3).map(id -> new Address("g" + gid + "-" + id)).toList();
    }

    private static Config config(long version, long ownerOfKey) {
        List<Long> owners = new ArrayList<>(Collections.nCopies(BUCKETS, NEXT_OWNER));
        owners.set(BUCKET, ownerOfKey);
        return new Config(version, owners, new TreeMap<>(GROUPS));
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.of(simulation);
    }

    @Override
    public void execute(List<Void> none) {
        List<Address> servers = GROUPS.values().stream().flatMap(List::stream).toList();
        ReplyingServers.addTo(simulation, servers, MILLI, this::recordAndReply);
        if (task == RoutingTask.END) {
            crashConfigServers(); // before the client starts, because it may query at once
        }
        client = ClientNode.ofStore(
                simulation, CLIENT, () -> factory.create(configClient, KvClientOptions.DEFAULT.withDeadline(DEADLINE)));
        record(Text.of("routing-task.owner", latestVersion, BUCKET, FIRST_OWNER));
        switch (task) {
            case QUERY -> query();
            case END -> end();
            case SEND -> send();
            case RETURN_RESULTS -> returnResults();
            case FOLLOW_HINT -> followHint();
            case FIND_NEW_OWNER -> findNewOwner();
            case GIVE_UP -> giveUp();
        }
    }

    private void crashConfigServers() {
        record(Text.of("shard-spec.config-servers-crash"));
        configClient.setDown(true);
    }

    private void query() {
        submit(PUT);
        require(
                await(() -> configClient.queryCount() > 0),
                LIVENESS,
                () -> Text.of("routing-task.no-query", CLIENT, WAIT_MILLIS));
    }

    /**
     * A command ends without a configuration, and must leave no timer behind. The client may still repeat its query until
     * it succeeds, or query at the pace that it had before the command.
     */
    private void end() {
        int whileIdle = countQueriesWithin(4 * WAIT_MILLIS);
        submit(PUT);
        awaitDeadline();
        record(Text.of("shard-spec.config-servers-return"));
        configClient.setDown(false);
        configClient.tolerateGaps();
        countQueriesWithin(WAIT_MILLIS);
        int queries = countQueriesWithin(WAIT_MILLIS);
        boolean pollsFromStart = whileIdle > 1;
        require(results.size() == 1, PROTOCOL, () -> Text.of("routing-task.second-result", CLIENT, 1));
        Efficiency.require(
                requests.isEmpty() && (pollsFromStart || queries <= 1),
                Property.RPC_BUDGET,
                () -> Text.of("routing-task.active-after-result", CLIENT, requests.size(), queries, WAIT_MILLIS));
    }

    private int countQueriesWithin(long millis) {
        int before = configClient.queryCount();
        simulation.runUntil(simulation.nowMicros() + millis * MILLI);
        return configClient.queryCount() - before;
    }

    private void send() {
        submit(PUT);
        require(
                await(() -> !requests.isEmpty()),
                LIVENESS,
                () -> Text.of("routing-task.not-sent", CLIENT, FIRST_OWNER, WAIT_MILLIS));
        Address server = requests.get(0).to();
        ShardRequest request = requests.get(0).parse(ShardRequest.parser());
        require(
                GROUPS.get(FIRST_OWNER).contains(server),
                PROTOCOL,
                () -> Text.of("routing-task.wrong-group", CLIENT, server, BUCKET, FIRST_OWNER));
        require(request.getCommand().equals(PUT), PROTOCOL, () -> Text.of("routing-task.other-command", CLIENT));
        require(
                request.getSequence() > 0,
                PROTOCOL,
                () -> Text.of("kv-spec.client-first-sequence", PUT.getOperation(), request.getSequence()));
    }

    private void returnResults() {
        record(Text.of("routing-task.all-reply", ErrorCode.OK));
        replyOf = server ->
                Optional.of(KvReply.newBuilder().setValue(PUT.getValue()).build());
        submit(PUT);
        submit(GET);
        requireResult(0, new KvResult.Done());
        requireResult(1, new KvResult.Found(PUT.getValue()));
        record(Text.of("routing-task.all-reply", ErrorCode.NO_SUCH_KEY));
        replyOf = server -> reply(ErrorCode.NO_SUCH_KEY, "");
        submit(GET);
        requireResult(2, new KvResult.NoSuchKey());
    }

    /** The leader is the server before the one that the client asks first. */
    private void followHint() {
        record(Text.of("routing-task.followers-name-leader"));
        List<Address> members = GROUPS.get(FIRST_OWNER);
        replyOf = server -> {
            Address leader =
                    members.get(Math.floorMod(members.indexOf(requests.get(0).to()) - 1, members.size()));
            return server.equals(leader) ? reply(ErrorCode.OK, "") : reply(ErrorCode.NOT_LEADER, leader.text());
        };
        submit(PUT);
        requireResult(0, new KvResult.Done());
        Efficiency.require(
                requests.size() == 2,
                Property.RPC_BUDGET,
                () -> Text.of("routing-task.hint-ignored", CLIENT, requests.size()));
    }

    private void findNewOwner() {
        replyOf = server -> reply(ErrorCode.OK, "");
        submit(PUT);
        requireResult(0, new KvResult.Done());
        latestVersion++;
        record(Text.of("routing-task.owner", latestVersion, BUCKET, NEXT_OWNER));
        record(Text.of("routing-task.former-owner-rejects", FIRST_OWNER));
        replyOf = server -> reply(GROUPS.get(NEXT_OWNER).contains(server) ? ErrorCode.OK : ErrorCode.WRONG_GROUP, "");
        submit(PUT);
        requireResult(1, new KvResult.Done());
    }

    private void giveUp() {
        record(Text.of("routing-task.none-replies"));
        submit(PUT);
        awaitDeadline();
        require(
                requests.stream().map(Message::to).distinct().count() > 1,
                LIVENESS,
                () -> Text.of("routing-task.no-second-server", CLIENT));
    }

    /** The only command must be given up. */
    private void awaitDeadline() {
        long beginEvent = simulation.eventCount();
        long limitMillis = DEADLINE.toMillis() + WAIT_MILLIS;
        require(
                simulation.runUntil(simulation.nowMicros() + limitMillis * MILLI, () -> !results.isEmpty()),
                LIVENESS,
                () -> Text.of(
                        "kv-spec.client-misses-deadline",
                        PUT.getOperation(),
                        DEADLINE.toMillis(),
                        limitMillis,
                        beginEvent));
        require(
                results.get(0) instanceof KvResult.GaveUp,
                PROTOCOL,
                () -> Text.of("kv-spec.client-invents-result", PUT.getOperation(), describe(results.get(0))));
    }

    private void submit(KvCommand command) {
        record(Text.of("kv-spec.client-gets", ScriptedClients.describe(command)));
        int position = submitted++;
        client.execute(command, result -> {
            results.add(result);
            commandsOfResults.add(position);
        });
    }

    private boolean await(BooleanSupplier condition) {
        return simulation.runUntil(simulation.nowMicros() + WAIT_MILLIS * MILLI, condition);
    }

    private void requireResult(int position, KvResult expected) {
        require(
                await(() -> results.size() > position),
                LIVENESS,
                () -> Text.of("routing-task.no-result", CLIENT, position + 1, WAIT_MILLIS));
        int reported = commandsOfResults.get(position);
        String finding = reported < position ? "routing-task.second-result" : "routing-task.early-result";
        require(reported == position, PROTOCOL, () -> Text.of(finding, CLIENT, reported + 1));
        KvResult result = results.get(position);
        if (result instanceof KvResult.GaveUp gaveUp) {
            throw new Violation(LIVENESS, Text.of("routing-task.gives-up", CLIENT, position + 1, gaveUp.reason()));
        }
        require(
                result.equals(expected),
                PROTOCOL,
                () -> Text.of("routing-task.wrong-result", CLIENT, position + 1, describe(result), describe(expected)));
    }

    private static String describe(KvResult result) {
        String name = result.getClass().getSimpleName();
        return result instanceof KvResult.Found found
                ? name + "(\"" + found.value().toStringUtf8() + "\")"
                : name;
    }

    private static Optional<KvReply> reply(ErrorCode error, String leaderHint) {
        return Optional.of(
                KvReply.newBuilder().setError(error).setLeaderHint(leaderHint).build());
    }

    private Optional<KvReply> recordAndReply(Message request) {
        requests.add(request);
        return replyOf.apply(request.to());
    }
}
