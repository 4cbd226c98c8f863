// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KnownTermsTest {
    @Test
    void behavesLikeASortedMapForAnyIndices() {
        Random random = new Random(1);
        long[] bases = {0, 1L << 32, Long.MAX_VALUE - 10};
        KnownTerms terms = new KnownTerms();
        NavigableMap<Long, Long> model = new TreeMap<>();
        for (int i = 0; i < 5_000; i++) {
            long index = bases[random.nextInt(bases.length)] + random.nextInt(20);
            long term = random.nextInt(3);
            long known = model.getOrDefault(index, -1L);
            assertThat(terms.at(index).orElse(-1)).isEqualTo(known);
            if (random.nextInt(30) == 0) {
                terms.forgetAfter(index);
                model.tailMap(index, false).clear();
            } else {
                assertThat(terms.put(index, term)).isEqualTo(known != term);
                model.put(index, term);
            }
        }
    }
}
