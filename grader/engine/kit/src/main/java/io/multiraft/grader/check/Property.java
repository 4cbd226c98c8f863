// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import io.multiraft.grader.text.Text;

/** The properties that the grader checks. Reports refer to them by name, and so do the mutants that test the grader. */
public enum Property {
    VOTE_ONCE,
    ELECTION_SAFETY,
    LOG_MATCHING,
    LEADER_COMPLETENESS,
    STATE_MACHINE_SAFETY,
    APPLY_ORDER,
    MONOTONICITY,
    DURABILITY,
    DETERMINISM,
    FORBIDDEN_API,
    PROTOCOL,
    CONFIG_BALANCE,
    CONFIG_MINIMAL_MOVES,
    CONFIG_HISTORY,
    SINGLE_OWNER,
    HANDOVER,
    EXACTLY_ONCE,
    LINEARIZABILITY,
    LIVENESS,
    AVAILABILITY,
    RPC_BUDGET,
    SIZE_BUDGET,
    CRASH;

    /** The property as a sentence. */
    public String meaning() {
        return meaningText().shown();
    }

    /** The {@link #meaning} as a text. */
    public Text meaningText() {
        return Text.of("property." + name());
    }
}
