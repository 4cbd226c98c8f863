// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static io.multiraft.grader.cluster.SimulatedCluster.PATIENCE;
import static io.multiraft.grader.cluster.SimulatedCluster.addressesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.cluster.SimulatedCluster.Client;
import io.multiraft.grader.cluster.SimulatedCluster.Group;
import io.multiraft.grader.cluster.SimulatedCluster.Kind;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.node.Address;
import io.multiraft.storage.MemoryStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A random sequence of what users do to the servers of a cluster, followed by {@link SequenceChecks}. It avoids only what
 * no protocol can prevent (ADR 19): before directories start that could commit on their own, {@link #reconnect} lets the
 * other members reach them.
 */
final class MemberSequence {
    private static final int STEPS = 12;

    enum Step {
        ADD,
        REMOVE,
        REPLACE,
        STOP,
        RESTART,
        CUT,
        RECONNECT,
        WIPE,
        WIPE_FOUNDERS,
        BACK_UP,
        RESTORE,
        REUSE_ADDRESS,
        FOREIGN_CLUSTER,
        MOVE_BUCKET
    }

    /** Most other steps are interesting only after the members have changed. */
    private static final List<Step> DRAWS = Stream.concat(
                    Stream.of(Step.values()), Stream.of(Step.ADD, Step.REPLACE, Step.REPLACE))
            .toList();

    private final long seed;
    private final Random random;
    private final SimulatedCluster cluster;
    private final List<String> transcript = new ArrayList<>();
    private final List<String> acknowledged = new ArrayList<>();
    private final Map<SimulatedServer, MemoryStorage.Image> backups = new HashMap<>();
    private final Set<Step> performed = EnumSet.noneOf(Step.class);
    private int lastKey;

    MemberSequence(long seed) {
        this.seed = seed;
        random = new Random(SimRandom.mix(seed, 1));
        cluster = new SimulatedCluster(seed);
    }

    /** Runs the sequence, and returns the kinds of steps that it has performed. */
    Set<Step> run() {
        try {
            found();
            for (int i = 0; i < STEPS; i++) {
                perform(any(DRAWS), any(cluster.groups));
                write(cluster.groups.get(0).addresses(), Duration.ofMillis(random.nextInt(800)));
            }
            transcript.add("repair and check");
            new SequenceChecks(cluster, acknowledged).repairAndCheck();
            return performed;
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "seed " + seed + ": " + e.getMessage() + "\n  " + String.join("\n  ", transcript), e);
        }
    }

    long traceHash() {
        return cluster.hosts.simulation().traceHash();
    }

    private void found() {
        Kind kind = any(List.of(Kind.KV, Kind.KV, Kind.RAFT_ONLY, Kind.CONFIG));
        startGroup(kind);
        Map<Long, List<Address>> shards = new TreeMap<>();
        for (long gid = 1, count = kind == Kind.CONFIG ? 1 + random.nextInt(2) : 0; gid <= count; gid++) {
            shards.put(gid, startGroup(Kind.SHARD).addresses());
        }
        assertThat(shards.isEmpty() || cluster.configure(ConfigCommands.join(shards), PATIENCE))
                .as("the groups join")
                .isTrue();
        write(cluster.groups.get(0).addresses(), PATIENCE);
        assertThat(acknowledged).as("the first write").isNotEmpty();
        cluster.groups.forEach(this::backUp);
    }

    private Group startGroup(Kind kind) {
        int size = any(List.of(1, 1, 1, 2, 2, 3, 3, 3, 4, 5));
        int starting = random.nextInt(4) == 0 ? size / 2 + 1 : size;
        boolean isMigrated = random.nextInt(8) == 0;
        Group group = cluster.addGroup(kind, size);
        transcript.add((isMigrated ? "migrate " : "found ") + kind + " " + group.servers + ", of which " + starting
                + " start");
        if (isMigrated) {
            group.founders.forEach(SimulatedServer::migrate);
        }
        group.founders.subList(0, starting).forEach(SimulatedServer::start);
        return group;
    }

    private void perform(Step step, Group group) {
        SimulatedServer server = any(group.servers);
        SimulatedServer member = any(group.serversAt(group.members().all()));
        switch (step) {
            case ADD -> {
                Address added = group.startNewServer().address;
                change(step, group, added, admin -> admin.add(added));
            }
            case REMOVE -> change(step, group, member, admin -> admin.remove(member.address));
            case REPLACE -> {
                Address added = group.startNewServer().address;
                change(step, group, member + " by " + added, admin -> admin.replace(member.address, added));
            }
            case STOP -> act(step, server, server::stop);
            case RESTART -> act(step, server, () -> restart(group, server));
            case CUT -> cut(group, server);
            case RECONNECT -> act(step, group.servers, () -> reconnect(group));
            case WIPE -> wipe(group, server);
            case WIPE_FOUNDERS -> wipeFounders(group);
            case BACK_UP -> act(step, group.servers, () -> backUp(group));
            case RESTORE -> restore(group, member);
            case REUSE_ADDRESS -> formerMember().ifPresent(former -> reuseAddress(group, former));
            case FOREIGN_CLUSTER -> formerMember().ifPresent(this::startForeignCluster);
            case MOVE_BUCKET -> moveBucket(group);
        }
    }

    private void act(Step step, Object subject, Runnable action) {
        note(step, subject);
        action.run();
    }

    private void note(Step step, Object subject) {
        performed.add(step);
        transcript.add(cluster.hosts.simulation().nowMicros() / 1_000 + " ms: " + step + " " + subject);
    }

    /** The command may be interrupted, and repeated after a server has crashed. */
    private void change(Step step, Group group, Object subject, Consumer<GroupAdmin> command) {
        note(step, subject);
        Duration timeout = Duration.ofMillis(random.nextInt(3) == 0 ? random.nextInt(600) : 3_000);
        if (tryCommand(group, timeout, command) || random.nextBoolean()) {
            return;
        }
        SimulatedServer victim = any(group.servers);
        act(Step.RESTART, victim, () -> restart(group, victim));
        if (random.nextBoolean()) {
            act(Step.RECONNECT, group.servers, () -> reconnect(group));
        }
        tryCommand(group, Duration.ofSeconds(2), command);
    }

    private boolean tryCommand(Group group, Duration timeout, Consumer<GroupAdmin> command) {
        try {
            group.command(group.addresses(), timeout, command);
            return true;
        } catch (GroupChangeException e) {
            transcript.add("  " + e.getMessage());
            return false;
        }
    }

    private void write(List<Address> named, Duration limit) {
        List<Address> shuffled = new ArrayList<>(named);
        Collections.shuffle(shuffled, random);
        String key = "key" + ++lastKey;
        try (Client client = cluster.connect(shuffled)) {
            if (client.put(key, limit)) {
                acknowledged.add(key);
                transcript.add("  " + key + " is acknowledged");
            }
        }
    }

    private void cut(Group group, SimulatedServer server) {
        boolean isolates = random.nextBoolean();
        List<Address> others = group.addresses().stream()
                .filter(other -> isolates || random.nextBoolean())
                .toList();
        note(Step.CUT, server + " from " + others);
        for (Address other : others) {
            cluster.hosts.simulation().cut(server.address, other);
            cluster.hosts.simulation().cut(other, server.address);
        }
    }

    /** Leaves the server stopped if it would complete a majority of empty first servers. */
    private void restart(Group group, SimulatedServer server) {
        server.stop();
        long empty = group.founders.stream()
                .filter(each -> !each.isAdmitted() && (each.isRunning() || each.equals(server)))
                .count();
        if (2 * empty <= group.founders.size()) {
            server.start();
        }
    }

    /** Ends all faults of the group, and waits until its servers have exchanged what they know. */
    private void reconnect(Group group) {
        SequenceChecks.reconnect(cluster, group);
    }

    private void wipe(Group group, SimulatedServer server) {
        if (server.isIntact()) {
            note(Step.WIPE, server);
            server.wipe();
            restart(group, server);
        }
    }

    private void wipeFounders(Group group) {
        if (hasOtherVoter(group, group.founders)) {
            note(Step.WIPE_FOUNDERS, group.founders);
            List<SimulatedServer> wiped =
                    group.founders.stream().filter(group.servers::contains).toList();
            wiped.forEach(SimulatedServer::wipe);
            startAndExpectRefusal(group, wiped);
        }
    }

    private void backUp(Group group) {
        group.servers.stream()
                .filter(SimulatedServer::isIntact)
                .forEach(server -> backups.put(server, server.backUp()));
    }

    /** An older copy is noticed if the server has started since, so the server is restarted first. */
    private void restore(Group group, SimulatedServer server) {
        if (backups.containsKey(server)) {
            server.stop();
            if (hasOtherVoter(group, List.of(server)) && group.members().all().contains(server.address)) {
                note(Step.RESTORE, server);
                server.restore(backups.get(server));
                startAndExpectRefusal(group, List.of(server));
                server.wipe();
            }
        }
    }

    /** Reconnects the group if it has a voter beside {@code servers}, and returns whether it still has one then. */
    private boolean hasOtherVoter(Group group, List<SimulatedServer> servers) {
        BooleanSupplier hasOne =
                () -> !addressesOf(servers).containsAll(group.members().voters());
        if (hasOne.getAsBoolean()) {
            act(Step.RECONNECT, group.servers, () -> reconnect(group));
        }
        return hasOne.getAsBoolean();
    }

    private void startAndExpectRefusal(Group group, List<SimulatedServer> servers) {
        servers.forEach(SimulatedServer::start);
        for (int i = 0; i < 10 && servers.stream().anyMatch(SimulatedServer::isRunning); i++) {
            write(
                    group.kind == Kind.SHARD ? cluster.groups.get(0).addresses() : addressesOf(servers),
                    Duration.ofMillis(300));
            cluster.run(0.3);
        }
        List<SimulatedServer> admitted = servers.stream()
                .filter(server -> server.isRunning() && server.isAdmitted())
                .toList();
        if (!admitted.isEmpty()) { // a lost write is the better evidence
            servers.forEach(SimulatedServer::putOwnDirectoryBack);
            new SequenceChecks(cluster, acknowledged).repairAndCheck();
        }
        assertThat(admitted).as("servers that work without their data").isEmpty();
        servers.forEach(SimulatedServer::stop);
    }

    /** A former member of any group, which is stopped after all servers have learned of its removal. */
    private Optional<SimulatedServer> formerMember() {
        Group group = any(cluster.groups);
        List<Address> members = group.members().all();
        Optional<SimulatedServer> former = group.servers.stream()
                .filter(server -> server.isIntact() && !members.contains(server.address))
                .findFirst();
        former.ifPresent(server -> {
            act(Step.RECONNECT, "all", () -> cluster.groups.forEach(this::reconnect));
            cluster.run(cluster.groups.size() > 1 ? 4 : 0);
            server.stop();
        });
        return former;
    }

    private void reuseAddress(Group group, SimulatedServer former) {
        note(Step.REUSE_ADDRESS, former + " in " + group.servers);
        SimulatedServer joining = group.startJoining(former.address);
        assertThatThrownBy(() -> group.command(admin -> admin.add(former.address)))
                .hasMessageContaining("new address");
        joining.stop();
    }

    /** Users stop naming the address, but configurations and the options of servers still contain it. */
    private void startForeignCluster(SimulatedServer former) {
        note(Step.FOREIGN_CLUSTER, former);
        cluster.groups.forEach(group -> group.servers.remove(former));
        Group foreign = cluster.startForeignCluster(former.address);
        foreign.command(GroupAdmin::members);
    }

    private void moveBucket(Group group) {
        if (group.kind == Kind.SHARD) {
            int bucket = random.nextInt(SimulatedCluster.BUCKETS);
            note(Step.MOVE_BUCKET, bucket + " to " + group.servers);
            cluster.configure(ConfigCommands.move(bucket, cluster.groups.indexOf(group)), Duration.ofSeconds(1));
        }
    }

    private <E> E any(List<E> elements) {
        return elements.get(random.nextInt(elements.size()));
    }
}
