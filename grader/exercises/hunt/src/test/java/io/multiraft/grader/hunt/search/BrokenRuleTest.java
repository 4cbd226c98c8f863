// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.text.Text;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BrokenRuleTest {
    private static Optional<BrokenRule> ruleOf(Text facts, String step) {
        return BrokenRule.of(
                new Finding(Property.PROTOCOL, facts),
                LabStep.named(step),
                "Own.method",
                StepCode.Purpose.UNCLEAR,
                List.of("1A.4"));
    }

    @Test
    void aFindingWithOneRuleExplainsOnlyABugOfThatStep() {
        assertThat(ruleOf(Text.of("raft-tests.must-vote-once"), "1A"))
                .contains(new BrokenRule(new Rule("1A.9"), List.of()));
        assertThat(ruleOf(Text.of("raft-tests.must-vote-once"), "1B")).isEmpty();
    }

    @Test
    void aDeniedVoteMayBeAWrongComparisonOfTheLogs() {
        Text denied = Text.of("raft-spec.vote-denied", "n2", 1, "is empty");
        BrokenRule broken = ruleOf(denied, "1A").orElseThrow();

        assertThat(broken.isContradictedBy(new Finding(Property.PROTOCOL, denied)))
                .isFalse();
        assertThat(broken.isContradictedBy(
                        new Finding(Property.PROTOCOL, Text.of("raft-spec.vote-for-stale-log", "is long"))))
                .isTrue();
    }

    @Test
    void theChangedStatementTellsWhyAServerHasNotStopped() {
        String source = """
                class Own {
                    void execute() {
                        state.put(KEY, count);
                        compare();
                        apply();
                    }
                    void compare() {
                        if (count != own) throw new WrongNumberOfBucketsException(count, own);
                    }
                }
                """;
        LabStep step = LabStep.named("3C");
        StepCode code = new StepCode(
                step, Map.of("lab3-configserver/Own.java", source.getBytes(StandardCharsets.UTF_8)), Map.of());
        Finding continued =
                new Finding(Property.CONFIG_HISTORY, Text.of("config.server-continued", 20, "restarts", 10));

        Map<Integer, String> ruleByLine = new TreeMap<>();
        for (SourceFile.Edit change : code.changes()) {
            BrokenRule.of(continued, step, change.method(), code.purposeOf(change), List.of())
                    .ifPresent(broken ->
                            ruleByLine.put(change.line(), broken.rule().id()));
        }
        assertThat(ruleByLine).isEqualTo(Map.of(3, "3C.4", 4, "3C.5"));
    }

    @Test
    void aRefusedValidCommandIsNotExplainedByTheRuleAboutRetries() {
        Finding refused = new Finding(Property.CONFIG_HISTORY, Text.of("config.no-new-version", "Move", 2, "REFUSED"));

        assertThat(BrokenRule.possibleFor(refused, LabStep.named("3B")))
                .contains("3B.10")
                .doesNotContain("3B.12");
    }

    @Test
    void aLabCanExcludeRulesForAMessage() {
        assertThat(ruleOf(Text.of("raft-spec.wrong-leader-in-status", 1, "n2", "n3"), "1A"))
                .isEmpty();
        Finding notRequested = new Finding(Property.AVAILABILITY, Text.of("shard.not-requested", 1));
        assertThat(RuleChoices.of(LabStep.named("4C"))
                        .narrow(List.of("4C.2", "4C.3"), notRequested, StepCode.Purpose.UNCLEAR))
                .containsExactly("4C.3");
    }

    @Test
    void theRuleAboutSavingStandsForThatAboutRestoringUntilARestart() {
        RuleChoices choices = RuleChoices.of(LabStep.named("1C"));
        Finding lost = new Finding(Property.DURABILITY, Text.EMPTY);

        assertThat(choices.narrow(List.of("1C.1", "1C.2"), lost, StepCode.Purpose.UNCLEAR))
                .containsExactly("1C.1");
        assertThat(choices.afterRestart("1C.1")).isEqualTo("1C.2");
        assertThat(choices.afterRestart("1C.3")).isEqualTo("1C.3");
    }

    @Test
    void aFindingWithSeveralRulesOfTheStepExplainsNothing() {
        assertThat(ruleOf(Text.of("raft-tests.must-count-majority"), "1A")).isEmpty();
    }
}
