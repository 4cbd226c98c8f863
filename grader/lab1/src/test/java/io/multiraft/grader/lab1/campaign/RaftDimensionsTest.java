// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab1.campaign.RaftDimensions.Length;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.GradingSession;
import io.multiraft.grader.tests.RaftTrial;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Every possible pair of values occurs in the schedules of a default grading. */
class RaftDimensionsTest {
    private static final List<String> TESTS = List.of(
            "electionsUnderRandomFaults",
            "replicationUnderRandomFaults",
            "persistenceUnderRandomFaults",
            "compactionUnderRandomFaults");

    @Test
    void theSchedulesOfEachStepContainAllPairs() throws ReflectiveOperationException {
        for (String test : TESTS) {
            RaftProfile profile = List.of(RaftProfile.values()).get(TESTS.indexOf(test));
            int runs = Class.forName("io.multiraft.grader.tests.lab1.Lab1CampaignTests")
                    .getDeclaredMethod(test, RaftTrial.class)
                    .getAnnotation(Graded.class)
                    .runs();
            RaftSchedules schedules = new RaftSchedules(profile);
            for (long seed = 1; seed <= 5; seed++) {
                long baseSeed = seed;
                // creating schedules takes time, so only those of the default seed are read back
                List<Situation> situations = LongStream.range(0, runs)
                        .map(run -> GradingSession.seedOf(baseSeed, test, run))
                        .mapToObj(run -> baseSeed == 1
                                ? situationOf(schedules.scheduleFor(run))
                                : profile.dimensions().draw(run))
                        .toList();
                assertThat(profile.dimensions().missingPairs(situations))
                        .as("%s, seed %d", test, seed)
                        .isEmpty();
            }
        }
    }

    private static Situation situationOf(Schedule schedule) {
        boolean hasLongOutage = schedule.faults().stream().anyMatch(fault -> fault.forMicros() >= 30_000_000);
        Length length = schedule.faultsEndMicros() > RaftSchedules.FAULTS_END_MICROS ? Length.LONG_RUN : Length.USUAL;
        return Situation.EMPTY
                .with(RaftDimensions.SERVERS, schedule.nodes())
                .with(RaftDimensions.LENGTH, hasLongOutage ? Length.LONG_WAIT : length)
                .with(RaftDimensions.FIRST_TERM, schedule.workload(RaftRun.FIRST_TERM))
                .with(RaftDimensions.FIRST_COMMANDS, (int) schedule.workload(RaftRun.FIRST_COMMANDS))
                .with(RaftDimensions.COMMAND_BYTES, (int) schedule.workload(RaftRun.COMMAND_BYTES))
                .with(RaftDimensions.BINARY, schedule.workload(RaftRun.BINARY) != 0)
                .with(RaftDimensions.PAYLOAD_BYTES, (int) schedule.workload(RaftRun.PAYLOAD_BYTES))
                .with(RaftDimensions.HEARTBEAT_MILLIS, (int) schedule.workload(RaftRun.HEARTBEAT_MILLIS))
                .with(RaftDimensions.BATCHES, schedule.workload(RaftRun.BATCHES) != 0)
                .with(RaftDimensions.ENTRIES_PER_COMPACTION, (int) schedule.workload(RaftRun.ENTRIES_PER_COMPACTION))
                .with(RaftDimensions.SILENCE, schedule.workload(RaftRun.SILENCE) != 0)
                .with(RaftDimensions.PROPOSAL_MILLIS, (int)
                        Math.max(50, schedule.workload(RaftRun.PROPOSAL_INTERVAL) / 1_000))
                .with(RaftDimensions.CALLBACKS, false)
                .with(RaftDimensions.HINTS, false);
    }
}
