// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.spec.ShrinkPath;

/** What a single run depends on, besides the test and the code under test. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
public sealed interface RunInput {

    /** The seed of the run. */
    long seed();

    /** The seed alone determines the run. */
    record Seed(long seed) implements RunInput {}

    /** The run follows a fault schedule, which contains the seed. */
    record WithSchedule(Schedule schedule) implements RunInput {
        @Override
        public long seed() {
            return schedule.seed();
        }
    }

    /** The run executes only the input to which a model-based test has shrunk the random one. */
    record Shrunk(long seed, ShrinkPath path) implements RunInput {}
}
