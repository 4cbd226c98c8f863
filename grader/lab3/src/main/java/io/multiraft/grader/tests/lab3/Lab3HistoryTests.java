// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.tests.ConfigCluster.groups;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.ConfigJson;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ErrorCode;
import io.multiraft.grader.check.Demand;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab3.campaign.ConfigCommandGenerator;
import io.multiraft.grader.lab3.harness.MeasuredState;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.tests.ConfigCluster;
import io.multiraft.grader.tests.ConfigTrial;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.service.ServiceOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Tests that all versions of the configuration survive restarts and snapshots. */
final class Lab3HistoryTests {
    /** Maximum ratio of the bytes written to the total size of all versions. */
    private static final Limit WRITE_FACTOR = new Limit("3C.3", 32);

    /** Maximum ratio of the bytes read for one command per version to the total size of all versions. */
    private static final Limit READ_FACTOR = new Limit("3C.3", 200);

    private static final ServiceOptions SHORT_LOG = ServiceOptions.DEFAULT.withCompactAfterBytes(300);

    private static List<Config> queryAllVersions(ConfigCluster cluster, ConfigCluster.Client client, long newest) {
        List<Config> versions = new ArrayList<>();
        for (long version = 0; version <= newest; version++) {
            versions.add(client.query(version));
        }
        long first = client.latest().version();
        long second = client.latest().version();
        cluster.require(
                first == newest,
                Property.CONFIG_HISTORY,
                Text.of("config.wrong-latest-version", newest, first, second));
        return versions;
    }

    @Graded(step = "3C", points = 6, rules = "3C.1", runs = 5)
    void aRestartNeitherLosesNorCreatesVersions(ConfigTrial trial) {
        ConfigCluster cluster = trial.cluster(3, 10);
        ConfigCluster.Client client = cluster.client();
        client.change(ConfigCommands.join(groups(1, 2)));
        client.change(ConfigCommands.move(0, 2));
        client.change(ConfigCommands.join(groups(300)));
        for (int bucket = 0; bucket < 8; bucket++) {
            client.change(ConfigCommands.move(bucket, 2));
        }
        long newest = client.change(ConfigCommands.leave(List.of(1L)));
        List<Config> before = queryAllVersions(cluster, client, newest);
        for (int round = 0; round < 4; round++) {
            cluster.crashAll();
            cluster.runMillis(20);
            cluster.restartAll();
            List<Config> after = queryAllVersions(cluster, client, newest);
            cluster.require(after.equals(before), Property.CONFIG_HISTORY, Text.of("config.changed-by-restart"));
            newest = client.change(ConfigCommands.move(round, 300));
            before = queryAllVersions(cluster, client, newest);
        }
        cluster.checkHistory(client);
    }

    @Graded(step = "3C", points = 6, runs = 5)
    void aLaggingServerReceivesAllVersionsInASnapshot(ConfigTrial trial) {
        ConfigCluster cluster = trial.cluster(3, 10, SHORT_LOG);
        ConfigCluster.Client client = cluster.client();
        client.change(ConfigCommands.join(groups(1, 2)));
        int laggingServer = cluster.nodeAfter(cluster.awaitLeader());
        cluster.isolate(laggingServer);
        long newest = 0;
        for (int i = 0; i < 30; i++) {
            newest = client.change(
                    i % 3 == 2 ? ConfigCommands.leave(List.of(10L + i - 1)) : joinWithLongAddress(10 + i));
        }
        cluster.leaveBehind(laggingServer, () -> client.execute(ConfigCommandGenerator.refusedCommandOf(300)));
        List<Config> before = queryAllVersions(cluster, client, newest);
        long installedBefore = cluster.snapshotsInstalled();
        cluster.rejoin(laggingServer);
        cluster.awaitAllCaughtUp();
        cluster.require(
                cluster.snapshotsInstalled() > installedBefore,
                Property.SIZE_BUDGET,
                Text.of("config.no-snapshot", "n" + laggingServer));
        for (int other : cluster.others(laggingServer)) {
            cluster.isolate(other);
            cluster.awaitLeader();
            cluster.rejoin(other);
            // query before waiting: some leaders commit the entries of earlier terms only when they receive a query
            List<Config> after = queryAllVersions(cluster, client, newest);
            cluster.awaitAllCaughtUp();
            cluster.require(
                    after.equals(before),
                    Property.CONFIG_HISTORY,
                    Text.of("config.changed-by-snapshot", "n" + laggingServer, "n" + other));
        }
    }

