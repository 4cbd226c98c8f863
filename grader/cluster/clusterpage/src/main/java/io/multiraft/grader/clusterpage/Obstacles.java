// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.clusterpage.ClusterView.Group;
import io.multiraft.grader.clusterpage.ClusterView.Member;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Explains why a client has given up, by the state of the cluster at that moment. The client's own reason is in
 * English and has addresses for names, so it is only quoted if the page sees no cause.
 */
record Obstacles(ClusterWatcher watcher, ConfigVersions configs, Observations observations) {

    /** For a command on a key. {@code bucket} is null if the cluster is a single group. */
    Text ofCommand(Integer bucket, String clientsReason) {
        ClusterWatcher.Groups groups = watcher.groups();
        if (bucket == null) {
            return of(groups.others().get(0), Text.of("clusterpage.the-group")).orElseGet(() -> quote(clientsReason));
        }
        Optional<Long> gid = configs.latest().map(config -> config.buckets().get(bucket));
        List<Text> obstacles = Stream.of(
                        ofConfigServers(groups),
                        gid.filter(owner -> owner == 0).map(none -> Text.of("clusterpage.obstacle.no-owner", bucket)),
                        gid.flatMap(groups::find).flatMap(owner -> ofBucket(bucket, owner)))
                .flatMap(Optional::stream)
                .toList();
        return obstacles.isEmpty() ? quote(clientsReason) : Text.sentences(obstacles);
    }

    /** For a change of the configuration. */
    Text ofChange(String clientsReason) {
        return ofConfigServers(watcher.groups()).orElseGet(() -> quote(clientsReason));
    }

    /** For a transfer of the leadership to {@code server}; empty if the page sees no cause. */
    Optional<Text> ofGroupOf(String server) {
        ClusterWatcher.Groups groups = watcher.groups();
        return Stream.concat(Stream.ofNullable(groups.config()), groups.others().stream())
                .filter(group -> group.servers().stream()
                        .anyMatch(member -> member.address().equals(server)))
                .findFirst()
                .flatMap(group -> of(group, Text.of("clusterpage.the-group"))
                        .or(() -> Optional.of(
                                        faultsOf(group, each -> each.address().equals(server)))
                                .filter(text -> !text.isEmpty())));
    }

    private static Text faultsOf(Group group, Predicate<Member> matters) {
        return Text.sentences(
                servers(group, matters.and(Member::down), "clusterpage.obstacle.down"),
                servers(group, matters.and(each -> each.cutOff() && !each.down()), "clusterpage.obstacle.cut-off"));
    }

    private static Optional<Text> ofConfigServers(ClusterWatcher.Groups groups) {
        return of(groups.config(), Text.of("clusterpage.the-config-group"));
    }

    private Optional<Text> ofBucket(int bucket, Group owner) {
        return of(owner, Text.of("clusterpage.route.group", owner.gid()))
                .or(() -> watcher.bucketsOf(owner.gid())
                        .filter(known -> !known.serves(bucket))
                        .map(known -> Text.of("clusterpage.obstacle.not-arrived", owner.gid(), bucket)));
    }

    private static Optional<Text> of(Group group, Text name) {
        Text subject = name.capitalized();
        return switch (group.availability()) {
            case AVAILABLE -> Optional.empty();
            case NO_LEADER -> Optional.of(Text.of("clusterpage.obstacle.no-leader", subject));
            case NO_MAJORITY ->
                Optional.of(Text.sentences(
                        Text.of("clusterpage.obstacle.no-majority", subject), faultsOf(group, any -> true)));
            case UNKNOWN ->
                Optional.of(servers(group, Member::silent, "clusterpage.obstacle.silent"))
                        .filter(text -> !text.isEmpty());
        };
    }

    private static Text servers(Group group, Predicate<Member> condition, String key) {
        List<String> names =
                group.servers().stream().filter(condition).map(Member::name).toList();
        return names.isEmpty() ? Text.EMPTY : Text.of(key, Text.list(names), names.size());
    }

    private Text quote(String clientsReason) {
        return Text.of("clusterpage.obstacle.other", observations.withNames(clientsReason));
    }
}
