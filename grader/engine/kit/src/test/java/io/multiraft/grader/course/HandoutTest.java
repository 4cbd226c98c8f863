// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.multiraft.grader.text.Language;
import org.junit.jupiter.api.Test;

/** Instructors add rules to the handouts, so a mistake in a label is bad input. */
class HandoutTest {
    private static Handout handout(String markdown) {
        return new Handout("docs/lab3.md", markdown, Language.ENGLISH);
    }

    @Test
    void anIdThatOccursTwiceIsRefusedWithItsPage() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> handout("- One. <sub>3B.ours, cost</sub>\n- Two. <sub>3B.ours, safety</sub>"))
                .withMessageStartingWith("docs/lab3.md has two rules with the id 3B.ours: ");
    }

    @Test
    void anUnknownKindIsRefusedWithTheKnownOnes() {
        Handout handout = handout("- One. <sub>3B.one, cost</sub>\n- Two. <sub>3B.two, style</sub>");

        assertThat(handout.kind("3B.one")).contains(RuleKind.COST);
        assertThat(handout.kind("3B.three")).isEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> handout.kind("3B.two"))
                .withMessageContainingAll("docs/lab3.md", "3B.two", "style", "safety, progress, interface, cost");
    }
}
