// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import static io.multiraft.grader.check.Property.CONFIG_HISTORY;
import static io.multiraft.grader.check.Property.HANDOVER;
import static io.multiraft.grader.check.Property.LINEARIZABILITY;
import static io.multiraft.grader.check.Property.PROTOCOL;
import static io.multiraft.grader.check.Property.SIZE_BUDGET;
import static io.multiraft.grader.check.shard.GarbageChecker.LARGE_VALUE_BYTES;
import static io.multiraft.grader.check.shard.ShardLimits.DELETION_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.EMPTY_GROUP_BYTES;
import static io.multiraft.grader.check.shard.ShardLimits.METADATA_BYTES;
import static io.multiraft.grader.check.shard.ShardLimits.SETTLE_TIME;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.check.KvHistoryChecker;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.config.TransitionChecker;
import io.multiraft.grader.check.shard.ChunkTraffic;
import io.multiraft.grader.harness.ResultText;
import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.lab2.campaign.KvCaller;
import io.multiraft.grader.lab4.campaign.SimulatedShardSystem;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A sharded store with its config servers and groups, under the control of a scenario. It has two kinds of clients: the
 * client under test, and the grader's own client. All oracles check the store. {@link #expectAllWrites} checks that
 * everything written with the methods of this class can be read, whichever groups own the buckets by then.
 */
public final class ShardCluster extends SystemUnderTest {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final SimulatedShardSystem system;
    private final Map<Long, ServerGroup> groups = new TreeMap<>();
    private final ServerGroup configServers;
    private final KvHistoryChecker historyChecker = new KvHistoryChecker();
    private final Map<String, String> expectedValues = new TreeMap<>();
    private final Map<String, String> unreadValues = new TreeMap<>();
    private final List<Message> sentRequests = new ArrayList<>();
    private int clientCount;
    private int valueCount;

    /** Boots all servers. */
    ShardCluster(
            Simulation simulation,
            Implementations implementations,
            SimulatedShardSystem.Topology topology,
            ShardOptions options) {
        super(simulation);
        system = new SimulatedShardSystem(
                simulation, implementations, topology, options, SimulatedShardSystem.CONFIG_SERVERS);
        configServers = ServerGroup.oneOfSeveral(simulation, system.configServers());
        system.groups().forEach((gid, group) -> groups.put(gid, ServerGroup.oneOfSeveral(simulation, group)));
        simulation.addObserver(new Observer() {
            @Override
            public void onSend(Message message) {
                if (!message.isReply() && !message.methodName().equals("AppendEntries")) {
                    sentRequests.add(message);
                }
            }
        });
        system.bootConfigServers();
        system.bootGroups();
    }

    SimulatedShardSystem system() {
        return system;
    }

    // ---- groups and buckets -----------------------------------------------------------------------------------------

    /** The config servers. */
    public ServerGroup configServers() {
        return configServers;
    }

    /** The servers of group {@code gid}. */
    public ServerGroup group(long gid) {
        return groups.get(gid);
    }

    /** The gids of all groups in ascending order, whether they have joined or not. */
    public List<Long> gids() {
        return List.copyOf(groups.keySet());
    }

    /** The latest configuration. */
    public Config latestConfig() {
        return system.configs().latest().orElseThrow();
    }

    /** The buckets that a group owns in the latest configuration. */
    public List<Integer> bucketsOf(long gid) {
        return IntStream.range(0, system.nBuckets())
                .filter(bucket -> system.configs().ownerOf(bucket) == gid)
                .boxed()
                .toList();
    }

    /** The owner of a bucket in the latest configuration. */
    public long ownerOf(int bucket) {
        return system.configs().ownerOf(bucket);
    }

    // ---- configuration changes --------------------------------------------------------------------------------------

    /** Adds groups in one new version, and rebalances the buckets. */
    public void join(long... gids) {
        execute(ConfigCommands.join(system.addresses(boxed(gids))));
    }

    /** Adds groups in one new version; no bucket moves. */
    public void joinWithoutRebalance(long... gids) {
        execute(ConfigCommands.joinWithoutRebalance(system.addresses(boxed(gids))));
    }

