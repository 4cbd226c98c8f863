// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.Layer;
import java.util.List;
import java.util.Locale;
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
        List<String> declared = outcome.finding().layers();
        if (!declared.isEmpty()) {
            return declared.stream()
                    .map(label -> Layer.valueOf(label.toUpperCase(Locale.ROOT)))
                    .toList();
        } else if (ONLY_OF_RAFT.contains(outcome.property())) {
            return List.of(Layer.RAFT);
        } else if (outcome.property() == Property.CONFIG_HISTORY) {
            return List.of(Layer.KV, Layer.CONFIG);
        }
        return List.of();
    }
}
