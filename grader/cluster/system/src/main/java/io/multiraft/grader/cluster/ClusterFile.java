// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.collect.Maps;
import io.multiraft.config.ConfigLayers;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Text;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.kv.KvLayers;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardLayers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;

/**
 * The file {@code cluster.json}, in which {@code ./lab cluster up} saves the addresses of its servers. Clients read
 * them from there, and the servers have the same addresses after a restart. A cluster is either a single group of the
 * key-value store, or sharded: config servers and one or more groups that share the buckets. The lists of the groups
 * never change; {@link LocalMembers} records later changes beside them.
 *
 * @param kv addresses of the servers of the single group, in the order of their ids; null in a sharded cluster
 * @param config addresses of the config servers, in the order of their ids; null for a single group
 * @param groups for each gid, the addresses of its servers, in the order of their ids; null for a single group
 * @param buckets number of buckets; null for a single group
 * @param added the servers that were added later, by the name of their data directory
 * @param removed addresses of the servers that were removed from their groups, and are not started any more
 * @param successors for the address of a server that is or was being replaced, that of the server which replaces it
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ClusterFile(
        List<String> kv,
        List<String> config,
        SortedMap<Long, List<String>> groups,
        Integer buckets,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> added,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> removed,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> successors) {
    static final String FILE_NAME = "cluster.json";

    /** The name of a server's data directory: the name of its group with hyphens for blanks, and its id. */
    static final String SERVER_DIRECTORY_PATTERN = "(kv|config|shard-\\d+)-\\d{1,9}";

    /** The number of the group in a cluster that is not sharded. */
    static final long SINGLE_GID = 1;

    /** Describes a cluster with a single group. */
    static ClusterFile forSingleGroup(List<Address> servers) {
        return new ClusterFile(texts(servers), null, null, null, Map.of(), List.of(), Map.of());
    }

    /** Describes a sharded cluster. */
    static ClusterFile forShardedCluster(List<Address> configServers, Map<Long, List<Address>> groups, int buckets) {
        SortedMap<Long, List<String>> addressesByGid = new TreeMap<>();
        groups.forEach((gid, servers) -> addressesByGid.put(gid, texts(servers)));
        return new ClusterFile(null, texts(configServers), addressesByGid, buckets, Map.of(), List.of(), Map.of());
    }

    private static List<String> texts(List<Address> addresses) {
        return addresses.stream().map(Address::text).toList();
    }

    /** The default data directory of a cluster in the repository {@code home}. */
    public static Path defaultFolder(Path home) {
        return home.resolve(".lab/cluster");
    }

    /**
     * Reads the file in {@code folder}; empty if there is none.
     *
     * @throws CannotRunException if the file is invalid
     */
    public static Optional<ClusterFile> readIfPresent(Path folder) {
        Path file = folder.resolve(FILE_NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            ClusterFile read = parse(file);
            if (!read.isSingleGroup() && !read.isSharded()) {
                throw new CannotRunException(Text.format("cluster.not-a-cluster-file", file));
            }
            return Optional.of(read);
        } catch (JacksonException e) {
            String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            throw new CannotRunException(Text.format("cluster.unreadable", file, reason), e);
        }
    }

    /** Uses the streaming parser, because Jackson's data binding would noticeably delay each client command. */
    private static ClusterFile parse(Path file) {
        List<String> kv = null;
        List<String> config = null;
        SortedMap<Long, List<String>> groups = null;
        Integer buckets = null;
        Map<String, String> added = Map.of();
        List<String> removed = List.of();
        Map<String, String> successors = Map.of();
        try (JsonParser json = new JsonFactory().createParser(ObjectReadContext.empty(), TextFile.read(file))) {
            require(json, json.nextToken() == JsonToken.START_OBJECT);
            while (json.nextToken() == JsonToken.PROPERTY_NAME) {
                String field = json.currentName();
                json.nextToken();
                switch (field) {
                    case "kv" -> kv = parseTexts(json);
                    case "config" -> config = parseTexts(json);
                    case "groups" -> groups = parseGroups(json);
                    case "buckets" -> buckets = json.getIntValue();
                    case "added" -> added = parseTextsByName(json, SERVER_DIRECTORY_PATTERN);
                    case "removed" -> removed = parseTexts(json);
                    case "successors" -> successors = parseTextsByName(json, ".+");
                    default -> throw new StreamReadException(json, Text.format("cluster.unknown-field", field));
                }
            }
        }
        return new ClusterFile(kv, config, groups, buckets, added, removed, successors);
    }

    private static Map<String, String> parseTextsByName(JsonParser json, String namePattern) {
        require(json, json.currentToken() == JsonToken.START_OBJECT);
        Map<String, String> texts = new TreeMap<>();
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = json.currentName();
            require(json, name.matches(namePattern) && json.nextToken() == JsonToken.VALUE_STRING);
            texts.put(name, json.getString());
        }
        return texts;
    }

    private static SortedMap<Long, List<String>> parseGroups(JsonParser json) {
        require(json, json.currentToken() == JsonToken.START_OBJECT);
        SortedMap<Long, List<String>> groups = new TreeMap<>();
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            String gid = json.currentName();
            require(json, gid.matches("\\d{1,18}"));
            json.nextToken();
            groups.put(Long.parseLong(gid), parseTexts(json));
        }
        return groups;
    }

    private static List<String> parseTexts(JsonParser json) {
        require(json, json.currentToken() == JsonToken.START_ARRAY);
        List<String> texts = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            require(json, json.currentToken() == JsonToken.VALUE_STRING);
            texts.add(json.getString());
        }
        return texts;
    }

    private static void require(JsonParser json, boolean valid) {
        if (!valid) {
            throw new StreamReadException(json, Text.format("cluster.no-cluster-in-file"));
        }
    }

    private boolean isSingleGroup() {
        return kv != null && !kv.isEmpty();
    }

    /** Whether the cluster has config servers, and groups that share the buckets. */
    @JsonIgnore
    public boolean isSharded() {
        return config != null && !config.isEmpty() && groups != null && !groups.isEmpty() && buckets != null;
    }

    /**
     * The config servers that have not been removed; none if the cluster is not sharded.
     *
     * @param folder folder from which the file was read, for error messages
     * @throws CannotRunException if an address is invalid
     */
    public List<Address> configServers(Path folder) {
        return List.copyOf(servers(folder, ConfigLayers.KIND).values());
    }

    /** The config servers with which the cluster began; none if it is not sharded. */
    List<Address> firstConfigServers(Path folder) {
        return isSharded() ? parseAddresses(folder, config) : List.of();
    }

    /** The first servers of all groups, by the names that the servers give their groups. The config servers come first. */
    Map<String, List<Address>> firstServers(Path folder) {
        if (!isSharded()) {
            return Map.of(KvLayers.KIND, parseAddresses(folder, kv));
        }
        Map<String, List<Address>> all = new LinkedHashMap<>();
        all.put(ConfigLayers.KIND, firstConfigServers(folder));
        groups(folder).forEach((gid, servers) -> all.put(ShardLayers.KIND + " " + gid, servers));
        return all;
    }

    /** The name of the data directory of a server. */
    static String directoryName(String group, int id) {
        return group.replace(' ', '-') + "-" + id;
    }

    /** All servers that {@code group} has ever had in this cluster, by id. */
    SortedMap<Integer, Address> allServers(Path folder, String group) {
        SortedMap<Integer, Address> servers = new TreeMap<>();
        firstServers(folder).getOrDefault(group, List.of()).forEach(server -> servers.put(servers.size() + 1, server));
        added.forEach((directory, address) -> {
            int id = Integer.parseInt(directory.substring(directory.lastIndexOf('-') + 1));
            if (directory.equals(directoryName(group, id))) {
                servers.put(id, parseAddresses(folder, List.of(address)).get(0));
            }
        });
        return servers;
    }

    /** The servers of {@code group} that have not been removed, by id. */
    SortedMap<Integer, Address> servers(Path folder, String group) {
        return Maps.filterValues(allServers(folder, group), server -> !removed.contains(server.text()));
    }

    /** Where the server {@code id} belongs in {@code group}. */
    GroupPosition position(Path folder, String group, int id) {
        List<Address> first = firstServers(folder).get(group);
        if (id <= first.size()) {
            return GroupPosition.of(id, first);
        }
        SortedMap<Integer, Address> others = new TreeMap<>(servers(folder, group));
        Address address = others.remove(id);
        return new GroupPosition(id, address, others.isEmpty() ? first : List.copyOf(others.values()));
    }

    /** A copy with other records of changes. */
    ClusterFile withChanges(Map<String, String> newAdded, List<String> newRemoved, Map<String, String> newSuccessors) {
        return new ClusterFile(kv, config, groups, buckets, newAdded, newRemoved, newSuccessors);
    }

    /** The first servers of each group by gid. A cluster that is not sharded has the single group {@link #SINGLE_GID}. */
    SortedMap<Long, List<Address>> groups(Path folder) {
        SortedMap<Long, List<Address>> read = new TreeMap<>();
        if (isSharded()) {
            groups.forEach((gid, servers) -> read.put(gid, parseAddresses(folder, servers)));
        } else {
            read.put(SINGLE_GID, parseAddresses(folder, kv));
        }
        return read;
    }

    /** A copy of this sharded cluster with one more group. */
    ClusterFile withGroup(long gid, List<String> servers) {
        SortedMap<Long, List<String>> more = new TreeMap<>(groups);
        more.put(gid, List.copyOf(servers));
        return new ClusterFile(kv, config, more, buckets, added, removed, successors);
    }

    private static List<Address> parseAddresses(Path folder, List<String> texts) {
        return Addresses.parse(folder.resolve(FILE_NAME).toString(), String.join(",", texts));
    }
}
