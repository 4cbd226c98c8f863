// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class TextTest {
    private static Text lost(Object server, long count) {
        return Text.of("example.lost", server, count, 7);
    }

    @Test
    void aNumberChoosesBetweenSingularAndPluralAndHasNoSeparators() {
        assertThat(lost("n1", 1)).hasToString("n1's log lost 1 entry");
        assertThat(lost("n1", 12_000)).hasToString("n1's log lost 12000 entries");
    }

    @Test
    void aStringIsNeverInterpreted() {
        assertThat(lost("{count} $1 \\", 2)).hasToString("{count} $1 \\'s log lost 2 entries");
        assertThat(Text.verbatim("example.lost").parts()).isEmpty();
    }

    @Test
    void joinedTextsLeaveOutEmptyOnesAndSentencesGetOneFullStop() {
        Text text = Text.sentences(
                Text.EMPTY,
                lost("n1", 1).capitalized().asSentence(),
                Text.verbatim("Why?").asSentence());
        assertThat(text.asSentence()).hasToString("N1's log lost 1 entry. Why?");
    }

    @Test
    void argumentsHaveTheTypeOfTheLastWordOfTheirName() {
        Text text = Text.of("example.voters", Text.list(List.of("n2", "n3")), lost("n1", 2));
        assertThat(text.parts().map(Text::key)).containsExactly("example.voters", "example.lost");
        assertThat(lost("n1", 2).rules()).containsExactly("1C.2", "1C.3");
        assertThat(text.arguments())
                .containsExactly(
                        new Argument("voters", Argument.Type.SERVER, "n2"),
                        new Argument("voters", Argument.Type.SERVER, "n3"),
                        new Argument("server", Argument.Type.SERVER, "n1"),
                        new Argument("count", Argument.Type.NUMBER, 2),
                        new Argument("lastIndex", Argument.Type.INDEX, 7));
    }

    @Test
    void onlyMessagesOfTheCatalogueAreReadFromAnotherProcess() {
        assertThat(Text.fromJson(List.of("text.sentence", List.of("example.lost", "n1", 2, 7))))
                .isEqualTo(lost("n1", 2).asSentence());
        assertThatIllegalArgumentException().isThrownBy(() -> Text.fromJson(List.of("example.lost", "n1")));
        assertThatIllegalArgumentException().isThrownBy(() -> Text.fromJson(List.of("example.other")));
    }

    @Test
    void longStringsAndListsCanBeCutOff() {
        assertThat(lost("abcdef", 2).asSentence().limitedTo(3)).hasToString("abc …'s log lost 2 entries.");
        assertThat(Text.list(List.of(1, 2, 3, 4)).limitedTo(3)).hasToString("1, 2, 3");
    }

    @Test
    void theRuleThatAModelNamesSurvivesEachCopy() {
        Text named = lost("n1", 2).breaking("1C.3");

        assertThat(List.of(named, named.limitedTo(9), named.withStrings(String::strip), Text.fromJson(named.toJson())))
                .allMatch(text ->
                        text.rules().equals(List.of("1C.3")) && text.key().equals(named.key()));
        assertThatThrownBy(() -> named.breaking("1A.9")).isInstanceOf(AssertionError.class);
    }
}
