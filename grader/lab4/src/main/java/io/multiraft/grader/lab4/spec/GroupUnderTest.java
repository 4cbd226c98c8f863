// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.kv.ChangeOracle;
import io.multiraft.grader.lab2.harness.ChangeRecorder;
import io.multiraft.grader.lab2.harness.KvHarness;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.Scripted;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.shard.ShardLayers;
import io.multiraft.shard.ShardMember;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.ShardServer;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.storage.MemoryStorage;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The group under test: servers with the shard layer under test, above a {@link ScriptedReplica} instead of Raft.
 * Normally, entries are committed and applied immediately. The test can delay this, and change the leader.
 */
final class GroupUnderTest {
    static final long GID = 1;

    /** The leader commits and applies a new entry after this delay. The others apply it after twice this delay. */
    private static final long REPLICATION_MICROS = 400;

    /** How many entries a server may have to apply again after a restart. */
    private static final int MAX_REAPPLIED_ENTRIES = 3;

    /** The keys of all Gets that a server of the group has executed with its store. */
    private final Set<String> readKeys = new HashSet<>();

    private record SavedState(long appliedIndex, MemoryStorage.Image image) {}

    /** A server of the group; it stays the same object after a restart. */
    final class Server {
        private final Address address;
        private final Deque<SavedState> saved = new ArrayDeque<>(List.of(new SavedState(0, MemoryStorage.Image.EMPTY)));
        private ScriptedReplica<?> replica;
        private ShardMember member;
        private StoreProbe store;
        private boolean lagging;
        private boolean applying;

        private Server(int number) {
            address = new Address("g" + GID + "-" + number);
        }

        private Node create(ChangeRecorder changes) {
            ShardLayers layers = new ShardLayers(
                    (config, stateMachine, listener) -> {
                        throw new IllegalStateException("a scripted replica needs no Raft");
                    },
                    (raft, members, application, serviceOptions) -> {
                        replica = new ScriptedReplica<>(
                                log,
                                application,
                                changes,
                                serviceOptions.requestTimeout(),
                                saved.getLast().image(),
                                saved.getLast().appliedIndex(),
                                () -> readsUseLog,
                                GroupUnderTest.this::mostAdvanced);
                        return changes.observe(replica);
                    },
                    limits -> store = new StoreProbe(
                            implementations.kvStore().create(limits),
                            keysOfSameBucket,
                            readKeys,
                            probe -> replica.runUncounted(probe)),
                    (gid, kvStore, shardOptions) ->
                            member = implementations.shard().create(gid, kvStore, shardOptions));
            Node server = new ShardServer(layers, GID, addresses(), List.of(ScriptedConfigServer.ADDRESS), options);
            return (context, services) -> {
                server.start(context, services);
                KvHarness.showStore(implementations, () -> new ScriptedState(replica.image()));
                simulation.recordScripted(() -> new Scripted.RaftLayer(replica::shownState));
            };
        }

        Address address() {
            return address;
        }

        @Override
        public String toString() {
            return address.toString();
        }

        ScriptedReplica<?> replica() {
            return replica;
        }

        ShardMember member() {
            return member;
        }

        /** The reply to the RPC Status. */
        StatusReply status(int firstBucket) {
            return StatusWithoutKeys.of(address, member, firstBucket, bucketsWithoutKeys, versionOfLoss);
        }

        StoreProbe store() {
            return store;
        }

        boolean isLagging() {
            return lagging;
        }

        /** Remembers the current state, with which the server may restart. */
        private void save() {
            if (saved.getLast().appliedIndex() < replica.appliedIndex()) {
                saved.addLast(new SavedState(replica.appliedIndex(), replica.image()));
                if (saved.size() > MAX_REAPPLIED_ENTRIES + 1) {
                    saved.removeFirst();
                }
            }
        }

        private void applyNext() {
            SimNode node = simulation.node(address);
            if (!lagging && !applying && node.isUp() && replica.appliedIndex() < log.commitIndex()) {
                applying = true;
                simulation.submit(address, ScriptedReplica.APPLY, ByteString.EMPTY, done -> {
                    applying = false;
                    save();
                    simulation.after(1, this::applyNext); // in another event, so that the judge sees each entry
                });
            }
        }
    }

    private final Simulation simulation;
    private final Implementations implementations;
    private final ShardOptions options;
    private boolean readsUseLog;
    private final Function<String, Collection<String>> keysOfSameBucket;
    private final ScriptedLog log;
    private final List<Server> servers;
    private boolean commitsDelayed;
    private int bucketsWithoutKeys;
    private long versionOfLoss = Long.MAX_VALUE;

    /** Whether the store of a server has executed a Get of {@code key}. */
    boolean hasRead(String key) {
        return readKeys.contains(key);
    }