    /** Twenty of these are more than a server may keep in its log, even if it keeps entries for slow followers. */
    private static ConfigCommand joinWithLongAddress(long gid) {
        return ConfigCommands.join(Map.of(gid, List.of(new Address("g".repeat(130) + gid))));
    }

    @Graded(step = "3C", points = 4, rules = "3C.2", runs = 5)
    void aRestartedServerComputesTheSameConfigurationsAsTheOthers(ConfigTrial trial) {
        ConfigCluster cluster = trial.cluster(3, 17, SHORT_LOG);
        ConfigCluster.Client client = cluster.client();
        client.change(ConfigCommands.join(groups(5, 300, 2, 7_000_000_000L)));
        for (int round = 0; round < 6; round++) {
            int node = 1 + round % 3;
            cluster.crash(node);
            cluster.restart(node);
            client.change(ConfigCommands.join(groups(20 + round, 40 + round)));
            client.change(ConfigCommands.leave(List.of(20L + round)));
            cluster.awaitAllCaughtUp();
        }
        cluster.checkHistory(client);
        checkRestoredServersComputeTheSame(trial);
        RepeatedRequests.check(trial);
    }

    private static void checkRestoredServersComputeTheSame(ConfigTrial trial) {
        SimRandom random = trial.random();
        int nBuckets = 1 + random.nextInt(24);
        ConfigCommandGenerator generator =
                new ConfigCommandGenerator(nBuckets, random.chancePermille(500) ? 0 : 5_000_000_000L, 6);
        ApplicationUnderTest server = ApplicationUnderTest.withEmptyState(trial, nBuckets);
        ApplicationUnderTest laggingServer = ApplicationUnderTest.withEmptyState(trial, nBuckets);
        for (int round = 0; round < 12; round++) {
            for (int i = 0; i < 10; i++) {
                ConfigCommand command = generator.randomChange(random);
                server.execute(command);
                if (i < 5) {
                    laggingServer.execute(command);
                }
            }
            laggingServer.installSnapshotOf(server);
            ApplicationUnderTest restartedServer = server.restartedWith(nBuckets);
            for (int i = 0; i < 6; i++) {
                ConfigCommand command = generator.randomChange(random);
                server.execute(command);
                restartedServer.execute(command);
                laggingServer.execute(command);
                expectSameConfig(server.latest(), restartedServer.latest(), Text.of("config.server-that-restarted"));
                expectSameConfig(server.latest(), laggingServer.latest(), Text.of("config.server-with-snapshot"));
            }
        }
    }

    private static void expectSameConfig(Config expected, Config found, Text server) {
        require(
                found.equals(expected),
                Property.DETERMINISM,
                Property.CONFIG_HISTORY,
                () -> Text.of(
                        "config.restored-server-differs",
                        server.capitalized(),
                        ConfigJson.write(found),
                        ConfigJson.write(expected)));
    }

    @Graded(step = "3C", points = 1, rules = "3C.1")
    void olderVersionsCanBeQueried(ConfigTrial trial) {
        ApplicationUnderTest server = ApplicationUnderTest.withEmptyState(trial, 10);
        List<Config> created = new ArrayList<>(List.of(Config.initial(10)));
        for (long gid = 1; gid <= 12; gid++) {
            server.change(ConfigCommands.join(groups(gid)));
            created.add(server.latest());
        }
        expectAllVersions(created, server, Text.of("config.original-server"));
    }

    @Graded(step = "3C", points = 4, rules = "3C.1 3C.3")
    void aThousandVersionsAreKeptAndEachIsWrittenOnce(ConfigTrial trial) {
        ApplicationUnderTest server = ApplicationUnderTest.withEmptyState(trial, 30);
        List<Config> created = checkThousandVersions(trial, server);
        expectAllVersions(created, server.restartedWith(30), Text.of("config.restarted-server"));
        ApplicationUnderTest laggingServer = ApplicationUnderTest.withEmptyState(trial, 30);
        laggingServer.change(ConfigCommands.join(groups(1, 2, 3)));
        checkVersionsAfterFirst(trial, laggingServer.restartedWith(30)); // a restart must not make commands costly
        laggingServer.installSnapshotOf(server);
        expectAllVersions(created, laggingServer, Text.of("config.server-with-snapshot"));
        checkHighVersionNumbers(trial, original -> original.restartedWith(1), Text.of("config.restarted-server"));
        checkLargeVersions(trial);
    }

