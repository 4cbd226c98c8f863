// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.harness;

import io.multiraft.grader.lab2.harness.KvHarness;
import io.multiraft.grader.load.Implementations;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.shard.ShardOptions;
import java.util.List;

/**
 * Creates servers of the sharded store from the implementations under test.
 *
 * @param keys the keys whose values are reported with each write
 * @param records collects the records that the writes of clients put into the state
 * @param data observes where the servers store their data
 */
public record ShardHarness(
        Implementations implementations,
        List<Address> configServers,
        ShardOptions options,
        TrackedKeys keys,
        WrittenRecords records,
        ServiceData data) {

    /** Name of the report that says that the store has executed a write; {@code detail} is an {@link ExecutedWrite}. */
    public static final String EXECUTED = "executed";

    /** What the reason of a client's {@code GaveUp} must contain (rule 4A.16). It is the same in every language. */
    public static String noGroupReason(int bucket) {
        return "bucket " + bucket + " has no group";
    }

    /**
     * Returns a factory for servers. A server reports applied entries and executed writes. At regular intervals it
     * reports {@link KvHarness#STATE}, a hash over its configuration version and the buckets that it serves.
     *
     * @param members addresses of the group
     */
    public NodeRuntime.NodeFactory serverFactory(long gid, List<Address> members) {
        return report -> new InstrumentedShardServer(this, gid, members, report);
    }
}
