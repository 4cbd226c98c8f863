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
import io.multiraft.host.rpc.KnownGroup;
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

    /**
     * How long servers that could commit on their own wait before they do. Their group may have members of which their
     * directories know nothing, and only these can tell them.
     */
    static final Duration LISTENING_PERIOD = Duration.ofSeconds(4);

    /** Waiting is normal for this long, while the other servers start. */
    static final Duration QUIET_PERIOD = Duration.ofSeconds(8);

    private static final String ADMISSION = "admission";

    private final Network network;
    private final Consumer<Identity> store;
    private final Problems problems;
    private final boolean firstStart;
    private final FormerGroups formerGroups;
    private final Set<String> toGreet = new TreeSet<>();
    private final Set<String> met = new TreeSet<>();
    private final AdmissionRounds admissionRounds = new AdmissionRounds();
    private Identity identity;
    private Set<String> lostDirectories;
    private Duration startedAt = Duration.ZERO;
    private Runnable onSettled = () -> {};
    private boolean isSettled;

    /** The best informed member that has replied while this server waits to join. */
    private Optional<Identity> contact = Optional.empty();

    /** Creates a member whose {@code identity} is stored; {@code store} makes a changed one durable. */
    Member(
            Identity identity,
            boolean firstStart,
            FormerGroups formerGroups,
            Network network,
            Consumer<Identity> store,
            Problems problems) {
        this.identity = identity;
        this.firstStart = firstStart;
        this.formerGroups = formerGroups;
        this.network = network;
        this.store = store;
        this.problems = problems;
        lostDirectories = Identities.lostDirectories(identity);
        toGreet.addAll(peers());
    }

    Identity identity() {
        return identity;
    }

    /** The identity that other groups and clients see. It lacks the code of the groups that have left. */
    Identity publicIdentity() {
        return Identities.withoutCodeOf(identity, findFormerGroups().orElse(Set.of()));
    }

    private Optional<Set<String>> findFormerGroups() {
        return formerGroups.among(Identities.groupsWithKnownCode(identity));
    }

    /** The directories of other groups that have been given up. This set only grows. */
    Set<String> lostDirectories() {
        return lostDirectories;
    }

    /** The group that this server has met and waits to join. */
    Optional<KnownGroup> groupToJoin() {
        return contact.filter(any -> Identities.isJoining(identity)).map(Identities::asKnownGroup);
    }

    /**
     * Begins the rounds. Calls {@code whenSettled} once, when the node may start: the server is admitted, or can do
     * nothing without streams to others.
     */
    void start(Runnable whenSettled) {
        onSettled = whenSettled;
        startedAt = network.now();
        new FormerFounders(this, network).greetRegularly();
        network.schedule(FormerFounders.INTERVAL, this::greetUntilSettled);
        runRound();
    }

    /** Raft's calls reach peers in their listening period. But one unreachable peer can delay its start for longer than that. */
    private void greetUntilSettled() {
        if (!isSettled && isAdmitted(identity) && identity.hasCurrent()) {
            peers().forEach(address -> network.greet(greeting().setTo(address).build(), answer -> {}));
            network.schedule(FormerFounders.INTERVAL, this::greetUntilSettled);
        }
    }

    /** Stores a changed identity, and lets the peers learn of it. */
    void update(Identity changed) {
        if (!changed.equals(identity)) {
            store.accept(changed);
            List<String> earlierPeers = peers();
            toGreet.addAll(earlierPeers); // a member that has just been removed learns of that in this way
            identity = changed;
            lostDirectories = Identities.lostDirectories(changed);
            greetPeers();
            earlierPeers.stream()
                    .filter(address -> !isPeer(address))
                    .forEach(address -> problems.set(address, Optional.empty()));
        }
    }

    /** Greets all peers in the next round. */
    void greetPeers() {
        toGreet.addAll(peers());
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

    /** False while a reply would stop the sender because of a group that may have left. The sender greets again. */
    boolean canReplyTo(Greeting request) {
        return isFromMember(request)
                || Conflict.ofStoreOfNewGroup(request.getIdentity(), identity).isEmpty()
                || findFormerGroups().isPresent();
    }

    /** Learns what it may from a greeting, and returns the reply. */
    Greeting handleGreeting(Greeting request) {
        Identity sender = request.getIdentity();
        if (isFromMember(request)) {
            Optional<Conflict> conflict = examine(request);
            // A server that must stop reports that itself, in its next round.
            if (isPeer(sender.getAddress())
                    && isAdmitted(identity)
                    && conflict.filter(this::isOwnFault).isEmpty()) {
                problems.set(sender.getAddress(), conflict.map(Conflict::message));
            }
            return greeting().build();
        } else if ((request.getClaim() || identity.containsOtherGroups(sender.getGroup()))
                && identity.getGroup().equals(CONFIG_GROUP)
                && isEstablished(identity)
                && isEstablished(sender)) {
            recordGroupOf(sender);
        }
        return greeting().setIdentity(publicIdentity()).build();
    }

    /** A config server also stores a refusal, by which commands tell a group that is lost from one that is only stopped. */
    private void recordGroupOf(Identity sender) {
        if (Conflict.betweenGroups(publicIdentity(), sender).isEmpty()) {
            update(Identities.withRefusal(Identities.withGroupOf(identity, sender), sender.getGroup(), false));
        } else if (identity.containsOtherGroups(sender.getGroup())
                && !lostDirectories.contains(sender.getDirectory())) {
            update(Identities.withRefusal(identity, sender.getGroup(), true));
        }
    }

    /** Whether to accept a stream with this header. */
    boolean accepts(Greeting header) {
        Identity sender = header.getIdentity();
        boolean isConfigServer = identity.getGroup().equals(CONFIG_GROUP);
        if (isCallToSelf(header)) {
            return true;
        } else if (!isFromMember(header)) {
            // Until a server knows its generation, it would take the configurations of a lost group for its own.
            return Conflict.betweenGroups(publicIdentity(), sender).isEmpty()
                    && (!isConfigServer
                            || Identities.laterGeneration(sender, identity).isEmpty());
        }
        if (examine(header).isPresent() || !isAdmitted(identity) || !isAdmitted(sender)) {
            return false;
        }
        // The sender must not count the vote of a directory that it has not stored, nor lead and obey a lost directory.
        if (!Identities.knows(sender, identity)
                || (!isConfigServer && !Identities.lostDirectories(sender).containsAll(lostDirectories))) {
            greetSoon(sender.getAddress());
            return false;
        }
        return !Identities.knowsRemovalOf(identity, sender.getAddress());
    }

    /**
     * A node may be a client of its own group. A call that was meant for a peer does not count: after a wrong route, the
     * node would get its own vote twice.
     */
    private boolean isCallToSelf(Greeting header) {
        String to = header.getTo();
        return header.getIdentity().getDirectory().equals(identity.getDirectory())
                && header.getIdentity().getStartIdsList().equals(identity.getStartIdsList())
                && (to.equals(identity.getAddress())
                        || (identity.getListedAddressesList().contains(to) && !isPeer(to)));
    }

    /** Whether the sender takes this server for a member of its own group. */
    private boolean isFromMember(Greeting request) {
        Identity sender = request.getIdentity();
        return sender.getGroup().equals(identity.getGroup())
                || Identities.memberAddresses(sender).contains(request.getTo());
    }

    /** Learns from a request. After a conflict, the server asks back, because only a reply may stop it. */
    private Optional<Conflict> examine(Greeting request) {
        Identity sender = request.getIdentity();
        noteExistingGroup(sender);
        Optional<Conflict> conflict = Conflict.betweenMembers(greeting().build(), request)
                .or(() -> Conflict.ofAddress(request.getTo(), identity));
        if (conflict.isEmpty()) {
            learnFrom(request);
        } else if (Identities.haveSameOrigin(sender, identity)
                && (isMemberFor(sender) || Identities.knows(sender, identity))) {
            toGreet.addAll(Identities.memberAddresses(sender)); // this directory may know nothing of them
        } else {
            greetSoon(sender.getAddress());
        }
        return conflict;
    }

    private boolean isMemberFor(Identity other) {
        return Identities.memberAddresses(other).contains(identity.getAddress());
    }

    /** An empty first server stores later members of its group. From then on, it founds no cluster. */
    private void noteExistingGroup(Identity other) {
        if (!isAdmitted(identity)
                && !identity.getJoined()
                && Identities.haveSameOrigin(other, identity)
                && (!firstStart || isMemberFor(other))) {
            update(Identities.withMembers(identity, other.getCurrent()));
        }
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
            greetPeers();
            contact.map(Identities::memberAddresses).ifPresent(toGreet::addAll);
        }
        toGreet.remove(identity.getAddress());
        List<String> receivers = List.copyOf(toGreet);
        toGreet.clear();
        network.greetAll(
                receivers,
                address -> greeting()
                        .setTo(address)
                        .setClaim(admissionRounds.isClaiming())
                        .build(),
                this::finishRound);
    }

    private void finishRound(Map<String, Answer> answers) {
        Map<String, Greeting> replies = new HashMap<>();
        Map<String, Conflict> conflicts = new TreeMap<>();
        Set<String> absent = new HashSet<>();
        new TreeMap<>(answers).forEach((address, answer) -> {
            if (answer instanceof Replied replied && isContactByOtherName(address, replied.greeting())) {
                contact = contact.or(() -> Optional.of(replied.greeting().getIdentity()));
            } else if (answer instanceof Replied replied) {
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

        answers.keySet().stream()
                .filter(address -> !replies.containsKey(address) || !met.contains(address))
                .forEach(this::greetSoon);
        absent.addAll(conflicts.keySet());
        if (!advanceStart(replies, absent) && !admissionRounds.isClaiming() && !isSettled) {
            isSettled = true;
            onSettled.run();
        }
        network.schedule(admissionRounds.isClaiming() ? Duration.ZERO : ROUND_INTERVAL, this::runRound);
    }

    /** A server that joins may be given any name of a member. It then greets the members by their own names. */
    private boolean isContactByOtherName(String address, Greeting reply) {
        Identity replier = reply.getIdentity();
        return Identities.isJoining(identity)
                && isAdmitted(replier)
                && replier.getGroup().equals(identity.getGroup())
                && !replier.getAddress().equals(address);
    }

    /** Takes the next step towards the admission, and returns whether the server is in its listening period. */
    private boolean advanceStart(Map<String, Greeting> replies, Set<String> absent) {
        if (isAdmitted(identity)) {
            return Identities.isOnlyVoter(identity) && !hasElapsed(LISTENING_PERIOD, startedAt);
        } else if (identity.getJoined()) {
            JoinAdmission admission = JoinAdmission.of(identity, replies.values());
            contact = admission.newest().or(() -> contact);
            tryAdmission(admission, replies.values());
            return false;
        }
        replies.values().removeIf(reply -> Identities.isJoining(reply.getIdentity()));
        Admission admission = new Admission(greeting().build(), replies, absent);
        tryAdmission(admission, replies.values());
        return !isAdmitted(identity) && admission.foundsClusterWithAll();
    }

    private Optional<Conflict> handleReply(String address, Greeting reply) {
        noteExistingGroup(reply.getIdentity());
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
     * Servers of another cluster that have merely taken over the addresses of its peers do not count.
     */
    private void stopIfAtFault(Map<String, Conflict> conflicts, Map<String, Answer> answers) {
        Map<List<Object>, Integer> opponents = new HashMap<>();
        conflicts.forEach((address, conflict) -> {
            Identity peer = ((Replied) answers.get(address)).greeting().getIdentity();
            boolean isMutual = conflict.culprit().isEmpty() && peer.getAddress().equals(address);
            List<Object> side = List.of(peer.getGroup(), peer.getMembersList(), peer.getCluster());
            boolean isOutvoted = isMutual
                    && ((isAdmitted(peer) && isMemberFor(peer)) || !hasFixedMembers(identity))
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

    private void tryAdmission(AdmissionRule admission, Collection<Greeting> replies) {
        admission.requireUsableAddress();
        toGreet.addAll(admission.addresses());
        if (admissionRounds.record(admission, replies, network.now())) {
            update(admission.admitted());
        }
        boolean isWaiting = !admission.isPossible() && hasElapsed(QUIET_PERIOD, startedAt);
        problems.setWait(ADMISSION, isWaiting ? Optional.of(admission.describeWait()) : Optional.empty());
    }

    private boolean hasElapsed(Duration duration, Duration since) {
        return network.now().minus(since).compareTo(duration) >= 0;
    }
}
