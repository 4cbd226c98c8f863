// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.run.RunSeeds;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * The options with which a lab is graded. They belong to the results folder, so that later commands need not repeat
 * them.
 *
 * @param seed number from which all random faults follow
 * @param schedules total number of runs of the randomized and model-based tests
 * @param allowsNoSandbox whether the instructor has chosen to go on if bubblewrap does not work
 */
@JsonIgnoreProperties({"requiresSandbox", "acceptsChangedCode"}) // stored options may have these keys
public record LabOptions(long seed, boolean isolated, long schedules, int timeLimitMinutes, boolean allowsNoSandbox) {

    private static final int DEFAULT_TIME_LIMIT_MINUTES = 20;
    private static final long MIN_NEW_SEED = 1L << 48;

    /** The usual options of an assignment with this number of random runs, and with the seed that students use. */
    public static LabOptions defaults(long schedules) {
        return new LabOptions(1, true, schedules, DEFAULT_TIME_LIMIT_MINUTES, /* allowsNoSandbox= */ false);
    }

    /** The options for the first grading of an assignment in a folder in which the last one has these. Its seed is a secret. */
    public LabOptions inheritedWith(long ownSchedules) {
        long secret = hasSecretSeed() ? seed : new SecureRandom().nextLong(MIN_NEW_SEED, Long.MAX_VALUE);
        return new LabOptions(secret, true, ownSchedules, DEFAULT_TIME_LIMIT_MINUTES, allowsNoSandbox);
    }

    /** Whether students cannot guess the seed. */
    public boolean hasSecretSeed() {
        return RunSeeds.from(seed).isSecret();
    }

    /** These options with the seed, the isolation and the schedules of {@code settings}. */
    public LabOptions with(Settings settings) {
        return new LabOptions(
                settings.seed(), settings.isolated(), settings.schedules(), timeLimitMinutes, allowsNoSandbox);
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
