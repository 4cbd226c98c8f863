// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.campaign;

import static io.multiraft.grader.lab1.campaign.FaultGenerator.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Schedule;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IdlePeriodsTest {
    private static final Effect PAUSE = new Effect.Pause(List.of("n1"));

    private static Fault pause(long atMillis, long forMillis) {
        return new Fault(atMillis * MS, forMillis * MS, PAUSE);
    }

    private static Schedule schedule(long endMillis, long lastCommandMillis, Fault... faults) {
        return new Schedule(
                1,
                3,
                endMillis * MS,
                NetworkModel.RELIABLE,
                DiskModel.FAST,
                List.of(faults),
                Map.of(RaftRun.PROPOSALS_END, lastCommandMillis * MS));
    }

    private static Schedule shorten(Schedule schedule) {
        return IdlePeriods.shorten(schedule, RaftRun.PROPOSALS_END);
    }

    @Test
    void faultsThatOverlapOrFollowSoonKeepTheirDistance() {
        Schedule drawn = schedule(18_000, 8_100, pause(8_000, 200), pause(5_100, 2_000), pause(6_000, 100));

        assertThat(shorten(drawn))
                .isEqualTo(schedule(4_500, 3_600, pause(600, 2_000), pause(1_500, 100), pause(3_500, 200)));
    }

    @Test
    void aFaultThatWaitsForAnEventGetsTheTimeOfWhatItBegins() {
        Effect trigger = new Effect.When("voted", 0, pause(0, 1_500));
        Schedule drawn = schedule(12_000, 12_000, new Fault(500 * MS, 4_000 * MS, trigger));

        assertThat(shorten(drawn)).isEqualTo(schedule(2_500, 2_500, new Fault(500 * MS, 4_000 * MS, trigger)));
    }

    @Test
    void aSilenceLongAfterTheLastFaultStays() {
        assertThat(shorten(schedule(12_000, 6_000, pause(500, 500))))
                .isEqualTo(schedule(2_000, 1_500, pause(500, 500)));
    }

    @Test
    void aFaultAfterTheEndIsLeftOutAndALongOneEndsWithTheOthers() {
        Schedule drawn = schedule(12_000, 12_000, pause(11_000, 3_000), pause(15_000, 100));

        assertThat(shorten(drawn)).isEqualTo(schedule(1_500, 1_500, pause(500, 3_000)));
    }
}
