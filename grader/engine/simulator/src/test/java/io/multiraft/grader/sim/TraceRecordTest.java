// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TraceRecordTest {
    @Test
    void theTextsOfANodeBecomeOneLineOfLimitedLength() {
        TraceRecord line = new TraceRecord(0, 0, "n1", "a\n\033[2J", "x".repeat(100_000));
        assertThat(line.kind()).isEqualTo("a  [2J");
        assertThat(line.detail()).hasSizeLessThan(5_000);
    }
}
