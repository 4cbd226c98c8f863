// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.tests.GradingSession;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DimensionsTest {
    private static final Dimension<Integer> SERVERS = Dimension.of("servers", 3, 3, 3, 3, 3, 3, 5, 2, 1);
    private static final Dimension<Boolean> CUT = Dimension.of("cut", false, false, false, true);
    private static final Dimension<Long> TERM = Dimension.of("term", 0L, 0L, 0L, 0L, 127L, 255L);
    private static final Dimensions ALL = Dimensions.of(SERVERS, CUT, TERM)
            .never(SERVERS, servers -> servers == 1, CUT, cut -> cut)
            .within(20);

    private static List<Situation> runs(Dimensions dimensions, long baseSeed, int count) {
        return IntStream.range(0, count)
                .mapToObj(run -> dimensions.draw(GradingSession.seedOf(baseSeed, "test", run)))
                .toList();
    }

    @Test
    void everyPossiblePairOccursWithEverySeed() {
        for (long seed = 1; seed <= 100; seed++) {
            List<Situation> situations = runs(ALL, seed, 16);
            assertThat(ALL.missingPairs(situations)).isEmpty();
            assertThat(situations).noneMatch(each -> each.get(SERVERS) == 1 && each.get(CUT));
        }
    }

    @Test
    void namesThePairsThatAreMissing() {
        List<Situation> withoutOne = runs(ALL.only(SERVERS, servers -> servers > 1), 1, 16);
        assertThat(ALL.missingPairs(withoutOne))
                .containsExactly(
                        "[servers=1, cut=false]",
                        "[servers=1, term=0]",
                        "[servers=1, term=127]",
                        "[servers=1, term=255]");
    }

    @Test
    void refusesACycleThatIsTooShort() {
        assertThatThrownBy(() -> ALL.within(8).draw(1)).hasMessageContaining("all pairs need");
    }
}
