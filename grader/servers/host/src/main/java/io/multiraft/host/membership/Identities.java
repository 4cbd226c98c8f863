// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.multiraft.host.rpc.Generation;
import io.multiraft.host.rpc.Identity;
import io.multiraft.host.rpc.KnownDirectory;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.raft.rpc.MemberList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Pure functions on the {@link Identity} of servers. */
final class Identities {
    /** The name of the group of the config servers. */
    static final String CONFIG_GROUP = "config";

    private static final int REMEMBERED_STARTS = 64;

    /** A configuration may list anything, but an identity must fit into the header of a stream. */
    private static final int MAX_LISTED_ADDRESSES = 64;

    private static final int MAX_ADDRESS_LENGTH = 300;

    private Identities() {}

    /** Whether the server may vote and count towards majorities. */
    static boolean isAdmitted(Identity server) {
        return !server.getCluster().isEmpty();
    }

    /** The smallest number of members that are a majority of the server's group. */
    static int majority(Identity server) {
        return members(server).getVotersCount() / 2 + 1;
    }

    /** The latest members that the server knows to be committed. */
    static MemberList members(Identity server) {
        return server.hasCurrent()
                ? server.getCurrent()
                : MemberList.newBuilder().addAllVoters(server.getMembersList()).build();
    }

    /** The addresses of the voters and the learners among the {@link #members}. */
    static List<String> memberAddresses(Identity server) {
        MemberList members = members(server);
        return Stream.concat(members.getVotersList().stream(), members.getLearnersList().stream())
                .toList();
    }

    /** {@code server} after it has learned that {@code committed} are committed. Older members are ignored. */
    static Identity withMembers(Identity server, MemberList committed) {
        return committed.getIndex() > server.getCurrent().getIndex()
                ? server.toBuilder().setCurrent(committed).build()
                : server;
    }

    /** Whether the server knows that its own address has been removed from the group. */
    static boolean isRemoved(Identity server) {
        return knowsRemovalOf(server, server.getAddress());
    }

    /** Whether the server needs nobody else to commit, as far as it knows. */
    static boolean isOnlyVoter(Identity server) {
        return members(server).getVotersList().equals(List.of(server.getAddress()));
    }

    /** Whether both servers belong to groups with the same name and the same first servers. */
    static boolean haveSameOrigin(Identity one, Identity other) {
        return one.getGroup().equals(other.getGroup()) && one.getMembersList().equals(other.getMembersList());
    }

    /** {@code server} as a member of {@code cluster}. The members of which it has heard may be another cluster's. */
    static Identity admittedTo(Identity server, String cluster) {
        return server.toBuilder().setCluster(cluster).clearCurrent().build();
    }

    /** {@code server} after it has learned that a configuration lists its group with {@code addresses}. */
    static Identity withListedAddresses(Identity server, List<String> addresses) {
        Set<String> listed = new TreeSet<>(server.getListedAddressesList());
        addresses.stream()
                .filter(address -> address.length() <= MAX_ADDRESS_LENGTH && !listed.contains(address))
                .limit(Math.max(0, MAX_LISTED_ADDRESSES - listed.size()))
                .forEach(listed::add);
        return listed.size() == server.getListedAddressesCount()
                ? server
                : server.toBuilder()
                        .clearListedAddresses()
                        .addAllListedAddresses(listed)
                        .build();
    }

    /** Whether the server waits to join a running group. Its member list then only says whom it asks first. */
    static boolean isJoining(Identity server) {
        return server.getJoined() && !isAdmitted(server);
    }