    /** Creates and queries many versions on a new {@code server} with 30 buckets, and returns them. */
    static List<Config> checkThousandVersions(ConfigTrial trial, ApplicationUnderTest server) {
        server.change(ConfigCommands.join(groups(1, 2, 3)));
        return checkVersionsAfterFirst(trial, server);
    }

    private static List<Config> checkVersionsAfterFirst(ConfigTrial trial, ApplicationUnderTest server) {
        List<Config> created = new ArrayList<>(List.of(Config.initial(30), server.latest()));
        SimRandom random = trial.random();
        long versionBytes = 0;
        long readForChanges = 0;
        while (created.size() <= 1_000) {
            long before = server.bytesRead();
            server.change(ConfigCommands.move(random.nextInt(30), 1 + created.size() % 3));
            readForChanges += server.bytesRead() - before;
            created.add(server.latest());
            versionBytes += ConfigEncoding.encode(server.latest()).getSerializedSize();
            if (created.size() > 100) {
                expectFewBytesWritten(server.bytesWritten(), created.size(), versionBytes);
            }
        }
        expectFewBytesRead(readForChanges, versionBytes, Text.of("config.to-create-versions"));
        long before = server.bytesRead();
        expectAllVersions(created, server, Text.of("config.original-server"));
        // each version has been queried with both read and execute
        expectFewBytesRead((server.bytesRead() - before) / 2, versionBytes, Text.of("config.to-query-versions"));
        return created;
    }

    /** The last version has almost the maximum size. {@link MeasuredState} checks the size of each record. */
    private static void checkLargeVersions(ConfigTrial trial) {
        ApplicationUnderTest server = ApplicationUnderTest.withEmptyState(trial, 10);
        for (int groups = 0; groups < 6_500; groups += 500) {
            server.change(Lab3ServiceTests.largeJoin(groups));
        }
        expectAllVersions(List.of(server.latest()), server.restartedWith(10), Text.of("config.restarted-server"));
    }

    /** Keeps the versions around the numbers at which a decimal place, a varint or a second byte rolls over. */
    static void checkHighVersionNumbers(
            ConfigTrial trial, UnaryOperator<ApplicationUnderTest> queried, Text description) {
        ApplicationUnderTest server = ApplicationUnderTest.withEmptyState(trial, 1);
        server.change(ConfigCommands.join(Map.of(1L, List.of(new Address("a")))));
        List<Config> kept = new ArrayList<>(List.of(Config.initial(1), server.latest()));
        for (long rollover : new long[] {10_000, 16_384, 32_768, 65_536}) {
            for (long version = server.latest().version() + 1; version <= rollover + 1; version++) {
                server.change(ConfigCommands.move(0, 1));
                trial.reportProgress();
                if (version >= rollover - 1) {
                    kept.add(new Config(
                            version, kept.get(1).buckets(), kept.get(1).groups()));
                }
            }
            expectAllVersions(kept, queried.apply(server), description);
        }
    }

    private static void expectFewBytesRead(long read, long versionBytes, Text purpose) {
        require(
                READ_FACTOR.admits("lab3.cost.read", read, READ_FACTOR.value() * versionBytes),
                Property.SIZE_BUDGET,
                () -> Text.of("config.read-too-much", versionBytes, read, purpose, READ_FACTOR.value()));
    }

    private static void expectFewBytesWritten(long written, int versions, long versionBytes) {
        require(
                WRITE_FACTOR.admits("lab3.cost.written", written, WRITE_FACTOR.value() * versionBytes),
                Property.SIZE_BUDGET,
                () -> Text.of("config.wrote-too-much", written, versions, versionBytes, WRITE_FACTOR.value()));
    }

    private static void expectAllVersions(List<Config> created, ApplicationUnderTest server, Text description) {
        for (Config config : created) {
            Config found = server.query(config.version());
            require(
                    found.equals(config),
                    Property.CONFIG_HISTORY,
                    () -> Text.of(
                            "config.stored-version-differs",
                            config.version(),
                            ConfigJson.write(config),
                            description,
                            ConfigJson.write(found)));
        }
        Config latest = server.latest();
        long expected = created.getLast().version();
        require(
                latest.version() == expected,
                Property.CONFIG_HISTORY,
                () -> Text.of("config.stored-latest-differs", expected, description, latest.version()));
    }

