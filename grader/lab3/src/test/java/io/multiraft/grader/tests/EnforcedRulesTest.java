// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.config.BalanceChecker;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** In which tests wasted work is a violation. */
class EnforcedRulesTest {
    private static final String BUILT_IN_TEST = "theResultDoesNotDependOnTheOrderOfTheGroups";

    private static void swapTwoBuckets() {
        BalanceChecker.check(List.of(1L, 2L), List.of(1L, 2L), List.of(2L, 1L), UnaryOperator.identity());
    }

    private static void swapTwoBucketsIn(String test, String rules) {
        TrialExtension.withRulesOf("3A", test, rules, EnforcedRulesTest::swapTwoBuckets);
    }

    @Test
    void aTestThatListsRulesEnforcesOnlyThese() {
        for (String test : List.of(BUILT_IN_TEST, "aTestOfAnInstructor")) {
            assertThatThrownBy(() -> swapTwoBucketsIn(test, "3A.1 3A.2")).isInstanceOf(Violation.class);
            assertThatCode(() -> swapTwoBucketsIn(test, "3A.1 3A.4")).doesNotThrowAnyException();
        }
    }

    @Test
    void aUsersTestWithoutRulesEnforcesAll() {
        assertThatThrownBy(() -> swapTwoBucketsIn("aTestOfAnInstructor", "")).isInstanceOf(Violation.class);
    }

    @Test
    void aBuiltInTestWithoutRulesToleratesWastedWorkOnlyWhileItRuns() {
        swapTwoBucketsIn(BUILT_IN_TEST, "");

        assertThatThrownBy(EnforcedRulesTest::swapTwoBuckets).isInstanceOf(Violation.class);
    }
}
