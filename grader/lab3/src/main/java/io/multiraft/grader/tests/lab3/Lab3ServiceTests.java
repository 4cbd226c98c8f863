// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import static io.multiraft.grader.lab3.campaign.ConfigCommandGenerator.join;
import static io.multiraft.grader.tests.ConfigCluster.groups;
import static io.multiraft.grader.tests.lab3.ConfigCases.group;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.ConfigJson;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.config.rpc.ErrorCode;
import io.multiraft.config.rpc.Group;
import io.multiraft.grader.check.Demand;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.harness.ResultText;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.tests.ConfigCluster;
import io.multiraft.grader.tests.ConfigTrial;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Tests the commands Join, Leave, Move and Query of the config server. */
final class Lab3ServiceTests {
    private static final Demand NO_EXCEPTION = Demand.by("3B.11");
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);

    /** The gid of a group with many servers. */
    private static final long LARGE_GID = 1_000_000;

    @Graded(step = "3B", points = 1, rules = "3B.6 3B.7")
    void aNewServerHasOnlyVersion0(ConfigTrial trial) {
        ApplicationUnderTest server = ApplicationUnderTest.withEmptyState(trial, 10);
        for (Config found : List.of(server.latest(), server.query(0))) {
            Violation.require(
                    found.equals(Config.initial(10)),
                    Property.CONFIG_HISTORY,
                    () -> Text.of("config.wrong-version-0", ConfigJson.write(found)));
        }
        ConfigReply reply = server.execute(ConfigCommands.query(1));
        Violation.require(
                reply.getError() == ErrorCode.NO_SUCH_VERSION,
                Property.CONFIG_HISTORY,
                () -> Text.of("config.missing-version-found", 1, FieldText.of(reply)));
    }

    @Graded(step = "3B", points = 3, runs = 2)
    void version6OfTheBooksExampleIsReproducedExactly(ConfigTrial trial) {
        ConfigCluster cluster = trial.cluster(3, 10);
        ConfigCluster.Client client = cluster.client();
        client.change(ConfigCommands.joinWithoutRebalance(Map.of(
                1L,
                List.of(new Address("127.0.0.1:6088"), new Address("127.0.0.1:6089"), new Address("127.0.0.1:6090")))));
        for (int bucket = 0; bucket < 5; bucket++) {
            client.change(ConfigCommands.move(bucket, 1));
        }
        String found = ConfigJson.write(client.latest());
        String expected = "{\"Version\":6,\"Buckets\":[1,1,1,1,1,0,0,0,0,0],\"Groups\":{\"1\":[\"127.0.0.1:6088\","
                + "\"127.0.0.1:6089\",\"127.0.0.1:6090\"]}}";
        cluster.checkHistory(client);
        cluster.require(
                found.equals(expected), Property.CONFIG_HISTORY, Text.of("config.wrong-example", expected, found));
    }

    @Graded(step = "3B", points = 4, rules = "3B.2 3B.3 3B.4 3B.5 3B.6 3B.8 3B.9", runs = 5)
    void eachJoinLeaveAndMoveCreatesOneVersion(ConfigTrial trial) {
        ConfigCluster cluster = trial.cluster(3, 10);
        ConfigCluster.Client client = cluster.client();
        Config initial = client.latest();
        cluster.require(
                initial.equals(Config.initial(10)),
                Property.CONFIG_HISTORY,
                Text.of("config.wrong-version-0", ConfigJson.write(initial)));
        List<ConfigCommand> commands = List.of(
                ConfigCommands.join(groups(1)),
                ConfigCommands.join(groups(2)),
                ConfigCommands.join(groups(3)),
                ConfigCommands.join(groups(1000, 1001, 1002)),
                ConfigCommands.move(3, 1000),
                ConfigCommands.move(4, 1000),
                ConfigCommands.move(4, 1000),
                ConfigCommands.leave(List.of(2L, 1001L)),
                ConfigCommands.joinWithoutRebalance(groups(7)),
                ConfigCommands.move(0, 7),
                ConfigCommands.leave(List.of(7L)),
                ConfigCommands.join(groups(5_000_000_000L)),
                ConfigCommands.leave(List.of(1L, 3L, 1000L, 1002L, 5_000_000_000L)),
                ConfigCommands.join(groups(9, 8, 4, 2, 11, 12, 13, 14, 15, 16, 17, 18)),
                ConfigCommands.leave(List.of(8L)));
        long version = 0;
        for (ConfigCommand command : commands) {
            long created = client.change(command);
            cluster.require(
                    created == version + 1,
                    Property.CONFIG_HISTORY,
                    Text.of("config.not-the-next-version", version + 1, created));
            version = created;
        }
        cluster.checkHistory(client);
        for (long missing : new long[] {version + 1, version + 1000, Long.MAX_VALUE, -2, Long.MIN_VALUE}) {
            ConfigResult result = client.execute(ConfigCommands.query(missing));
            cluster.require(
                    result instanceof ConfigResult.NoSuchVersion
                            || (missing < -1 && result instanceof ConfigResult.Refused),
                    Property.CONFIG_HISTORY,
                    Text.of("config.missing-version-found", missing, ResultText.of(result)));
        }
    }

    @Graded(step = "3B", points = 5, rules = "3B.10 3B.11", runs = 3)
    void invalidCommandsAreRefusedWithAReasonAndChangeNothing(ConfigTrial trial) {
        // before there is a cluster, so that the page of an exception shows no unrelated events
        ApplicationUnderTest server = ApplicationUnderTest.withEmptyState(trial, 10);
        NO_EXCEPTION.run(() -> server.execute(ByteString.copyFromUtf8("no-command")));
        ConfigCluster cluster = trial.cluster(3, 10);
        ConfigCluster.Client client = cluster.client();
        client.change(ConfigCommands.join(groups(1, 2)));
        Map<String, ConfigCommand> invalidCommands = ConfigCases.invalidJoins();
        invalidCommands.putAll(ConfigCases.invalidLeavesAndMoves());
        invalidCommands.put("no-operation", ConfigCommand.getDefaultInstance());
        checkRefused(invalidCommands, cluster, client);
        client.change(ConfigCommands.leave(List.of(1L)));
        client.change(join(group(1, groups(1).get(1L).get(1).text()), group(3, "x:1", "\u00fc".repeat(300))));
        cluster.checkHistory(client);
        cluster.awaitAllCaughtUp();
        checkInvalidBytesAndOversizedConfigsAreRefused(cluster, ApplicationUnderTest.withEmptyState(trial, 10));
        ConfigModelTest.runCases(trial, ConfigTestProfile.COMMANDS, /* runs= */ 3);
    }

    @Graded(step = "3B", points = 0, rules = "3B.10 3B.11")
    void invalidLeavesAndMovesAreRefused(ConfigTrial trial) {
        ConfigCluster cluster = trial.cluster(3, 10);
        ConfigCluster.Client client = cluster.client();
        client.change(ConfigCommands.join(groups(1, 2)));
        checkRefused(ConfigCases.invalidLeavesAndMoves(), cluster, client);
    }

    private static void checkRefused(
            Map<String, ConfigCommand> invalidCommands, ConfigCluster cluster, ConfigCluster.Client client) {
        long version = client.latest().version();
        invalidCommands.forEach((name, command) -> {
            Text flaw = Text.of("config.flaw." + name);
            ConfigResult result = NO_EXCEPTION.get(() -> client.execute(command));
            cluster.require(
                    result instanceof ConfigResult.Refused refused
                            && !refused.message().isBlank(),
                    Property.PROTOCOL,
                    Text.of("config.invalid-command-accepted", flaw, ResultText.of(result)));
            long latest = client.latest().version();
            cluster.require(
                    latest == version,
                    Property.CONFIG_HISTORY,
                    Text.of("config.invalid-command-created-version", flaw, version, latest));
        });
    }

    static void checkInvalidBytesAndOversizedConfigsAreRefused(ConfigCluster cluster, ApplicationUnderTest server) {
        expectRefused(
                cluster, server.execute(ByteString.copyFromUtf8("no-command")), "config.undecodable-command-accepted");
        int groups = 0;
        ConfigReply reply = server.execute(largeJoin(groups));
        while (reply.getError() == ErrorCode.OK) {
            groups += 500;
            expectWithinSizeLimit(cluster, server.latest(), groups);
            reply = server.execute(largeJoin(groups));
        }
        expectRefused(cluster, reply, "config.large-join-not-refused");
        ConfigCommand.Builder withoutRebalance = largeJoin(groups).toBuilder();
        withoutRebalance.getJoinBuilder().setNoRebalance(true);
        expectRefused(cluster, server.execute(withoutRebalance.build()), "config.large-join-not-refused");
        int bytes = ConfigEncoding.encode(server.latest()).getSerializedSize();
        cluster.require(
                bytes <= Config.MAX_ENCODED_BYTES && bytes > Config.MAX_ENCODED_BYTES * 9 / 10,
                Property.SIZE_BUDGET,
                Text.of("config.wrong-size-limit", Config.MAX_ENCODED_BYTES, bytes, groups + 500));
        Config latest = server.latest();
        expectRefused(
                cluster,
                server.execute(joinToReachSize(latest, Config.MAX_ENCODED_BYTES + 1)),
                "config.too-long-join-accepted");
        ConfigReply longest = server.execute(joinToReachSize(latest, Config.MAX_ENCODED_BYTES));
        cluster.require(
                longest.getError() == ErrorCode.OK,
                Property.PROTOCOL,
                Text.of("config.longest-refused", Config.MAX_ENCODED_BYTES, longest.getError(), longest.getMessage()));
        expectRefused(cluster, server.execute(ConfigCommands.move(0, LARGE_GID)), "config.too-long-move-accepted");
    }

    /** Also checks that the configuration has grown, so that a series of accepted Joins must reach the limit. */
    private static void expectWithinSizeLimit(ConfigCluster cluster, Config latest, int groups) {
        cluster.require(
                latest.groups().size() == groups,
                Property.CONFIG_HISTORY,
                Text.of("config.wrong-group-count", groups, latest.groups().size()));
        int bytes = ConfigEncoding.encode(latest).getSerializedSize();
        cluster.require(
                bytes <= Config.MAX_ENCODED_BYTES,
                Property.SIZE_BUDGET,
                Text.of("config.size-limit-exceeded", bytes, Config.MAX_ENCODED_BYTES));
    }

    /** A Join without rebalancing that makes the version after {@code latest} exactly {@code bytes} long. */
    private static ConfigCommand joinToReachSize(Config latest, int bytes) {
        List<Address> addresses = new ArrayList<>();
        int missingBytes = bytes - sizeAfterJoin(latest, addresses);
        for (int number = 100; number < 99 + missingBytes / (Config.MAX_ADDRESS_LENGTH + 3); number++) {
            addresses.add(new Address(number + "x".repeat(Config.MAX_ADDRESS_LENGTH - 3)));
        }
        // Two more addresses fill the gap. A single address could not fill a gap of every size, because the length
        // prefix grows by one byte for lengths above 127.
        for (int firstLength = (bytes - sizeAfterJoin(latest, addresses)) / 2; firstLength > 0; firstLength--) {
            List<Address> filled = new ArrayList<>(addresses);
            filled.add(new Address("y".repeat(firstLength)));
            int rest = bytes - sizeAfterJoin(latest, filled);
            filled.add(new Address("z".repeat(rest - (rest > 129 ? 3 : 2))));
            if (sizeAfterJoin(latest, filled) == bytes) {
                return join(/* noRebalance= */ true, List.of(ConfigEncoding.encodeGroup(LARGE_GID, filled)));
            }
        }
        throw new IllegalStateException("no Join makes the configuration " + bytes + " bytes long");
    }

    private static int sizeAfterJoin(Config latest, List<Address> addresses) {
        SortedMap<Long, List<Address>> groups = new TreeMap<>(latest.groups());
        groups.put(LARGE_GID, addresses);
        return ConfigEncoding.encode(new Config(latest.version() + 1, latest.buckets(), groups))
                .getSerializedSize();
    }

    private static void expectRefused(ConfigCluster cluster, ConfigReply reply, String key) {
        cluster.require(
                reply.getError() == ErrorCode.REFUSED && !reply.getMessage().isBlank(),
                Property.PROTOCOL,
                Text.of(key, reply.getError(), reply.getMessage()));
    }

    private static Text describe(Optional<ConfigReply> reply) {
        return reply.map(FieldText::of).map(Text::verbatim).orElse(Text.of("config.missing"));
    }

    /** A Join of 500 more groups, which take about 45 KiB. */
    static ConfigCommand largeJoin(int existingGroups) {
        return join(LongStream.rangeClosed(existingGroups + 1L, existingGroups + 500L)
                .mapToObj(gid -> group(gid, "x".repeat(80) + gid))
                .toArray(Group[]::new));
    }

    private static ConfigRequest request(long clientId, long sequence, ConfigCommand command) {
        return ConfigRequest.newBuilder()
                .setClientId(clientId)
                .setSequence(sequence)
                .setCommand(command)
                .build();
    }

    @Graded(step = "3B", points = 4, rules = "3B.12", runs = 5)
    void aRetriedCommandCreatesNoOtherVersion(ConfigTrial trial) {
        ConfigCluster cluster = trial.cluster(3, 10);
        ConfigCluster.Client client = cluster.client();
        client.change(ConfigCommands.join(groups(1, 2)));
        int leader = cluster.awaitLeader();
        ScriptedPeer retryingClient = cluster.scriptedClient();
        List<ConfigCommand> commands =
                List.of(ConfigCommands.join(groups(3)), ConfigCommands.move(0, 3), ConfigCommands.leave(List.of(1L)));
        long sequence = 0;
        for (ConfigCommand command : commands) {
            ConfigRequest request = request(77, ++sequence, command);
            long version = client.latest().version() + 1;
            for (int copy = 0; copy < 3; copy++) {
                Optional<ConfigReply> reply = cluster.call(retryingClient, leader, request, REPLY_TIMEOUT);
                cluster.require(
                        reply.isPresent()
                                && reply.get().getError() == ErrorCode.OK
                                && reply.get().getVersion() == version,
                        Property.EXACTLY_ONCE,
                        Text.of("config.retry-differs", version, describe(reply)));
            }
            long latest = client.latest().version();
            cluster.require(
                    latest == version, Property.EXACTLY_ONCE, Text.of("config.retry-created-version", version, latest));
        }
        checkRefusalIsFinal(cluster, client, retryingClient, sequence + 1);
        ConfigModelTest.runCases(trial, ConfigTestProfile.COMMANDS, /* runs= */ 5); // each reply must be recorded
    }

    /** A client relies on a refusal being final, so a late copy of a refused command must be refused, too. */
    private static void checkRefusalIsFinal(
            ConfigCluster cluster, ConfigCluster.Client client, ScriptedPeer retryingClient, long sequence) {
        ConfigRequest request = request(77, sequence, ConfigCommands.join(groups(2)));
        for (int copy = 0; copy < 2; copy++) {
            Optional<ConfigReply> reply = cluster.call(retryingClient, cluster.awaitLeader(), request, REPLY_TIMEOUT);
            cluster.require(
                    reply.isPresent() && reply.get().getError() == ErrorCode.REFUSED,
                    Property.EXACTLY_ONCE,
                    copy == 0
                            ? Text.of("config.second-join-accepted", describe(reply))
                            : Text.of("config.refusal-not-final", describe(reply)));
            if (copy == 0) {
                client.change(ConfigCommands.leave(List.of(2L)));
            }
        }
        cluster.require(
                !client.latest().groups().containsKey(2L),
                Property.EXACTLY_ONCE,
                Text.of("config.refused-group-joined", 2));
    }

    @Graded(step = "3B", points = 4, rules = "3B.1", runs = 5)
    void noCommandOfConcurrentClientsIsLost(ConfigTrial trial) {
        ConfigCluster cluster = trial.cluster(5, 10);
        List<ConfigCluster.Client> clients = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            clients.add(cluster.client());
        }
        for (int round = 0; round < 3; round++) {
            List<PendingResult<ConfigResult>> pending = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                long gid = 100L + i;
                pending.add(clients.get(i)
                        .submit(round == 1 ? ConfigCommands.leave(List.of(gid)) : ConfigCommands.join(groups(gid))));
            }
            cluster.await(Duration.ofSeconds(11), () -> pending.stream().allMatch(PendingResult::isDone));
            cluster.require(
                    pending.stream().allMatch(each -> each.result().orElse(null) instanceof ConfigResult.Changed),
                    Property.LINEARIZABILITY,
                    Text.of(
                            "config.concurrent-commands-failed",
                            Text.list(pending.stream().map(PendingResult::text).toList())));
            Config latest = clients.get(0).latest();
            cluster.require(
                    latest.groups().size() == (round == 1 ? 0 : 10),
                    Property.LINEARIZABILITY,
                    Text.of(
                            "config.concurrent-command-lost",
                            round == 1 ? 0 : 10,
                            Text.list(latest.groups().keySet())));
        }
        cluster.checkHistory(clients.get(0));
    }

    @Graded(step = "3B", points = 4, runs = 10)
    void aDeposedLeaderReturnsNoOutdatedConfiguration(ConfigTrial trial) {
        ConfigCluster cluster = trial.cluster(3, 10);
        ConfigCluster.Client client = cluster.client();
        client.change(ConfigCommands.join(groups(1)));
        for (int round = 0; round < 4; round++) {
            int deposed = cluster.awaitLeader();
            long before = client.change(ConfigCommands.join(groups(10 + round)));
            cluster.isolate(deposed);
            cluster.awaitLeader();
            client.change(ConfigCommands.leave(List.of(10L + round)));
            ConfigRequest query = request(5, round + 1, ConfigCommands.query(ConfigCommands.LATEST));
            Optional<ConfigReply> reply = cluster.call(cluster.scriptedClient(), deposed, query, REPLY_TIMEOUT);
            cluster.require(
                    reply.isEmpty() || reply.get().getError() != ErrorCode.OK,
                    Property.LINEARIZABILITY,
                    Text.of("config.deposed-leader-answered", "n" + deposed));
            cluster.rejoin(deposed);
            cluster.awaitAllCaughtUp();
            long latest = client.latest().version();
            cluster.require(
                    latest == before + 1,
                    Property.LINEARIZABILITY,
                    Text.of("config.wrong-version-after-rejoin", before + 1, latest));
        }
        cluster.checkHistory(client);
    }

    @Graded(
            step = "3B",
            points = 8,
            runs = 130,
            hasRandomRuns = true,
            requiredCoverage = {"faults>=2", "versions>=8", "answered>=30"})
    void everyVersionFollowsFromThePreviousOneUnderRandomFaults(ConfigTrial trial) {
        trial.runRandomScheduleWithoutCrashes();
    }
}
