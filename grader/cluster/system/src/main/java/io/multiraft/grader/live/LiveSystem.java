// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import static io.multiraft.grader.live.LiveRun.TIMEOUT_SECONDS;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.ProcessLayers;
import io.multiraft.grader.cluster.ShardedStatusQuery;
import io.multiraft.grader.load.Implementations;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The system under test. It is either the key-value store of lab 2 (a group of three servers) or the sharded store of
 * lab 4 (three config servers, and three groups that own buckets, with three servers each). The configuration of the
 * sharded store changes during the run.
 */
final class LiveSystem implements AutoCloseable {
    static final String KV = "kv";
    static final String CONFIG = "config";
    private static final int SERVERS_PER_GROUP = 3;
    private static final int SHARD_GROUPS = 3;

    private final Implementations code;
    private final EventLog eventLog;
    private final Deployment deployment;
    private final Destination destination;

    private final Optional<Reconfigurer> reconfigurer;
    private final Optional<Bank> bank;

    /**
     * Creates the system, without starting it.
     *
     * @param code implementations of the clients
     * @param setup selects the implementations of the servers
     */
    LiveSystem(
            boolean isSharded,
            Implementations code,
            LiveSetup setup,
            LiveSchedule schedule,
            RunFolder folder,
            EventLog eventLog,
            HistoryRecorder recorder) {
        this.code = code;
        this.eventLog = eventLog;
        Map<String, List<String>> groups = serversByGroup(isSharded, schedule);
        deployment = new Deployment(groups, new ServerProcessFactory(setup, schedule, folder, groups));
        if (isSharded) {
            List<Address> configServers = deployment.addresses(firstServers(groups.get(CONFIG)));
            SortedMap<Long, List<Address>> addresses = new TreeMap<>();
            gids().forEach(gid ->
                    addresses.put(gid, deployment.addresses(firstServers(groups.get(Long.toString(gid))))));
            destination = Destination.sharded(configServers);
            reconfigurer = Optional.of(new Reconfigurer(configServers, addresses, setup.seed(), eventLog, recorder));
        } else {
            destination = Destination.singleGroup(deployment.addresses(firstServers(groups.get(KV))));
            reconfigurer = Optional.empty();
        }
        bank = isSharded ? createBank(setup) : Optional.empty();
    }

    private Optional<Bank> createBank(LiveSetup setup) {
        Optional<String> missing = Bank.missingStep(code, setup.layerChoice());
        if (missing.isPresent()) {
            eventLog.append("the run has no bank, because the code lacks the optional step " + missing.get()
                    + "; write it, or use --shard reference");
            return Optional.empty();
        }
        KvClientOptions options = KvClientOptions.DEFAULT.withDeadline(KvClients.COMMAND_TIMEOUT);
        return Optional.of(new Bank(
                () -> destination.createTxnClient(() -> ProcessLayers.transactions(code), options), setup.seed()));
    }

    /** Number of groups, including that of the config servers. */
    static int groupCount(boolean isSharded) {
        return isSharded ? 1 + SHARD_GROUPS : 1;
    }

    private static LongStream gids() {
        return LongStream.rangeClosed(1, SHARD_GROUPS);
    }

    /** Those of all the servers of a group with which it begins. The others replace members later. */
    static List<String> firstServers(List<String> all) {
        return all.subList(0, SERVERS_PER_GROUP);
    }

    /** The names of all servers that each group will ever have; a group that owns buckets has its gid as its name. */
    private static Map<String, List<String>> serversByGroup(boolean isSharded, LiveSchedule schedule) {
        Map<String, List<String>> groups = new LinkedHashMap<>();
        if (isSharded) {
            groups.put(CONFIG, serverNames("c", schedule.replacementsIn(0)));
            gids().forEach(gid ->
                    groups.put(Long.toString(gid), serverNames(gid + "-", schedule.replacementsIn((int) gid))));
        } else {
            groups.put(KV, serverNames("", schedule.replacementsIn(0)));
        }
        return groups;
    }

    private static List<String> serverNames(String prefix, int replacements) {
        return IntStream.rangeClosed(1, SERVERS_PER_GROUP + replacements)
                .mapToObj(id -> prefix + id)
                .toList();
    }

    /** The servers of the system. */
    Deployment deployment() {
        return deployment;
    }

    // ---- clients --------------------------------------------------------------------------------------------------

    /** The clients of transactions; empty if the system has none. */
    Optional<Bank> bank() {
        return bank;
    }

    /** Creates a client, without starting it. */
    KvClient createClient(KvClientOptions options) {
        return destination.createClient(code, options);
    }

    /**
     * Number of keys to which the {@link KvClients} append tokens at any one time. The clients use the same number of
     * keys for their other writes.
     */
    int keyCount() {
        return reconfigurer.isPresent() ? 4 : 2;
    }

    // ---- configuration --------------------------------------------------------------------------------------------

    /** Changes the configuration; empty if the system has none. */
    Optional<Reconfigurer> reconfigurer() {
        return reconfigurer;
    }

    /**
     * Adds all groups to the configuration, and waits until every transfer and deletion has finished. Throws a {@link
     * Violation} if this takes too long. To be called when all faults are healed and all clients have stopped.
     */
    void settle() throws InterruptedException {
        if (reconfigurer.isPresent()) {
            reconfigurer.get().joinAll();
            awaitSettled(deployment.addresses(deployment.group(0).serverNames()));
        }
    }

    private void awaitSettled(List<Address> configServers) throws InterruptedException {
        ShardedStatusQuery.ClusterStatus cluster =
                ShardedStatusQuery.awaitSettled(configServers, Duration.ofSeconds(TIMEOUT_SECONDS));
        if (!cluster.isSettled()) {
            throw new Violation(
                    Property.LIVENESS,
                    "All servers have been running and all links have been working for " + TIMEOUT_SECONDS
                            + " s, and the configuration has not changed, but a server has not caught up,"
                            + " or a transfer or deletion has not finished: " + describe(cluster) + ".");
        }
        eventLog.append("every group serves the buckets that it owns in version "
                + cluster.config().version() + ", and stores no others");
    }

    private static String describe(ShardedStatusQuery.ClusterStatus cluster) {
        if (cluster.config() == null) {
            return "the config servers do not reply";
        }
        List<String> descriptions = new ArrayList<>(
                List.of("the latest version is " + cluster.config().version()));
        cluster.groups()
                .forEach((gid, group) -> group.describe(gid)
                        .forEach(line -> descriptions.add(line.toString().strip())));
        descriptions.addAll(cluster.problems());
        return String.join("; ", descriptions);
    }

    /** Stops all processes, whatever state they are in. */
    @Override
    public void close() {
        bank.ifPresent(Bank::close);
        reconfigurer.ifPresent(Reconfigurer::close);
        deployment.close();
    }
}
