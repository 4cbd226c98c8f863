// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt.search;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * How a hunt chooses among the rules that a finding names. A lab says so in the table {@code hunt} of its {@code
 * lab.toml}, which can have these keys:
 *
 * <ul>
 *   <li>{@code excludedRules}: for the key of a message, the rules that do not explain a finding with this message.
 *   <li>{@code restoringRule}: for a rule about saving, the rule about restoring. A finding is the same for both, so
 *       the choice depends on whether the bug first shows after a restart.
 *   <li>{@code stoppingRule}: for a rule about storing a value, the rule about stopping if the value differs. The
 *       choice depends on what the changed statement does.
 * </ul>
 */
record RuleChoices(JsonNode table) {

    static RuleChoices of(LabStep step) {
        return new RuleChoices(LabDescription.named(step.lab()).table().path("hunt"));
    }

    /** Those of {@code rules} that remain possible. A rule about saving also stands for its {@link #afterRestart}. */
    List<String> narrow(List<String> rules, Finding finding, StepCode.Purpose purpose) {
        List<String> remaining = new ArrayList<>(rules);
        for (var excluded : table.path("excludedRules").properties()) {
            if (finding.facts().has(excluded.getKey())) {
                excluded.getValue().forEach(rule -> remaining.remove(rule.asString()));
            }
        }
        for (var pair : table.path("restoringRule").properties()) {
            if (remaining.contains(pair.getKey())) {
                remaining.remove(pair.getValue().asString());
            }
        }
        for (var pair : table.path("stoppingRule").properties()) {
            String storing = pair.getKey();
            String stopping = pair.getValue().asString();
            if (remaining.equals(List.of(storing, stopping)) && purpose != StepCode.Purpose.UNCLEAR) {
                remaining.remove(purpose == StepCode.Purpose.STORES ? stopping : storing);
            }
        }
        return remaining;
    }

    /** The rule that takes the place of {@code rule} if the bug first shows after a restart. */
    String afterRestart(String rule) {
        return table.path("restoringRule").path(rule).asString(rule);
    }
}
