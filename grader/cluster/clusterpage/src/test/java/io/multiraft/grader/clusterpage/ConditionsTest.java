// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConditionsTest {
    @Test
    void theSlowedClockFollowsEachChangeOfTheSpeed() {
        Conditions conditions = new Conditions();
        for (int slowdown : new int[] {20, 1, 5}) {
            conditions.setSlowdown(slowdown);
            long outerStart = System.nanoTime();
            long slowedStart = conditions.slowedNanos();
            long innerStart = System.nanoTime();
            while (System.nanoTime() - innerStart < 1_000_000) {
                Thread.onSpinWait();
            }
            long inner = System.nanoTime() - innerStart;
            long slowed = conditions.slowedNanos() - slowedStart;
            long outer = System.nanoTime() - outerStart;

            assertThat(slowed).isBetween(inner / slowdown - 1, outer / slowdown + 1);
        }
    }
}
