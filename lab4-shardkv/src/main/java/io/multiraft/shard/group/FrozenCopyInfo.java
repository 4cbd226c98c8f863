// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard.group;

import io.multiraft.config.Config;

/**
 * Describes the copy of a bucket that a group keeps, unchanged, from the time when it loses the bucket until the new
 * owner has pulled the data.
 *
 * @param version version of the configuration with which the group lost the bucket
 * @param nextGid gid of the new owner; {@link Config#UNASSIGNED} if no group has owned the bucket since
 */
public record FrozenCopyInfo(long version, long nextGid) {

    /** Whether the copy has the latest data: no group has owned the bucket since this group lost it. */
    public boolean isUpToDate() {
        return nextGid == Config.UNASSIGNED;
    }
}