    /** Whether {@code server} knows that the admitted server at {@code address} has been removed from their group. */
    static boolean knowsRemovalOf(Identity server, String address) {
        return server.hasCurrent() && !memberAddresses(server).contains(address);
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
        other.getOtherGroupsMap()
                .forEach((name, group) -> result.putOtherGroups(
                        name, KnownGroups.newer(server.getOtherGroupsOrDefault(name, group), group)));
        if (isAdmitted(server) && isAdmitted(other)) {
            result.setCluster(Collections.min(List.of(server.getCluster(), other.getCluster())));
        }
        Identity learned = withListedAddresses(result.build(), other.getListedAddressesList());
        return isAdmitted(other) ? withMembers(learned, other.getCurrent()) : learned;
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

    /** {@code server} after it has stored the group of the established server {@code other}. */
    static Identity withGroupOf(Identity server, Identity other) {
        KnownGroup latest = KnownGroups.newer(
                server.getOtherGroupsOrDefault(other.getGroup(), asKnownGroup(other)), asKnownGroup(other));
        return server.toBuilder()
                .putOtherGroups(
                        other.getGroup(),
                        latest.toBuilder()
                                .putAllRunningCode(other.getRunningCodeMap())
                                .build())
                .build();
    }

    /** {@code server} after it has stored {@code group}. A group that it knows is only replaced by a later state. */
    static Identity withGroup(Identity server, String name, KnownGroup group) {
        return server.toBuilder()
                .putOtherGroups(name, KnownGroups.newer(server.getOtherGroupsOrDefault(name, group), group))
                .build();
    }

    /** What {@code server} has stored about the group {@code name}; the default values if it does not know the group. */
    static KnownGroup otherGroup(Identity server, String name) {
        return server.getOtherGroupsOrDefault(name, KnownGroup.getDefaultInstance());
    }

    /** The generation of the group of {@code server}, if {@code configServer} knows a later one than the server itself. */
    static Optional<Generation> laterGeneration(Identity server, Identity configServer) {
        return Optional.of(otherGroup(configServer, server.getGroup()).getGeneration())
                .filter(known -> known.getNumber() > server.getGeneration().getNumber());
    }

    /** The directories of other groups that {@code server} knows to have been given up. */
    static Set<String> lostDirectories(Identity server) {
        return server.getOtherGroupsMap().values().stream()
                .flatMap(group -> group.getGeneration().getLostDirectoriesList().stream())
                .collect(Collectors.toSet());
    }

    /** {@code server} after it has stored that only the generation {@code next} of the group {@code name} counts. */
    static Identity withGeneration(Identity server, String name, Generation next) {
        return withGroup(
                server, name, KnownGroup.newBuilder().setGeneration(next).build());
    }

    /** {@code configServer} after it has refused or accepted the directories of the group {@code name}. */
    static Identity withRefusal(Identity configServer, String name, boolean isRefused) {
        Set<String> refused = new TreeSet<>(configServer.getRefusedGroupsList());
        if (isRefused) {
            refused.add(name);
        } else {
            refused.remove(name);
        }
        return configServer.toBuilder()
                .clearRefusedGroups()
                .addAllRefusedGroups(refused)
                .build();
    }

    /** The other groups whose code {@code server} knows. */
    static Set<String> groupsWithKnownCode(Identity server) {
        return server.getOtherGroupsMap().keySet().stream()
                .filter(name -> otherGroup(server, name).getRunningCodeCount() > 0)
                .collect(Collectors.toSet());
    }

    /** {@code server} as if it did not know the code of {@code groups}, which it has stored. */
    static Identity withoutCodeOf(Identity server, Set<String> groups) {
        Identity.Builder result = server.toBuilder();
        groups.forEach(name -> result.putOtherGroups(
                name, otherGroup(server, name).toBuilder().clearRunningCode().build()));
        return result.build();
    }

    /** What other groups store about the group of an established server. */
    static KnownGroup asKnownGroup(Identity server) {
        Set<String> addresses = new TreeSet<>(server.getMembersList());
        addresses.addAll(directories(server).keySet());
        addresses.addAll(memberAddresses(server));
        addresses.addAll(server.getListedAddressesList());
        KnownGroup.Builder group = KnownGroup.newBuilder();
        if (server.hasGeneration()) {
            group.setGeneration(server.getGeneration());
        }
        return group.setMembers(members(server))
                .addAllAddresses(addresses)
                .setCluster(server.getCluster())
                .putAllRunningCode(server.getRunningCodeMap())
                .addAllDirectories(directories(server).values().stream()
                        .map(KnownDirectory::getId)
                        .toList())
                .build();
    }
}
