// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.shard.Key2BucketID;
import java.util.List;
import java.util.Set;

/**
 * Which keys cannot be served at present, as far as a connection has noticed.
 *
 * @param owners the gid of each bucket
 * @param silentGids the groups that have left a request unanswered for some time, and have executed no other
 */
record Availability(List<Long> owners, Set<Long> silentGids, Set<Integer> movingBuckets, Set<ByteString> lockedKeys) {
    static final Availability UNKNOWN = new Availability(List.of(Config.UNASSIGNED), Set.of(), Set.of(), Set.of());

    int bucketOf(ByteString key) {
        return Key2BucketID.of(key, owners.size());
    }

    long ownerOf(ByteString key) {
        return owners.get(bucketOf(key));
    }

    /** The group for which a call on {@code keys} waits; {@link Config#UNASSIGNED} if it waits for a bucket or a lock. */
    long awaitedGid(List<ByteString> keys) {
        for (ByteString key : keys) {
            int bucket = bucketOf(key);
            if (movingBuckets.contains(bucket) || lockedKeys.contains(key)) {
                return Config.UNASSIGNED;
            } else if (silentGids.contains(owners.get(bucket))) {
                return owners.get(bucket);
            }
        }
        return ownerOf(keys.get(0));
    }

    boolean isStuck(List<ByteString> keys) {
        long gid = awaitedGid(keys);
        return !equals(UNKNOWN) && (gid == Config.UNASSIGNED || silentGids.contains(gid));
    }
}
