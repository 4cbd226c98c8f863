// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.multiraft.host.rpc.Identity;
import io.multiraft.host.rpc.KnownDirectory;
import io.multiraft.host.rpc.KnownGroup;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Pure functions on the {@link Identity} of servers. */
final class Identities {
    /** The name of the group of the config servers. */
    static final String CONFIG_GROUP = "config";

    private static final int REMEMBERED_STARTS = 64;

    private Identities() {}

    /** Whether the server may vote and count towards majorities. */
    static boolean isAdmitted(Identity server) {
        return !server.getCluster().isEmpty();
    }

    /** The smallest number of members that are a majority of the server's group. */
    static int majority(Identity server) {
        return server.getMembersCount() / 2 + 1;
    }

    /**
     * Whether the server is admitted and knows the directories of a majority. Two such servers of one group always know
     * a common directory.
     */
    static boolean isEstablished(Identity server) {
        return isAdmitted(server) && server.getPeersCount() + 1 >= majority(server);
    }

    /** Whether the member list can no longer be changed. Until then, the user may correct a typing error in it. */
    static boolean hasFixedMembers(Identity server) {
        return server.getPeersCount() > 0 || (isAdmitted(server) && server.getMembersCount() == 1);
    }

    /** Whether {@code server} has stored the directory of {@code other}. */
    static boolean knows(Identity server, Identity other) {
        return server.containsPeers(other.getAddress())
                && server.getPeersOrThrow(other.getAddress()).getId().equals(other.getDirectory());
    }

    /** All directories that the server knows, including its own, by address. */
    static Map<String, KnownDirectory> directories(Identity server) {
        Map<String, KnownDirectory> all = new TreeMap<>(server.getPeersMap());
        all.put(server.getAddress(), ownDirectory(server));
        return all;
    }

    private static KnownDirectory ownDirectory(Identity server) {
        return KnownDirectory.newBuilder()
                .setId(server.getDirectory())
                .setStartCount(server.getStartCount())
                .setStartId(server.getStartIdsCount() == 0 ? 0 : server.getStartIds(server.getStartIdsCount() - 1))
                .build();
    }

    /** The identity after another start. */
    static Identity started(Identity server, long startId) {
        List<Long> earlier = server.getStartIdsList();
        return server.toBuilder()
                .setStartCount(server.getStartCount() + 1)
                .clearStartIds()
                .addAllStartIds(earlier.subList(Math.max(0, earlier.size() - REMEMBERED_STARTS + 1), earlier.size()))
                .addStartIds(startId)
                .build();
    }

    /** Whether the server's directory lacks a start that another member has seen: it is then an older copy. */
    static boolean lacksStart(Identity server, KnownDirectory seen) {
        long laterStarts = server.getStartCount() - seen.getStartCount();
        long index = server.getStartIdsCount() - 1 - laterStarts;
        return laterStarts < 0 || (index >= 0 && server.getStartIds((int) index) != seen.getStartId());
    }

    /** {@code server} after it has stored the directory of {@code other}, but nothing that {@code other} knows. */
    static Identity withPeer(Identity server, Identity other) {
        Identity.Builder result = server.toBuilder();
        add(result, other.getAddress(), ownDirectory(other));
        return result.build();
    }

    /**
     * {@code server} after it has learned all that another member knows. Directories that were migrated each on its own
     * begin with different cluster ids, and agree on the lowest one in this way.
     */
    static Identity merged(Identity server, Identity other) {
        Identity.Builder result = server.toBuilder().setMigrated(server.getMigrated() || other.getMigrated());
        directories(other).forEach((address, directory) -> add(result, address, directory));
        result.putAllOtherGroups(other.getOtherGroupsMap()).putAllOtherGroups(server.getOtherGroupsMap());
        if (isAdmitted(server) && isAdmitted(other)) {
            result.setCluster(Collections.min(List.of(server.getCluster(), other.getCluster())));
        }
        return result.build();
    }

    /** Invariant: the id that is stored for an address never changes. */
    private static void add(Identity.Builder server, String address, KnownDirectory directory) {
        KnownDirectory known = server.getPeersOrDefault(address, directory);
        if (!address.equals(server.getAddress())
                && known.getId().equals(directory.getId())
                && (known.equals(directory) || known.getStartCount() < directory.getStartCount())) {
            server.putPeers(address, directory);
        }
    }

    /** {@code server} after it has stored the group of the established server {@code other}, unless it had before. */
    static Identity withGroupOf(Identity server, Identity other) {
        return server.containsOtherGroups(other.getGroup())
                ? server
                : server.toBuilder()
                        .putOtherGroups(other.getGroup(), asKnownGroup(other))
                        .build();
    }

    /** What other groups store about the group of an established server. */
    static KnownGroup asKnownGroup(Identity server) {
        return KnownGroup.newBuilder()
                .setCluster(server.getCluster())
                .addAllDirectories(directories(server).values().stream()
                        .map(KnownDirectory::getId)
                        .toList())
                .build();
    }

    /** Whether both describe the same group, possibly at different times. */
    static boolean isSameGroup(KnownGroup one, KnownGroup other) {
        return !Collections.disjoint(one.getDirectoriesList(), other.getDirectoriesList());
    }
}
