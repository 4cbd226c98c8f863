// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Locale;

/** The worst that can follow if code breaks a rule. The label of a {@link Rule} names its kind. */
public enum RuleKind {
    /** Data can be lost, duplicated or outdated, or servers can disagree. */
    SAFETY,
    /** The system can stall, or a request can stay without an answer. */
    PROGRESS,
    /** A client, another layer or a test does not get the reply or the call that it relies on. */
    INTERFACE,
    /** All results are right, but messages, bytes or time are wasted. */
    COST;

    /**
     * Whether a failure shows nothing worse than waste. The code has broken at least one of the {@code rules}. If they
     * differ in kind, an exceeded budget shows that it is a rule of cost.
     */
    public static boolean isOnlyCost(Property property, List<String> rules) {
        long ofCost = Rule.findAll(rules).stream()
                .filter(rule -> !rule.isGeneral() && rule.kind() == COST)
                .count();
        boolean isBudget = property == Property.RPC_BUDGET || property == Property.SIZE_BUDGET;
        return ofCost > 0 && (isBudget || ofCost == rules.size());
    }

    /** The word for this kind in handouts and reports. */
    public Text word() {
        return Text.of("course.rule-kind." + name().toLowerCase(Locale.ROOT));
    }
}
