// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DivergenceTest {
    private static final String REQUEST = "  0.100000  3 n1  handles  RequestVote term=1\n";

    @Test
    void theFirstDifferentOutputIsShownWithItsEvent() {
        String granted = REQUEST + "0.100000 3 n1 prints yes\n0.100000 3 n1 sends granted=true\n" + REQUEST;
        String denied = REQUEST + "0.100000 3 n1 prints no\n0.100000 3 n1 sends granted=false\n";

        assertThat(Divergence.between(granted, denied, true))
                .contains(new Divergence(
                        "0.100000 s: n1 handles RequestVote term=1",
                        List.of("0.100000 s: n1 sends granted=true"),
                        List.of("0.100000 s: n1 sends granted=false"),
                        false));
    }

    @Test
    void aRunThatOnlyEndsEarlierShowsNoDifference() {
        assertThat(Divergence.between(REQUEST + REQUEST, REQUEST, false)
                        .orElseThrow()
                        .showsInTrace())
                .isFalse();
        assertThat(Divergence.between(REQUEST + "0.100000 3 n1 sends granted=true", REQUEST, true)
                        .orElseThrow()
                        .showsInTrace())
                .isFalse();
    }

    @Test
    void aLongLineKeepsThePartThatDiffers() {
        String start = "0.000000 1 test calls f()\n0.000000 1 - returns " + "1, ".repeat(500);
        Divergence divergence =
                Divergence.between(start + "right", start + "wrong", false).orElseThrow();

        assertThat(divergence.original().get(0))
                .startsWith("returns 1, ")
                .endsWith("right")
                .hasSizeLessThan(300);
        assertThat(divergence.changed().get(0)).endsWith("wrong");
    }
}
