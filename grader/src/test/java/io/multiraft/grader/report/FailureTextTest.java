// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.sim.ThrowableSummary;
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

    @Test
    void theHeadlineOfACrashHasOnlyTheNodeTheTypeAndThePlace() {
        Exception cause = new ArithmeticException("/ by zero");
        cause.setStackTrace(new StackTraceElement[0]);
        Exception thrown = new IllegalStateException("No entry. None at all.", cause);
        thrown.setStackTrace(new StackTraceElement[] {
            new StackTraceElement("java.util.Optional", "get", "Optional.java", 1),
            new StackTraceElement("io.multiraft.lab1.Log", "lambda$load$1", "Log.java", 41),
            new StackTraceElement("io.multiraft.lab1.Node", "start", "Node.java", 7)
        });
        Text exception = CodeUnderTest.description(ThrowableSummary.of(thrown));

        assertThat(FailureText.lines(Text.of("run.node-threw", "n1", exception, Text.of("sim.handled-timer", "t"))))
                .containsExactly(
                        "n1 threw IllegalStateException at Log.load(Log.java:41).",
                        "Message: No entry. None at all.",
                        "The calls that led there, innermost first: Node.java:7.",
                        "Caused by java.lang.ArithmeticException: / by zero.",
                        "This happened while n1 handled timer t.");
    }

    @Test
    void theSummaryIsTheSentenceThatStatesTheFault() {
        Text fault = Text.of("run.not-reproducible");
        Text facts = Text.sentences(Text.verbatim("n1 has installed a snapshot. ".repeat(7)), fault)
                .asSentence();

        assertThat(FailureText.summary(new Finding(Property.DETERMINISM, facts), 1_000))
                .isEqualTo("DETERMINISM: " + fault.asSentence());
    }

    @Test
    void aSummaryGoesOnAfterTheSituationAndEndsWithAWholeSentence() {
        Text facts = Text.of("kv.reads-in-log", 9, 2, 7, 1);

        assertThat(FailureText.summary(new Finding(Property.SIZE_BUDGET, facts), 220))
                .contains("But 9 entries were committed")
                .endsWith("including duplicates.");
    }
}
