// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.Identity;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides from one round of greetings whether one of the first servers of a group may become a member. It may if no
 * other directory can have been admitted at its address. ADR 19 explains why these rules are enough.
 *
 * @param self the greeting of the server itself, with the members that it has met
 * @param replies the replies without a {@link Conflict}, by address
 * @param absent the addresses at which nothing listens, or at which a server with a conflict has replied
 */
record Admission(Greeting self, Map<String, Greeting> replies, Set<String> absent) implements AdmissionRule {

    @Override
    public boolean isPossible() {
        Identity identity = self.getIdentity();
        List<String> voters = Identities.members(identity).getVotersList();
        return identities().map(Identity::getAddress).filter(voters::contains).count() >= Identities.majority(identity)
                && !(foundsCluster() && identity.hasCurrent())
                && requiredMembers().isEmpty();
    }

    private boolean foundsCluster() {
        return identities().noneMatch(Identities::isAdmitted);
    }

    /** Whether the server is about to found a cluster with all servers that its options name. */
    boolean foundsClusterWithAll() {
        return foundsCluster()
                && isPossible()
                && replies.size() + 1 >= self.getIdentity().getMembersCount();
    }

    /** Servers that have already exchanged greetings answer the next one quickly, so half the time is enough for them. */
    @Override
    public Duration delay() {
        if (!foundsCluster() || (foundsClusterWithAll() && self.getFirstStart())) {
            return Duration.ZERO;
        }
        return Member.LISTENING_PERIOD.dividedBy(foundsClusterWithAll() && !replies.isEmpty() ? 2 : 1);
    }

    @Override
    public void requireUsableAddress() {
        Identity identity = self.getIdentity();
        if (Identities.isRemoved(identity) || (identity.hasCurrent() && identity.getMembersCount() == 1)) {
            throw new RefusedException(Conflict.describeEmptyFounder(identity));
        }
    }

    @Override
    public List<String> addresses() {
        return identities()
                .flatMap(server -> server.getPeersMap().keySet().stream())
                .toList();
    }

    /** The members that have not replied, and may be the only ones to know an earlier directory of this server. */
    private SortedSet<String> requiredMembers() {
        SortedSet<String> required = new TreeSet<>();
        identities()
                .flatMap(server -> server.getPeersMap().entrySet().stream())
                .filter(known -> !hasReplied(known.getKey(), known.getValue().getId()))
                .forEach(known -> required.add(known.getKey()));
        required.removeIf(address -> self.getFirstStart() || hasSharedAllItKnows(address));
        return required;
    }

    private boolean hasReplied(String address, String directory) {
        return identities()
                .anyMatch(server -> server.getAddress().equals(address)
                        && server.getDirectory().equals(directory));
    }

    /**
     * If a replier has been listening ever since it met the absent member, nobody can have been admitted in the meantime
     * without that replier. This does not hold for servers that join, which need only a majority.
     */
    private boolean hasSharedAllItKnows(String address) {
        return !self.getIdentity().hasCurrent()
                && absent.contains(address)
                && greetings().anyMatch(greeting -> greeting.getMetList().contains(address));
    }

    @Override
    public String describeWait() {
        Identity identity = self.getIdentity();
        String subject = "the data directory of " + identity.getAddress() + " is empty, so this server does not vote";
        Set<String> required = requiredMembers();
        if (!required.isEmpty()) {
            return subject + " until " + String.join(", ", required) + " has confirmed that it has not lost any data."
                    + " Start the missing servers. If this server has never run before, you can add --first-start.";
        }
        List<String> silent = Identities.memberAddresses(identity).stream()
                .filter(address -> !address.equals(identity.getAddress()) && !replies.containsKey(address))
                .toList();
        return subject + " until it has met a majority of its group. Start " + String.join(", ", silent)
                + ", or check --peers.";
    }

    @Override
    public Identity admitted() {
        List<String> clusters = identities()
                .filter(Identities::isAdmitted)
                .map(Identity::getCluster)
                .toList();
        List<String> directories = identities().map(Identity::getDirectory).toList();
        String cluster = Collections.min(clusters.isEmpty() ? directories : clusters);
        return identities().reduce(Identities.admittedTo(self.getIdentity(), cluster), Identities::merged);
    }

    private Stream<Greeting> greetings() {
        return Stream.concat(Stream.of(self), replies.values().stream());
    }

    private Stream<Identity> identities() {
        return greetings().map(Greeting::getIdentity);
    }
}
