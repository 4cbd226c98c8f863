// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.common.base.Splitter;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BucketNumbersTest {
    @ParameterizedTest
    @ValueSource(strings = {"3", "0-4", "0-1,3,5-9"})
    void whatIsPrintedCanBeRead(String ranges) {
        assertThat(BucketNumbers.ranges(BucketNumbers.parse(Splitter.on(',').splitToList(ranges), 10)))
                .isEqualTo(ranges);
    }

    @ParameterizedTest
    @CsvSource({
        "4-2, ascending ranges",
        "-1, ascending ranges",
        "1-, ascending ranges",
        "99999999999, ascending ranges",
        "10, between 0 and 9",
        "0-999999999, between 0 and 9"
    })
    void aWrongRangeIsRefused(String range, String reason) {
        assertThatExceptionOfType(CannotRunException.class)
                .isThrownBy(() -> BucketNumbers.parse(List.of(range), 10))
                .withMessageContaining(reason);
    }
}
