// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The worst that can follow if code breaks a rule. Each step lists its rules by kind in {@code lab.toml}. */
public enum RuleKind {
    /** Data can be lost, duplicated or outdated, or servers can disagree. */
    SAFETY,
    /** The system can stall, or a request can stay without an answer. */
    PROGRESS,
    /** A client, another layer or a test does not get the reply or the call that it relies on. */
    INTERFACE,
    /** All results are right, but messages, bytes or time are wasted. */
    COST;

    /** The kind of a rule of a step, such as {@code 1A.9}; empty for a general rule, and if there is no such rule. */
    public static Optional<RuleKind> of(String rule) {
        return LabStep.find(rule.split("\\.", 2)[0]).map(step -> step.kinds().get(rule));
    }

    /**
     * Whether a failure shows nothing worse than waste. The code has broken at least one of the {@code rules}. If they
     * differ in kind, an exceeded budget shows that it is a rule of cost.
     */
    public static boolean isOnlyCost(Property property, List<String> rules) {
        long ofCost = rules.stream().filter(COST::isKindOf).count();
        boolean isBudget = property == Property.RPC_BUDGET || property == Property.SIZE_BUDGET;
        return ofCost > 0 && (isBudget || ofCost == rules.size());
    }

    private boolean isKindOf(String rule) {
        return of(rule).equals(Optional.of(this));
    }

    /** The key in {@code lab.toml}. */
    String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The word for this kind in handouts and reports. */
    public Text word() {
        return Text.of("course.rule-kind." + key());
    }
}
