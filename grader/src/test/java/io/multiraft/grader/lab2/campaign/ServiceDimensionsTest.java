// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab2.spec.KvDimensions;
import io.multiraft.grader.lab2.spec.ServiceTestProfile;
import io.multiraft.grader.lab3.campaign.ConfigDimensions;
import io.multiraft.grader.run.RunFixture;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.tests.GradingSession;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A default grading of labs 2 and 3 contains each pair of values of their dimensions, in each random test. */
class ServiceDimensionsTest {

    static Stream<Arguments> randomTests() {
        return Stream.of(
                Arguments.of("resultsAreLinearizableUnderRandomFaults", KvProfile.SINGLE_ATTEMPT.dimensions()),
                Arguments.of("commandsTakeEffectOnceUnderRandomFaults", KvProfile.RETRIES.dimensions()),
                Arguments.of("noCommandIsLostOrRepeatedUnderCrashesAndCompaction", KvProfile.SNAPSHOTS.dimensions()),
                Arguments.of("readsAreLinearizableUnderRandomFaults", KvProfile.READS.dimensions()),
                Arguments.of(
                        "eachRequestHasTheRightOutcomeInEveryOrderOfCommandsAndLeaders",
                        ServiceTestProfile.OPERATIONS.dimensions()),
                Arguments.of(
                        "eachCommandTakesEffectOnceInEveryOrderOfDuplicates", ServiceTestProfile.SESSIONS.dimensions()),
                Arguments.of(
                        "aServerHasTheRightStateAfterEveryOrderOfRestartsAndSnapshots",
                        ServiceTestProfile.SNAPSHOTS.dimensions()),
                Arguments.of(
                        "eachReadReturnsTheLatestValueInEveryOrderOfCommandsAndLeaders",
                        ServiceTestProfile.READS.dimensions()),
                Arguments.of("aClientFindsTheResultOfEachCommandInEveryOrderOfReplies", KvDimensions.OF_CLIENT),
                Arguments.of("anyAssignmentIsBalancedWithAsFewMovesAsPossible", ConfigDimensions.OF_REBALANCER),
                Arguments.of("eachCommandHasTheRightEffectAndReplyInEveryOrder", ConfigDimensions.OF_APPLICATION),
                Arguments.of(
                        "allVersionsAreRightAfterEveryOrderOfCommandsRestartsAndSnapshots",
                        ConfigDimensions.OF_APPLICATION),
                Arguments.of(
                        "everyVersionFollowsFromThePreviousOneUnderRandomFaults", ConfigDimensions.ofSchedules(false)),
                Arguments.of("noVersionIsLostUnderCrashesAndCompaction", ConfigDimensions.ofSchedules(true)));
    }

    private static LongStream seedsOf(String test, long baseSeed) {
        return LongStream.range(0, RunFixture.test(test).runs()).map(run -> GradingSession.seedOf(baseSeed, test, run));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("randomTests")
    void eachPairOccurs(String test, Dimensions dimensions) {
        for (long baseSeed = 1; baseSeed <= 5; baseSeed++) {
            List<Situation> situations =
                    seedsOf(test, baseSeed).mapToObj(dimensions::draw).toList();
            assertThat(dimensions.missingPairs(situations))
                    .as("seed %d", baseSeed)
                    .isEmpty();
        }
    }

    @Test
    void aScheduleOfTheStoreRealisesItsSituation() {
        KvSchedules schedules = new KvSchedules(KvProfile.READS);
        Dimensions dimensions = KvProfile.READS.dimensions();
        for (long seed = 0; seed < 100; seed++) {
            Situation situation = dimensions.draw(seed);
            Schedule schedule = schedules.scheduleFor(seed);
            KvRun run = new KvRun(schedule, /* implementations= */ null);
            assertThat(KvRun.optionsOf(run, 0).equals(KvRun.optionsOf(run, 1)))
                    .isEqualTo(schedule.workload(KvRun.STAGGERS_COMPACTIONS, 0) == 0);
            long graderClients = schedule.workload(KvRun.GRADER_CLIENTS);
            assertThat(schedule.nodes()).isEqualTo(situation.get(KvDimensions.SERVERS));
            if (situation.get(KvDimensions.CLIENT_RESTARTS)) {
                assertThat(schedule.workload(Schedule.CLIENT_RESTARTS)).isOne();
                assertThat(graderClients).isLessThan(schedule.workload(KvRun.CLIENTS));
            }
            if (situation.get(KvDimensions.ROLLOVER) > 0) {
                assertThat(schedule.workload(KvRun.SKIPPED_SEQUENCES) + 3)
                        .isEqualTo(situation.get(KvDimensions.ROLLOVER));
                assertThat(graderClients).isPositive();
            }
            assertThat(schedule.workload(KvRun.SILENT_FROM) < schedule.faultsEndMicros())
                    .isEqualTo(situation.get(KvDimensions.SILENCE));
        }
    }
}
