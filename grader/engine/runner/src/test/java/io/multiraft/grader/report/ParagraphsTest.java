// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class ParagraphsTest {
    @Test
    void theRestOfAnItemDoesNotLookLikeAnotherItem() {
        StringWriter out = new StringWriter();

        new Paragraphs(new PrintWriter(out), 31)
                .printList("events", List.of("1. n2 votes in term 1. n1 leads.", "2. n1 crashes."));

        assertThat(out.toString().lines())
                .containsExactly(
                        "  events    1. n2 votes in term", "               1. n1 leads.", "            2. n1 crashes.");
    }
}
