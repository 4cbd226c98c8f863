// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.config.BalanceChecker;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** In which tests wasted work is a violation. */
class EnforcedRulesTest {
    private final Method builtInTest;
    private final Method ownTest;

    EnforcedRulesTest() throws ReflectiveOperationException {
        builtInTest = Class.forName("io.multiraft.grader.tests.lab3.Lab3RebalanceTests")
                .getDeclaredMethod("theResultDoesNotDependOnTheOrderOfTheGroups", ConfigTrial.class);
        ownTest = OwnTest.class.getDeclaredMethod("run", ConfigTrial.class);
    }

    abstract static class OwnTest {
        @Graded(step = "3A", points = 1)
        abstract void run(ConfigTrial trial);
    }

    private static void swapTwoBuckets() {
        BalanceChecker.check(List.of(1L, 2L), List.of(1L, 2L), List.of(2L, 1L), UnaryOperator.identity());
    }

    private static void swapTwoBucketsIn(Method test, String rules) {
        TrialExtension.withRulesOf(TrialExtension.isBuiltIn(test), rules, EnforcedRulesTest::swapTwoBuckets);
    }

    @Test
    void aTestThatListsRulesEnforcesOnlyThese() {
        for (Method test : List.of(builtInTest, ownTest)) {
            assertThatThrownBy(() -> swapTwoBucketsIn(test, "3A.1 3A.2")).isInstanceOf(Violation.class);
            assertThatCode(() -> swapTwoBucketsIn(test, "3A.1 3A.4")).doesNotThrowAnyException();
        }
    }

    @Test
    void aUsersTestWithoutRulesEnforcesAll() {
        assertThatThrownBy(() -> swapTwoBucketsIn(ownTest, "")).isInstanceOf(Violation.class);
    }

    @Test
    void aBuiltInTestWithoutRulesToleratesWastedWorkOnlyWhileItRuns() {
        swapTwoBucketsIn(builtInTest, "");

        assertThatThrownBy(EnforcedRulesTest::swapTwoBuckets).isInstanceOf(Violation.class);
    }
}
