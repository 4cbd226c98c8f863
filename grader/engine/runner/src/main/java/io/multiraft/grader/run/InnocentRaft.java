// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;

/**
 * Raft's oracles watch the runs of all labs, and name the rules of lab 1. But Raft relies on what the layers above it
 * restore after a restart. If it is known to be innocent, a report must not send the student to its rules.
 */
final class InnocentRaft {
    /** A service restores its data with the right applied index. */
    private static final String RULE_OF_SERVICE = "2C.1";

    private static final String RULE_OF_OTHER_LAYERS = Finding.GENERAL_RULE_PREFIX + "returns";

    private InnocentRaft() {}

    /**
     * {@code failed} with the rule that is broken in place of those of lab 1, if Raft cannot be the cause.
     *
     * @param faultyLayer what {@link FaultyLayerFinder} has found; may be null
     */
    static RunOutcome.FailedInRun excuse(RunOutcome.FailedInRun failed, PlannedTest planned, String faultyLayer) {
        LabStep step = LabStep.named(planned.test().step());
        if (step.changes(Layer.RAFT.lab()) || !isInnocent(planned, faultyLayer)) {
            return failed;
        }
        String rule = Layer.KV.belongsTo(step.lab()) || Layer.KV.label().equals(faultyLayer)
                ? RULE_OF_SERVICE
                : RULE_OF_OTHER_LAYERS;
        Text facts = failed.facts();
        for (Text part : failed.facts().parts().toList()) {
            if (hasOnlyRulesOfRaft(part)) {
                facts = facts.replace(part, part.withRules(List.of(rule)));
            }
        }
        return new RunOutcome.FailedInRun(
                        failed.totals(), failed.property(), failed.consequences(), facts, failed.run())
                .with(failed.firstMistake()
                        .filter(mistake -> mistake.facts().parts().noneMatch(InnocentRaft::hasOnlyRulesOfRaft)));
    }

    private static boolean isInnocent(PlannedTest planned, String faultyLayer) {
        Layer own = Layer.firstOf(planned.test().lab());
        boolean isReference = planned.choice().of(Layer.RAFT).equals("reference")
                && !planned.choice().of(own).equals("reference");
        return isReference
                || planned.test().layers().stream()
                        .anyMatch(layer -> layer != Layer.RAFT && layer.label().equals(faultyLayer));
    }

    private static boolean hasOnlyRulesOfRaft(Text message) {
        List<Rule> rules = Rule.findAll(message.rules());
        return !rules.isEmpty()
                && rules.stream()
                        .map(rule -> rule.step().map(LabStep::lab))
                        .allMatch(Optional.of(Layer.RAFT.lab())::equals);
    }
}
