// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard;

import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.service.Application;

/**
 * Creates the part of a shard server that manages buckets and follows configurations. An implementation of the
 * {@code shard} layer has exactly one public class that implements this interface. The class has a public constructor
 * without parameters.
 */
@FunctionalInterface
public interface ShardFactory {

    /**
     * Creates a member of group {@code gid}, without starting it.
     *
     * @param gid the group's number, not 0
     * @param store the key-value store of lab 2. It executes a command on the {@link io.multiraft.service.State} that
     *     it is given. That state can be a view of a single bucket. The member need not call {@code stateReplaced}:
     *     the given code does so before each command.
     */
    ShardMember create(long gid, Application<KvCommand> store, ShardOptions options);
}
