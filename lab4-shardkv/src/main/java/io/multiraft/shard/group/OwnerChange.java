// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard.group;

import io.multiraft.config.Config;
import io.multiraft.node.Address;
import java.util.List;

/**
 * The old and the new owner of a bucket in two successive configurations. If the bucket stays, both are the same.
 *
 * @param version version of the newer configuration
 * @param from gid of the owner in the older configuration; {@link Config#UNASSIGNED} if there was none
 * @param fromAddresses addresses of the servers of group {@code from}
 * @param to gid of the owner in the newer configuration; {@link Config#UNASSIGNED} if there is none
 */
public record OwnerChange(long version, long from, List<Address> fromAddresses, long to) {

    /** Compares the owners of {@code bucket} in the successive configurations {@code previous} and {@code next}. */
    public static OwnerChange of(int bucket, Config previous, Config next) {
        long from = previous.buckets().get(bucket);
        return new OwnerChange(
                next.version(),
                from,
                previous.groups().getOrDefault(from, List.of()),
                next.buckets().get(bucket));
    }

    /** Whether the two configurations have different owners for the bucket. */
    public boolean changesOwner() {
        return from != to;
    }

    /** The owner in the older configuration. There must have been one. */
    public PreviousOwner previousOwner() {
        return new PreviousOwner(from, version, fromAddresses);
    }
}
