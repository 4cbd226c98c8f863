// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import static io.multiraft.host.membership.Identities.CONFIG_GROUP;

import com.google.common.collect.Comparators;
import io.multiraft.host.membership.Network.Answer;
import io.multiraft.host.membership.Network.Replied;
import io.multiraft.host.rpc.Identity;
import io.multiraft.host.rpc.KnownGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Ties a shard server to its config servers. It stores which directories they have, and they store those of its group
 * before the group takes buckets. A whole group that comes back empty, or from another cluster, is noticed in this way.
 * When the members of the group change, the config servers store that too, so that clients can find the group.
 * Throws a {@link RefusedException} from a round if the server must stop.
 */
final class ConfigServerCheck {
    private static final String WAITING = "config servers";

    /** After a round without a confirmation, the pause is this multiple of the time that the round has taken. */
    private static final int BACKOFF_FACTOR = 4;

    private static final Duration MAX_BACKOFF = Duration.ofSeconds(10);

    private final Member member;
    private final ConfigLink link;
    private final Network network;
    private final Problems problems;

    /** Those that the user has named, and the other members of their group. */
    private final Set<String> servers = new TreeSet<>();

    private Duration startedAt = Duration.ZERO;
    private boolean hasHeardFromOne;
    private boolean isConfirmed;
    private boolean hasClaimed;
    /** Index of the members of its own group that this server has last told the config servers. */
    private long announcedIndex;

    ConfigServerCheck(Member member, ConfigLink link, Network network, Problems problems) {
        this.member = member;
        this.link = link;
        this.network = network;
        this.problems = problems;
        link.servers().forEach(address -> servers.add(address.text()));
        link.setFirstVersion(member.identity().getGeneration().getFirstVersion());
        link.setAwaitsRegistration(true);
    }

    /** Greets the config servers again. */
    void greetSoon() {
        isConfirmed = false;
    }

    /** Greets the config servers again, if {@code address} is that of one. */
    void greetSoon(String address) {
        isConfirmed &= !servers.contains(address);
    }

    /** Runs a round now, and further ones for as long as the server runs. */
    void start() {
        startedAt = network.now();
        runRound();
    }

    private void runRound() {
        recordListedAddresses();
        boolean claim = mayHaveJoined();
        long membersIndex = member.identity().getCurrent().getIndex();
        boolean greets = !isConfirmed || claim != hasClaimed || membersIndex != announcedIndex;
        hasClaimed = claim;
        announcedIndex = membersIndex;
        followChangedMembers();
        Duration greetedAt = network.now();
        Identity greeter = member.identity();
        network.greetAll(
                greets ? List.copyOf(servers) : List.of(),
                address -> member.greeting().setTo(address).setClaim(claim).build(),
                answers -> {
                    if (greets) {
                        handleAnswers(greeter, answers);
                    }
                    problems.setWait(WAITING, describeWait());
                    network.schedule(pauseAfter(network.now().minus(greetedAt), answers), this::runRound);
                });
    }

    /** Each greeting opens a connection. Without a backoff, many groups that start together overload the config servers. */
    private Duration pauseAfter(Duration round, Map<String, Answer> answers) {
        if (isConfirmed || !wereAllGreeted(answers)) {
            return Member.ROUND_INTERVAL;
        }
        Duration backoff = Comparators.min(round.multipliedBy(BACKOFF_FACTOR), MAX_BACKOFF);
        return Comparators.max(Member.ROUND_INTERVAL, backoff);
    }

    /** False if the answers have named further config servers. */
    private boolean wereAllGreeted(Map<String, Answer> answers) {
        return answers.keySet().containsAll(servers);
    }

    /**
     * Whether this server's group may have joined. If so, its greeting claims its place: it asks the config servers to store
     * the id of its directory. Only the leader sees the configuration with the Join, and only once, so the stored identity
     * counts, too. Clients must find a group whose members have changed, even if that leader has crashed since.
     */
    private boolean mayHaveJoined() {
        Identity identity = member.identity();
        return link.hasJoined()
                || identity.getListedAddressesCount() > 0
                || identity.getMigrated()
                || identity.hasCurrent();
    }

    private void recordListedAddresses() {
        Identity before = member.identity();
        member.update(Identities.withListedAddresses(before, link.listedAddresses()));
        isConfirmed &= before.getListedAddressesCount() == member.identity().getListedAddressesCount();
    }

    /** Once the config servers have changed, those that the user has named may no longer exist. */
    private void followChangedMembers() {
        KnownGroup known = member.identity().getOtherGroupsMap().get(CONFIG_GROUP);
        if (known != null && KnownGroups.hasChanged(known)) {
            List<String> voters = known.getMembers().getVotersList();
            for (String address : known.getAddressesList()) {
                if (!voters.contains(address) && servers.remove(address)) {
                    problems.set(WAITING + " " + address, Optional.empty());
                }
            }
            servers.addAll(voters);
        }
    }

