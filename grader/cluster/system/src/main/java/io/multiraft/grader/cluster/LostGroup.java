// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.collect.Sets;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.cluster.BucketHolders.Holder;
import io.multiraft.grader.text.Text;
import io.multiraft.host.membership.KnownGroups;
import io.multiraft.host.rpc.ForgetRequest;
import io.multiraft.host.rpc.Generation;
import io.multiraft.host.rpc.GroupChangeReply;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Lets empty servers take the place of a group whose directories are lost (ADR 19). They begin at a version before which
 * the lost group had passed on all its buckets, and get all later buckets from the frozen copies of the previous owners.
 * Such a copy lacks the writes of the lost group, and cannot prove that there were none.
 */
public final class LostGroup {
    private static final Duration CONFIRMATION_TIME = Duration.ofSeconds(15);

    private final long gid;
    private final UnaryCalls calls;
    private final GroupClient configClient;
    private final GroupSurvey config;
    private final BucketHolders holders = new BucketHolders();
    private final GroupReports reports;

    public LostGroup(long gid, List<Address> configServers, UnaryCalls calls) {
        this.gid = gid;
        this.calls = calls;
        this.configClient = new GroupClient(configServers, calls);
        this.config = configClient.survey();
        this.reports = new GroupReports(config, calls);
    }

    /**
     * Makes the cluster forget the directories of the group.
     *
     * @param history returns the configuration with a given version, or the {@linkplain ConfigCommands#LATEST latest}
     * @param acceptsLoss whether buckets may fall back to frozen copies, which may lack writes
     * @param warnings is told the buckets that fall back, before anything changes
     * @return what has happened, and how the group can start again
     * @throws GroupChangeException if the group runs, if it may have data that is needed, or if servers do not reply
     */
    public Text forget(LongFunction<Config> history, boolean acceptsLoss, Consumer<Text> warnings) {
        if (!config.isMajority(config.views().keySet())) {
            throw unconfirmed(Text.of("cluster.forget-unconfirmed"));
        }
        KnownGroup known = config.shardGroup(gid).orElseThrow(() -> refusal(Text.of("cluster.nothing-to-forget", gid)));
        List<Address> servers = Members.of(known.getMembers()).all();
        requireSilence(known, servers);

        long latest = history.apply(ConfigCommands.LATEST).version();
        Map<List<Address>, Long> lastVersionByAddresses = new HashMap<>();
        LongStream.rangeClosed(1, latest).mapToObj(history).forEach(each -> {
            holders.advanceTo(each);
            if (each.groups().containsKey(gid)) {
                lastVersionByAddresses.put(each.groups().get(gid), each.version());
            }
        });
        Generation next = KnownGroups.isForgotten(known)
                ? known.getGeneration()
                : known.getGeneration().toBuilder()
                        .setNumber(known.getGeneration().getNumber() + 1)
                        .setFirstVersion(findFirstVersion(latest))
                        .addAllLostDirectories(known.getDirectoriesList())
                        .build();
        List<Holder> fallingBack = heldSince(next.getFirstVersion());
        requireFrozenCopies(fallingBack);
        List<Holder> atRisk = notPassedOn(fallingBack);
        if (!atRisk.isEmpty()) {
            long since = atRisk.stream().mapToLong(Holder::firstVersion).min().orElseThrow();
            if (!acceptsLoss) {
                throw refusal(
                        Text.of("cluster.group-may-be-stopped", gid, Addresses.format(servers), name(atRisk), since));
            }
            warnings.accept(Text.of("cluster.falls-back", name(atRisk), since));
            warnings.accept(Text.of("cluster.rescue-of-forgotten-group", gid, BucketNumbers.ranges(bucketsOf(atRisk))));
        }
        announce(next, fallingBack);
        long firstNeeded = fallingBack.isEmpty() ? latest : next.getFirstVersion();
        lastVersionByAddresses.values().removeIf(version -> version < firstNeeded);
        return Text.sentences(Text.of("cluster.forgotten", gid), describeStart(lastVersionByAddresses));
    }

    /** Clients and other groups look for the group only at the addresses in the configurations that they still need. */
    private Text describeStart(Map<List<Address>, Long> lastVersionByAddresses) {
        List<String> latestFirst = lastVersionByAddresses.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(entry -> Addresses.format(entry.getKey()))
                .toList();
        if (latestFirst.isEmpty()) {
            return Text.of("cluster.may-join-again");
        }
        List<String> earlier = latestFirst.subList(1, latestFirst.size());
        return Text.sentences(
                Text.of("cluster.must-start-at", latestFirst.get(0)),
                earlier.isEmpty() ? Text.EMPTY : Text.of("cluster.had-other-addresses", Text.list(earlier)));
    }

    private void requireSilence(KnownGroup known, List<Address> servers) {
        GroupSurvey group = new GroupClient(servers, calls).survey();
        if (group.isOf(known)) {
            String running = Addresses.format(List.copyOf(group.views().keySet()));
            throw refusal(
                    group.isMajority(group.views().keySet())
                            ? Text.of("cluster.group-is-not-lost", gid, running)
                            : Text.of("cluster.minority-is-left", gid, running, Text.page("docs/export.md")));
        }
    }

