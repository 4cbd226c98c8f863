// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.course.LabDescription;
import java.util.ArrayList;
import java.util.List;

/**
 * The options with which a lab is graded. They belong to the results folder, so that later commands need not repeat
 * them.
 *
 * @param seed number from which all random faults follow
 * @param schedules total number of runs of the randomized and model-based tests
 */
public record LabOptions(
        long seed,
        boolean isolated,
        long schedules,
        int timeLimitMinutes,
        boolean requiresSandbox,
        boolean acceptsChangedCode) {

    private static final int DEFAULT_TIME_LIMIT_MINUTES = 20;

    /** The options for the first grading of {@code lab} in a new folder. */
    public static LabOptions defaults(String lab) {
        return defaults(LabDescription.named(lab).classSchedules());
    }

    /** The same for an assignment with this number of random runs. */
    public static LabOptions defaults(long schedules) {
        return new LabOptions(1, true, schedules, DEFAULT_TIME_LIMIT_MINUTES, false, false);
    }

    /** The options for the first grading of an assignment in a folder in which another one has these. */
    public LabOptions inheritedWith(long ownSchedules) {
        return new LabOptions(seed, true, ownSchedules, DEFAULT_TIME_LIMIT_MINUTES, requiresSandbox, false);
    }

    /** These options with the seed, the isolation and the schedules of {@code settings}. */
    public LabOptions with(Settings settings) {
        return new LabOptions(
                settings.seed(),
                settings.isolated(),
                settings.schedules(),
                timeLimitMinutes,
                requiresSandbox && settings.isolated(),
                acceptsChangedCode);
    }

    /** What a result with these options depends on. */
    public Settings settings(String graderVersion) {
        return new Settings(seed, isolated, schedules, graderVersion);
    }

    /** How {@code other} differs in what decides the points, without revealing a seed; empty if it does not. */
    public List<String> differencesTo(LabOptions other) {
        List<String> differences = new ArrayList<>();
        if (seed != other.seed) {
            differences.add("another seed");
        }
        if (schedules != other.schedules) {
            differences.add("--schedules " + schedules);
        }
        if (isolated != other.isolated) {
            differences.add(isolated ? "--isolated" : "--no-isolated");
        }
        return differences;
    }
}
