// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The file {@code cluster.json}, in which {@code ./lab cluster up} saves the addresses of its servers. Clients read
 * them from there, and the servers have the same addresses after a restart. A cluster is either a single group of the
 * key-value store, or sharded: config servers and one or more groups that share the buckets.
 *
 * @param kv addresses of the servers of the single group, in the order of their ids; null in a sharded cluster
 * @param config addresses of the config servers, in the order of their ids; null for a single group
 * @param groups for each gid, the addresses of its servers, in the order of their ids; null for a single group
 * @param buckets number of buckets; null for a single group
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ClusterFile(List<String> kv, List<String> config, SortedMap<Long, List<String>> groups, Integer buckets) {
    static final String FILE_NAME = "cluster.json";

    /** The number of the group in a cluster that is not sharded. */
    static final long SINGLE_GID = 1;

    /** Describes a cluster with a single group. */
    static ClusterFile forSingleGroup(List<Address> servers) {
        return new ClusterFile(texts(servers), null, null, null);
    }

    /** Describes a sharded cluster. */
    static ClusterFile forShardedCluster(List<Address> configServers, Map<Long, List<Address>> groups, int buckets) {
        SortedMap<Long, List<String>> addressesByGid = new TreeMap<>();
        groups.forEach((gid, servers) -> addressesByGid.put(gid, texts(servers)));
        return new ClusterFile(null, texts(configServers), addressesByGid, buckets);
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
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            throw new CannotRunException(Text.format("cluster.unreadable", file, reason), e);
        }
    }

    /** Uses the streaming parser, because Jackson's data binding would noticeably delay each client command. */
    private static ClusterFile parse(Path file) throws IOException {
        List<String> kv = null;
        List<String> config = null;
        SortedMap<Long, List<String>> groups = null;
        Integer buckets = null;
        try (JsonParser json = new JsonFactory().createParser(TextFile.read(file))) {
            require(json, json.nextToken() == JsonToken.START_OBJECT);
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String field = json.currentName();
                json.nextToken();
                switch (field) {
                    case "kv" -> kv = parseTexts(json);
                    case "config" -> config = parseTexts(json);
                    case "groups" -> groups = parseGroups(json);
                    case "buckets" -> buckets = json.getIntValue();
                    default -> throw new JsonParseException(json, Text.format("cluster.unknown-field", field));
                }
            }
        }
        return new ClusterFile(kv, config, groups, buckets);
    }

    private static SortedMap<Long, List<String>> parseGroups(JsonParser json) throws IOException {
        require(json, json.currentToken() == JsonToken.START_OBJECT);
        SortedMap<Long, List<String>> groups = new TreeMap<>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String gid = json.currentName();
            require(json, gid.matches("\\d{1,18}"));
            json.nextToken();
            groups.put(Long.parseLong(gid), parseTexts(json));
        }
        return groups;
    }

    private static List<String> parseTexts(JsonParser json) throws IOException {
        require(json, json.currentToken() == JsonToken.START_ARRAY);
        List<String> texts = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            require(json, json.currentToken() == JsonToken.VALUE_STRING);
            texts.add(json.getText());
        }
        return texts;
    }

    private static void require(JsonParser json, boolean valid) throws JsonParseException {
        if (!valid) {
            throw new JsonParseException(json, Text.format("cluster.no-cluster-in-file"));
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
     * The config servers; none if the cluster is not sharded.
     *
     * @param folder folder from which the file was read, for error messages
     * @throws CannotRunException if an address is invalid
     */
    public List<Address> configServers(Path folder) {
        return isSharded() ? parseAddresses(folder, config) : List.of();
    }

    /** The servers of each group by gid. A cluster that is not sharded has the single group {@link #SINGLE_GID}. */
    SortedMap<Long, List<Address>> groups(Path folder) {
        SortedMap<Long, List<Address>> read = new TreeMap<>();
        if (isSharded()) {
            groups.forEach((gid, servers) -> read.put(gid, parseAddresses(folder, servers)));
        } else {
            read.put(SINGLE_GID, parseAddresses(folder, kv));
        }
        return read;
    }

    /** The servers to which clients connect. */
    public Destination destination(Path folder) {
        return isSharded()
                ? new Destination.Sharded(configServers(folder))
                : new Destination.SingleGroup(groups(folder).get(SINGLE_GID));
    }

    private static List<Address> parseAddresses(Path folder, List<String> texts) {
        return Addresses.parse(folder.resolve(FILE_NAME).toString(), String.join(",", texts));
    }
}
