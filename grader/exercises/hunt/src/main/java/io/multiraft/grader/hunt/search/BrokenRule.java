// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt.search;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.hunt.Divergence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The one rule of a step that a finding names. The test in which the finding occurred cannot overrule
 * it: a test about one rule also fails for bugs against others.
 *
 * @param alternatives rules of other steps that can cause the same finding, and still have to be ruled out
 */
record BrokenRule(Rule rule, List<String> alternatives) {

    /** The rule for a failure after a change of {@code method}; empty if the finding leaves it open. */
    static Optional<BrokenRule> of(
            Finding finding, LabStep step, String method, StepCode.Purpose purpose, List<String> rulesOfTest) {
        List<String> ofStep = new ArrayList<>();
        List<String> alternatives = new ArrayList<>();
        // a hint can tell more from the arguments of the finding
        List<String> cited = Hints.forFinding(finding, step.name(), "").cites();
        for (String rule : possibleFor(finding, step)) {
            if (!step.rules().contains(rule)) {
                alternatives.add(rule);
            } else if (cited.isEmpty() || cited.contains(rule)) {
                ofStep.add(rule);
            }
        }
        ofStep.retainAll(RuleChoices.of(step).narrow(ofStep, finding, purpose));
        Set<String> ofMethod = Hints.rulesByMethod(step).get(method);
        if (!Collections.disjoint(ofStep, ofMethod)) {
            ofStep.retainAll(ofMethod);
        }
        // a finding such as "the bucket is not served" fits several rules; its test has created the situation of one
        boolean isSymptom = finding.rules().isEmpty() || finding.property() == Property.AVAILABILITY;
        if (ofStep.size() > 1 && isSymptom && rulesOfTest.size() == 1) {
            ofStep.retainAll(rulesOfTest);
        }
        if (ofStep.size() != 1 || !new Rule(ofStep.get(0)).isExplained()) {
            return Optional.empty();
        }
        return Optional.of(new BrokenRule(new Rule(ofStep.get(0)), alternatives));
    }

    /** The rules of which {@code finding} may mean one. Its hint speaks for a finding without rules; empty if neither has any. */
    static List<String> possibleFor(Finding finding, LabStep step) {
        return finding.rules().isEmpty()
                ? Hints.forFinding(finding, step.name(), "").cites()
                : finding.rules();
    }

    /** The rule, now that it is known where the change first shows. */
    Rule inViewOf(Divergence divergence) {
        return divergence.followsRestart()
                ? new Rule(RuleChoices.of(rule.step().orElseThrow()).afterRestart(rule.id()))
                : rule;
    }

    /** Whether {@code other}, a finding for the same change, points to an alternative and not to this rule. */
    boolean isContradictedBy(Finding other) {
        return !other.rules().contains(rule.id()) && !Collections.disjoint(other.rules(), alternatives);
    }
}
