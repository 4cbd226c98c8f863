// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.text.Text;
import org.junit.jupiter.api.Test;

class FailureTextTest {
    private static Text sentence(String words) {
        return Text.verbatim(words).asSentence();
    }

    @Test
    void aShortMessageStaysOnOneLine() {
        assertThat(FailureText.lines(Text.sentences(sentence("One"), sentence("Two"))))
                .containsExactly("One. Two.");
    }

    @Test
    void aLongMessageHasALineForEachSentenceButNotForThoseInAValue() {
        String value = "A value. ".repeat(30) + "End";

        assertThat(FailureText.lines(Text.sentences(sentence("Head\nline"), sentence(value))))
                .containsExactly("Head line.", value + ".");
    }
}
