// SPDX-License-Identifier: Apache-2.0
package io.multiraft.raft;

import io.multiraft.node.Address;
import java.util.Optional;

/**
 * The state of a server.
 *
 * @param term currentTerm
 * @param leader the leader of this term, if the server knows it
 * @param commitIndex index of the highest entry known to be committed
 * @param lastApplied index of the highest entry applied to the state machine
 * @param firstIndex index of the first entry that is not compacted; {@code lastIndex + 1} if all are compacted
 * @param lastIndex index of the last entry of the log, even if it is compacted
 */
public record RaftStatus(
        Role role,
        long term,
        Optional<Address> leader,
        long commitIndex,
        long lastApplied,
        long firstIndex,
        long lastIndex) {}
