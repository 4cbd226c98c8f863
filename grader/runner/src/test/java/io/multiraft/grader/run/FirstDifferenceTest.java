// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FirstDifferenceTest {
    private static List<String> run(String printed, String receiver) {
        return FirstDifference.behaviour(
                "  0.1   1 n1  prints  " + printed + "\n  0.2   2 n1  sends   to " + receiver + "\n");
    }

    @Test
    void theFirstDifferentMessageIsNamedAndPrintedLinesAreIgnored() {
        assertThat(FirstDifference.between(run("A@1f", "n2"), run("A@2e", "n2")).isEmpty())
                .isTrue();
        assertThat(FirstDifference.between(run("A@1f", "n2"), run("A@2e", "n3")).toString())
                .contains("[0.2 s: n1 sends to n2]", "[0.2 s: n1 sends to n3]");
        assertThat(FirstDifference.between(run("", "n2"), List.of()).has("run.end-of-run"))
                .isTrue();
    }
}
