// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.GradingSession;
import io.multiraft.grader.tests.RaftTrial;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RaftTestProfileTest {
    private static final List<String> TESTS = List.of(
            "aServerFollowsFigure2InEveryElection",
            "aServerFollowsFigure2WhenItReplicatesEntries",
            "aServerFollowsFigure2AfterRestarts",
            "aServerFollowsFigure13WhenLogsAreCompacted");

    @Test
    void theModelBasedTestOfEachStepContainsAllPairs() throws ReflectiveOperationException {
        for (String test : TESTS) {
            RaftTestProfile profile = List.of(RaftTestProfile.values()).get(TESTS.indexOf(test));
            int runs = Class.forName("io.multiraft.grader.tests.lab1.Lab1ModelBasedTests")
                    .getDeclaredMethod(test, RaftTrial.class)
                    .getAnnotation(Graded.class)
                    .runs();
            for (long seed = 1; seed <= 5; seed++) {
                long baseSeed = seed;
                List<Situation> situations = LongStream.range(0, Math.min(runs, 1_024))
                        .mapToObj(run -> profile.dimensions().draw(GradingSession.seedOf(baseSeed, test, run)))
                        .toList();
                assertThat(profile.dimensions().missingPairs(situations))
                        .as("%s, seed %d", test, seed)
                        .isEmpty();
            }
        }
    }
}
