// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import static io.multiraft.grader.tests.ConfigCluster.groups;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.ConfigJson;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ErrorCode;
import io.multiraft.grader.campaign.ConfigCommandGenerator;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.tests.ConfigCluster;
import io.multiraft.grader.tests.ConfigTrial;
import io.multiraft.grader.tests.Graded;
import io.multiraft.service.ServiceOptions;
import java.util.ArrayList;
import java.util.List;

/** Tests that all versions of the configuration survive restarts and snapshots. */
final class Lab3HistoryTests {
    /** Maximum ratio of the bytes written to the total size of all versions. */
    private static final long MAX_WRITE_AMPLIFICATION = 32;

    private static final ServiceOptions SHORT_LOG = ServiceOptions.DEFAULT.withCompactAfterBytes(300);

    private static List<Config> queryAllVersions(ConfigCluster cluster, ConfigCluster.Client client, long newest) {
        List<Config> versions = new ArrayList<>();
        for (long version = 0; version <= newest; version++) {
            versions.add(client.query(version));
        }
        long first = client.latest().version();
        long second = client.latest().version();
        cluster.expect(
                first == newest,
                Property.CONFIG_HISTORY,
                "Version " + newest + " is the latest, but a query returned version " + first
                        + ", and the next one version " + second);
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
            cluster.expect(
                    after.equals(before),
                    Property.CONFIG_HISTORY,
                    "All versions must be unchanged after all servers have restarted, but some of them differ");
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
                    i % 3 == 2 ? ConfigCommands.leave(List.of(10L + i - 1)) : ConfigCommands.join(groups(10 + i)));
        }
        List<Config> before = queryAllVersions(cluster, client, newest);
        long installedBefore = cluster.snapshotsInstalled();
        cluster.rejoin(laggingServer);
        cluster.awaitAllCaughtUp();
        cluster.expect(
                cluster.snapshotsInstalled() > installedBefore,
                Property.SIZE_BUDGET,
                "n" + laggingServer
                        + " must receive a snapshot, because the others must compact their logs while it is isolated,"
                        + " but no snapshot was installed");
        for (int other : cluster.others(laggingServer)) {
            cluster.isolate(other);
            cluster.awaitLeader();
            cluster.rejoin(other);
            // query before waiting: some leaders commit the entries of earlier terms only when they receive a query
            List<Config> after = queryAllVersions(cluster, client, newest);
            cluster.awaitAllCaughtUp();
            cluster.expect(
                    after.equals(before),
                    Property.CONFIG_HISTORY,
                    "All versions must be the same on every leader, but some of them differ after n" + laggingServer
                            + " has caught up and n" + other + " was isolated for a while");
        }
        for (int node = 1; node <= 3; node++) {
            long bytes = cluster.raftStateBytes(node);
            cluster.expect(
                    bytes <= 8 * 1_000,
                    Property.SIZE_BUDGET,
                    "n" + node + " may store at most 8000 bytes of Raft state, because it must compact its log every "
                            + SHORT_LOG.compactAfterBytes() + " bytes, but it stores " + bytes + " bytes");
        }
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
            laggingServer.installSnapshot(server.state().snapshot());
            ApplicationUnderTest restartedServer = ApplicationUnderTest.withState(
                    trial, nBuckets, server.state().snapshot());
            for (int i = 0; i < 6; i++) {
                ConfigCommand command = generator.randomChange(random);
                server.execute(command);
                restartedServer.execute(command);
                laggingServer.execute(command);
                expectSameConfig(server.latest(), restartedServer.latest(), "was restarted");
                expectSameConfig(server.latest(), laggingServer.latest(), "received a snapshot");
            }
        }
    }

    private static void expectSameConfig(Config expected, Config found, String event) {
        if (!found.equals(expected)) {
            throw new Violation(
                    Property.DETERMINISM,
                    Property.CONFIG_HISTORY,
                    "A server that " + event
                            + " must compute the same configuration as the other servers. The test called two"
                            + " applications directly, so they are not in the trace. The latest configuration of this"
                            + " server is " + ConfigJson.write(found) + ", and that of the other one is "
                            + ConfigJson.write(expected)
                            + ".");
        }
    }

    @Graded(step = "3C", points = 5, rules = "3C.1 3C.3", runs = 3)
    void aThousandVersionsAreKeptAndEachIsWrittenOnce(ConfigTrial trial) {
        ApplicationUnderTest server = ApplicationUnderTest.withEmptyState(trial, 30);
        server.change(ConfigCommands.join(groups(1, 2, 3)));
        List<Config> created = new ArrayList<>(List.of(Config.initial(30), server.latest()));
        SimRandom random = trial.random();
        long versionBytes = 0;
        while (created.size() <= 1_000) {
            server.change(ConfigCommands.move(random.nextInt(30), 1 + created.size() % 3));
            created.add(server.latest());
            versionBytes += ConfigEncoding.encode(server.latest()).getSerializedSize();
            if (created.size() > 100) {
                expectFewBytesWritten(server.state().bytesWritten(), created.size(), versionBytes);
            }
        }
        expectAllVersions(created, server, "the server that created the versions");
        expectAllVersions(
                created,
                ApplicationUnderTest.withState(trial, 30, server.state().snapshot()),
                "a restarted server");
        ApplicationUnderTest laggingServer = ApplicationUnderTest.withEmptyState(trial, 30);
        laggingServer.change(ConfigCommands.join(groups(1, 2, 3)));
        laggingServer.installSnapshot(server.state().snapshot());
        expectAllVersions(created, laggingServer, "a server that received a snapshot");
    }

    private static void expectFewBytesWritten(long written, int versions, long versionBytes) {
        if (written > MAX_WRITE_AMPLIFICATION * versionBytes) {
            throw new Violation(
                    Property.SIZE_BUDGET,
                    "The application wrote " + written + " bytes to store " + versions
                            + " versions with a total size of " + versionBytes
                            + " bytes. A change must write only its own version, not the earlier ones.");
        }
    }

    private static void expectAllVersions(List<Config> created, ApplicationUnderTest server, String description) {
        for (Config config : created) {
            Config found = server.query(config.version());
            if (!found.equals(config)) {
                throw new Violation(
                        Property.CONFIG_HISTORY,
                        "Version " + config.version() + " is " + ConfigJson.write(config) + ", but " + description
                                + " returned " + ConfigJson.write(found) + ".");
            }
        }
        Config latest = server.latest();
        if (latest.version() != created.size() - 1) {
            throw new Violation(
                    Property.CONFIG_HISTORY,
                    "The latest version is " + (created.size() - 1) + ", but " + description + " returned version "
                            + latest.version() + ".");
        }
    }

    @Graded(step = "3C", points = 3, rules = "3C.4 3C.5 3C.6", runs = 50)
    void theFirstCommandFixesTheNumberOfBuckets(ConfigTrial trial) {
        for (ConfigCommand first : List.of(ConfigCommands.join(groups(1, 2)), ConfigCommands.leave(List.of(4L)))) {
            ApplicationUnderTest server = ApplicationUnderTest.withEmptyState(trial, 10);
            boolean joined = server.execute(first).getError() == ErrorCode.OK;
            expectStops(
                    "loads the state of a cluster with 10 buckets",
                    () -> ApplicationUnderTest.withState(
                            trial, 20, server.state().snapshot()));
            expectStops(
                    "receives a snapshot of a cluster with 10 buckets",
                    () -> ApplicationUnderTest.withEmptyState(trial, 20)
                            .installSnapshot(server.state().snapshot()));
            expectStops(
                    "applies the first command of a cluster with 10 buckets",
                    () -> ApplicationUnderTest.withEmptyState(trial, 20).execute(first, 10));
            ConfigReply reply = server.execute(ConfigCommands.join(groups(3)), 20);
            if (reply.getError() != ErrorCode.REFUSED
                    || !reply.getMessage().contains("10")
                    || !reply.getMessage().contains("20")) {
                throw new Violation(
                        Property.CONFIG_HISTORY,
                        "A cluster with 10 buckets must refuse a command that was received by a server with 20 buckets,"
                                + " and the reason must contain both numbers. The reply was " + reply.getError() + " ("
                                + reply.getMessage() + ").");
            }
            if (server.latest().version() != (joined ? 1 : 0)) {
                throw new Violation(
                        Property.CONFIG_HISTORY,
                        "A refused command must create no version, so the latest version must be " + (joined ? 1 : 0)
                                + ", but it is "
                                + server.latest().version() + ".");
            }
            ApplicationUnderTest.withState(trial, 10, server.state().snapshot()).change(ConfigCommands.join(groups(3)));
        }
        trial.runRandomEvents(ConfigModelTest.random(trial, ConfigTestProfile.BUCKET_COUNTS));
    }

    private static void expectStops(String action, Runnable runnable) {
        try {
            runnable.run();
        } catch (IllegalArgumentException e) {
            String message = String.valueOf(e.getMessage());
            if (message.contains("10") && message.contains("20")) {
                return;
            }
            throw new Violation(
                    Property.CONFIG_HISTORY,
                    "A server with 20 buckets that " + action + " must stop with a message that contains both numbers."
                            + " The message was: " + message);
        }
        throw new Violation(
                Property.CONFIG_HISTORY,
                "A server with 20 buckets that " + action
                        + " must stop with a WrongNumberOfBucketsException, but it continued.");
    }

    @Graded(
            step = "3C",
            points = 9,
            runs = 200,
            hasRandomRuns = true,
            requiredCoverage = {"faults>=2", "versions>=8", "answered>=30", "snapshots>=0.1"})
    void noVersionIsLostUnderCrashesAndCompaction(ConfigTrial trial) {
        trial.runRandomScheduleWithCrashes();
    }
}
