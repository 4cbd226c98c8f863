// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A result stays valid until something changes that could change it. */
class SubmissionResultTest {
    private static final Settings SETTINGS = new Settings(1, true, 10, "grader");

    private static SubmissionResult result(Status status, Integer limitMinutes) {
        return new SubmissionResult(
                "lab1", "a", status, null, 0, 100, "code", SETTINGS, null, null, List.of(), null, limitMinutes, null);
    }

    @Test
    void onlyAHigherTimeLimitGivesASlowSubmissionAnotherChance() {
        assertThat(result(Status.TIMED_OUT, 20).needsAnotherRun(20)).isFalse();
        assertThat(result(Status.TIMED_OUT, 20).needsAnotherRun(30)).isTrue();
        assertThat(result(Status.TIMED_OUT, null).needsAnotherRun(20)).isTrue();
        assertThat(result(Status.GRADED, null).needsAnotherRun(30)).isFalse();
    }
}
