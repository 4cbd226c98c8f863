// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LanguageTest {
    private static final Text LOST = Text.of("example.lost", "n1", 2, 7);

    @AfterEach
    void forgetTheLanguage() {
        System.clearProperty(Language.PROPERTY);
    }

    private static String chinese(Text text) {
        return text.in(Language.CHINESE);
    }

    @Test
    void onlyWhatIsShownFollowsTheReader() {
        Language.CHINESE.select();

        assertThat(LOST.shown()).isEqualTo("n1 的日志丢失了 2 个条目");
        assertThat(Text.page("docs/a.md#b").shown()).isEqualTo("docs/zh/a.md#b");
        assertThat(LOST).hasToString("n1's log lost 2 entries");
        assertThat(Text.english("example.lost", "n1", 1, 7)).isEqualTo("n1's log lost 1 entry");
    }

    @Test
    void chineseHasItsOwnPunctuationAndSpacesOnlyNextToLatinCharacters() {
        assertThat(chinese(Text.sentences(LOST.capitalized().asSentence(), LOST.asSentence())))
                .isEqualTo("n1 的日志丢失了 2 个条目。n1 的日志丢失了 2 个条目。");
        assertThat(chinese(Text.of("example.lost", LOST, 1, 7))).isEqualTo("n1 的日志丢失了 2 个条目的日志丢失了 1 个条目");
        assertThat(chinese(Text.join("text.join.or", List.of(Text.list(List.of("a", "b")), "c"))))
                .isEqualTo("a、b 或 c");
    }

    @Test
    void aChineseValueInQuotationMarksGetsNoSpaces() {
        assertThat(chinese(Text.concat(Text.verbatim("\""), "北京", Text.verbatim("\""))))
                .isEqualTo("\"北京\"");
    }

    @Test
    void aMessageWithoutTranslationIsEnglish() {
        assertThat(chinese(Text.of("example.voters", "n2", "x"))).isEqualTo(Text.english("example.voters", "n2", "x"));
    }

    @Test
    void theWordsStandInForAStoredTextThatTheCatalogueDoesNotHave() {
        assertThat(StoredText.or(StoredText.fromJson(LOST.toJson()), "words")).isEqualTo(LOST);
        assertThat(StoredText.or(StoredText.fromJson(List.of("example.dropped", 1)), "words"))
                .isEqualTo(Text.verbatim("words"));
        assertThat(StoredText.or(null, List.of("words"))).containsExactly(Text.verbatim("words"));
    }
}
