// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import static io.multiraft.host.membership.Identities.CONFIG_GROUP;
import static io.multiraft.host.membership.Identities.isAdmitted;
import static io.multiraft.host.membership.Identities.isEstablished;
import static io.multiraft.host.membership.KnownGroups.STORE_LAYER;

import io.multiraft.host.rpc.Code;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.Identity;
import io.multiraft.host.rpc.KnownDirectory;
import io.multiraft.host.rpc.KnownGroup;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A reason why two servers must not work together. Both of them find the same conflict.
 *
 * @param message a single line for the user, which says what to do
 * @param culprit the id of the directory that must not be used; empty if the two servers cannot tell which is wrong
 */
record Conflict(String message, Optional<String> culprit) {
    private static final String RESTORE_OR_REPLACE =
            " Put its own directory back. If that is lost, and a majority of the"
                    + " group is left, leave it stopped and give the group a new server, at another address, with ./lab group replace.";
    private static final String BEGIN_ANEW = " To begin anew, stop all servers and move all their directories aside.";

    /** The layer whose messages have a given format, so that the members of a group may run different code for it. */
    private static final String RAFT_LAYER = "raft";

    private static final String REFERENCE = "reference";

    private static Optional<Conflict> mutual(String message) {
        return Optional.of(new Conflict(message, Optional.empty()));
    }

    private static Optional<Conflict> causedBy(Identity server, String message) {
        return Optional.of(new Conflict(message, Optional.of(server.getDirectory())));
    }

    /** The conflict between two servers, at least one of which takes the other for a member of its group. */
    static Optional<Conflict> betweenMembers(Greeting one, Greeting other) {
        if (one.getIdentity().getAddress().compareTo(other.getIdentity().getAddress()) > 0) {
            return betweenMembers(other, one); // so that both use the same words
        }
        return ofOptions(one.getIdentity(), other.getIdentity())
                .or(() -> ofCode(one.getIdentity(), other.getIdentity()))
                .or(() -> ofClusters(one.getIdentity(), other.getIdentity()))
                .or(() -> ofDirectory(one, other.getIdentity()))
                .or(() -> ofDirectory(other, one.getIdentity()));
    }

    /** The conflict if {@code replier} was reached at another member's address. */
    static Optional<Conflict> ofAddress(String address, Identity replier) {
        return replier.getAddress().equals(address)
                ? Optional.empty()
                : mutual("connections to " + address + " reach the server " + replier.getAddress()
                        + ". Correct --peers, --listen or --route.");
    }

    private static Optional<Conflict> ofOptions(Identity one, Identity other) {
        boolean membersFit = one.getMembersList().equals(other.getMembersList())
                || Identities.isJoining(one)
                || Identities.isJoining(other);
        return one.getGroup().equals(other.getGroup()) && membersFit
                ? Optional.empty()
                : mutual(
                        describeOptions(one) + ", but " + describeOptions(other)
                                + ". Start all servers of a group with the same list, and a server that joins later with --join.");
    }

    private static String describeOptions(Identity server) {
        return server.getAddress() + " is a server of '" + server.getGroup() + "' with --peers "
                + String.join(",", server.getMembersList());
    }

    /** Members exchange log entries and snapshots, whose format is up to the code above Raft. */
    private static Optional<Conflict> ofCode(Identity one, Identity other) {
        return one.getRunningCodeMap().keySet().stream()
                .filter(layer -> !layer.equals(RAFT_LAYER) && differ(layer, one, other.getRunningCodeMap()))
                .sorted()
                .findFirst()
                .flatMap(layer -> mutual(describeCode(layer, one, other.getAddress(), other.getRunningCodeMap())
                        + adviceFor(one.getRunningCodeOrThrow(layer), other.getRunningCodeOrThrow(layer))));
    }

    private static String adviceFor(Code one, Code other) {
        boolean mayBeAnEdit =
                !one.getRepository().equals(REFERENCE) && !other.getRepository().equals(REFERENCE);
        return (mayBeAnEdit
                        ? ". They run different sources. If you have made the same edit in both repositories, stop all"
                                + " servers of the group, and then start them again with their directories. Otherwise, start"
                        : ". Start")
                + " each server with the code of its group. If other code has written its directory, replace the server"
                + " with ./lab group replace.";
    }

