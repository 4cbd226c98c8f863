// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.config.Config;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Follows the configurations in order, and knows for each bucket which group has or will get its latest data. */
final class BucketHolders {
    private final SortedMap<Integer, Holder> holders = new TreeMap<>();

    /**
     * The owner of a bucket, or the last owner of an unassigned one.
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

        /** Whether the group still has the copy that it froze when it lost the bucket. */
        boolean hasFrozenCopy(BucketState state) {
            return state.getFrozenCopyVersion() == lastVersion + 1
                    || (state.getStatus() == BucketStatus.FROZEN && state.getVersion() == lastVersion + 1);
        }
    }

    void advanceTo(Config next) {
        for (int bucket = 0; bucket < next.buckets().size(); bucket++) {
            long gid = next.buckets().get(bucket);
            if (gid != Config.UNASSIGNED) {
                long firstVersion = of(bucket)
                        .filter(holder -> holder.gid() == gid)
                        .map(Holder::firstVersion)
                        .orElse(next.version());
                holders.put(
                        bucket,
                        new Holder(
                                bucket, gid, next.groups().getOrDefault(gid, List.of()), firstVersion, next.version()));
            }
        }
    }

    /** Empty if the bucket has never had an owner. */
    Optional<Holder> of(int bucket) {
        return Optional.ofNullable(holders.get(bucket));
    }
}
