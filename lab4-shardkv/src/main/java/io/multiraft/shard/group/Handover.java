// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard.group;

import java.util.Comparator;

/**
 * Identifies the transfer of a bucket from one owner to the next.
 *
 * @param version version of the configuration with which the previous owner lost the bucket. The new owner may gain
 *     the bucket with a later version, if no group owns it in between.
 */
public record Handover(int bucket, long version) implements Comparable<Handover> {

    @Override
    public int compareTo(Handover other) {
        return Comparator.comparingLong(Handover::version)
                .thenComparingInt(Handover::bucket)
                .compare(this, other);
    }
}
