// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.collect.Comparators;
import io.multiraft.raft.RaftOptions;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.ShardOptions;
import java.time.Duration;

/**
 * The timeouts of a real server, which all follow from one. None is shorter than in the simulator.
 *
 * @param election the minimum election timeout; the maximum is twice as long
 */
public record ServerTimeouts(Duration election) {
    /** As in etcd. A group needs a timeout that is well above its round trip and the pauses of its machines. */
    public static final ServerTimeouts DEFAULT = new ServerTimeouts(Duration.ofSeconds(1));

    /** Those of the simulator, for servers on one machine whose elections somebody watches or tests. */
    public static final ServerTimeouts SHORT = new ServerTimeouts(RaftOptions.DEFAULT.electionTimeoutMin());

    /** Heartbeats must reach a starting server while it listens for members (ADR 19). */
    public static final ServerTimeouts LONGEST = new ServerTimeouts(Duration.ofSeconds(10));

    private static final int HEARTBEATS_PER_TIMEOUT = 10;

    /** The options of Raft and of the replicated service. */
    public ServiceOptions service() {
        ServiceOptions real = ServiceOptions.REAL_SERVERS;
        RaftOptions raft = new RaftOptions(
                Comparators.max(real.raft().heartbeatInterval(), election.dividedBy(HEARTBEATS_PER_TIMEOUT)),
                election,
                maxElection(),
                real.raft().maxPayloadBytes(),
                real.raft().maxCommandBytes(),
                real.raft().batchProposals(),
                real.raft().preVote());
        return new ServiceOptions(
                raft, Comparators.max(real.requestTimeout(), maxElection()), real.compactAfterBytes());
    }

    /** The options of a shard server. A request to another group needs a round trip, and another one within that group. */
    public ShardOptions shard() {
        ShardOptions usual = ShardOptions.DEFAULT;
        return new ShardOptions(
                service(),
                usual.limits(),
                usual.configClient(),
                usual.pollInterval(),
                usual.chunkBytes(),
                Comparators.max(usual.transferTimeout(), maxElection()));
    }

    private Duration maxElection() {
        return election.multipliedBy(2);
    }
}
