// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.Plain;
import io.multiraft.grader.spec.PlainValues;
import java.util.function.Supplier;

/** A step of a {@link ConfigModelTest}. */
sealed interface ConfigStep {
    /**
     * n1 executes a new command, which may be invalid.
     *
     * @param random creates the stream for generating the command, whose addresses depend on the earlier commands
     * @param hasOtherBucketCount whether it was received by a server with another number of buckets
     */
    record Change(Supplier<SimRandom> random, boolean hasOtherBucketCount) implements ConfigStep {}

    /** n1 executes this command, which may be invalid. */
    record Given(ConfigCommand command, boolean hasOtherBucketCount) implements ConfigStep {}

    /** n1 executes a Join or Leave that is usually valid. It may undo changes of the last {@code back} versions. */
    record JoinOrLeave(Supplier<SimRandom> random, int back) implements ConfigStep {}

    /** Moves give one group so many consecutive buckets, so that other groups may have none left. */
    record Moves(Pick owner, Pick first, @Plain("1") int buckets) implements ConfigStep {}

    /** All groups that are not in the configuration join at once. */
    record JoinAll() implements ConfigStep {}

    /** All groups leave at once, except for {@code remaining} of them. */
    record LeaveMost(int remaining) implements ConfigStep {}

    /** n1 executes Moves until the latest version is {@code version}. */
    record MoveUntil(
            @Plain(
                    value = {"2", "3", "10"},
                    phrase = "spec.few-versions")
            int version)
            implements ConfigStep {}

    /** n1 executes an earlier command again, as if another client had sent it. The latest comes first. */
    record Repeat(Pick command) implements ConfigStep {}

    /** n1 is asked for an existing version. In step 3B, this is always the latest one. */
    record QueryExisting(Pick version) implements ConfigStep {}

    /** n1 is asked for the version that is {@code distance} higher than the latest one. */
    record QueryAfterLatest(int distance) implements ConfigStep {}

    /** n1 is asked for a version with a special number. */
    record QueryNumber(
            @Plain(value = "999", phrase = PlainValues.SMALL_NUMBERS)
            long version) implements ConfigStep {}

    /** n1 executes a query that was received by a server with another number of buckets. */
    record QueryWithOtherBucketCount() implements ConfigStep {}

    /** n2 executes the next commands of the log. */
    record CatchUp(@Plain("1") int commands) implements ConfigStep {}

    /** A server restarts. */
    record Restart(Pick server) implements ConfigStep {}

    /** n2 installs a snapshot of n1. */
    record InstallSnapshot() implements ConfigStep {}
}
