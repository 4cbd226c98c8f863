// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.Identity;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides from one round of greetings whether a server may join a running group. It may if the latest committed members
 * have it as a learner, and a majority of their voters replies. An earlier directory at its address was stored by such
 * a majority too, so one of the repliers would report a {@link Conflict}.
 *
 * @param self the server, whose directory is empty
 * @param members the admitted repliers that belong to the same cluster as {@link #newest}, that one first
 */
record JoinAdmission(Identity self, List<Identity> members) implements AdmissionRule {
    /** Evaluates the {@code replies} without a conflict. */
    static JoinAdmission of(Identity self, Collection<Greeting> replies) {
        List<Identity> established = replies.stream()
                .map(Greeting::getIdentity)
                .filter(Identities::isEstablished)
                .sorted(Comparator.comparingLong(
                        (Identity server) -> -server.getCurrent().getIndex()))
                .toList();
        return new JoinAdmission(
                self,
                established.stream()
                        .filter(server -> KnownGroups.isSameGroup(
                                Identities.asKnownGroup(server), Identities.asKnownGroup(established.get(0))))
                        .toList());
    }

    /** The replier that knows the latest members. */
    Optional<Identity> newest() {
        return members.stream().findFirst();
    }

    @Override
    public List<String> addresses() {
        return newest().map(Identities::memberAddresses).orElse(List.of());
    }

    @Override
    public void requireUsableAddress() {
        if (newest().filter(server -> isVoter(self, server)).isPresent()) {
            throw new RefusedException(self.getAddress() + " is a voter of its group already, but its data directory is"
                    + " empty. Give --join an address that the group has never had, and use ./lab group replace.");
        }
    }

    private static boolean isVoter(Identity server, Identity knownTo) {
        return Identities.members(knownTo).getVotersList().contains(server.getAddress());
    }

    private boolean isLearner() {
        return newest().filter(server -> server.getCurrent().getLearnersList().contains(self.getAddress()))
                .isPresent();
    }

    @Override
    public boolean isPossible() {
        return isLearner()
                && members.stream()
                                .filter(server -> isVoter(server, members.get(0)))
                                .count()
                        >= Identities.majority(members.get(0));
    }

    @Override
    public Duration delay() {
        return Duration.ZERO;
    }

    @Override
    public String describeWait() {
        String subject = self.getAddress() + " waits to join its group";
        if (members.isEmpty()) {
            return subject + ", but no member replies at " + String.join(",", self.getMembersList())
                    + ". Start them, or check --peers.";
        }
        return isLearner()
                ? subject + " until a majority of the voters replies. Start them."
                : subject + ". Add it with ./lab group add or ./lab group replace.";
    }

    @Override
    public Identity admitted() {
        return members.stream()
                .reduce(Identities.admittedTo(self, members.get(0).getCluster()), Identities::merged)
                .toBuilder()
                .clearMembers()
                .addAllMembers(members.get(0).getMembersList())
                .build();
    }
}