    /** Removes groups in one new version, and rebalances the buckets. */
    public void leave(long... gids) {
        execute(ConfigCommands.leave(boxed(gids)));
    }

    /** Gives a bucket to a group. */
    public void move(int bucket, long gid) {
        execute(ConfigCommands.move(bucket, gid));
    }

    private static List<Long> boxed(long... gids) {
        return LongStream.of(gids).boxed().toList();
    }

    /** Submits a configuration change without waiting for its result. */
    public void submit(ConfigCommand command) {
        system.execute(command, result -> {});
    }

    /** Executes a command and checks its effect: config servers that ignored it would leave nothing to test. */
    private void execute(ConfigCommand command) {
        long knownVersion = system.configs().latestVersion();
        ConfigResult result = system.executeAndWait(command);
        require(
                result instanceof ConfigResult.Changed changed && changed.version() > knownVersion,
                PROTOCOL,
                () -> Text.of("shard.no-new-version", ResultText.of(result)));
        long version = ((ConfigResult.Changed) result).version();
        TransitionChecker.check(List.of(config(version - 1)), command, config(version));
    }

    private Config config(long version) {
        if (version == 0) {
            return Config.initial(system.nBuckets());
        }
        if (system.configs().get(version).isEmpty()) {
            system.executeAndWait(ConfigCommands.query(version));
        }
        return system.configs()
                .get(version)
                .orElseThrow(() -> new Violation(CONFIG_HISTORY, Text.of("shard.version-not-returned", version)));
    }

    // ---- clients ----------------------------------------------------------------------------------------------------

    /** Starts a new client under test. */
    public StoreClient client() {
        return client(KvClientOptions.DEFAULT);
    }

    /** Starts a new client under test with the given options. */
    public StoreClient client(KvClientOptions options) {
        Address address = new Address("c" + ++clientCount);
        return newClient(address, system.addClient(address, options));
    }

    /** A new client of the grader. It retries each command until it receives a result. */
    public StoreClient retryingClient() {
        Address address = new Address("c" + ++clientCount);
        return newClient(address, new GraderClient<>(simulation, address, system, random().nextLong(), true, 0));
    }

    /** Restarts a client under test at the same address. It must have no command in progress. */
    public void restart(StoreClient client) {
        simulation.powerOff(simulation.node(client.address()), 0);
        simulation.powerOn(simulation.node(client.address()));
    }

    private StoreClient newClient(Address address, KvCaller caller) {
        return new StoreClient(
                this,
                historyChecker,
                clientCount,
                address,
                caller,
                key -> Text.of("shard.key-in-bucket", key.toStringUtf8(), bucketOf(key)));
    }

    /** A new client of the grader for single requests: the test sends each one itself, outside of the history. */
    public GraderClient<ShardRequest> graderClient(long clientId) {
        return new GraderClient<>(simulation, new Address("c" + ++clientCount), system, clientId, true, 0);
    }

    /** Sends {@code request} to {@code server} and waits for the reply; empty if none arrives within 3 s. */
    public Optional<KvReply> call(GraderClient<ShardRequest> client, Address server, ShardRequest request) {
        List<KvReply> replies = new ArrayList<>();
        client.send(server, request, replies::add);
        await(Duration.ofSeconds(3), () -> !replies.isEmpty());
        return replies.stream().findFirst();
    }

    /** Waits until a group has a leader, and returns the address of this server. */
    public Address awaitLeader(long gid) {
        return groups.get(gid)
                .address(groups.get(gid).size() == 1 ? 1 : groups.get(gid).awaitLeader());
    }

    private static ByteString bytesOf(String key) {
        return ByteString.copyFromUtf8(key);
    }

    /** The bucket of a key. */
    public int bucketOf(ByteString key) {
        return system.bucketOf(key);
    }

