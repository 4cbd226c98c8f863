// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.shard.ShardLimits.OLD_CONFIG_TIME;
import static io.multiraft.grader.spec.SimulatedTest.MILLI;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab2.spec.ClientStep;
import io.multiraft.grader.lab2.spec.ScriptedCluster;
import io.multiraft.grader.lab4.campaign.ShardDimensions;
import io.multiraft.grader.lab4.harness.ShardHarness;
import io.multiraft.grader.sim.CallbackFailure;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Address;
import io.multiraft.node.LayerContext;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.ShardClientFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The servers of lab 4: three groups whose buckets move, and config servers that may be down. The second group may leave
 * and join again, with one new server instead of its three. The client under test queries the config servers with a scripted
 * {@link ConfigClient}, so that the test knows which configurations the client has received.
 */
final class ScriptedShardedCluster implements ScriptedCluster {

    private static final int MAX_EVENLY_USED_BUCKETS = 5;

    private static final Duration QUERY_TIME = Duration.ofMillis(1);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);
    private static final long QUERY_DEADLINE = 1_000 * MILLI;

    /** A configuration that the client has received. */
    private record Received(Config config, long micros) {}

    private final ShardClientFactory factory;
    private final Simulation simulation;
    private final List<Config> history = new ArrayList<>();
    private final List<Received> received = new ArrayList<>();
    private final int bucketCount;
    private final long replacedGid;
    private final SortedMap<Long, List<Address>> firstGroups;
    private final List<Address> replacementServers;

    /** The buckets of the client's commands so far. Of many buckets, only these are worth moving. */
    private final SortedSet<Integer> usedBuckets = new TreeSet<>();

    private SortedMap<Long, List<Address>> groups;
    private boolean configServersAreDown;
    private boolean queriesAreOutdated;

    /** When the last query of the client ended; {@code Long.MAX_VALUE} while one is in progress. */
    private long lastQueryEndMicros;

    /** {@code address} gives each server its address, by its number. */
    ScriptedShardedCluster(
            ShardClientFactory factory,
            Simulation simulation,
            Situation situation,
            IntFunction<Address> address,
            SimRandom random) {
        this.factory = factory;
        this.simulation = simulation;
        this.bucketCount = situation.get(ShardDimensions.BUCKETS);
        long base = situation.get(ShardDimensions.GID_BASE);
        int size = situation.get(ShardDimensions.SERVERS);
        this.replacedGid = base + 2;
        this.firstGroups = new TreeMap<>(Map.of(
                1L,
                addresses(address, 1, size),
                replacedGid,
                addresses(address, size + 1, size + 3),
                base + 3,
                addresses(address, size + 4, size + 4)));
        this.replacementServers = addresses(address, size + 5, size + 5);
        this.groups = firstGroups;
        history.add(Config.initial(bucketCount));
        while (history.size() <= situation.get(ShardDimensions.EARLIER_VERSIONS)) {
            addVersion(latest().buckets());
        }
        if (random.chancePermille(800)) {
            assignAllBuckets();
        }
        configServersAreDown = random.chancePermille(100);
    }

    private static List<Address> addresses(IntFunction<Address> address, int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(address).toList();
    }

    private Config latest() {
        return history.getLast();
    }

    private void assignAllBuckets() {
        List<Long> gids = List.copyOf(groups.keySet());
        addVersion(IntStream.range(0, bucketCount)
                .mapToObj(bucket -> new Pick(bucket).from(gids))
                .toList());
    }

    /** Adds a configuration of the current groups, and returns its version. */
    private long addVersion(List<Long> owners) {
        history.add(new Config(history.size(), owners, groups));
        return latest().version();
    }

    // ---- what the client knows --------------------------------------------------------------------------------------

    private int bucketOf(KvCommand command) {
        int bucket = Key2BucketID.of(command.getKey(), bucketCount);
        usedBuckets.add(bucket);
        return bucket;
    }

    private Optional<Config> latestReceived() {
        return received.isEmpty()
                ? Optional.empty()
                : Optional.of(received.getLast().config());
    }

    private Optional<Group> owner(Config config, KvCommand command) {
        long gid = config.buckets().get(bucketOf(command));
        return gid == Config.UNASSIGNED
                ? Optional.empty()
                : Optional.of(group(gid, config.groups().get(gid)));
    }

    private static Group group(long gid, List<Address> servers) {
        return new Group(gid, servers.stream().map(Address::text).toList());
    }

    @Override
    public Optional<Group> groupFor(KvCommand command) {
        return latestReceived().flatMap(config -> owner(config, command));
    }

    @Override
    public long groupKnownSinceMicros(KvCommand command) {
        int first = received.size();
        while (first > 0 && owner(received.get(first - 1).config(), command).isPresent()) {
            first--;
        }
        return first < received.size() ? received.get(first).micros() : simulation.nowMicros();
    }

    @Override
    public Group groupOf(String server) {
        return Stream.of(groups, firstGroups, withReplacementServers())
                .flatMap(each -> each.entrySet().stream())
                .map(each -> group(each.getKey(), each.getValue()))
                .filter(group -> group.servers().contains(server))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public boolean permits(KvCommand command, String server) {
        long replacedAt = Long.MAX_VALUE;
        for (int i = received.size() - 1;
                i >= 0 && replacedAt >= simulation.nowMicros() - OLD_CONFIG_TIME.value();
                i--) {
            if (owner(received.get(i).config(), command)
                    .filter(group -> group.servers().contains(server))
                    .isPresent()) {
                return true;
            }
            replacedAt = received.get(i).micros();
        }
        return false;
    }

    @Override
    public long countConfigsSince(long micros) {
        return received.stream().filter(each -> each.micros() >= micros).count();
    }

    @Override
    public boolean hasOmittedQuerySince(long micros) {
        return lastQueryEndMicros < micros;
    }

    @Override
    public boolean areConfigServersDown() {
        return configServersAreDown;
    }

    @Override
    public boolean isResponsible(Group group, KvCommand command) {
        return owner(latest(), command).equals(Optional.of(group));
    }

    @Override
    public String requiredReason(KvCommand command, long micros) {
        boolean hadNoGroup = !received.isEmpty()
                && received.get(0).micros() <= micros
                && groupFor(command).isEmpty()
                && countConfigsSince(micros) == 0;
        return hadNoGroup ? ShardHarness.noGroupReason(bucketOf(command)) : "";
    }

    // ---- for the test -----------------------------------------------------------------------------------------------

    @Override
    public List<Address> servers() {
        return Stream.concat(firstGroups.values().stream().flatMap(List::stream), replacementServers.stream())
                .toList();
    }

    private SortedMap<Long, List<Address>> withReplacementServers() {
        SortedMap<Long, List<Address>> changed = new TreeMap<>(firstGroups);
        changed.put(replacedGid, replacementServers);
        return changed;
    }

    @Override
    public Optional<Text> change(ClientStep.ClusterChange change) {
        if (change instanceof ClientStep.ToggleConfigServers) {
            configServersAreDown = !configServersAreDown;
            return Optional.of(
                    configServersAreDown
                            ? Text.of("shard-spec.config-servers-crash")
                            : Text.of("shard-spec.config-servers-return"));
        }
        if (change instanceof ClientStep.ReplaceServers) {
            groups = groups.equals(firstGroups) ? withReplacementServers() : firstGroups;
            long version = addVersion(latest().buckets());
            return Optional.of(
                    Text.of("shard-spec.servers-replaced", version, replacedGid, Text.list(groups.get(replacedGid))));
        }
        List<Long> gids = new ArrayList<>(groups.keySet());
        if (change instanceof ClientStep.OutdatedQueries) {
            recover();
            queriesAreOutdated = true;
            long version = addVersion(latest().buckets().stream()
                    .map(gid -> new Pick(gids.indexOf(gid) + 1).from(gids))
                    .toList());
            return Optional.of(Text.of("shard-spec.outdated-queries", version, version - 1));
        }
        gids.add(Config.UNASSIGNED);
        ClientStep.MoveBucket move = (ClientStep.MoveBucket) change;
        int bucket = bucketCount <= MAX_EVENLY_USED_BUCKETS || usedBuckets.isEmpty()
                ? move.bucket().below(bucketCount)
                : move.bucket().from(List.copyOf(usedBuckets));
        long gid = move.owner().from(gids);
        List<Long> owners = new ArrayList<>(latest().buckets());
        owners.set(bucket, gid);
        long version = addVersion(owners);
        return Optional.of(
                gid == Config.UNASSIGNED
                        ? Text.of("shard-spec.bucket-unassigned", version, bucket)
                        : Text.of("shard-spec.bucket-assigned", version, bucket, gid));
    }

    @Override
    public void recover() {
        configServersAreDown = false;
        queriesAreOutdated = false;
        assignAllBuckets();
    }

    // ---- the config client ------------------------------------------------------------------------------------------

    @Override
    public KvClient newClient(KvClientOptions options) {
        return factory.create(new ScriptedConfigClient(), options);
    }

    private record PendingQuery(ConfigCommand command, Consumer<ConfigResult> onResult) {}

    /** Replies to one query after the other. While the config servers are down, it tries again until the deadline. */
    private final class ScriptedConfigClient implements ConfigClient {
        private static final String TIMER = "config-client/reply";

        private final Deque<PendingQuery> queue = new ArrayDeque<>();
        private NodeContext context;

        @Override
        public void start(NodeContext nodeContext, Services services) {
            context = new LayerContext(nodeContext, "config");
        }

        @Override
        public void execute(ConfigCommand command, Consumer<ConfigResult> onResult) {
            if (context == null) {
                throw CallbackFailure.of(Text.of("routing-task.not-started"));
            }
            queue.add(new PendingQuery(command, onResult));
            if (queue.size() == 1) {
                sendNext();
            }
        }

        private void sendNext() {
            if (!queue.isEmpty()) {
                lastQueryEndMicros = Long.MAX_VALUE;
                long sentMicros = context.nowMicros();
                context.setTimer(TIMER, QUERY_TIME, () -> complete(queue.element(), sentMicros));
            }
        }

        private void complete(PendingQuery query, long sentMicros) {
            boolean expired = context.nowMicros() - sentMicros >= QUERY_DEADLINE;
            if (configServersAreDown && !expired) {
                context.setTimer(TIMER, RETRY_INTERVAL, () -> complete(query, sentMicros));
                return;
            }
            queue.remove();
            lastQueryEndMicros = simulation.nowMicros();
            sendNext();
            query.onResult()
                    .accept(
                            configServersAreDown
                                    ? new ConfigResult.GaveUp(Text.english("shard-spec.no-config-server"))
                                    : find(query.command().getQuery().getVersion()));
        }

        private ConfigResult find(long version) {
            boolean isOutdated = queriesAreOutdated && latestReceived().equals(Optional.of(latest()));
            long latestVersion = history.size() - 1L;
            long reportedAsLatest = isOutdated ? latestVersion - 1 : latestVersion;
            long position = version < 0 ? reportedAsLatest : version;
            if (position >= history.size()) {
                return new ConfigResult.NoSuchVersion();
            }
            Config config = history.get((int) position);
            if (latestReceived().map(Config::version).orElse(-1L) < config.version()) {
                received.add(new Received(config, simulation.nowMicros()));
            }
            return new ConfigResult.Found(config);
        }
    }
}
