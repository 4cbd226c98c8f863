// SPDX-License-Identifier: Apache-2.0
package io.multiraft.raft;

import io.multiraft.node.Address;
import java.util.Optional;

/** The result of {@link Raft#readIndex}. */
public sealed interface ReadIndex {

    /** The read is linearizable if it is executed after the log has been applied up to {@code index}. */
    record Ready(long index) implements ReadIndex {}

    /** This server is not the leader, or was deposed before it could confirm its leadership. */
    record NotLeader(Optional<Address> leaderHint) implements ReadIndex {}
}
