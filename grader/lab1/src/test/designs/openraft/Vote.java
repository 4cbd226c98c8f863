// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import java.util.Optional;

/**
 * The server that is supported in a term. A vote is committed once a majority is known to have granted it. Votes are
 * partially ordered, and a server only ever moves to a greater one.
 */
record Vote(long term, Optional<Address> node, boolean committed) {
    static Vote nobody(long term) {
        return new Vote(term, Optional.empty(), false);
    }

    static Vote candidate(long term, Address node) {
        return new Vote(term, Optional.of(node), false);
    }

    static Vote leader(long term, Address node) {
        return new Vote(term, Optional.of(node), true);
    }

    /** False in both directions for rivals in the same term. */
    boolean isAtLeast(Vote other) {
        if (term != other.term) {
            return term > other.term;
        }
        if (committed != other.committed) {
            return committed;
        }
        return other.node.isEmpty() || node.equals(other.node);
    }

    Optional<Address> knownLeader() {
        return committed ? node : Optional.empty();
    }
}
