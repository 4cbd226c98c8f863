// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import static io.multiraft.host.membership.Identities.CONFIG_GROUP;
import static io.multiraft.host.membership.Identities.hasFixedMembers;
import static io.multiraft.host.membership.Identities.isAdmitted;
import static io.multiraft.host.membership.Identities.isEstablished;

import io.multiraft.host.membership.Network.Answer;
import io.multiraft.host.membership.Network.NoReply;
import io.multiraft.host.membership.Network.Replied;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.Identity;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The protocol by which the members of a group learn each other's directories. A server greets its peers in rounds:
 * all of them until it is {@linkplain Admission admitted}, and afterwards those that may not know all that it knows.
 * Throws a {@link RefusedException} from a round if the server must stop.
 */
final class Member {
    /** The pause between two rounds, unless the next one can complete an admission. */
    static final Duration ROUND_INTERVAL = Duration.ofMillis(200);

    /** How long the founders of a cluster wait for the other members, which may have the data of an existing one. */
    static final Duration FOUNDING_DELAY = Duration.ofSeconds(4);

    /** Waiting is normal for this long, while the other servers start. */
    static final Duration QUIET_PERIOD = Duration.ofSeconds(8);

    /**
     * The first round only asks. In the second, the repliers store the directory. The third checks that absent members
     * were still absent after that.
     */
    private static final int ADMISSION_ROUNDS = 3;

    private static final String ADMISSION = "admission";

    private final Network network;
    private final Consumer<Identity> store;
    private final Problems problems;
    private final boolean firstStart;
    private final Set<String> toGreet = new TreeSet<>();
    private final Set<String> met = new TreeSet<>();
    private Identity identity;
    private Duration startedAt = Duration.ZERO;
    private Runnable onSettled = () -> {};

    private Set<String> lastRepliers = Set.of();
    private int successfulRounds;
    private Optional<Duration> admissionPossibleSince = Optional.empty();

    /** Creates a member whose {@code identity} is stored; {@code store} makes a changed one durable. */
    Member(Identity identity, boolean firstStart, Network network, Consumer<Identity> store, Problems problems) {
        this.identity = identity;
        this.firstStart = firstStart;
        this.network = network;
        this.store = store;
        this.problems = problems;
        toGreet.addAll(peers());
    }

    Identity identity() {
        return identity;
    }

    /** Begins the rounds. Calls {@code whenSettled} once, when the server is admitted or has to wait for others. */
    void start(Runnable whenSettled) {
        onSettled = whenSettled;
        startedAt = network.now();
        runRound();
    }

    /** Stores a changed identity, and lets the peers learn of it. */
    void update(Identity changed) {
        if (!changed.equals(identity)) {
            store.accept(changed);
            toGreet.addAll(peers()); // a member that has just been removed learns of that in this way
            identity = changed;
            toGreet.addAll(peers());
        }
    }

    /** Greets {@code address} in the next round, if it is that of a peer. */
    void greetSoon(String address) {
        if (isPeer(address)) {
            toGreet.add(address);
        }
    }

    boolean isPeer(String address) {
        return peers().contains(address);
    }

    private List<String> peers() {
        return Identities.memberAddresses(identity).stream()
                .filter(address -> !address.equals(identity.getAddress()))
                .toList();
    }

    /** This server's greeting, without a receiver. */
    Greeting.Builder greeting() {
        return Greeting.newBuilder()
                .setIdentity(identity)
                .setFirstStart(firstStart)
                .addAllMet(met);
    }

    // ---- Requests of others ----------------------------------------------------------------------------------------

