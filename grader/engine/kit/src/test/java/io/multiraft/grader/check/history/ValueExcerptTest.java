// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ValueExcerptTest {
    private static String tokens(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(number -> "1." + number + ";")
                .collect(Collectors.joining());
    }

    @Test
    void paddingIsLeftOut() {
        assertThat(ValueExcerpt.of("c17" + " ".repeat(100_000), 24)).isEqualTo("c17 …");
    }

    @Test
    void aValueKeepsItsBeginningAndItsEnd() {
        assertThat(ValueExcerpt.of(tokens(1, 30), 24)).isEqualTo("1.1;1.2;…1.28;1.29;1.30;");
    }

    @Test
    void aTokenThatWasAppendedTwiceIsShownTwice() {
        assertThat(ValueExcerpt.of(tokens(1, 15) + "1.12;" + tokens(16, 30), 24))
                .isEqualTo("…1.12;…1.12;…1.29;1.30;");
    }

    @Test
    void namedTokensAreKept() {
        assertThat(ValueExcerpt.of(tokens(1, 30), 24, "1.9;", "1.10;")).isEqualTo("…1.9;1.10;…1.28;1.29;1.30;");
    }

    @Test
    void noCharacterIsSplit() {
        assertThat(ValueExcerpt.of("a" + "😀😁".repeat(20) + "b", 12)).isEqualTo("a😀😁…😁😀😁b");
    }
}
