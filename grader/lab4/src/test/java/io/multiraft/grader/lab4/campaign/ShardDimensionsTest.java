// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.campaign.ScheduledRun;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab1.campaign.RaftRun;
import io.multiraft.grader.lab2.campaign.KvRun;
import io.multiraft.grader.lab4.spec.ShardTestProfile;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.GradingSession;
import io.multiraft.grader.tests.ShardTrial;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With the seeds 1 to 5, the default runs of each random test contain every possible pair of values. */
class ShardDimensionsTest {
    @ParameterizedTest
    @CsvSource({
        "FIXED_CONFIG, commandsTakeEffectOnceInTheOwningGroupUnderRandomFaults",
        "MIGRATION, noWriteIsLostWhileBucketsMoveUnderRandomFaults",
        "GARBAGE_COLLECTION, previousOwnersDeleteTheirCopiesUnderRandomFaults"
    })
    void theSchedulesOfATestContainAllPairs(ShardProfile profile, String test) throws ReflectiveOperationException {
        ShardSchedules schedules = new ShardSchedules(profile);
        assertAllPairs(
                profile.dimensions(), "Lab4CampaignTests", test, seed -> situationOf(schedules.scheduleFor(seed)));
    }

    @ParameterizedTest
    @CsvSource({
        "ROUTING, aGroupExecutesExactlyTheCommandsOnItsBuckets",
        "MIGRATION, bucketsMoveCompletelyInEveryOrderOfEvents",
        "AVAILABILITY, aGroupServesEachBucketThatItHas",
        "GARBAGE, frozenCopiesAreDeletedWhenTheNextOwnerHasThem"
    })
    void aModelBasedTestOfAGroupContainsAllPairs(ShardTestProfile profile, String test)
            throws ReflectiveOperationException {
        assertAllPairs(profile.dimensions(), "Lab4ModelBasedTests", test, profile.dimensions()::draw);
    }

    @Test
    void theModelBasedTestOfAClientContainsAllPairs() throws ReflectiveOperationException {
        assertAllPairs(
                ShardDimensions.CLIENT,
                "Lab4ModelBasedTests",
                "aClientFindsTheRightGroupInEveryOrderOfEvents",
                ShardDimensions.CLIENT::draw);
    }

    private static void assertAllPairs(
            Dimensions dimensions, String type, String test, LongFunction<Situation> situationOf)
            throws ReflectiveOperationException {
        int runs = Class.forName("io.multiraft.grader.tests.lab4." + type)
                .getDeclaredMethod(test, ShardTrial.class)
                .getAnnotation(Graded.class)
                .runs();
        for (long base : List.of(1L, 2L, 3L, 4L, 5L)) {
            List<Situation> situations = LongStream.range(0, runs)
                    .mapToObj(run -> situationOf.apply(GradingSession.seedOf(base, test, run)))
                    .toList();
            assertThat(dimensions.missingPairs(situations)).as("seed %d", base).isEmpty();
        }
    }

    private static Situation situationOf(Schedule schedule) {
        boolean hasOutage =
                schedule.faults().stream().anyMatch(fault -> fault.forMicros() > ShardSchedules.FAULTS_END_MICROS);
        return Situation.EMPTY
                .with(ShardDimensions.SERVERS, schedule.nodes())
                .with(ShardDimensions.GROUPS, (int) schedule.workload(ShardRun.GROUPS))
                .with(ShardDimensions.GID_BASE, schedule.workload(ShardRun.GID_BASE))
                .with(ShardDimensions.BUCKETS, (int) schedule.workload(ShardRun.BUCKETS))
                .with(ShardDimensions.CHUNK_BYTES, (int) schedule.workload(ShardRun.CHUNK_BYTES))
                .with(ShardDimensions.VALUE_BYTES, (int) schedule.workload(KvRun.VALUE_BYTES))
                .with(ShardDimensions.COMPACT_BYTES, schedule.workload(ScheduledRun.COMPACT_BYTES))
                .with(ShardDimensions.PAYLOAD_BYTES, schedule.workload(RaftRun.PAYLOAD_BYTES))
                .with(ShardDimensions.CHANGE_MILLIS, schedule.workload(ShardRun.CHANGE_INTERVAL) / 1_000)
                .with(
                        ShardDimensions.LENGTH,
                        hasOutage ? ShardDimensions.Length.LONG_OUTAGE : ShardDimensions.Length.SHORT)
                .with(ShardDimensions.SILENCE, schedule.workload(ShardRun.FINAL_RESTART) != 0);
    }
}
