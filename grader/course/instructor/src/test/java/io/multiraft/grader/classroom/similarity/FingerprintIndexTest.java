// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.similarity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The index finds exactly what comparing all pairs would find. */
class FingerprintIndexTest {
    @Test
    void theCountsAreExactForRareAndCommonFingerprints() {
        Random random = new Random(1);
        List<long[]> submissions = Stream.generate(() -> LongStream.range(1, 600)
                        .filter(i -> random.nextInt(1 + (int) i / 10) == 0)
                        .toArray())
                .limit(60)
                .toList();
        FingerprintIndex index = new FingerprintIndex(submissions);
        for (int i = 0; i < submissions.size(); i++) {
            long[] own = submissions.get(i);
            assertThat(index.sharedWithEarlier(i))
                    .isEqualTo(submissions.subList(0, i).stream()
                            .mapToInt(other -> (int) LongStream.of(other)
                                    .filter(each -> Arrays.binarySearch(own, each) >= 0)
                                    .count())
                            .toArray());
        }
    }
}
