// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.Layer;
import java.util.List;
import java.util.Set;

/** What a failed run proves, whatever other runs show. */
final class FailureEvidence {
    /** A correct design of a lower layer can be too slow or too costly for these. */
    static final Set<Property> PROGRESS_AND_BUDGETS =
            Set.of(Property.LIVENESS, Property.AVAILABILITY, Property.RPC_BUDGET, Property.SIZE_BUDGET);

    /** Only the oracles of Raft check these, and they need nothing but its messages. */
    private static final Set<Property> ONLY_OF_RAFT = Set.of(
            Property.VOTE_ONCE,
            Property.ELECTION_SAFETY,
            Property.LOG_MATCHING,
            Property.LEADER_COMPLETENESS,
            Property.MONOTONICITY);

    /** The other findings that no state machine can cause. */
    static final Set<String> FINDINGS_OF_RAFT = Set.of(
            "raft.vote-lost",
            "raft.vote-not-saved",
            "raft.term-lost",
            "raft.term-not-saved",
            "raft.term-of-vote-not-saved",
            "raft.term-not-adopted",
            "raft.candidate-keeps-term",
            "raft.accepts-older-term",
            "raft.commit-without-majority",
            "raft.commit-of-older-term",
            "raft.commit-of-unsent-entry",
            "raft.applied-different-commands");

    /** Raft takes the applied index and the snapshots from the service of lab 2, so either can cause these. */
    static final Set<String> FINDINGS_OF_RAFT_OR_SERVICE = Set.of(
            "raft.applied-out-of-order",
            "raft.applied-beyond-leader-commit",
            "raft.applied-beyond-match",
            "raft.installed-older-snapshot",
            "raft.snapshot-ahead-of-state",
            "raft.snapshot-never-received",
            "raft.snapshot-of-unknown-entry",
            "raft.candidate-lacks-entry",
            "raft.rejects-confirmed-entry",
            "raft.entries-not-saved");

    private FailureEvidence() {}

    /** Whether the code has done something wrong, as opposed to doing too little or too much of what is right. */
    static boolean violatesSafety(RunOutcome outcome) {
        if (outcome instanceof RunOutcome.FailedInRun failed
                && !PROGRESS_AND_BUDGETS.containsAll(failed.consequences())) {
            return true;
        }
        return outcome instanceof RunOutcome.Failure && !PROGRESS_AND_BUDGETS.contains(outcome.property());
    }

    /** The layers in one of which an oracle has found the fault; none if the finding does not narrow it down. */
    static List<Layer> faultyLayers(RunOutcome outcome) {
        if (!(outcome instanceof RunOutcome.FailedInRun) || !violatesSafety(outcome)) {
            return List.of();
        }
        String kind = outcome.finding().kind();
        if (FINDINGS_OF_RAFT_OR_SERVICE.contains(kind)) {
            return List.of(Layer.RAFT, Layer.KV);
        } else if (FINDINGS_OF_RAFT.contains(kind) || ONLY_OF_RAFT.contains(outcome.property())) {
            return List.of(Layer.RAFT);
        } else if (outcome.property() == Property.CONFIG_HISTORY) {
            return List.of(Layer.KV, Layer.CONFIG);
        }
        return List.of();
    }
}
