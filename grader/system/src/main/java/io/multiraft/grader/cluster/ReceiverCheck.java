// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.ConfigLayers;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.text.Text;
import io.multiraft.host.membership.KnownGroups;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

/**
 * Keeps a change of the configuration from giving buckets to a group that the config servers would refuse. No later change
 * would bring these buckets back, because their next owner must get them from that group.
 */
public record ReceiverCheck(List<Address> configServers, UnaryCalls calls, LongPredicate hasLostDirectories) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** {@code local} is the folder of a local cluster, which counts only if that cluster has these config servers. */
    public ReceiverCheck(List<Address> configServers, UnaryCalls calls, LocalMembers local) {
        this(configServers, calls, (long gid) -> local.hasLostDirectories(configServers, gid));
    }

    /**
     * Why {@code change} must not be applied to the {@code latest} configuration.
     *
     * @param patience how long to wait for groups that have run before, and may be starting
     */
    public Optional<Text> findObstacle(Config latest, ConfigCommand change, Duration patience) {
        long deadlineNanos = calls.nanoTime() + patience.toNanos();
        Map<Long, List<Address>> doubtful = receivers(latest, change);
        while (true) {
            GroupSurvey config = new GroupClient(configServers, calls).survey();
            for (long gid : List.copyOf(doubtful.keySet())) {
                GroupSurvey group =
                        new GroupClient(CurrentMembers.knownTo(config).of(gid, doubtful.get(gid)), calls).survey();
                if (hasOtherConfigServers(group, config)) {
                    return Optional.of(
                            Text.of("cluster.group-of-other-cluster", gid, Addresses.format(doubtful.get(gid))));
                } else if (config.group().isPresent() && canStart(gid, group, config)) {
                    doubtful.remove(gid);
                }
            }
            if (doubtful.isEmpty() || calls.nanoTime() - deadlineNanos >= 0) {
                return doubtful.keySet().stream()
                        .flatMap(gid -> judgeSilence(gid, doubtful.get(gid), config).stream())
                        .findFirst();
            }
            calls.await(new CompletableFuture<>(), POLL_INTERVAL);
        }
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

    /** A silent group counts as stopped, unless its servers were refused or its directories are known to be gone. */
    private Optional<Text> judgeSilence(long gid, List<Address> servers, GroupSurvey config) {
        if (!config.refusing(gid).isEmpty()) {
            return Optional.of(Text.of("cluster.group-was-refused", gid));
        }
        return config.shardGroup(gid)
                .filter(known -> hasLostDirectories.test(gid))
                .map(known -> Text.of(
                        "cluster.group-has-run-before",
                        gid,
                        Addresses.format(CurrentMembers.knownTo(config).of(gid, servers))));
    }

    /** The groups that join, or may gain buckets. How the buckets are rebalanced is up to the code of the config servers. */
    private static Map<Long, List<Address>> receivers(Config latest, ConfigCommand change) {
        Map<Long, List<Address>> groups = new TreeMap<>(latest.groups());
        if (change.hasMove()) {
            groups.keySet().retainAll(Set.of(change.getMove().getGid()));
            return groups;
        }
        change.getLeave().getGidsList().forEach(groups::remove);
        change.getJoin()
                .getGroupsList()
                .forEach(group -> groups.putIfAbsent(group.getGid(), ConfigEncoding.decodeAddresses(group)));
        double share = change.getJoin().getNoRebalance()
                ? 0
                : (double) latest.buckets().size() / groups.size();
        groups.keySet()
                .removeIf(gid ->
                        latest.groups().containsKey(gid) && Collections.frequency(latest.buckets(), gid) >= share);
        return groups;
    }
}
