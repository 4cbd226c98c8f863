// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only a verdict says something about a submission. */
class SubmissionResultTest {
    private static final Settings SETTINGS = new Settings(1, true, 10, "grader");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GRADED             |                                                                              | true
            DOES_NOT_COMPILE   | the code does not compile: A.java:1: error: class expected                   | true
            DOES_NOT_COMPILE   | 'the code does not compile: '                                                | false
            DOES_NOT_COMPILE   | the code does not compile: Error: Could not create the Java Virtual Machine. | false
            UNREADABLE         | reading the archive takes too long                                           | false
            TIMED_OUT          | the tests reached the time limit                                             | false
            ERROR              | the grader failed in some tests                                              | false
            CHANGED_GIVEN_CODE | the submission changes given code                                            | false
            """)
    void aStoredFailureOfTheMachineIsNoVerdict(Status status, String reason, boolean isVerdict) {
        SubmissionResult result = new SubmissionResult(
                "lab1", "a", status, reason, 0, 100, "code", SETTINGS, null, null, List.of(), null, null, null);

        assertThat(result.isVerdict()).isEqualTo(isVerdict);
    }
}