    /** An endless stream of keys that belong to {@code bucket}. */
    public Stream<String> keysOf(int bucket) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "k" + number)
                .filter(key -> bucketOf(bytesOf(key)) == bucket);
    }

    /** A key that belongs to {@code bucket}: the first of {@link #keysOf}. */
    public String keyOf(int bucket) {
        return keyOf(bucket, 0);
    }

    /** The key at this {@code position} of {@link #keysOf}, counted from 0. */
    public String keyOf(int bucket, int position) {
        return keysOf(bucket).skip(position).findFirst().orElseThrow();
    }

    // ---- data -------------------------------------------------------------------------------------------------------

    /** Returns a new value for {@code key} that differs from all other values in this run. */
    public String uniqueValue(String key) {
        String value = "p0." + ++valueCount + ";";
        system.garbageChecker().addToken(value, bytesOf(key));
        return value;
    }

    /** Writes a unique value to {@code key}, with {@code paddingBytes} more bytes at its end. */
    public void write(StoreClient client, String key, int paddingBytes) {
        String value = uniqueValue(key) + SimRandom.of(valueCount).nextLetters(paddingBytes);
        client.put(key, value);
        expectedValues.put(key, value);
    }

    /**
     * Writes a large value to each bucket. {@link #expectHandedOverDataDeleted} then finds an old copy by its size,
     * however a server encodes it.
     */
    public void fillAllBuckets(StoreClient client) {
        IntStream.range(0, system.nBuckets()).forEach(bucket -> fill(client, bucket, LARGE_VALUE_BYTES));
    }

    /**
     * Writes a value with about {@code bytes} bytes to a bucket. It is never read, because a session may keep the
     * reply.
     */
    public void fill(StoreClient client, int bucket, int bytes) {
        String key = keyOf(bucket, 1);
        String value = uniqueValue(key) + SimRandom.of(valueCount).nextLetters(bytes);
        client.put(key, value);
        unreadValues.put(key, value);
    }

    /** Appends a unique value to {@code key}. */
    public void append(StoreClient client, String key) {
        String value = uniqueValue(key);
        client.append(key, value);
        expectedValues.merge(key, value, String::concat);
    }

    /** Records that the test itself has appended {@code value} to {@code key}. */
    public void recordAppend(String key, String value) {
        expectedValues.merge(key, value, String::concat);
    }

    /** Writes a unique value to one key of each bucket. */
    public void writeToAllBuckets(StoreClient client) {
        IntStream.range(0, system.nBuckets()).forEach(bucket -> write(client, keyOf(bucket), 0));
    }

    /** Appends a unique value to one key of each bucket. */
    public void appendToAllBuckets(StoreClient client) {
        IntStream.range(0, system.nBuckets()).forEach(bucket -> append(client, keyOf(bucket)));
    }

    /**
     * Fails the run unless all recorded writes can be read and the history is linearizable. A client of the grader
     * repeats each read, because {@code client} may remember what it has written.
     */
    public void expectAllWrites(StoreClient client, Text why) {
        Property property = latestConfig().version() > 1 ? HANDOVER : LINEARIZABILITY;
        for (StoreClient reader : List.of(client, retryingClient())) {
            expectedValues.forEach((key, value) -> reader.expectValue(key, value, property, why));
        }
        historyChecker.checkLinearizable();
    }

    /** Like the method above, with words that are not in the catalogue. */
    public void expectAllWrites(StoreClient client, String why) {
        expectAllWrites(client, Text.verbatim(why));
    }

    /** The group that executed the write of {@code value} to {@code key}; empty if none has. */
    public Optional<Long> groupThatWrote(String key, String value) {
        return system.bucketOracle().groupThatWrote(bytesOf(key), ByteString.copyFromUtf8(value));
    }

    /** How often two consecutive writes to a bucket were executed by different groups. */
    public long handovers() {
        return system.bucketOracle().handovers();
    }

    /** Begins to count the chunks that groups send. */
    public ChunkTraffic countChunks() {
        ChunkTraffic traffic = new ChunkTraffic(this::isBetweenGroups);
        simulation.addObserver(traffic);
        return traffic;
    }

    /** Whether a server of one group sends this message to a server of another. */
    public boolean isBetweenGroups(Message message) {
        Optional<Long> from = system.gidOf(message.from());
        Optional<Long> to = system.gidOf(message.to());
        return from.isPresent() && to.isPresent() && !from.equals(to);
    }

    /** Number of bucket chunks that new owners have received. */
    public long chunksReceived() {
        return system.chunksReceived();
    }

    /** Whether the owner of {@code bucket} has received its last chunk, or needs none. */
    public boolean hasArrived(int bucket) {
        return system.configs().lastTransfer(bucket, latestConfig().version()).stream()
                .allMatch(system.handoverOracle()::hasArrived);
    }

    /** Whether the latest version has changed the owner of {@code bucket}. */
    public boolean hasJustMoved(int bucket) {
        return system.configs().ownerIn(latestConfig().version() - 1, bucket) != ownerOf(bucket);
    }

    /** Whether a request for a bucket that is on its way has recently got the reply NOT_YET. */
    public boolean isAnyHandoverRefused() {
        return system.stalls().isAnyHandoverRefused();
    }

    // ---- migration --------------------------------------------------------------------------------------------------

    /** Waits until all groups serve what they own in the latest configuration; {@code why} completes "because …". */
    public void awaitSettled(Text why) {
        Supplier<Text> problem = notSettledFromNow(why);
        if (!awaitStatus(SETTLE_TIME.duration(), system.loops().guard(system::isMigrationComplete, problem))) {
            throw system.stalls().violationFor(problem.get());
        }
    }

    /** The message names the time that has really passed, because a wait can end before its timeout. */
    Supplier<Text> notSettledFromNow(Text why) {
        Duration start = now();
        return () -> Text.of("shard.not-settled", now().minus(start).toSeconds(), why)
                .breaking("general.progress");
    }

    /** Like the method above, with words that are not in the catalogue. */
    public void awaitSettled(String why) {
        awaitSettled(Text.verbatim(why));
    }

    /** Waits until all groups serve what they own in the latest configuration. There must be no faults. */
    public void awaitSettled() {
        awaitSettled(Text.of("shard.no-faults"));
    }

    /** Whether all groups serve what they own in the latest configuration, now or within {@code timeout}. */
    public boolean isSettledWithin(Duration timeout) {
        return awaitStatus(timeout, system::isMigrationComplete);
    }

    /** Waits until a server of the group has adopted {@code version}; false if none has within {@code timeout}. */
    public boolean awaitVersion(long gid, long version, Duration timeout) {
        return awaitStatus(
                timeout,
                () -> system.status(gid).map(StatusReply::getConfigVersion).orElse(0L) >= version);
    }

    /** Fails the run unless the group adopts the latest version, which the rest of the test takes for granted. */
    public void prepareWithLatestVersion(long gid) {
        long version = latestConfig().version();
        if (!awaitVersion(gid, version, SETTLE_TIME.duration())) {
            throw system.stalls().violationFor(Text.of("shard-tests.not-prepared", gid, version, SETTLE_TIME.amount()));
        }
    }

    private boolean awaitStatus(Duration timeout, BooleanSupplier condition) {
        long deadline = simulation.nowMicros() + timeout.toNanos() / 1_000;
        while (true) {
            system.queryStatus();
            if (condition.getAsBoolean()) {
                return true;
            } else if (simulation.nowMicros() >= deadline) {
                return false;
            }
            simulation.runUntil(simulation.nowMicros() + POLL_INTERVAL.toNanos() / 1_000);
        }
    }

    @Override
    Text explainStall() {
        return state();
    }

    /** The migration status of all groups, in sentences. */
    public Text state() {
        system.queryStatus();
        return system.stalls().describeGroups();
    }

    // ---- deletion ---------------------------------------------------------------------------------------------------

    /** Waits until no group stores data of buckets that it does not own; {@code why} completes "because …". */
    public void expectHandedOverDataDeleted(Text why) {
        long deadline = simulation.nowMicros() + DELETION_TIME.value();
        while (findGarbage().isPresent() && simulation.nowMicros() < deadline) {
            runMillis(POLL_INTERVAL.toMillis());
        }
        Optional<Text> garbage = findGarbage();
        require(
                garbage.isEmpty(),
                SIZE_BUDGET,
                () -> Text.of(
                        "shard.not-deleted",
                        DELETION_TIME.amount(),
                        why,
                        garbage.orElseThrow().asSentence()));
    }

    /** Like the method above, with words that are not in the catalogue. */
    public void expectHandedOverDataDeleted(String why) {
        expectHandedOverDataDeleted(Text.verbatim(why));
    }

    private Optional<Text> findGarbage() {
        return system.garbageChecker()
                .findGarbage()
                .or(this::findOversizedStorage)
                .or(system.handoverOracle()::findMissingDelete);
    }

    private Optional<Text> findOversizedStorage() {
        return groups.keySet().stream()
                .flatMap(gid ->
                        group(gid).members.stream().flatMap(server -> findOversizedStorage(gid, server).stream()))
                .findFirst();
    }

    private Optional<Text> findOversizedStorage(long gid, Address server) {
        List<Integer> buckets = bucketsOf(gid);
        long valueBytes = valueBytesIn(buckets);
        long limit = storageLimit(gid);
        long stored = system.dataBytes(server);
        if (stored <= limit) {
            return Optional.empty();
        }
        Text excess = buckets.isEmpty()
                ? Text.of("shard.too-much-without-buckets", server, stored, limit, gid)
                : Text.of("shard.too-much-data", server, stored, buckets.size(), valueBytes, limit, gid);
        return Optional.of(excess.breaking(system.handoverOracle().rulesOfGarbage(gid, bucket -> true)));
    }

    private long storageLimit(long gid) {
        List<Integer> buckets = bucketsOf(gid);
        return buckets.isEmpty() ? EMPTY_GROUP_BYTES.value() : 4 * valueBytesIn(buckets) / 3 + METADATA_BYTES.value();
    }

    private long valueBytesIn(List<Integer> buckets) {
        return Stream.concat(expectedValues.entrySet().stream(), unreadValues.entrySet().stream())
                .filter(record -> buckets.contains(bucketOf(bytesOf(record.getKey()))))
                .mapToLong(record -> record.getValue().length())
                .sum();
    }

    /** Size of the {@code data} keyspaces of all groups together, in bytes. */
    public long dataBytes() {
        return groups.keySet().stream().mapToLong(this::dataBytes).sum();
    }

    /** Number of bytes of data that the servers of one group store together. */
    public long dataBytes(long gid) {
        return groups.get(gid).members.stream().mapToLong(system::dataBytes).sum();
    }

    // ---- faults -----------------------------------------------------------------------------------------------------

    /** Begins a fault now. {@link SimulatedShardSystem} lists the selectors by which an effect can name servers. */
    public void injectFault(long forMicros, Effect effect) {
        simulation.faults().add(new Fault(0, forMicros, effect));
    }

    /** The selector by which a fault names all servers of a group, for example {@code g1}. */
    public static String selector(long gid) {
        return "g" + gid;
    }

    /** Cuts all links between a group and the config servers. */
    public void disconnectFromConfigServers(long gid) {
        forEachLink(group(gid), configServers, simulation::cut);
    }

    /** Restores the links that {@link #disconnectFromConfigServers} has cut. */
    public void reconnectToConfigServers(long gid) {
        forEachLink(group(gid), configServers, simulation::heal);
    }

    /** Cuts all links between two groups. */
    public void disconnectGroups(long one, long other) {
        forEachLink(group(one), group(other), simulation::cut);
    }

    /** Drops all messages from a group to a client. */
    public void dropRepliesFrom(long gid, StoreClient client) {
        groups.get(gid).members.forEach(member -> simulation.cut(member, client.address()));
    }

    private static void forEachLink(ServerGroup one, ServerGroup other, BiConsumer<Address, Address> action) {
        one.members.forEach(left -> other.members.forEach(right -> {
            action.accept(left, right);
            action.accept(right, left);
        }));
    }

    /** Restores the network. Servers that are down stay down. */
    public void healNetwork() {
        groups.values().forEach(ServerGroup::healNetwork);
    }

    // ---- expectations -----------------------------------------------------------------------------------------------

    /**
     * Number of requests sent so far that match {@code filter}, without AppendEntries and requests of grader clients.
     */
    public long countRequests(Predicate<Message> filter) {
        return sentRequests.stream().filter(filter).count();
    }

    /** The requests sent so far that match {@code filter}, without AppendEntries and requests of grader clients. */
    public List<Message> requestsMatching(Predicate<Message> filter) {
        return sentRequests.stream().filter(filter).toList();
    }
}
