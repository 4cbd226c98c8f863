// SPDX-License-Identifier: Apache-2.0
package io.multiraft.config;

import java.util.List;
import java.util.Set;

/** Assigns buckets evenly to groups. It is a pure function: equal arguments give equal results on every server. */
@FunctionalInterface
public interface Rebalancer {

    /**
     * Computes the new owner of each bucket. The numbers of buckets of any two groups differ by at most one, and as few
     * buckets as possible change their owner.
     *
     * @param buckets the gid of each bucket's current owner; {@link Config#UNASSIGNED} if it has none. An owner that
     *     has left is not in {@code gids}. The list must not be modified.
     * @param gids the groups that will own the buckets. The result must not depend on the iteration order of the set.
     *     There can be more groups than buckets, or none. The set must not be modified.
     * @return the gid of each bucket's new owner; {@link Config#UNASSIGNED} for all buckets if there are no groups
     */
    List<Long> rebalance(List<Long> buckets, Set<Long> gids);
}