    /** Conflicts are judged by the identity that the config servers have seen, so that they have stored the refusal. */
    private void handleAnswers(Identity greeter, Map<String, Answer> answers) {
        isConfirmed = false;
        List<Identity> matching = new ArrayList<>();
        List<Identity> foreign = new ArrayList<>();
        List<Identity> others = new ArrayList<>();
        answers.forEach((address, answer) -> {
            Optional<Identity> replier = answer instanceof Replied replied
                    ? Optional.of(replied.greeting().getIdentity())
                    : Optional.empty();
            Optional<Identity> other =
                    replier.filter(server -> !server.getGroup().equals(CONFIG_GROUP));
            problems.set(WAITING + " " + address, other.map(server -> describeOtherServer(address, server)));
            other.ifPresent(others::add);
            if (replier.isPresent() && other.isEmpty()) {
                Identity server = replier.get();
                hasHeardFromOne = true;
                if (Conflict.betweenGroups(greeter, server).isPresent()) {
                    foreign.add(server);
                } else if (Identities.isEstablished(server)) {
                    matching.add(server);
                }
                servers.addAll(Identities.members(server).getVotersList());
            }
        });
        Optional<Identity> accepted = ofMajority(matching);
        Optional<Conflict> conflict = ofMajority(foreign).flatMap(server -> Conflict.betweenGroups(greeter, server));
        if (accepted.isEmpty() && conflict.isPresent()) {
            throw new RefusedException(conflict.get().message());
        }
        // Before its admission, a server stores nothing that its peers would adopt.
        if (accepted.isPresent() && Identities.isEstablished(greeter)) {
            member.update(Identities.withGroupOf(member.identity(), accepted.get()));
            matching.forEach(this::learnGenerations);
            isConfirmed = others.isEmpty() && matching.stream().allMatch(this::isUpToDate);
        }
        if (isRegistered(matching, answers)) {
            link.setAwaitsRegistration(false);
        }
    }

    /** A group may be able to reach only some config servers, which then tell the others. */
    private boolean isRegistered(List<Identity> matching, Map<String, Answer> answers) {
        KnownGroup own = Identities.asKnownGroup(member.identity());
        String name = member.identity().getGroup();
        return !matching.isEmpty()
                && (wereAllGreeted(answers) || ofMajority(matching).isPresent())
                && matching.stream()
                        .allMatch(server -> KnownGroups.isSameGroup(own, Identities.otherGroup(server, name)));
    }

    /** The generations of other groups let the server refuse their lost directories while the config servers are down. */
    private void learnGenerations(Identity configServer) {
        Identities.laterGeneration(member.identity(), configServer).ifPresent(generation -> {
            member.update(
                    member.identity().toBuilder().setGeneration(generation).build());
            link.setFirstVersion(generation.getFirstVersion());
        });
        configServer.getOtherGroupsMap().forEach((name, group) -> {
            if (group.hasGeneration() && !name.equals(member.identity().getGroup())) {
                member.update(Identities.withGeneration(member.identity(), name, group.getGeneration()));
            }
        });
    }

    /** Whether a config server knows the latest members of this group, or need not know the group yet. */
    private boolean isUpToDate(Identity configServer) {
        KnownGroup known =
                configServer.getOtherGroupsMap().get(member.identity().getGroup());
        return known == null
                ? !hasClaimed
                : !KnownGroups.isForgotten(known) && known.getMembers().getIndex() >= announcedIndex;
    }

    private String describeOtherServer(String address, Identity server) {
        return address + " is a server of '" + server.getGroup() + "', not a config server. Correct --config of "
                + member.identity().getAddress() + ".";
    }

    /** The best informed of {@code repliers}, if they contain a majority of its group. */
    private static Optional<Identity> ofMajority(List<Identity> repliers) {
        return repliers.stream()
                .sorted(Comparator.comparingLong(server -> -server.getCurrent().getIndex()))
                .filter(server -> Identities.majority(server)
                        <= repliers.stream()
                                .filter(other -> other.getCluster().equals(server.getCluster()))
                                .map(Identity::getDirectory)
                                .distinct()
                                .count())
                .findFirst();
    }

    private Optional<String> describeWait() {
        boolean isSilent = !hasHeardFromOne && network.now().minus(startedAt).compareTo(Member.QUIET_PERIOD) >= 0;
        return (isSilent ? Optional.of("none of them replies") : link.failure())
                .map(reason -> member.identity().getAddress() + " is waiting for the config servers at "
                        + link.servers().stream().map(String::valueOf).collect(Collectors.joining(","))
                        + " (" + reason + "). Start a majority of them, and name all of them in --config.");
    }
}
