// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftOptions;
import java.time.Duration;
import java.util.List;

/** The settings of an engine. Times are in microseconds. */
record EngineConfig(Address id, List<Address> voters, long heartbeat, long electionMin, long electionMax) {
    private static final int TICKS_PER_HEARTBEAT = 5;

    static EngineConfig of(Address id, RaftConfig config) {
        RaftOptions options = config.options();
        return new EngineConfig(
                id,
                config.members(),
                micros(options.heartbeatInterval()),
                micros(options.electionTimeoutMin()),
                micros(options.electionTimeoutMax()));
    }

    List<Address> peers() {
        return voters.stream().filter(voter -> !voter.equals(id)).toList();
    }

    int quorum() {
        return voters.size() / 2 + 1;
    }

    long tick() {
        return Math.max(1, heartbeat / TICKS_PER_HEARTBEAT);
    }

    private static long micros(Duration duration) {
        return duration.toNanos() / 1_000;
    }
}
