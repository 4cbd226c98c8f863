// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.collect.Lists;
import io.multiraft.config.Config;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Follows the configurations in order, and knows for each bucket which groups have had it. */
final class BucketHolders {
    private final SortedMap<Integer, List<Holder>> holders = new TreeMap<>();

    /**
     * An owner of a bucket. It keeps the data while the bucket is unassigned.
     *
     * @param firstVersion the version with which the group has gained the bucket
     * @param lastVersion the latest version in which it owns the bucket
     */
    record Holder(int bucket, long gid, List<Address> servers, long firstVersion, long lastVersion) {
        /** Whether the group has received all data, if it has adopted {@code configVersion} and reports {@code state}. */
        boolean hasReceived(long configVersion, BucketState state) {
            boolean isPulling = state.getStatus() == BucketStatus.PULLING
                    && (configVersion == firstVersion || state.getVersion() == firstVersion);
            return configVersion >= firstVersion && !isPulling;
        }

        /** Whether the group still has the copy for the next owner, or is yet to freeze it. */
        boolean canSend(long configVersion, BucketState state) {
            return !hasDeletedCopy(lastVersion + 1, configVersion, state);
        }
    }

    /** Whether a group that has adopted {@code configVersion} and reports {@code state} has given up the copy of a handover. */
    static boolean hasDeletedCopy(long handoverVersion, long configVersion, BucketState state) {
        return configVersion >= handoverVersion
                && state.getFrozenCopyVersion() != handoverVersion
                && !(state.getStatus() == BucketStatus.FROZEN && state.getVersion() == handoverVersion);
    }

    void advanceTo(Config next) {
        for (int bucket = 0; bucket < next.buckets().size(); bucket++) {
            long gid = next.buckets().get(bucket);
            if (gid != Config.UNASSIGNED) {
                List<Holder> earlier = holders.computeIfAbsent(bucket, any -> new ArrayList<>());
                boolean stays = !earlier.isEmpty() && earlier.getLast().gid() == gid;
                long firstVersion = stays ? earlier.removeLast().firstVersion() : next.version();
                earlier.add(new Holder(
                        bucket, gid, next.groups().getOrDefault(gid, List.of()), firstVersion, next.version()));
            }
        }
    }

    /** Each time that the group {@code gid} has had a bucket. */
    List<Holder> ofGroup(long gid) {
        return holders.values().stream()
                .flatMap(List::stream)
                .filter(holder -> holder.gid() == gid)
                .toList();
    }

    /** The group from which {@code holder} gets its bucket; empty if it is the first owner. */
    Optional<Holder> before(Holder holder) {
        List<Holder> all = holders.get(holder.bucket());
        int index = all.indexOf(holder);
        return index == 0 ? Optional.empty() : Optional.of(all.get(index - 1));
    }

    /** The other groups that have had the bucket after {@code holder}, the latest first. */
    Stream<Holder> after(Holder holder) {
        return Lists.reverse(holders.get(holder.bucket())).stream()
                .takeWhile(later -> !later.equals(holder))
                .filter(later -> later.gid() != holder.gid());
    }
}
