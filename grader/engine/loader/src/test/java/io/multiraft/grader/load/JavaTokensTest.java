// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JavaTokensTest {
    @ParameterizedTest
    @ValueSource(strings = {"/* ", "\"\\", "'\\"})
    void aCommentOrLiteralThatIsNotClosedIsOneToken(String beginning) {
        String source = beginning.repeat(1_000) + "x";
        assertThat(JavaTokens.of(source)).extracting(JavaTokens.Token::text).containsExactly(source, "");
    }
}
