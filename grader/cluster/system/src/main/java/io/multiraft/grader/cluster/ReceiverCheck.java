// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.ConfigLayers;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.text.Text;
import io.multiraft.host.membership.KnownGroups;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

/**
 * Keeps a change of the configuration from giving buckets to a group that cannot take them. No later change would bring
 * these buckets back, because their next owner must get them from that group.
 */
public record ReceiverCheck(List<Address> configServers, UnaryCalls calls, LongPredicate hasLostDirectories) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** {@code local} is the folder of a local cluster, which counts only if that cluster has these config servers. */
    public ReceiverCheck(List<Address> configServers, UnaryCalls calls, LocalMembers local) {
        this(configServers, calls, (long gid) -> local.hasLostDirectories(configServers, gid));
    }

    /** A group that joins or may gain buckets. It {@code mustAnswer} if it may gain some, unless the user waives that. */
    private record Receiver(long gid, List<Address> servers, boolean mustAnswer) {}

    /**
     * Why {@code change} must not be applied to the {@code latest} configuration.
     *
     * @param patience how long to wait for groups that may be starting
     * @param allowsUnreachable whether buckets may go to a group that does not answer, but may merely be stopped
     */
    public Optional<Text> findObstacle(
            Config latest, ConfigCommand change, Duration patience, boolean allowsUnreachable) {
        long deadlineNanos = calls.nanoTime() + patience.toNanos();
        List<Receiver> doubtful = receivers(latest, change, allowsUnreachable);
        while (true) {
            GroupSurvey config = new GroupClient(configServers, calls).survey();
            List<Text> obstacles = new ArrayList<>();
            for (Receiver receiver : List.copyOf(doubtful)) {
                List<Address> servers = CurrentMembers.knownTo(config).of(receiver.gid(), receiver.servers());
                GroupSurvey group = new GroupClient(servers, calls).survey();
                Optional<Text> mismatch = findMismatch(receiver, group, config, latest);
                if (mismatch.isPresent()) {
                    return mismatch;
                }
                boolean canStart = canStart(receiver.gid(), group, config);
                boolean isMissing = receiver.mustAnswer() && !(canStart && answers(receiver.gid(), group));
                if (config.group().isPresent() && canStart && !isMissing) {
                    doubtful.remove(receiver);
                } else {
                    judgeSilence(receiver.gid(), servers, config, isMissing).ifPresent(obstacles::add);
                }
            }
            if (doubtful.isEmpty() || calls.nanoTime() - deadlineNanos >= 0) {
                return obstacles.stream().findFirst();
            }
            calls.await(new CompletableFuture<>(), POLL_INTERVAL);
        }
    }

    /** What the replies of a group show to be wrong with it. */
    private static Optional<Text> findMismatch(
            Receiver receiver, GroupSurvey group, GroupSurvey config, Config latest) {
        if (hasOtherConfigServers(group, config)) {
            return Optional.of(
                    Text.of("cluster.group-of-other-cluster", receiver.gid(), Addresses.format(receiver.servers())));
        }
        return group.group()
                .filter(joining ->
                        !latest.groups().containsKey(receiver.gid()) && hasOtherStore(joining, config, latest))
                .map(joining -> Text.of("cluster.group-with-other-store", receiver.gid()));
    }

    /** The config servers refuse a new group with other code themselves, but not one that has left and returns. */
    private static boolean hasOtherStore(KnownGroup joining, GroupSurvey config, Config latest) {
        List<KnownGroup> present = latest.groups().keySet().stream()
                .flatMap(gid -> config.shardGroup(gid).stream())
                .filter(known -> known.containsRunningCode(KnownGroups.STORE_LAYER))
                .toList();
        return !present.isEmpty()
                && present.stream()
                        .allMatch(known -> KnownGroups.differ(
                                KnownGroups.STORE_LAYER, joining.getRunningCodeMap(), known.getRunningCodeMap()));
    }

    private static boolean answers(long gid, GroupSurvey group) {
        return group.isMajority(group.views().keySet())
                && group.views().values().stream()
                        .allMatch(view -> view.getName().equals(GroupSurvey.nameOf(gid)));
    }

    private static boolean hasOtherConfigServers(GroupSurvey group, GroupSurvey config) {
        KnownGroup stored = group.otherGroups().get(ConfigLayers.KIND);
        return stored != null && config.group().isPresent() && !config.isOf(stored);
    }

    /** Whether the config servers accept any directories for the group, or a majority runs with those that they know. */
    private static boolean canStart(long gid, GroupSurvey group, GroupSurvey config) {
        return config.shardGroup(gid)
                .map(known -> KnownGroups.isForgotten(known)
                        || (group.isOf(known) && group.isMajority(group.views().keySet())))
                .orElse(true);
    }

    /** No option helps if the servers of a silent group were refused, or if its directories are known to be gone. */
    private Optional<Text> judgeSilence(long gid, List<Address> servers, GroupSurvey config, boolean isMissing) {
        if (!config.refusing(gid).isEmpty()) {
            return Optional.of(Text.of("cluster.group-was-refused", gid));
        } else if (config.shardGroup(gid).isPresent() && hasLostDirectories.test(gid)) {
            return Optional.of(Text.of("cluster.group-has-run-before", gid, Addresses.format(servers)));
        }
        return isMissing
                ? Optional.of(Text.of("cluster.receiver-does-not-answer", gid, Addresses.format(servers)))
                : Optional.empty();
    }

    private static List<Receiver> receivers(Config latest, ConfigCommand change, boolean allowsUnreachable) {
        if (isInvalid(latest, change)) {
            return List.of(); // the config servers refuse it at once, with the better reason
        }
        Map<Long, List<Address>> groups = new TreeMap<>(latest.groups());
        change.getLeave().getGidsList().forEach(groups::remove);
        change.getJoin()
                .getGroupsList()
                .forEach(group -> groups.putIfAbsent(group.getGid(), ConfigEncoding.decodeAddresses(group)));
        Set<Long> gainers = gainers(latest, change, groups.keySet());
        List<Receiver> receivers = new ArrayList<>();
        groups.forEach((gid, servers) -> {
            if (gainers.contains(gid) || !latest.groups().containsKey(gid)) {
                receivers.add(new Receiver(gid, servers, gainers.contains(gid) && !allowsUnreachable));
            }
        });
        return receivers;
    }

    private static boolean isInvalid(Config latest, ConfigCommand change) {
        Set<Long> present = latest.groups().keySet();
        int bucket = change.getMove().getBucket();
        return bucket < 0
                || bucket >= latest.buckets().size()
                || !present.containsAll(change.getLeave().getGidsList())
                || change.getJoin().getGroupsList().stream()
                        .anyMatch(group -> group.getGid() == Config.UNASSIGNED || present.contains(group.getGid()));
    }

    /**
     * Those of the {@code gids} after the change that may gain buckets. Which ones do is up to the code of the config
     * servers, but it balances the buckets and moves as few as possible.
     */
    private static Set<Long> gainers(Config latest, ConfigCommand change, Set<Long> gids) {
        if (change.hasMove()) {
            return Set.of(change.getMove().getGid());
        } else if (change.getJoin().getNoRebalance() || gids.isEmpty()) {
            return Set.of();
        }
        Multiset<Long> owners = HashMultiset.create(latest.buckets());
        int share = owners.size() / gids.size();
        long largerShares =
                gids.stream().filter(gid -> owners.count(gid) > share).count();
        int mostAfterGain = largerShares < owners.size() % gids.size() ? share + 1 : share;
        return Sets.filter(gids, gid -> owners.count(gid) < mostAfterGain);
    }
}
