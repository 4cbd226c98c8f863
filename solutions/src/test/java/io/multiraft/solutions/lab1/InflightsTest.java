// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class InflightsTest {
    private final Inflights inflights = new Inflights();

    @Test
    void inflightsAreFullAtTheMaximumNumberOfRequests() {
        for (int request = 1; request <= Inflights.MAX_REQUESTS; request++) {
            assertThat(inflights.isFull()).isFalse();
            inflights.add(request);
        }
        assertThat(inflights.isFull()).isTrue();
        inflights.removeUpTo(1);
        assertThat(inflights.isFull()).isFalse();
    }

    @Test
    void aRequestIsRemovedOnlyWhenAllItsEntriesAreAcknowledged() {
        inflights.add(3);
        inflights.add(5);
        inflights.add(9);
        inflights.removeUpTo(8);
        assertThat(inflights.isEmpty()).isFalse();
        assertThat(inflights.lastIndex()).isEqualTo(9);

        inflights.removeUpTo(9);
        assertThat(inflights.isEmpty()).isTrue();
        assertThat(inflights.lastIndex()).isZero();
    }
}