    /** Learns what it may from a greeting, and returns the reply. */
    Greeting handleGreeting(Greeting request) {
        Identity sender = request.getIdentity();
        if (isFromMember(request)) {
            Optional<Conflict> conflict = conflictWith(request);
            if (conflict.isEmpty()) {
                learnFrom(request);
            } else if (isOwnFault(conflict.get())) {
                toGreet.add(sender.getAddress()); // it may have joined at a time of which this directory knows nothing
            } else {
                greetSoon(sender.getAddress());
            }
            // A server that must stop reports that itself, in its next round.
            if (isPeer(sender.getAddress())
                    && isAdmitted(identity)
                    && conflict.filter(this::isOwnFault).isEmpty()) {
                problems.set(sender.getAddress(), conflict.map(Conflict::message));
            }
        } else if ((request.getClaim() || identity.containsOtherGroups(sender.getGroup()))
                && identity.getGroup().equals(CONFIG_GROUP)
                && isEstablished(identity)
                && isEstablished(sender)
                && Conflict.betweenGroups(identity, sender).isEmpty()) {
            update(Identities.withGroupOf(identity, sender));
        }
        return greeting().build();
    }

    /** Whether to accept a stream with this header. */
    boolean accepts(Greeting header) {
        if (!isFromMember(header)) {
            return Conflict.betweenGroups(identity, header.getIdentity()).isEmpty();
        }
        if (!isAdmitted(identity)
                || !isAdmitted(header.getIdentity())
                || conflictWith(header).isPresent()) {
            return false;
        }
        learnFrom(header);
        return !Identities.knowsRemovalOf(identity, header.getIdentity().getAddress());
    }

    /** Whether to accept a stream without a header. Among migrated members, one may still run an earlier release. */
    boolean acceptsAnonymous(String from) {
        return !isPeer(from) || (isAdmitted(identity) && identity.getMigrated() && !identity.containsPeers(from));
    }

    /** Whether the sender takes this server for a member of its own group. */
    private boolean isFromMember(Greeting request) {
        Identity sender = request.getIdentity();
        return sender.getGroup().equals(identity.getGroup())
                || Identities.memberAddresses(sender).contains(request.getTo());
    }

    private Optional<Conflict> conflictWith(Greeting request) {
        return Conflict.betweenMembers(greeting().build(), request)
                .or(() -> Conflict.ofAddress(request.getTo(), identity));
    }

    private boolean isOwnFault(Conflict conflict) {
        return conflict.culprit().equals(Optional.of(identity.getDirectory()));
    }

    /** Learns from a member with which there is no conflict. */
    private void learnFrom(Greeting other) {
        Identity peer = other.getIdentity();
        if (Identities.isJoining(identity)) {
            return; // it learns everything at its admission
        }
        if (isAdmitted(peer) && (isAdmitted(identity) || Identities.knows(peer, identity))) {
            update(Identities.merged(identity, peer));
        } else if (other.getClaim()) {
            update(Identities.withPeer(identity, peer));
        }
    }

    // ---- Rounds ----------------------------------------------------------------------------------------------------

    private void runRound() {
        if (!isAdmitted(identity)) {
            toGreet.addAll(peers());
        }
        List<String> receivers = List.copyOf(toGreet);
        toGreet.clear();
        network.greetAll(
                receivers,
                address ->
                        greeting().setTo(address).setClaim(successfulRounds > 0).build(),
                this::finishRound);
    }

    private void finishRound(Map<String, Answer> answers) {
        Map<String, Greeting> replies = new HashMap<>();
        Map<String, Conflict> conflicts = new TreeMap<>();
        Set<String> absent = new HashSet<>();
        new TreeMap<>(answers).forEach((address, answer) -> {
            if (answer instanceof Replied replied) {
                handleReply(address, replied.greeting())
                        .ifPresentOrElse(
                                conflict -> conflicts.put(address, conflict),
                                () -> replies.put(address, replied.greeting()));
            } else if (answer == NoReply.NOT_LISTENING) {
                absent.add(address);
            }
        });
        stopIfAtFault(conflicts, answers);
        conflicts.entrySet().stream()
                .filter(conflict -> isPeer(conflict.getKey()))
                .forEach(conflict -> problems.set(
                        conflict.getKey(), Optional.of(conflict.getValue().message())));
        replies.keySet().forEach(address -> problems.set(address, Optional.empty()));
        identity.getPeersMap().keySet().stream()
                .filter(address -> Identities.knowsRemovalOf(identity, address))
                .forEach(address -> problems.set(address, Optional.empty()));
        answers.keySet().stream()
                .filter(address -> !replies.containsKey(address) || !met.contains(address))
                .forEach(this::greetSoon);
        absent.addAll(conflicts.keySet());
        if (Identities.isJoining(identity)) {
            tryToJoin(JoinAdmission.of(identity, replies.values()), replies.values());
        } else if (!isAdmitted(identity)) {
            replies.values().removeIf(reply -> Identities.isJoining(reply.getIdentity()));
            tryAdmission(new Admission(greeting().build(), replies, absent), replies.values());
        }
        if (successfulRounds == 0) {
            onSettled.run();
            onSettled = () -> {};
        }
        network.schedule(successfulRounds == 0 ? ROUND_INTERVAL : Duration.ZERO, this::runRound);
    }

