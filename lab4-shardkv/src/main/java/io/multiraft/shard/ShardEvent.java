// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard;

import io.multiraft.node.TraceEvent;

/** The events that a shard server can add to a trace. No test depends on them. */
public sealed interface ShardEvent extends TraceEvent {

    /** The group adopted a configuration. */
    record AdoptedConfig(long gid, long version) implements ShardEvent {}

    /** The group lost a bucket and keeps a frozen copy for {@code nextGid} (0: no new owner yet). */
    record FrozeBucket(long gid, int bucket, long version, long nextGid) implements ShardEvent {}

    /** The group received the last chunk of a bucket that {@code previousGid} lost in configuration {@code version}. */
    record TookOverBucket(long gid, int bucket, long version, long previousGid) implements ShardEvent {}

    /** The group deleted the frozen copy of a bucket that it lost in configuration {@code version}. */
    record DeletedFrozenCopy(long gid, int bucket, long version) implements ShardEvent {}
}
