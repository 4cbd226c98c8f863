// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import java.util.HashSet;
import java.util.Set;

/** The votes of one election. */
final class CandidateState {
    private final int majority;
    private final Set<Address> voters = new HashSet<>();

    CandidateState(int majority) {
        this.majority = majority;
    }

    void grantVote(Address voter) {
        voters.add(voter);
    }

    boolean isMajorityGranted() {
        return voters.size() >= majority;
    }
}
