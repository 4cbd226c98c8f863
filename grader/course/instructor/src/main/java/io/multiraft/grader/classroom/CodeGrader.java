// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.load.Release;
import io.multiraft.grader.run.Sandbox;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/** Runs the tests of one assignment on code. */
public interface CodeGrader {
    /** A hash that changes with the grader, the tests and their points. */
    String version();

    /** From what the grader was built. */
    Release release();

    /** The points that can be earned. */
    long maxPoints();

    /** What the steps and puzzles are worth in this {@link #version}. */
    Scoring scoring();

    /** The number of random runs unless the instructor chooses one. */
    long defaultSchedules();

    /** What the instructor should know about the settings of the course. */
    List<String> warnings();

    /** The names of the tests that students must not see. */
    Set<String> hiddenTests();

    /** Grades the repository that consists of {@code code}. Several threads may call this at the same time. */
    SubmissionResult grade(SortedMap<String, byte[]> code, LabOptions options, Sandbox.Mode sandbox);
}
