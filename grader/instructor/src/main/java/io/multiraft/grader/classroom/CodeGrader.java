// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.load.Release;
import io.multiraft.grader.run.Sandbox;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/**
 * Runs the tests of one assignment on code.
 *
 * @param version a hash that changes with the grader, the tests and their points
 * @param release from what the grader was built
 * @param maxPoints the points that can be earned
 * @param scoring what the steps and puzzles are worth in this version
 * @param defaultSchedules the number of random runs unless the instructor chooses one
 * @param warnings what the instructor should know about the settings of the course
 * @param hiddenTests the names of the tests that students must not see
 */
public record CodeGrader(
        String version,
        Release release,
        long maxPoints,
        Scoring scoring,
        long defaultSchedules,
        List<String> warnings,
        Set<String> hiddenTests,
        Tests tests) {
    /** Grades the repository that consists of {@code code}. Several threads may call this at the same time. */
    public interface Tests {
        SubmissionResult run(SortedMap<String, byte[]> code, LabOptions options, Sandbox.Mode sandbox);
    }
}