    GroupUnderTest(
            Simulation simulation,
            Implementations implementations,
            ShardOptions options,
            int size,
            long firstTerm,
            boolean readsUseLog,
            Function<String, Collection<String>> keysOfSameBucket) {
        this.simulation = simulation;
        this.implementations = implementations;
        this.options = options;
        this.log = new ScriptedLog(firstTerm - 1, this::replicateSoon);
        this.servers = IntStream.rangeClosed(1, size).mapToObj(Server::new).toList();
        this.readsUseLog = readsUseLog;
        this.keysOfSameBucket = keysOfSameBucket;
    }

    /** Starts the servers; the first one becomes the leader. */
    void boot() {
        simulation.addObserver(new ChangeOracle(simulation));
        servers.forEach(
                server -> simulation.addNode(server.address, report -> server.create(new ChangeRecorder(report))));
        changeLeader(servers.get(0), 0, true);
    }

    List<Address> addresses() {
        return servers.stream().map(Server::address).toList();
    }

    List<Server> servers() {
        return servers;
    }

    Optional<Server> server(Address address) {
        for (Server server : servers) {
            if (server.address.equals(address)) {
                return Optional.of(server);
            }
        }
        return Optional.empty();
    }

    ScriptedLog log() {
        return log;
    }

    /** The leader of the current term; the first server if there is none. */
    Server leader() {
        return log.leader().flatMap(this::server).orElse(servers.get(0));
    }

    /** The server that has applied the most entries. */
    private ScriptedReplica<?> mostAdvanced() {
        return servers.stream()
                .map(Server::replica)
                .reduce((one, other) -> one.appliedIndex() >= other.appliedIndex() ? one : other)
                .orElseThrow();
    }

    // ---- what the test decides --------------------------------------------------------------------------------------

    /**
     * Makes {@code next} the leader; up to {@code kept} uncommitted entries stay in the log.
     *
     * @param previousKnows whether the previous leader hears of this. Otherwise it lags, because it receives no
     *     entries.
     */
    void changeLeader(Server next, long kept, boolean previousKnows) {
        Server previous = leader();
        log.changeLeader(next.address, kept);
        for (Server server : servers) {
            if (previousKnows || server != previous || server == next) {
                learnTerm(server);
            } else {
                server.lagging = true;
            }
        }
        next.lagging = false;
        replicateSoon();
    }

    void learnTerm(Server server) {
        simulation.submit(server.address, ScriptedReplica.LEARN_TERM, ByteString.EMPTY, done -> {});
    }

    void forgetLeader(Server follower) {
        simulation.submit(follower.address, ScriptedReplica.FORGET_LEADER, ByteString.EMPTY, done -> {});
    }

    /** While commits are delayed, new entries stay in the log without being committed. */
    void delayCommits(boolean delayed) {
        commitsDelayed = delayed;
        replicateSoon();
    }

    void sendReadsThroughLog() {
        readsUseLog = true;
    }

    boolean areCommitsDelayed() {
        return commitsDelayed;
    }

    /** Lets the group report its only bucket, of {@code bucketCount}, although it cannot count keys yet. */
    void tolerateMissingKeys(int bucketCount) {
        bucketsWithoutKeys = bucketCount;
    }

    /** From this version on, a bucket whose keys the group cannot count is taken to be frozen. */
    void loseBucketWith(long version) {
        versionOfLoss = version;
    }

    /** A lagging server applies no entries. */
    void setLagging(Server server, boolean isLagging) {
        server.lagging = isLagging;
        if (!isLagging) {
            learnTerm(server);
        }
        replicateSoon();
    }

    /** While they are paused, the servers handle no message and no timer. */
    void setPaused(boolean paused) {
        servers.forEach(server -> simulation.setPaused(simulation.node(server.address), paused));
    }

    void installSnapshot(Server server) {
        learnTerm(server);
        simulation.submit(server.address, ScriptedReplica.INSTALL_SNAPSHOT, ByteString.EMPTY, done -> server.save());
    }

    /** Restarts a server; it must apply up to {@code reapplied} entries again. */
    void restart(Server server, int reapplied) {
        SimNode node = simulation.node(server.address);
        simulation.powerOff(node, 0);
        for (int i = 0; i < reapplied && server.saved.size() > 1; i++) {
            server.saved.removeLast();
        }
        server.applying = false;
        simulation.powerOn(node);
        learnTerm(server);
        replicateSoon();
    }

    private void replicateSoon() {
        simulation.after(REPLICATION_MICROS, this::replicate);
    }

    private void replicate() {
        if (!commitsDelayed) {
            log.commit();
        }
        leader().applyNext();
        simulation.after(REPLICATION_MICROS, () -> servers.forEach(Server::applyNext));
    }
}
