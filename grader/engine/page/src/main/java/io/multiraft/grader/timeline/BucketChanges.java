// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.config.rpc.ConfigRecord;
import io.multiraft.grader.describe.Description;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.BucketChange;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.Mark;
import io.multiraft.grader.timeline.Timeline.Owner;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.StatusReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Follows the status of each bucket in each group. A group is represented by whichever of its servers has applied the
 * most entries.
 */
final class BucketChanges {

    private record GroupStatus(int lane, long appliedIndex, Map<Integer, BucketState> buckets) {}

    private final Map<Long, GroupStatus> groups = new HashMap<>();
    private final List<BucketChange> changes = new ArrayList<>();
    private final List<Text> descriptions = new ArrayList<>();

    private record SeenConfiguration(int event, ConfigRecord content) {}

    /** The configurations that were sent or applied in the run, by version. */
    private final Map<Long, SeenConfiguration> configurations = new TreeMap<>();

    void observe(int event, ConfigRecord configuration) {
        configurations.putIfAbsent(configuration.getVersion(), new SeenConfiguration(event, configuration));
    }

    /** The highest index that a server of the group is known to have applied. */
    long appliedIndexOf(long gid) {
        return groups.containsKey(gid) ? groups.get(gid).appliedIndex() : 0;
    }

    /** The owner of each bucket that has had a status, in each configuration. */
    List<Owner> owners() {
        List<Integer> buckets =
                changes.stream().map(BucketChange::bucket).distinct().toList();
        List<Owner> owners = new ArrayList<>();
        configurations.forEach((version, seen) -> {
            ConfigRecord configuration = seen.content();
            for (int bucket : buckets) {
                int position =
                        bucket >= 0 && bucket < configuration.getBucketsCount() ? configuration.getBuckets(bucket) : -1;
                if (position >= 0 && position <= configuration.getOwnersCount()) {
                    long gid = position == 0 ? 0 : configuration.getOwners(position - 1);
                    owners.add(new Owner(seen.event(), version, bucket, gid));
                }
            }
        });
        return owners;
    }

    List<BucketChange> changes() {
        return changes;
    }

    void observe(int eventIndex, Event event, int lane, long appliedIndex, StatusReply status) {
        GroupStatus before = groups.getOrDefault(status.getGid(), new GroupStatus(lane, 0, Map.of()));
        // with a bug, two servers can differ at the same index; that is not a change of the group
        if (appliedIndex < before.appliedIndex() || (appliedIndex == before.appliedIndex() && lane != before.lane())) {
            return;
        }
        Map<Integer, BucketState> buckets = new TreeMap<>();
        status.getBucketsList().forEach(bucket -> buckets.put(bucket.getBucket(), bucket));
        groups.put(status.getGid(), new GroupStatus(lane, appliedIndex, buckets));
        Map<String, List<Integer>> changedBucketsByMessage = new TreeMap<>();
        TreeSet<Integer> all = new TreeSet<>(before.buckets().keySet());
        all.addAll(buckets.keySet());
        for (int id : all) {
            BucketStatus old = statusOf(before.buckets().get(id));
            BucketStatus current = statusOf(buckets.get(id));
            if (old != current) {
                String name = current.name().toLowerCase(Locale.ROOT);
                long version = versionOf(id, buckets, status);
                boolean lacksData =
                        old == BucketStatus.ABSENT && current == BucketStatus.SERVING && wasServedBefore(id);
                String key = lacksData ? "page.serves-without-data" : messageKey(current);
                changes.add(new BucketChange(eventIndex, id, status.getGid(), name, version, Text.format(key, 1, id)));
                changedBucketsByMessage
                        .computeIfAbsent(key, any -> new ArrayList<>())
                        .add(id);
            }
        }
        changedBucketsByMessage.forEach((key, ids) -> {
            Text description = Text.of("page.of-group", status.getGid(), Text.of(key, ids.size(), Text.list(ids)));
            descriptions.add(description);
            event.marks.add(
                    new Mark(MarkKind.BUCKET, description.shown(), versionOf(ids.get(0), buckets, status), 0, 0, ids));
        });
    }

    /** What a single server has done to its buckets. */
    static List<Description> between(List<BucketState> before, List<BucketState> after) {
        if (before.equals(after)) {
            return List.of();
        }
        Map<Integer, BucketStatus> old = new TreeMap<>();
        before.forEach(bucket -> old.put(bucket.getBucket(), bucket.getStatus()));
        List<Description> changes = new ArrayList<>();
        for (BucketState bucket : after) {
            if (old.remove(bucket.getBucket()) != bucket.getStatus()) {
                changes.add(new Description(
                        MarkKind.BUCKET, Text.format(messageKey(bucket.getStatus()), 1, bucket.getBucket())));
            }
        }
        old.keySet()
                .forEach(id ->
                        changes.add(new Description(MarkKind.DELETION, Text.format("page.drops-buckets", 1, id))));
        return changes;
    }

    private static long versionOf(int bucket, Map<Integer, BucketState> buckets, StatusReply status) {
        return buckets.containsKey(bucket) ? buckets.get(bucket).getVersion() : status.getConfigVersion();
    }

    /** The changes since the previous call, in words. */
    List<Text> takeDescriptions() {
        List<Text> taken = List.copyOf(descriptions);
        descriptions.clear();
        return taken;
    }

    /** Whether any group has served the bucket. If so, a group without a copy must pull the data before serving. */
    private boolean wasServedBefore(int bucket) {
        return changes.stream()
                .anyMatch(change -> change.bucket() == bucket && change.status().equals("serving"));
    }

    private static BucketStatus statusOf(BucketState bucket) {
        return bucket == null ? BucketStatus.ABSENT : bucket.getStatus();
    }

    private static String messageKey(BucketStatus status) {
        return switch (status) {
            case PULLING -> "page.waits-for-buckets";
            case SERVING -> "page.serves-buckets";
            case FROZEN -> "page.freezes-buckets";
            default -> "page.drops-buckets";
        };
    }
}