    private static boolean differ(String layer, Identity server, Map<String, Code> ofOther) {
        return KnownGroups.differ(layer, server.getRunningCodeMap(), ofOther);
    }

    private static String describeCode(String layer, Identity server, String other, Map<String, Code> ofOther) {
        return server.getAddress() + " runs --" + layer + " "
                + server.getRunningCodeOrThrow(layer).getRepository() + ", but " + other + " runs --" + layer + " "
                + ofOther.get(layer).getRepository();
    }

    private static Optional<Conflict> ofClusters(Identity one, Identity other) {
        Map<String, KnownDirectory> known = Identities.directories(one);
        // Within one cluster, members disagree about a server that has lost its directory during its admission.
        boolean disagree = !one.getCluster().equals(other.getCluster())
                && Identities.directories(other).entrySet().stream()
                        .anyMatch(each -> !known.getOrDefault(each.getKey(), each.getValue())
                                .getId()
                                .equals(each.getValue().getId()));
        return isAdmitted(one) && isAdmitted(other) && (disagree || one.getMigrated() != other.getMigrated())
                ? mutual("the data directory of " + one.getAddress() + " belongs to cluster " + one.getCluster()
                        + ", but that of " + other.getAddress() + " belongs to cluster " + other.getCluster()
                        + ". Start each server with its own directory of one cluster.")
                : Optional.empty();
    }

    /** Compares the directory of a server with what the member {@code peer} knows of it. */
    private static Optional<Conflict> ofDirectory(Greeting greeting, Identity peer) {
        Identity server = greeting.getIdentity();
        String subject = "the data directory of " + server.getAddress();
        if (!peer.containsPeers(server.getAddress())) {
            return peer.getMigrated() && !isAdmitted(server) && !greeting.getFirstStart() && !server.getJoined()
                    ? causedBy(
                            server,
                            subject + " is empty, but its group has data from before format 6, which this server may"
                                    + " have stored." + RESTORE_OR_REPLACE
                                    + " If it has never run before, add --first-start.")
                    : Optional.empty();
        } else if (!isAdmitted(server)
                && !Identities.knows(peer, server)
                && Identities.knowsRemovalOf(peer, server.getAddress())) {
            return causedBy(
                    server,
                    server.getJoined()
                            ? server.getAddress() + " has been a member of its group before. Give --join a new address."
                            : describeEmptyFounder(Identities.withMembers(server, peer.getCurrent())));
        } else if (!Identities.knows(peer, server)) {
            return causedBy(
                    server,
                    subject + (isAdmitted(server) ? " belongs to cluster " + server.getCluster() : " is empty")
                            + ", but " + peer.getAddress() + " knows this server with another directory"
                            + (isAdmitted(peer) ? " of cluster " + peer.getCluster() : "")
                            + ". A server that has lost its data must not vote." + RESTORE_OR_REPLACE
                            + BEGIN_ANEW);
        }
        return Identities.lacksStart(server, peer.getPeersOrThrow(server.getAddress()))
                ? causedBy(
                        server,
                        subject + " is an older copy: " + peer.getAddress() + " has seen this server run after the"
                                + " copy was made." + RESTORE_OR_REPLACE
                                + " To go back to a backup, restore all servers together.")
                : Optional.empty();
    }

    /** Why one of the first servers, which is empty and has heard of later members, must not found its group again. */
    static String describeEmptyFounder(Identity server) {
        String facts = "the data directory of " + server.getAddress() + " is empty, but its group exists already, with"
                + " the members " + String.join(",", Identities.memberAddresses(server)) + ".";
        return Identities.isRemoved(server)
                ? facts + " This server has been removed, but clients may still look for the group here. Leave it"
                        + " stopped. To begin another cluster at this address, add --first-start."
                : facts + " A server that has lost its data must not vote." + RESTORE_OR_REPLACE + BEGIN_ANEW;
    }

