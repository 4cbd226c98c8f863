// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.multiraft.grader.check.Property;
import java.util.List;
import java.util.Locale;

/**
 * A hint in three levels, from a question to the method that should be examined.
 *
 * @param property violated property; null if the hint explains how to begin a step
 * @param where labs, steps and tests to which the hint applies; null if it applies everywhere
 * @param messageContains the hint applies only if the message of the failure contains one of these phrases, ignoring
 *     case; null if the message does not matter
 * @param question a question that makes students think about the cause
 * @param rule the rule that the code must follow
 * @param paper place in the Raft paper that contains the rule; null if there is none
 * @param handout a rule of the handout, for example {@code 1A 9} for rule 9 of step 1A; or a section, for example
 *     {@code docs/lab1-raft.md#…}
 * @param method the method to look at, for example {@code RaftNode.requestVote}; null if the failure itself names the
 *     place
 * @param check what students should check in this method
 */
public record Hint(
        Property property,
        @JsonProperty("in") List<String> where,
        List<String> messageContains,
        String question,
        String rule,
        String paper,
        String handout,
        String method,
        String check) {

    /** Number of levels. */
    public static final int LEVELS = 3;

    boolean appliesTo(Property violated, String step, String test, String message) {
        return property == violated
                && (messageContains == null
                        || messageContains.stream().anyMatch(words -> containsIgnoringCase(message, words)))
                && (where == null
                        || where.contains(test)
                        || where.contains(step)
                        || where.contains(LabStep.named(step).lab()));
    }

    private static boolean containsIgnoringCase(String text, String words) {
        return text.toLowerCase(Locale.ROOT).contains(words.toLowerCase(Locale.ROOT));
    }

    /** The rule, and where the paper and the handout explain it. */
    public String ruleWithReferences() {
        return rule + " See " + (paper == null ? "" : "the Raft paper (" + paper + ") and ") + handoutReference() + ".";
    }

    private String handoutReference() {
        if (handout.startsWith("docs/")) {
            return handout;
        }
        String[] stepAndRule = handout.split(" ", 2);
        LabStep step = LabStep.named(stepAndRule[0]);
        return "rule " + stepAndRule[1] + " of step " + step.name() + " in " + step.handout();
    }
}
