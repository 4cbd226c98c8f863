// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GarbageCheckerTest {
    @Test
    void tokensAreFoundWhateverSurroundsThem() {
        assertThat(GarbageChecker.tokensIn("p3.17;4.5;;xx12.3;7;9p1.2;1.22.3;.4;p8.9"))
                .containsExactly("p3.17;", "4.5;", "12.3;", "p1.2;", "22.3;");
    }
}
