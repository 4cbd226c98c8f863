// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

class LatencyHistogramTest {
    private final LatencyHistogram histogram = new LatencyHistogram();

    @Test
    void quantilesAreAccurate() {
        for (int micros = 1; micros <= 100_000; micros++) {
            histogram.record(micros);
        }
        // The arguments are in permille: 500 is the median.
        assertThat((double) histogram.quantileMicros(500)).isCloseTo(50_000, within(1_000.0));
        assertThat((double) histogram.quantileMicros(990)).isCloseTo(99_000, within(2_000.0));
        assertThat(histogram.quantileMicros(0.001)).isEqualTo(1);
        assertThat(histogram.maxMicros()).isEqualTo(100_000);
        assertThat(histogram.count()).isEqualTo(100_000);
    }

    @Test
    void quantilesOfAnEmptyHistogramAreZero() {
        assertThat(histogram.quantileMicros(500)).isZero();
        assertThat(histogram.maxMicros()).isZero();
    }

    @Property(seed = "20261125")
    void theErrorIsAtMostTwoPercent(@ForAll @LongRange(min = 0, max = 3_000_000_000L) long micros) {
        LatencyHistogram one = new LatencyHistogram();
        one.record(micros);
        assertThat(one.quantileMicros(999)).isBetween(micros - micros / 50, micros);
    }
}
