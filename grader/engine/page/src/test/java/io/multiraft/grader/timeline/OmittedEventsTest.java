// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class OmittedEventsTest {

    @Test
    void anEventThatIsShownSplitsTheOmittedMiddleInTwo() {
        OmittedEvents omitted = OmittedEvents.leaving(1_000, 50_000).except(List.of(OmittedEvents.Span.of(20_000)));

        assertThat(List.of(599L, 19_600L, 20_000L, 20_100L, 49_600L)).noneMatch(omitted::contains);
        assertThat(List.of(600L, 19_599L, 20_101L, 49_599L)).allMatch(omitted::contains);
        assertThat(omitted.nextRecorded(600)).isEqualTo(19_600);
        assertThat(omitted.nextRecorded(20_101)).isEqualTo(49_600);
    }

    @Test
    void eachPieceOfEvidenceIsRecordedFromItsFirstEventToItsLast() {
        OmittedEvents omitted = OmittedEvents.leaving(1_000, 50_000)
                .except(List.of(new OmittedEvents.Span(30_000, 33_000), OmittedEvents.Span.of(9_000)));

        assertThat(List.of(9_000L, 30_000L, 31_500L, 33_000L)).noneMatch(omitted::contains);
        assertThat(omitted.nextRecorded(600)).isEqualTo(8_600);
        assertThat(omitted.nextRecorded(9_101)).isEqualTo(29_600);
    }
}