    /** Those of {@code held} whose data no later owner is known to have received. */
    private List<Holder> notPassedOn(List<Holder> held) {
        return held.stream()
                .filter(holder -> holders.after(holder).noneMatch(this::hasReceived))
                .toList();
    }

    /** The latest version at which a group without data can begin. */
    private long findFirstVersion(long latest) {
        long version = notPassedOn(holders.ofGroup(gid)).stream()
                .mapToLong(Holder::firstVersion)
                .min()
                .orElse(latest + 1);
        // The group must also gain again what else it owns in that version.
        while (true) {
            long earlier = heldSince(version).stream()
                    .mapToLong(Holder::firstVersion)
                    .min()
                    .orElse(version);
            if (earlier >= version) {
                return version;
            }
            version = earlier;
        }
    }

    private List<Holder> heldSince(long version) {
        return holders.ofGroup(gid).stream()
                .filter(holder -> holder.lastVersion() >= version)
                .toList();
    }

    private void requireFrozenCopies(List<Holder> needed) {
        List<Holder> withoutCopy = needed.stream()
                .filter(holder -> holders.before(holder).filter(this::canSend).isEmpty())
                .toList();
        if (withoutCopy.isEmpty()) {
            return;
        }
        List<Long> silent = needed.stream()
                .flatMap(holder -> Stream.concat(holders.before(holder).stream(), holders.after(holder)))
                .filter(holder -> reports.fetch(holder).isEmpty())
                .map(Holder::gid)
                .distinct()
                .sorted()
                .toList();
        Text atRisk = describeRisk(needed, withoutCopy);
        throw refusal(
                silent.isEmpty()
                        ? Text.of("cluster.only-copy-is-lost", gid, atRisk, Text.page("docs/export.md"))
                        : Text.of("cluster.copies-unconfirmed", gid, atRisk, Text.list(silent)));
    }

    private boolean hasReceived(Holder holder) {
        return reports.fetch(holder)
                .filter(report -> report.hasReceived(holder))
                .isPresent();
    }

    private boolean canSend(Holder holder) {
        return reports.fetch(holder).filter(report -> report.canSend(holder)).isPresent();
    }

    /** What only the lost group may have: whole buckets, and the writes that a frozen copy lacks. */
    private Text describeRisk(List<Holder> needed, List<Holder> withoutCopy) {
        Set<Integer> whole = bucketsOf(notPassedOn(withoutCopy));
        Set<Integer> writes = Sets.difference(bucketsOf(notPassedOn(needed)), whole);
        if (whole.isEmpty()) {
            return writes.isEmpty()
                    ? name(withoutCopy)
                    : Text.of("cluster.writes-without-fallback", BucketNumbers.name(writes), name(withoutCopy));
        }
        return writes.isEmpty()
                ? BucketNumbers.name(whole)
                : Text.of("cluster.buckets-and-writes", BucketNumbers.name(whole), BucketNumbers.name(writes));
    }

    /** The previous owners must refuse the lost directories, too. These could otherwise have the frozen copies deleted. */
    private void announce(Generation next, List<Holder> fallingBack) {
        ForgetRequest request = ForgetRequest.newBuilder()
                .setName(GroupSurvey.nameOf(gid))
                .setNext(next)
                .build();
        if (!isConfirmed(configClient, request)) {
            throw unconfirmed(Text.of("cluster.forget-unconfirmed"));
        }
        Map<Long, Holder> previousOwners = new TreeMap<>();
        fallingBack.forEach(
                holder -> holders.before(holder).ifPresent(owner -> previousOwners.put(owner.gid(), owner)));
        previousOwners.forEach((owner, holder) -> {
            GroupClient client = reports.clientOf(holder);
            if (!calls.repeatUntil(() -> isConfirmed(client, request), CONFIRMATION_TIME)) {
                throw unconfirmed(Text.of("cluster.forget-unconfirmed-by-group", owner, gid));
            }
        });
    }

    private static boolean isConfirmed(GroupClient client, ForgetRequest request) {
        GroupSurvey group = client.survey();
        Set<Address> confirming = group.views().keySet().stream()
                .filter(server -> client.call(server, GroupServiceGrpc.getForgetMethod(), request)
                        .filter(reply -> reply.getResult() == GroupChangeReply.Result.ACCEPTED)
                        .isPresent())
                .collect(Collectors.toSet());
        return group.isMajority(confirming);
    }

    private static Text name(List<Holder> held) {
        return BucketNumbers.name(bucketsOf(held));
    }

    private static Set<Integer> bucketsOf(List<Holder> held) {
        return held.stream().map(Holder::bucket).collect(Collectors.toSet());
    }

    private static GroupChangeException unconfirmed(Text reason) {
        return new GroupChangeException(GroupChangeException.Reason.TIMED_OUT, reason);
    }

    private static GroupChangeException refusal(Text reason) {
        return new GroupChangeException(
                GroupChangeException.Reason.REFUSED, Text.of("cluster.change-refused-early", reason));
    }
}
