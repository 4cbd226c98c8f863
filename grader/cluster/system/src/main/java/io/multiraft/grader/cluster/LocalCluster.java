// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.RateLimiter;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigLayers;
import io.multiraft.config.ConfigResult;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.files.PrivateFiles;
import io.multiraft.grader.files.SolutionFiles;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.text.Text;
import io.multiraft.host.membership.KnownGroups;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.transport.ReservedPorts;
import io.multiraft.host.transport.Routes;
import io.multiraft.kv.KvLayers;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.Address;
import io.multiraft.service.ServiceFactory;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.ShardLayers;
import io.multiraft.shard.ShardOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster whose servers all run in one process, with their data in one folder. It is either sharded, with config
 * servers and one or more groups, or a single group of the plain key-value store:
 *
 * <pre>
 * cluster.json   addresses of the servers ({@link ClusterFile})
 * config-1 …     data directory of each config server
 * shard-1-1 …    data directory of each server of a group, named by gid and id
 * kv-1 …         data directory of each server of a single group
 * </pre>
 *
 * @param configServers those with which the cluster began; empty if it is a single group
 * @param groups the servers with which each group began; {@link LocalMembers} knows the present ones
 */
public record LocalCluster(
        Path folder,
        List<Address> configServers,
        SortedMap<Long, List<Address>> groups,
        int buckets,
        ServerTimeouts timeouts) {
    static final String HOST = "127.0.0.1";
    private static final int CONFIG_SERVERS = 3;
    private static final int DEFAULT_GROUPS = 2;
    private static final int DEFAULT_REPLICAS = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /**
     * The requested properties of a cluster. An empty value is taken from the existing cluster. A new cluster uses the
     * defaults instead: two groups of three servers each, and {@link Config#DEFAULT_BUCKETS} buckets.
     *
     * @param groupCount number of groups; 0 for a single group that is not sharded
     * @param serversPerGroup number of servers in each group
     * @param bucketCount number of buckets
     * @param firstPort port of the first server, the others use the following ones; 0 to choose free ports
     */
    public record Shape(
            OptionalInt groupCount, OptionalInt serversPerGroup, OptionalInt bucketCount, OptionalInt firstPort) {}

    /**
     * Loads the cluster whose data is in {@code folder}, or creates a new one.
     *
     * @param defaultPort port of the first server if {@code shape} has none
     * @throws CannotRunException if the folder contains files that do not belong to a cluster, or if its cluster has
     *     another shape
     */
    public static LocalCluster loadOrCreate(Path folder, Shape shape, int defaultPort) {
        requireClusterFolder(folder);
        return ClusterFile.readIfPresent(folder)
                .map(file -> loadExisting(folder, file, shape))
                .orElseGet(() -> create(folder, shape, defaultPort));
    }

    private static LocalCluster loadExisting(Path folder, ClusterFile file, Shape shape) {
        List<Address> configServers = file.firstConfigServers(folder);
        SortedMap<Long, List<Address>> groups = file.groups(folder);
        List<Address> firstGroup = groups.get(groups.firstKey());
        Address first = (file.isSharded() ? configServers : firstGroup).get(0);
        if (!file.isSharded()) {
            requireUnchanged(folder, "--groups", shape.groupCount(), 0);
        } else if (shape.groupCount().orElse(groups.size()) != groups.size()) {
            throw new CannotRunException(Text.format("cluster.other-number-of-groups", folder, groups.size()));
        }
        requireUnchanged(folder, "--replicas", shape.serversPerGroup(), firstGroup.size());
        if (shape.firstPort().orElse(0) != 0) {
            requireUnchanged(folder, "--port", shape.firstPort(), portOf(first));
        }
        if (file.isSharded()) {
            requireUnchanged(folder, "--buckets", shape.bucketCount(), file.buckets());
        }
        return new LocalCluster(
                folder, configServers, groups, file.isSharded() ? file.buckets() : 0, ServerTimeouts.SHORT);
    }

    static int portOf(Address server) {
        return Integer.parseInt(server.text().substring(server.text().lastIndexOf(':') + 1));
    }

    private static void requireUnchanged(Path folder, String option, OptionalInt requested, int actual) {
        if (requested.isPresent() && requested.getAsInt() != actual) {
            throw new CannotRunException(Text.format("cluster.shape-fixed", folder, option, actual));
        }
    }

    private static LocalCluster create(Path folder, Shape shape, int defaultPort) {
        int groupCount = shape.groupCount().orElse(DEFAULT_GROUPS);
        int replicas = shape.serversPerGroup().orElse(DEFAULT_REPLICAS);
        int port = shape.firstPort().orElse(defaultPort);
        if (groupCount == 0) {
            SortedMap<Long, List<Address>> single = new TreeMap<>();
            single.put(ClusterFile.SINGLE_GID, localAddresses(replicas, port));
            return new LocalCluster(folder, List.of(), single, 0, ServerTimeouts.SHORT);
        }
        List<Address> all = localAddresses(CONFIG_SERVERS + groupCount * replicas, port);
        SortedMap<Long, List<Address>> groups = new TreeMap<>();
        for (int group = 0; group < groupCount; group++) {
            int from = CONFIG_SERVERS + group * replicas;
            groups.put(group + 1L, all.subList(from, from + replicas));
        }
        return new LocalCluster(
                folder,
                all.subList(0, CONFIG_SERVERS),
                groups,
                shape.bucketCount().orElse(Config.DEFAULT_BUCKETS),
                ServerTimeouts.SHORT);
    }

    /** Throws {@link CannotRunException} if the folder contains other files, but no cluster. */
    private static void requireClusterFolder(Path folder) {
        if (!Files.exists(folder) || Files.exists(folder.resolve(ClusterFile.FILE_NAME))) {
            return;
        }
        try (Stream<Path> files = Files.list(folder)) {
            Optional<String> unexpected = files.map(file -> file.getFileName().toString())
                    .filter(name -> !SolutionFiles.isLeftover(name)
                            && !name.matches(ClusterFile.SERVER_DIRECTORY_PATTERN)
                            && !name.startsWith("." + ClusterFile.FILE_NAME))
                    .sorted()
                    .findFirst();
            if (unexpected.isPresent()) {
                throw new CannotRunException(Text.format("cluster.not-a-cluster-folder", folder, unexpected.get()));
            }
        } catch (IOException e) {
            throw new CannotRunException(Text.format("cluster.unreadable", folder, e), e);
        }
    }

    /**
     * Addresses for {@code count} servers on this machine, with ports from {@code firstPort} on, or with free ports if
     * {@code firstPort} is 0.
     */
    private static List<Address> localAddresses(int count, int firstPort) {
        List<Integer> ports = firstPort == 0
                ? freePorts(count)
                : IntStream.range(firstPort, firstPort + count).boxed().toList();
        return ports.stream().map(port -> new Address(HOST + ":" + port)).toList();
    }

    /** Ports that are not in use. On Linux, the system keeps them free for servers that start later. */
    public static List<Integer> freePorts(int count) {
        return FileAccess.unchecked(() -> ReservedPorts.choose(count));
    }

    /** Addresses on this machine with {@link #freePorts}. */
    public static List<Address> freeAddresses(int count) {
        return localAddresses(count, 0);
    }

    /** A copy whose servers have other timeouts than the {@linkplain ServerTimeouts#SHORT short} ones. */
    public LocalCluster withTimeouts(ServerTimeouts other) {
        return new LocalCluster(folder, configServers, groups, buckets, other);
    }

    /** Whether the cluster has config servers, and groups that share the buckets. */
    public boolean isSharded() {
        return !configServers.isEmpty();
    }

    /** The layers whose code the servers run. */
    public List<Layer> layers() {
        return isSharded() ? ProcessLayers.SHARDED_CLUSTER : ProcessLayers.KV_SERVER;
    }

    /** The data directories of the servers that {@link #open} starts. */
    public List<Path> directories() {
        return allGroups(ClusterFile.readIfPresent(folder).orElseGet(this::newFile)).stream()
                .flatMap(group -> group.directories().stream())
                .toList();
    }

    /**
     * Opens all servers in {@code foreground}, and saves their addresses in the folder.
     *
     * @param code implementations of {@link #layers}; for a single group, Raft alone is enough ({@link RaftOnlyServer})
     * @throws CannotRunException if a data directory or a port cannot be opened, or if other code has written the data
     */
    public void open(ServerCode code, ForegroundServers foreground, Routes routes) {
        Optional<ClusterFile> existing = ClusterFile.readIfPresent(folder);
        ClusterFile file = existing.orElseGet(this::newFile);
        List<Group> all = allGroups(file);
        boolean hasData = existing.isPresent() && all.stream().anyMatch(Group::hasData);
        boolean isNew = existing.isEmpty() && all.stream().noneMatch(Group::hasData);
        String portAdvice = existing.isEmpty()
                ? Text.format("cluster.free-port-of-new-cluster")
                : Text.format("cluster.free-port-of-old-cluster");
        List<Group> lostGroups = new ArrayList<>();
        for (Group group : all) {
            if (hasData && !group.hasData()) {
                reportLostGroup(group, group.equals(all.get(0)), foreground);
                lostGroups.add(group);
                continue;
            }
            Set<Path> lost = group.lostFounders();
            group.servers().forEach((directory, position) -> {
                if (lost.contains(directory)) {
                    foreground.printError(Text.format("cluster.founder-lost", directory, position.address()));
                } else {
                    foreground.open(group.define(directory, code).withFirstStart(isNew), directory, routes, portAdvice);
                }
            });
        }
        if (existing.isEmpty()) {
            PrivateFiles.restrict(folder);
            Json.writeDurably(folder.resolve(ClusterFile.FILE_NAME), file);
        }
        Set<Path> seen = new HashSet<>();
        all.forEach(group -> seen.addAll(group.directories()));
        RemovalRecorder removals = new RemovalRecorder(new LocalMembers(folder));
        RateLimiter oncePerSecond = RateLimiter.create(1);
        foreground.repeatWhileRunning(() -> {
            startAddedServers(code, foreground, routes, seen);
            if (oncePerSecond.tryAcquire()) {
                foreground.forEachStatus(removals::observe);
                startForgottenGroups(lostGroups, code, foreground, routes);
            }
        });
    }

    /** Starts those of {@code lostGroups} anew that the config servers have forgotten, unless their members had changed. */
    private void startForgottenGroups(
            List<Group> lostGroups, ServerCode code, ForegroundServers foreground, Routes routes) {
        lostGroups.removeIf(group -> !new LocalMembers(folder)
                .servers(group.name())
                .equals(newFile().firstServers(folder).get(group.name())));
        if (lostGroups.isEmpty()) {
            return;
        }
        try (GrpcCalls calls = new GrpcCalls()) {
            GroupSurvey config = new GroupClient(new LocalMembers(folder).servers(ConfigLayers.KIND), calls).survey();
            Map<String, KnownGroup> forgotten = Maps.filterValues(config.otherGroups(), KnownGroups::isForgotten);
            for (Group group : List.copyOf(lostGroups)) {
                if (forgotten.containsKey(group.name())) {
                    lostGroups.remove(group);
                    foreground.add(Maps.toMap(group.directories(), directory -> group.define(directory, code)), routes);
                }
            }
        }
    }

    private ClusterFile newFile() {
        return isSharded()
                ? ClusterFile.forShardedCluster(configServers, groups, buckets)
                : ClusterFile.forSingleGroup(groups.get(ClusterFile.SINGLE_GID));
    }

    /** Starts the servers that {@link LocalMembers} has added to the file, unless their directories are in {@code seen}. */
    private void startAddedServers(ServerCode code, ForegroundServers foreground, Routes routes, Set<Path> seen) {
        Map<Path, ServerDefinition> added = new LinkedHashMap<>();
        ClusterFile.readIfPresent(folder)
                .filter(file -> !file.added().isEmpty() || file.groups(folder).size() > groups.size())
                .ifPresent(file -> allGroups(file)
                        .forEach(group -> group.directories().forEach(directory -> {
                            if (seen.add(directory)) {
                                added.put(
                                        directory, group.define(directory, code).withFirstStart(true));
                            }
                        })));
        if (!added.isEmpty()) {
            foreground.add(added, routes);
        }
    }

    /**
     * Starts a server again that has stopped while the others run.
     *
     * @throws CannotRunException if its data directory or its port cannot be opened
     */
    public void restart(Address address, ServerCode code, ForegroundServers foreground, Routes routes) {
        for (Group group : allGroups(new LocalMembers(folder).read())) {
            group.servers().forEach((directory, position) -> {
                if (position.address().equals(address)) {
                    foreground.add(Map.of(directory, group.define(directory, code)), routes);
                }
            });
        }
    }

    /** The servers of a group, by their data directories; {@code founders} are those of the first. */
    private record Group(
            String name,
            Map<Path, GroupPosition> servers,
            Set<Path> founders,
            BiFunction<Implementations, GroupPosition, ServerDefinition> definition) {
        ServerDefinition define(Path directory, ServerCode code) {
            return code.define(directory, layers -> definition.apply(layers, servers.get(directory)));
        }

        Set<Path> directories() {
            return servers.keySet();
        }

        boolean hasData() {
            return directories().stream().anyMatch(LocalMembers::isUsed);
        }

        /** The first servers, if only later ones have data. On their own, they would take themselves for a new group. */
        Set<Path> lostFounders() {
            return hasData() && founders.stream().noneMatch(LocalMembers::isUsed) ? founders : Set.of();
        }
    }

    /** The config servers come first. */
    private List<Group> allGroups(ClusterFile file) {
        ServiceOptions service = timeouts.service();
        if (!isSharded()) {
            return List.of(group(
                    file,
                    KvLayers.KIND,
                    (code, position) -> code.contains(ServiceFactory.class)
                            ? ProcessLayers.kvServer(code).define(position, service, KvLimits.DEFAULT)
                            : RaftOnlyServer.define(code.raft(), position, service.raft())));
        }
        List<Group> all = new ArrayList<>();
        all.add(group(
                file,
                ConfigLayers.KIND,
                (code, position) -> ProcessLayers.configServer(code).define(position, service, buckets)));
        ShardOptions options = timeouts.shard();
        file.groups(folder)
                .keySet()
                .forEach(gid -> all.add(group(
                        file,
                        ShardLayers.KIND + " " + gid,
                        (code, position) -> ProcessLayers.shardServer(code)
                                .define(gid, position, file.configServers(folder), options))));
        return all;
    }

    private Group group(
            ClusterFile file, String name, BiFunction<Implementations, GroupPosition, ServerDefinition> definition) {
        Map<Path, GroupPosition> servers = new LinkedHashMap<>();
        for (int id : file.servers(folder, name).keySet()) {
            servers.put(folder.resolve(ClusterFile.directoryName(name, id)), file.position(folder, name, id));
        }
        Set<Path> founders = IntStream.rangeClosed(
                        1, file.firstServers(folder).get(name).size())
                .mapToObj(id -> folder.resolve(ClusterFile.directoryName(name, id)))
                .filter(servers::containsKey)
                .collect(Collectors.toSet());
        return new Group(name, servers, founders, definition);
    }

    /** Servers that are all empty would take themselves for a new group. */
    private void reportLostGroup(Group group, boolean isEssential, ForegroundServers foreground) {
        String problem = Text.format(
                "cluster.directories-lost",
                Addresses.format(
                        group.directories().stream().map(Path::getFileName).toList()),
                folder);
        if (isEssential) {
            throw new CannotRunException(problem);
        }
        foreground.printError(Text.sentences(Text.verbatim(problem), Text.of("cluster.if-directories-are-lost"))
                .shown());
    }

    /** Whether a majority of the config servers, or of the single group, is left after the start. */
    public boolean canRun(ForegroundServers foreground) {
        List<Address> servers = new LocalMembers(folder).servers(isSharded() ? ConfigLayers.KIND : KvLayers.KIND);
        return 2 * servers.stream().filter(foreground::isRefused).count() < servers.size();
    }

    /**
     * Adds all groups to the configuration of a new sharded cluster. Does nothing if groups have joined before, because
     * the user may have removed some of them.
     *
     * @return the latest configuration
     * @throws CannotRunException if the config servers do not reply or refuse the change
     */
    public Config joinGroupsIfNew() {
        List<Address> servers = new LocalMembers(folder).servers(ConfigLayers.KIND);
        try (BlockingConfigClient client = BlockingConfigClient.open(Destination.sharded(servers), TIMEOUT)) {
            Config latest = client.query(ConfigCommands.LATEST);
            if (latest.version() > 0) {
                return latest;
            }
            ConfigResult joined = client.execute(ConfigCommands.join(groups));
            if (!(joined instanceof ConfigResult.Changed)) {
                throw new CannotRunException(Text.format("cluster.join-failed", joined));
            }
            return client.query(ConfigCommands.LATEST);
        }
    }
}
