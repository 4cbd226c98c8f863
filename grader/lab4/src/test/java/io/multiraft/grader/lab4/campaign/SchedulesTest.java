// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.lab1.campaign.RaftProfile;
import io.multiraft.grader.lab1.campaign.RaftSchedules;
import io.multiraft.grader.lab2.campaign.KvProfile;
import io.multiraft.grader.lab2.campaign.KvSchedules;
import io.multiraft.grader.lab3.campaign.ConfigSchedules;
import io.multiraft.grader.sim.Schedule;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A schedule depends only on its seed, and not on the schedules that the same generator created before. */
class SchedulesTest {
    private static final int SEEDS = 200;

    private static void assertReproducible(Supplier<LongFunction<Schedule>> newGenerator) {
        LongFunction<Schedule> shared = newGenerator.get();
        for (long seed = 0; seed < SEEDS; seed++) {
            assertThat(shared.apply(seed))
                    .as("schedule of seed %d", seed)
                    .isEqualTo(newGenerator.get().apply(seed));
        }
    }

    @Test
    void raftSchedulesDependOnlyOnTheirSeed() {
        for (RaftProfile profile : List.of(RaftProfile.ELECTION, RaftProfile.COMPACTION)) {
            assertReproducible(() -> new RaftSchedules(profile)::scheduleFor);
        }
    }

    @Test
    void kvSchedulesDependOnlyOnTheirSeed() {
        for (KvProfile profile : KvProfile.values()) {
            assertReproducible(() -> new KvSchedules(profile)::scheduleFor);
        }
    }

    @Test
    void configSchedulesDependOnlyOnTheirSeed() {
        assertReproducible(() -> new ConfigSchedules(true)::scheduleFor);
    }

    @Test
    void shardSchedulesDependOnlyOnTheirSeed() {
        for (ShardProfile profile : ShardProfile.values()) {
            assertReproducible(() -> new ShardSchedules(profile)::scheduleFor);
        }
    }
}
