// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.shard.rpc.BucketStatus;

/** The life cycle of a region in one group. */
enum PeerState {
    TOMBSTONE,
    APPLYING,
    NORMAL,
    LEAVING;

    BucketStatus toStatus() {
        if (this == NORMAL) {
            return BucketStatus.SERVING;
        } else if (this == APPLYING) {
            return BucketStatus.PULLING;
        }
        return this == LEAVING ? BucketStatus.FROZEN : BucketStatus.ABSENT;
    }
}