    private Optional<Conflict> handleReply(String address, Greeting reply) {
        Optional<Conflict> conflict = Conflict.betweenMembers(greeting().build(), reply)
                .or(() -> Conflict.ofAddress(address, reply.getIdentity()));
        if (conflict.isEmpty()) {
            learnFrom(reply);
            if (isAdmitted(reply.getIdentity()) && Identities.knows(reply.getIdentity(), identity)) {
                met.add(address);
            }
        }
        return conflict;
    }

    /**
     * A single peer that disagrees must not stop a healthy server. So the server stops only if the conflict is known to
     * be its fault, if a majority agrees on something else, or if it is new to a group that has other options.
     */
    private void stopIfAtFault(Map<String, Conflict> conflicts, Map<String, Answer> answers) {
        Map<List<Object>, Integer> opponents = new HashMap<>();
        conflicts.forEach((address, conflict) -> {
            Identity peer = ((Replied) answers.get(address)).greeting().getIdentity();
            boolean isMutual = conflict.culprit().isEmpty() && peer.getAddress().equals(address);
            List<Object> side = List.of(peer.getGroup(), peer.getMembersList(), peer.getCluster());
            boolean isOutvoted = isMutual
                    && (isAdmitted(peer) || !hasFixedMembers(identity))
                    && opponents.merge(side, 1, Integer::sum) >= Identities.majority(identity);
            boolean isNew = isMutual
                    && !hasFixedMembers(identity)
                    && hasFixedMembers(peer)
                    && !peer.getMembersList().equals(identity.getMembersList())
                    && peer.getMembersList().contains(identity.getAddress());
            if (isOwnFault(conflict) || isOutvoted || isNew) {
                throw new RefusedException(conflict.message());
            }
        });
    }

    private void tryToJoin(JoinAdmission admission, Collection<Greeting> replies) {
        admission.requireNoVoter();
        toGreet.addAll(admission.addresses());
        toGreet.remove(identity.getAddress());
        tryAdmission(admission, replies);
    }

    private void tryAdmission(AdmissionRule admission, Collection<Greeting> replies) {
        admissionPossibleSince =
                admission.isPossible() ? admissionPossibleSince.or(() -> Optional.of(network.now())) : Optional.empty();
        boolean isSuccessful = admissionPossibleSince
                .filter(since -> !admission.foundsClusterWithoutAllMembers() || hasElapsed(FOUNDING_DELAY, since))
                .isPresent();
        Set<String> repliers = new TreeSet<>();
        replies.forEach(reply -> repliers.add(reply.getIdentity().getDirectory()));
        successfulRounds = !isSuccessful ? 0 : repliers.equals(lastRepliers) ? successfulRounds + 1 : 1;
        lastRepliers = repliers;
        if (successfulRounds == ADMISSION_ROUNDS) {
            successfulRounds = 0;
            update(admission.admitted());
        }
        boolean isWaiting = !admission.isPossible() && hasElapsed(QUIET_PERIOD, startedAt);
        problems.set(ADMISSION, isWaiting ? Optional.of(admission.describeWait()) : Optional.empty());
    }

    private boolean hasElapsed(Duration duration, Duration since) {
        return network.now().minus(since).compareTo(duration) >= 0;
    }
}
