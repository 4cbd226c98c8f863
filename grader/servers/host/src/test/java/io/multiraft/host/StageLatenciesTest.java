// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.host.StageLatencies.Stage;
import org.junit.jupiter.api.Test;

class StageLatenciesTest {
    private final StageLatencies timer = new StageLatencies();

    @Test
    void onlyStagesThatBeginAndEndDuringTheMeasurementCount() {
        long tooEarly = timer.start();
        timer.startRoundTrip(1);
        timer.reset(true); // begins the measurement; reset(false) ends it
        timer.stop(Stage.QUEUE, tooEarly);
        timer.stopRoundTrip(1);
        timer.startRoundTrip(2);
        timer.stopRoundTrip(2);
        timer.stop(Stage.SYNC, timer.start());
        timer.stop(Stage.SYNC, timer.start());
        long tooLate = timer.start();

        assertThat(timer.reset(false).getStagesList())
                .extracting(stage -> stage.getStage() + " " + stage.getCount())
                .containsExactly("sync 2", "round trip 1");
        timer.stop(Stage.SEND, tooLate);
        assertThat(timer.reset(false).getStagesList()).isEmpty();
    }
}
