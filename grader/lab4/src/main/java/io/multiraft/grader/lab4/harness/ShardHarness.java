// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.harness;

import io.multiraft.grader.lab2.harness.ChangeRecorder;
import io.multiraft.grader.lab2.harness.InstrumentedRaftFactory;
import io.multiraft.grader.lab2.harness.KvHarness;
import io.multiraft.grader.load.Implementations;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.shard.ShardLayers;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.ShardServer;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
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
        return report -> {
            InstrumentedShardFactory shard =
                    new InstrumentedShardFactory(implementations.shard(), report, keys, records, data);
            ChangeRecorder changes = new ChangeRecorder(report);
            ShardLayers layers = new ShardLayers(
                    new InstrumentedRaftFactory(
                            implementations.raft(),
                            ShardKvServiceGrpc.SERVICE_NAME,
                            report,
                            changes,
                            shard::afterChange,
                            data::observeRaft),
                    (raft, group, application, serviceOptions) -> changes.observe(implementations
                            .service()
                            .create(raft, group, changes.observe(application), serviceOptions)),
                    implementations.kvStore(),
                    shard);
            ShardServer server = new ShardServer(layers, gid, members, configServers, options);
            return (context, services) -> {
                server.start(data.observeServer(context), services);
                shard.registerTask(services);
                KvHarness.showStore(implementations, shard::state);
            };
        };
    }
}