    /** Why a server whose log makes it the only voter must stop when it hears of later members. */
    static String describeOutdatedLog(Identity server) {
        return "the data directory of " + server.getAddress() + " is an older copy: the members have changed to "
                + String.join(",", Identities.memberAddresses(server)) + " after the copy was made."
                + RESTORE_OR_REPLACE;
    }

    /** The conflict between servers of different groups: they do not belong to the same sharded cluster. */
    static Optional<Conflict> betweenGroups(Identity one, Identity other) {
        Optional<KnownGroup> oneConfig = configServersOf(one);
        Optional<KnownGroup> otherConfig = configServersOf(other);
        if (oneConfig.isPresent()
                && otherConfig.isPresent()
                && !KnownGroups.isSameGroup(oneConfig.get(), otherConfig.get())) {
            return mutual("the data directory of " + one.getAddress() + " belongs to cluster "
                    + oneConfig.get().getCluster() + ", but that of " + other.getAddress() + " belongs to cluster "
                    + otherConfig.get().getCluster() + ". Check --config, and start the config servers and the"
                    + " groups with their own directories of one cluster.");
        }
        return ofReplacedGroup(one, other)
                .or(() -> ofReplacedGroup(other, one))
                .or(() -> ofStoreOfNewGroup(one, other))
                .or(() -> ofStoreOfNewGroup(other, one));
    }

    /**
     * A group that the config servers know already may have data, so only a new one is refused. One group with its code
     * is enough, because what is known of a stopped group may be outdated. {@link FormerGroups} are already left out.
     */
    static Optional<Conflict> ofStoreOfNewGroup(Identity server, Identity configServer) {
        SortedMap<String, KnownGroup> others = new TreeMap<>(configServer.getOtherGroupsMap());
        others.values().removeIf(group -> !group.containsRunningCode(STORE_LAYER));
        if (!configServer.getGroup().equals(CONFIG_GROUP)
                || Identities.otherGroup(configServer, server.getGroup()).getDirectoriesCount() > 0
                || others.isEmpty()
                || !others.values().stream()
                        .allMatch(group -> differ(STORE_LAYER, server, group.getRunningCodeMap()))) {
            return Optional.empty();
        }
        String name = others.lastKey();
        return mutual(describeCode(
                        STORE_LAYER,
                        server,
                        "the group '" + name + "'",
                        others.get(name).getRunningCodeMap())
                + ", so neither could read the buckets of the other. Start this group with the code of the others,"
                + " and with new directories.");
    }

    private static Optional<KnownGroup> configServersOf(Identity server) {
        return server.getGroup().equals(CONFIG_GROUP)
                ? Optional.of(server).filter(Identities::isEstablished).map(Identities::asKnownGroup)
                : Optional.ofNullable(server.getOtherGroupsMap().get(CONFIG_GROUP));
    }

    private static Optional<Conflict> ofReplacedGroup(Identity server, Identity configServer) {
        KnownGroup known = configServer.getOtherGroupsMap().get(server.getGroup());
        if (known == null || !isEstablished(server)) {
            return Optional.empty();
        }
        KnownGroup own = Identities.asKnownGroup(server);
        if (KnownGroups.isLost(own, known.getGeneration())) {
            return mutual("the data directory of " + server.getAddress() + " belongs to an earlier group '"
                    + server.getGroup() + "', which was given up with ./lab config forget. It may have the only copy"
                    + " of some writes, so move it aside; ./lab kv export FILE --data DIRECTORY saves the buckets that"
                    + " it serves, and says how to save its frozen copies. Then start the server with the directory of the new group, or with a new one if that group has not"
                    + " run yet.");
        }
        return KnownGroups.isForgotten(known) || KnownGroups.isSameGroup(known, own)
                ? Optional.empty()
                : mutual("the group '" + server.getGroup() + "' has joined with the data directories of cluster "
                        + known.getCluster() + ", but " + server.getAddress() + " has a new or another one, of cluster "
                        + server.getCluster() + ". Put the group's own directories back. If they are lost, run"
                        + " ./lab config forget with its gid, and start this server again.");
    }
}