    @Graded(step = "3C", points = 3, rules = "3C.4 3C.5 3C.6", runs = 50)
    void theFirstCommandFixesTheNumberOfBuckets(ConfigTrial trial) {
        // the other number is higher or lower, and may have the same last byte
        int count = List.of(10, 20, 300, 7).get(Math.floorMod(trial.seed(), 4));
        int other = List.of(20, 10, 44, 263).get(Math.floorMod(trial.seed(), 4));
        for (ConfigCommand first : List.of(ConfigCommands.join(groups(1, 2)), ConfigCommands.leave(List.of(4L)))) {
            checkFirstCommand(trial, first, count, other);
        }
        ConfigModelTest.run(trial, ConfigTestProfile.BUCKET_COUNTS);
    }

    private static void checkFirstCommand(ConfigTrial trial, ConfigCommand first, int count, int other) {
        ApplicationUnderTest server = ApplicationUnderTest.withEmptyState(trial, count);
        ConfigReply firstReply = Demand.by("3C.4").get(() -> {
            server.execute(ByteString.copyFromUtf8("no-command")); // it has no number of buckets, so it must fix none
            return server.execute(first);
        });
        long version = firstReply.getError() == ErrorCode.OK ? 1 : 0;
        // the test has tried a valid command first, so only the storing can be wrong for an invalid one
        String[] rules = version == 0 ? new String[] {"3C.4"} : new String[] {"3C.5", "3C.4"};
        Text loads = Text.of("config.loads-state");
        if (!stops(count, other, loads, () -> server.restartedWith(other))) {
            throw continued(count, other, loads, rules);
        }
        Text receives = Text.of("config.receives-snapshot");
        if (!stops(
                count,
                other,
                receives,
                () -> ApplicationUnderTest.withEmptyState(trial, other).installSnapshotOf(server))) {
            throw continued(count, other, receives, rules);
        }
        Text applies = Text.of("config.applies-first-command");
        ApplicationUnderTest newcomer = ApplicationUnderTest.withEmptyState(trial, other);
        if (!stops(count, other, applies, () -> newcomer.execute(first, count))) {
            boolean hasStoredCount = stops(count, other, loads, () -> newcomer.restartedWith(other));
            throw continued(count, other, applies, hasStoredCount ? "3C.5" : "3C.4");
        }
        ConfigReply reply = server.execute(ConfigCommands.join(groups(3)), other);
        require(
                reply.getError() == ErrorCode.REFUSED && namesBoth(reply.getMessage(), count, other),
                Property.CONFIG_HISTORY,
                () -> Text.of("config.other-count-not-refused", count, other, reply.getError(), reply.getMessage()));
        long latest = server.latest().version();
        require(
                latest == version,
                Property.CONFIG_HISTORY,
                () -> Text.of("config.refusal-changed-version", version, latest));
        server.restartedWith(count).change(ConfigCommands.join(groups(3)));
    }

    private static boolean namesBoth(String message, int count, int other) {
        return message.contains(Integer.toString(count)) && message.contains(Integer.toString(other));
    }

    /** Whether the server stops during {@code action}. If it does, its message must name both numbers of buckets. */
    private static boolean stops(int count, int other, Text action, Runnable runnable) {
        try {
            runnable.run();
            return false;
        } catch (IllegalArgumentException e) {
            String message = String.valueOf(e.getMessage());
            require(
                    namesBoth(message, count, other),
                    Property.CONFIG_HISTORY,
                    () -> Text.of("config.stop-without-counts", other, action, count, message));
            return true;
        }
    }

    private static Violation continued(int count, int other, Text action, String... rules) {
        return new Violation(
                Property.CONFIG_HISTORY,
                Text.of("config.server-continued", other, action, count).breaking(rules));
    }

    @Graded(
            step = "3C",
            points = 9,
            runs = 128,
            hasRandomRuns = true,
            requiredCoverage = {"faults>=2", "versions>=8", "answered>=30", "snapshots>=0.1"})
    void noVersionIsLostUnderCrashesAndCompaction(ConfigTrial trial) {
        trial.runRandomScheduleWithCrashes();
    }
}
