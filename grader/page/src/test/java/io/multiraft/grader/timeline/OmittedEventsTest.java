// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class OmittedEventsTest {

    @Test
    void anEventThatIsShownSplitsTheOmittedMiddleInTwo() {
        OmittedEvents omitted = OmittedEvents.leaving(1_000, 50_000).except(20_000);

        assertThat(List.of(599L, 19_600L, 20_000L, 20_100L, 49_600L)).noneMatch(omitted::contains);
        assertThat(List.of(600L, 19_599L, 20_101L, 49_599L)).allMatch(omitted::contains);
        assertThat(omitted.nextRecorded(600)).isEqualTo(19_600);
        assertThat(omitted.nextRecorded(20_101)).isEqualTo(49_600);
    }
}
