// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.StateMachine;
import java.util.List;

/** The sentence about the writes of a Raft server that were not on its disk because they were {@code RELAXED}. */
public final class RelaxedWrites {
    private RelaxedWrites() {}

    /** Empty if the last crash of {@code server} has lost no such write. */
    public static Text lostBy(SimNode server) {
        return describe(server, server.keyspacesLostInLastCrash());
    }

    /** The same for what a copy from the disk of {@code server} lacks. */
    static Text missingOnDiskOf(SimNode server) {
        return server.isUp() ? describe(server, server.keyspacesNotOnDisk()) : lostBy(server);
    }

    /** The state machine belongs to the test. */
    private static Text describe(SimNode server, List<String> keyspaces) {
        return keyspaces.stream()
                .filter(keyspace -> !keyspace.equals(StateMachine.KEYSPACE))
                .findFirst()
                .map(keyspace -> Text.of("raft.relaxed-write", server, keyspace))
                .orElse(Text.EMPTY);
    }
}
